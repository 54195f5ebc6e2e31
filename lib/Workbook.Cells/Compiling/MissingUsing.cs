using Microsoft.CodeAnalysis;

namespace Workbook.Cells;

/// <summary>
/// Finds the namespaces that have a type with a name that the compiler does not know.
/// </summary>
internal static class MissingUsing
{
    private const int MaxSuggestions = 2;

    /// <summary>A hint to append to the error; empty when there is none.</summary>
    internal static string SuggestUsing(Compilation cell, Diagnostic error)
    {
        if (!CompilerErrors.IsUnknownName(error) || error.Location.SourceTree is not { } tree) return "";
        var name = tree.GetRoot().FindToken(error.Location.SourceSpan.Start).ValueText;
        var namespaces = FindNamespaces(cell.GlobalNamespace, name, cell.Assembly);
        // The packages beside the library have many of its names, but a reader rarely means those.
        var hints = namespaces
            .OrderByDescending(candidate => candidate.StartsWith("Workbook.", StringComparison.Ordinal))
            .ThenBy(candidate => candidate.Length)
            .ThenBy(candidate => candidate, StringComparer.Ordinal)
            .Take(MaxSuggestions)
            .Select(candidate => $"`using {candidate};`")
            .ToList();
        return hints.Count == 0 ? "" : $" Is {string.Join(" or ", hints)} missing?";
    }

    private static IEnumerable<string> FindNamespaces(INamespaceSymbol parent, string name, IAssemblySymbol cell)
    {
        if (!parent.IsGlobalNamespace && parent.GetTypeMembers(name).Any(type => CanSuggest(type, cell)))
            yield return parent.ToDisplayString();
        foreach (var found in parent.GetNamespaceMembers().SelectMany(inner => FindNamespaces(inner, name, cell)))
            yield return found;
    }

    /// <summary>
    /// A cell can reach this program's own types here, but not in another kernel.
    /// </summary>
    private static bool CanSuggest(INamedTypeSymbol type, IAssemblySymbol cell) =>
        type.DeclaredAccessibility == Accessibility.Public
        && !SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, cell)
        && type.ContainingAssembly.Name is not ("Workbook.Cells" or "Workbook.Browser");
}
