using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Workbook.Cells;

namespace Workbook.Browser;

/// <summary>The compiler's common complaints in few words, with the name that was meant.</summary>
internal static partial class BriefErrors
{
    internal static string Of(Compilation cell, Diagnostic error)
    {
        var message = Qualifier().Replace(error.GetMessage(CultureInfo.InvariantCulture), "");
        var quoted = Quoted().Matches(message).Select(match => match.Groups[1].Value).ToList();
        return (error.Id, quoted) switch
        {
            ("CS1061" or "CS0117", [var type, var name, ..]) => $"{type} has no '{name}'.{Hint(cell, error, name)}",
            ("CS0103" or "CS0246", [var name, ..]) => $"'{name}' is unknown here.{Hint(cell, error, name)}",
            ("CS0029" or "CS0266" or "CS1503", [var given, var wanted]) => $"This is {given}, but must be {wanted}.",
            ("CS7036", [var parameter, ..]) => $"The call needs a value for '{parameter}'.",
            ("CS1739", [var method, var name]) => $"{method} has no parameter '{name}'.",
            ("CS4014", _) => "Nothing waits for this call. Put 'await' before it.",
            _ => Qualifier().Replace(CompilerErrors.From(cell, [error])[0].Message, ""),
        };
    }

    private static string Hint(Compilation cell, Diagnostic error, string name)
    {
        if (MissingUsing.Hint(cell, error) is { Length: > 0 } hint) return hint;
        if (error.Location.SourceTree is not { } tree) return "";
        var meant = new Completions(cell.GetSemanticModel(tree)).At(error.Location.SourceSpan.Start)
            .Where(offer => offer.Symbol is not null && offer.Name != name && IsLike(offer.Name, name))
            .OrderBy(offer => Math.Abs(offer.Name.Length - name.Length))
            .FirstOrDefault();
        return meant is null ? "" : $" Did you mean '{meant.Name}'?";
    }

    /// <summary>
    /// Whether a name contains the written one, or they differ in one place: a letter too many, too
    /// few or wrong, or two letters swapped. Case does not count.
    /// </summary>
    private static bool IsLike(string known, string written)
    {
        (known, written) = (known.ToUpperInvariant(), written.ToUpperInvariant());
        if (written.Length < 3) return known == written;
        if (written.Length > 3 && known.Contains(written, StringComparison.Ordinal)) return true;
        var start = known.AsSpan().CommonPrefixLength(written);
        var (rest, other) = (known[start..], written[start..]);
        while (rest.Length > 0 && other.Length > 0 && rest[^1] == other[^1]) (rest, other) = (rest[..^1], other[..^1]);
        return (rest.Length <= 1 && other.Length <= 1)
            || (rest is [var first, var second] && other == $"{second}{first}");
    }

    [GeneratedRegex(
        @"(?<=['<( ])(?<!using )(Submission#\d+\.|Workbook\.\w+\.|System\.(Collections\.Generic|Threading\.Tasks)\.)")]
    private static partial Regex Qualifier();

    [GeneratedRegex("'([^']+)'")]
    private static partial Regex Quoted();
}
