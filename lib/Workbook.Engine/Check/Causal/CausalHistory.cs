using System.Text.RegularExpressions;
using Workbook.Draw;

namespace Workbook.Check;

/// <summary>One step of a session: it put a value, or read one or several keys at once.</summary>
/// <param name="Session">The session's name.</param>
/// <param name="IsPut">Whether it wrote.</param>
/// <param name="Values">The keys with their values; null where there was none yet.</param>
public sealed record CausalOperation(string Session, bool IsPut, IReadOnlyList<(string Key, string? Value)> Values)
{
    /// <summary>What a key holds before its first put, so that an explanation can name it.</summary>
    public string? FirstValue { get; init; }

    /// <summary><c>c1 put x = 2</c>, <c>c2 read no x</c></summary>
    public override string ToString()
    {
        var verb = IsPut ? "put" : "read";
        return $"{Session} {verb} {string.Join(", ", Values.Select(DescribeValue))}";
    }

    private string DescribeValue((string Key, string? Value) pair) =>
        (pair.Value ?? FirstValue) is { } value ? $"{pair.Key} = {Texts.QuoteIfUnclear(value)}" : $"no {pair.Key}";
}

/// <summary>
/// The operations of each session, in that session's order. There are no times, because causality
/// does not depend on clocks. No value is put twice for the same key, or it would be unclear which
/// put was read.
/// </summary>
/// <example><code>
/// CausalHistory.Parse("""
///     c1: Wx1 Wy1
///     c2: Ry1 Rx-
///     """).IsCausal()     // no: c2 sees an effect without its cause …
/// </code></example>
[TypeFormatterSource]
public sealed partial class CausalHistory : IDisplay
{
    /// <summary>The text for a missing value.</summary>
    private const string MissingValue = "-";

    /// <summary>Creates a history from its steps.</summary>
    /// <param name="operations">The steps, those of each session in their order.</param>
    /// <exception cref="ArgumentException">A value of a key is put twice.</exception>
    public CausalHistory(IEnumerable<CausalOperation> operations)
    {
        Operations = [.. operations];
        if (DescribeRepeatedPut(Operations) is { } problem) throw new ArgumentException(problem);
    }

    /// <summary>The steps.</summary>
    public IReadOnlyList<CausalOperation> Operations { get; }

    /// <summary>
    /// Parses a history with one line per session: <c>c1: Wx1 Ry-</c>, or <c>c1: put(photo,new)
    /// get(list)=- get_trans(acl,album)=(open,old)</c>. A dash means that there was no value yet.
    /// </summary>
    /// <exception cref="FormatException">A line is written in another way, or a value of a key is
    /// put twice. The message says which.</exception>
    public static CausalHistory Parse(string text)
    {
        const StringSplitOptions options = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        var operations = new List<CausalOperation>();
        foreach (var line in RemoveTitle(text).Split('\n', options))
        {
            var colon = Texts.IndexOfAny(line, ":");
            if (colon < 1) throw new FormatException($"“{line}” names no session: write “c1: Wx1 Ry-”.");
            var session = Texts.Unquote(line[..colon]) ?? line[..colon];
            foreach (var step in Texts.Split(line.AsSpan(colon + 1), " \t")) operations.Add(ParseStep(session, step));
        }

        return DescribeRepeatedPut(operations) is { } problem ? throw new FormatException(problem) : new(operations);
    }

    /// <summary>
    /// Checks that no session saw an effect without its cause, and that all sessions saw the
    /// changes to each key in the same order (causal+). The result names and explains the first
    /// anomaly. The verdict is <em>unknown</em> if the check reaches a limit.
    /// </summary>
    /// <param name="limits">The check's limits; 30 seconds and 2 GB by default.</param>
    public Causality IsCausal(SearchLimits? limits = null) =>
        Operations.Count == 0 ? new(reason: HistoryGaps.NoAnswer) : new CausalCheck(Operations, limits ?? new()).Run();

