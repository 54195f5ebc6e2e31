using System.Text.RegularExpressions;
using Workbook.Draw;

namespace Workbook.Check;

/// <summary>One step of a session: it put a value, or read one or several keys at once.</summary>
/// <param name="Session">The session's name.</param>
/// <param name="IsPut">Whether it wrote.</param>
/// <param name="Values">The keys with their values; null where there was none yet.</param>
public sealed record CausalOperation(string Session, bool IsPut, IReadOnlyList<(string Key, string? Value)> Values)
{
    /// <summary><c>c1 put x = 2</c>, <c>c2 read no x</c></summary>
    public override string ToString() =>
        $"{Session} {(IsPut ? "put" : "read")} {string.Join(", ", Values.Select(pair => pair.Value is null ? $"no {pair.Key}" : $"{pair.Key} = {Texts.QuoteIfUnclear(pair.Value)}"))}";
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
///     """).IsCausal()                 // no: c2 read no x. But c1 put x = 1, c1 put y = 1, and c2
/// read y = 1.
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
        var puts = Operations.Where(step => step.IsPut)
            .SelectMany(step => step.Values)
            .CountBy(pair => pair)
            .FirstOrDefault(counted => counted.Value > 1);
        if (puts.Value > 1)
            throw new ArgumentException(
                $"{puts.Key.Key} = {puts.Key.Value} is put twice: give each put a value of its own.");
    }

    /// <summary>The steps.</summary>
    public IReadOnlyList<CausalOperation> Operations { get; }

    /// <summary>
    /// Parses a history with one line per session: <c>c1: Wx1 Ry-</c>, or <c>c1: put(photo,new)
    /// get(list)=- get_trans(acl,album)=(open,old)</c>. A dash means that there was no value yet.
    /// </summary>
    /// <exception cref="FormatException">A line is written in another way; the message says
    /// which.</exception>
    public static CausalHistory Parse(string text)
    {
        var operations = new List<CausalOperation>();
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var colon = Texts.IndexOfAny(line, ":");
            if (colon < 1) throw new FormatException($"“{line}” names no session: write “c1: Wx1 Ry-”.");
            var session = Texts.Unquoted(line[..colon]) ?? line[..colon];
            operations.AddRange(Texts.Pieces(line.AsSpan(colon + 1), " \t").Select(step => ParseStep(session, step)));
        }

        return new CausalHistory(operations);
    }

    /// <summary>
    /// Checks that no session saw an effect without its cause, and that all sessions saw the
    /// changes to each key in the same order (causal+). The result names and explains the first
    /// anomaly.
    /// </summary>
    public Causality IsCausal() =>
        Operations.Count == 0 ? new(reason: HistoryGaps.NoAnswer) : new CausalCheck(Operations).Run();

    /// <summary>
    /// The fewest steps with the same anomaly, to show to others; all of them when there is none.
    /// </summary>
    public CausalHistory Smallest()
    {
        var kept = Operations.ToList();
        var whole = IsCausal();
        if (whole.Verdict == Verdict.No)
            Thinning.Thin(kept, group => IsAlike(new CausalHistory(kept.Except(group)).IsCausal()), () => false);
        return new CausalHistory(kept);

        bool IsAlike(Causality fewer) => (fewer.Anomaly, fewer.Guarantee) == (whole.Anomaly, whole.Guarantee);
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>One line per session, as <see cref="Parse"/> reads it.</summary>
    public override string ToString() => string.Join("\n", Operations.GroupBy(step => step.Session).Select(session =>
        $"{Texts.Quoted(session.Key)}: {string.Join(' ', session.Select(FormatStep))}"));

    /// <summary>Whether a text begins as sessions do, and not as a drawing or a log.</summary>
    internal static bool IsIn(string text) => SessionLinePattern().IsMatch(text);

    [GeneratedRegex(@"\A\s*[^\s:|{\[(;#]+:[ \t]*([WR]\S|put\(|get\(|get_trans\()")]
    private static partial Regex SessionLinePattern();

    private static string FormatStep(CausalOperation step)
    {
        var keys = string.Join(',', step.Values.Select(pair => Texts.Quoted(pair.Key)));
        var values = string.Join(',', step.Values.Select(pair =>
            pair.Value switch { null => MissingValue, MissingValue => $"\"{MissingValue}\"", var value => Texts.Quoted(value) }));
        if (step.IsPut) return $"put({keys},{values})";
        return step.Values.Count == 1 ? $"get({keys})={values}" : $"get_trans({keys})=({values})";
    }

    private static CausalOperation ParseStep(string session, string step)
    {
        if (ShortStepPattern().Match(step) is { Success: true, Value: not ['W', .., '-'] } brief)
            return new(
                session, brief.Groups[1].Value == "W", [(brief.Groups[2].Value, ParseValue(brief.Groups[3].Value))]);
        if (Texts.Pieces(step, "=") is [var call, .. var seen]
            && call.Split('(', 2) is [var function, [.. var inside, ')']])
        {
            var named = Texts.Pieces(inside, ",");
            if (function is "put" or "W" && seen.Count == 0 && named is [var put, not MissingValue])
                return new(session, true, [(ParseKey(put), ParseValue(named[1]))]);
            if (seen is [['(', .. var several, ')']]) seen = Texts.Pieces(several, ",");
            if (function is "get" or "get_trans" && seen.Count > 0 && seen.Count == named.Count)
                return new(session, false, [.. named.Zip(seen, (key, value) => (ParseKey(key), ParseValue(value)))]);
        }

        throw new FormatException(
            $"“{step}” is no step: write Wx1 or put(x,1), Rx1 or get(x)=1, or get_trans(x,y)=(1,2).");
    }

    private static string ParseKey(string text) => Texts.Unquoted(text) ?? text;

    private static string? ParseValue(string text) => text == MissingValue ? null : Texts.Unquoted(text) ?? text;

    [GeneratedRegex(@"^([WR])([a-z]+)(\d+|-)$")]
    private static partial Regex ShortStepPattern();
}
