using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>
/// Finds the namespaces that have a type or an extension method that the compiler does not know.
/// </summary>
internal static class MissingUsing
{
    private const int MaxSuggestions = 2;
    private const string ChartNamespace = "Plotly.NET.CSharp";

    /// <summary>A hint to append to the error; empty when there is none.</summary>
    internal static string SuggestUsing(Compilation cell, Diagnostic error)
    {
        var hints = FindNamespaces(cell, error).Select(candidate => $"`using {candidate};`").ToList();
        return hints.Count == 0 ? "" : $" Is {string.Join(" or ", hints)} missing?";
    }

    /// <summary>The namespaces to suggest, with the likeliest first.</summary>
    internal static IEnumerable<string> FindNamespaces(Compilation cell, Diagnostic error)
    {
        if (error.Location.SourceTree is not { } tree) return [];
        var name = tree.GetRoot().FindToken(error.Location.SourceSpan.Start);
        IEnumerable<INamedTypeSymbol> types = [];
        if (CompilerErrors.IsUnknownName(error))
            types = ListNamespaces(cell.GlobalNamespace).SelectMany(space => space.GetTypeMembers(name.ValueText));
        else if (error.Id == "CS1061" && cell.ContainsSyntaxTree(tree))
            types = FindExtensionClasses(cell.GetSemanticModel(tree), name);

        var namespaces = types.Where(type => CanSuggest(type, cell.Assembly))
            .Select(type => type.ContainingNamespace.ToDisplayString())
            .ToHashSet();
        // Plotly.NET has the same names for F# in its main namespace, and XPlot has a Chart, too.
        if (namespaces.Contains(ChartNamespace)) return [ChartNamespace];

        // The packages beside the library have many of its names, but a reader rarely means those.
        return namespaces
            .OrderByDescending(candidate => candidate.StartsWith("Workbook.", StringComparison.Ordinal))
            .ThenBy(candidate => candidate.Length)
            .ThenBy(candidate => candidate, StringComparer.Ordinal)
            .Take(MaxSuggestions);
    }

    /// <summary>Skips .NET's own namespaces, because reading all their types is slow.</summary>
    private static IEnumerable<INamedTypeSymbol> FindExtensionClasses(SemanticModel model, SyntaxToken name)
    {
        if (name.Parent?.Parent is not MemberAccessExpressionSyntax access) return [];
        if (model.GetTypeInfo(access.Expression).Type is not { } receiver) return [];
        return model.Compilation.GlobalNamespace.GetNamespaceMembers()
            .Where(space => space.Name is not ("System" or "Microsoft"))
            .SelectMany(space => ListNamespaces(space).Prepend(space))
            .SelectMany(space => space.GetTypeMembers())
            .Where(type => type.IsStatic && type.MightContainExtensionMethods)
            .Where(type => type.GetMembers(name.ValueText).OfType<IMethodSymbol>().Any(ExtendsReceiver));

        bool ExtendsReceiver(IMethodSymbol method) =>
            method.DeclaredAccessibility == Accessibility.Public && method.ReduceExtensionMethod(receiver) is not null;
    }

    private static IEnumerable<INamespaceSymbol> ListNamespaces(INamespaceSymbol parent) =>
        parent.GetNamespaceMembers().SelectMany(inner => ListNamespaces(inner).Prepend(inner));

    /// <summary>
    /// A cell can reach this program's own types here, but not in another kernel.
    /// </summary>
    private static bool CanSuggest(INamedTypeSymbol type, IAssemblySymbol cell) =>
        type.DeclaredAccessibility == Accessibility.Public
        && !SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, cell)
        && type.ContainingAssembly.Name is not ("Workbook.Cells" or "Workbook.Browser");
}