    /// <summary>
    /// The fewest steps with the same anomaly, to show to others; all of them when there is none.
    /// </summary>
    /// <param name="limits">When the time is over, the result is the smallest part so far.</param>
    public CausalHistory Shrink(SearchLimits? limits = null)
    {
        limits ??= new();
        var clock = new SearchClock(limits.Time);
        var steps = Operations.ToList();
        var original = IsCausal(limits);
        if (original.Verdict == Verdict.No)
            DeltaDebugging.Minimize(steps, HasSameAnomalyWithout, clock.HasEnded);
        return new CausalHistory(steps);

        bool HasSameAnomalyWithout(IReadOnlyList<CausalOperation> group)
        {
            var verdict = new CausalHistory(steps.Except(group)).IsCausal(limits with { Time = clock.Remaining });
            return verdict.Anomaly == original.Anomaly && verdict.Guarantee == original.Guarantee;
        }
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>One line per session, as <see cref="Parse"/> reads it.</summary>
    public override string ToString() =>
        string.Join("\n", Operations.GroupBy(step => step.Session).Select(FormatSession));

    /// <summary>Whether a text begins as sessions do, and not as a drawing or a log.</summary>
    internal static bool CanParse(string text) => SessionLinePattern().IsMatch(text);

    /// <summary>Whether a line has a session's name, and then a well-formed step.</summary>
    internal static bool IsSessionLine(string line)
    {
        var colon = Texts.IndexOfAny(line, ":");
        if (colon < 1 || Texts.Split(line.AsSpan(colon + 1), " \t") is not [var step, ..]) return false;
        return (TryParseShortStep(session: "", step) ?? TryParseCall(session: "", step)) is not null;
    }

    private static string? DescribeRepeatedPut(IEnumerable<CausalOperation> operations)
    {
        var writes = operations.Where(step => step.IsPut).SelectMany(step => step.Values);
        foreach (var (write, count) in writes.CountBy(write => write))
        {
            if (count > 1) return $"{write.Key} = {write.Value} is put twice: give each put a value of its own.";
        }

        return null;
    }

    private static string RemoveTitle(string text)
    {
        try
        {
            return HistoryTitle.Remove(text);
        }
        catch (HistoryFormatException error)
        {
            throw new FormatException(error.Message, error);
        }
    }

    /// <summary>
    /// Matches a session's name and the start of a step, as in <c>c1: Wx</c> or <c>c1: put(</c>.
    /// </summary>
    [GeneratedRegex(@"\A\s*[^\s:|{\[(;#]+:[ \t]*([WR]\S|put\(|get\(|get_trans\()")]
    private static partial Regex SessionLinePattern();

    private static string FormatSession(IGrouping<string, CausalOperation> session) =>
        $"{Texts.Quote(session.Key)}: {string.Join(' ', session.Select(FormatStep))}";

    private static string FormatStep(CausalOperation step)
    {
        var keys = string.Join(',', step.Values.Select(pair => Texts.Quote(pair.Key)));
        var values = string.Join(',', step.Values.Select(pair => FormatValue(pair.Value)));
        if (step.IsPut) return $"put({keys},{values})";
        return step.Values.Count == 1 ? $"get({keys})={values}" : $"get_trans({keys})=({values})";
    }

    private static string FormatValue(string? value) => value switch
    {
        null => MissingValue,
        MissingValue => $"\"{MissingValue}\"",
        _ => Texts.Quote(value),
    };

    private static CausalOperation ParseStep(string session, string step) =>
        TryParseShortStep(session, step)
        ?? TryParseCall(session, step)
        ?? throw new FormatException(
            $"“{step}” is not a step: write Wx1 or put(x,1), Rx1 or get(x)=1, or get_trans(x,y)=(1,2).");

    /// <summary>Parses <c>Wx1</c>, <c>Rx1</c> or <c>Rx-</c>.</summary>
    private static CausalOperation? TryParseShortStep(string session, string step)
    {
        var match = ShortStepPattern().Match(step);
        if (!match.Success) return null;

        var isPut = match.Groups[1].Value == "W";
        var key = match.Groups[2].Value;
        var value = ParseValue(match.Groups[3].Value);
        if (isPut && value is null) return null;
        return new(session, isPut, [(key, value)]);
    }

    /// <summary>Parses <c>put(x,1)</c>, <c>get(x)=1</c> or <c>get_trans(x,y)=(1,2)</c>.</summary>
    private static CausalOperation? TryParseCall(string session, string step)
    {
        if (Texts.Split(step, "=") is not [var call, .. var results]) return null;
        var parenthesis = call.IndexOf('(');
        if (parenthesis < 0 || !call.EndsWith(')')) return null;

        var function = call[..parenthesis];
        var arguments = Texts.Split(call.AsSpan()[(parenthesis + 1)..^1], ",");
        if (function is "put" or "W")
        {
            if (results.Count > 0 || arguments.Count != 2 || arguments[1] == MissingValue) return null;
            return new(session, IsPut: true, [(ParseKey(arguments[0]), ParseValue(arguments[1]))]);
        }

        if (function is not ("get" or "get_trans")) return null;

        // The results of get_trans are a list in parentheses.
        if (results.Count == 1 && results[0] is ['(', .. var resultList, ')']) results = Texts.Split(resultList, ",");
        if (results.Count == 0 || results.Count != arguments.Count) return null;
        if (results.Exists(Texts.HasStraySign)) return null;

        var values = arguments.Zip(results, (key, value) => (ParseKey(key), ParseValue(value)));
        return new(session, IsPut: false, [.. values]);
    }

    private static string ParseKey(string text) => Texts.Unquote(text) ?? text;

    private static string? ParseValue(string text) => text == MissingValue ? null : Texts.Unquote(text) ?? text;

    [GeneratedRegex(@"^([WR])([a-z]+)(\d+|-)$")]
    private static partial Regex ShortStepPattern();
}
