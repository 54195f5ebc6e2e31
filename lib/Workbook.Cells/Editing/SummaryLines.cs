using Microsoft.CodeAnalysis;

namespace Workbook.Cells;

/// <summary>
/// A library's summaries as the editor in a page gets them: one line for each, with a key and a
/// sentence. A browser would need seconds to read the documentation file itself.
/// </summary>
internal static class SummaryLines
{
    /// <summary>The name of a library's lines among the files that a page brings along.</summary>
    internal static string FileOf(string library) => $"summaries/{library}.txt";

    internal static string FormatLine(string member, string? parameter, string sentence) =>
        $"\n{member}\t{parameter}\t{sentence}";

    /// <summary>The sentence about a symbol; null when there is none.</summary>
    internal static string? Find(string lines, ISymbol symbol)
    {
        foreach (var (member, parameter) in ListKeys(symbol))
        {
            var key = FormatLine(member, parameter, "");
            var start = lines.IndexOf(key, StringComparison.Ordinal);
            if (start < 0) continue;

            var end = lines.IndexOf('\n', start + 1);
            if (end < 0) end = lines.Length;
            return lines[(start + key.Length)..end];
        }

        return null;
    }

    /// <summary>
    /// The places where a documentation file may describe a symbol, best first: a member's summary,
    /// or one of its parameters.
    /// </summary>
    internal static IEnumerable<(string Member, string? Parameter)> ListKeys(ISymbol symbol)
    {
        var definition = (symbol as IMethodSymbol)?.ReducedFrom ?? symbol;
        if (definition.OriginalDefinition.GetDocumentationCommentId() is not { } id) yield break;
        yield return (id, null);
        if (definition.ContainingType?.OriginalDefinition.GetDocumentationCommentId() is not { } type) yield break;

        // A record documents its properties as parameters. A constructor falls back on its type's
        // summary.
        if (definition is IPropertySymbol) yield return (type, definition.Name);
        if (definition is IMethodSymbol { MethodKind: MethodKind.Constructor }) yield return (type, null);
    }
}
