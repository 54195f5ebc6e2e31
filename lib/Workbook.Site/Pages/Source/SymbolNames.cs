using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// Finds the public types and members that a text names, in the libraries that a notebook's cells
/// load. A name that the notebook declares itself means the notebook's own.
/// </summary>
internal sealed partial class SymbolNames
{
    private readonly ILookup<string, (INamedTypeSymbol Symbol, string Library)> _typesByName;
    private readonly HashSet<string> _importedNamespaces;
    private readonly HashSet<string> _ownNames;

    /// <param name="compilation">The cells.</param>
    /// <param name="ownCode">All code of the notebook's author.</param>
    public SymbolNames(Compilation compilation, IEnumerable<SyntaxTree> ownCode)
    {
        _ownNames = ownCode.SelectMany(tree => tree.GetRoot().DescendantTokens())
            .Where(IsDeclaration)
            .Select(name => name.ValueText)
            .ToHashSet(StringComparer.Ordinal);
        var runtimeLibraries = AssemblyFiles.Runtime.Select(reference => reference.FilePath).ToHashSet();
        var referencedLibraries = compilation.DirectiveReferences.OfType<PortableExecutableReference>()
            .Select(reference => reference.FilePath).ToHashSet();

        var types = new List<(INamedTypeSymbol Symbol, string Library)>();
        foreach (var assembly in compilation.SourceModule.ReferencedAssemblySymbols)
        {
            var library = AssemblyFiles.LibraryOf(assembly.GlobalNamespace, compilation);
            if (library is null || runtimeLibraries.Contains(library)) continue;

            // Third-party packages that only come along with a library are skipped, because texts
            // don't refer to them. They are those without an #r line and without XML documentation.
            if (referencedLibraries.Contains(library) || File.Exists(Path.ChangeExtension(library, "xml")))
                types.AddRange(ListPublicTypes(assembly.GlobalNamespace).Select(type => (type, library)));
        }

        _typesByName = types.ToLookup(type => type.Symbol.Name, StringComparer.Ordinal);
        _importedNamespaces = compilation.SyntaxTrees
            .SelectMany(tree => tree.GetRoot().DescendantNodes().OfType<UsingDirectiveSyntax>())
            .Select(directive => directive.Name?.ToString() ?? "")
            .ToHashSet(StringComparer.Ordinal);
    }

    [GeneratedRegex(@"^(?<type>[A-Z]\w*)(?:<[\w, ]+>)?(?:\.(?<member>[A-Z]\w*)(?:\(\))?)?$")]
    private static partial Regex TypeOrMemberRegex();

    /// <summary>
    /// The type or member; null when there is none of that name or more than one.
    /// </summary>
    public (ISymbol Symbol, string Library)? Find(string name)
    {
        if (TypeOrMemberRegex().Match(name) is not { Success: true } match) return null;
        if (_ownNames.Contains(match.Groups["type"].Value)) return null;

        var types = _typesByName[match.Groups["type"].Value].ToArray();
        if (types.Length > 1) types = [.. types.Where(type => IsImported(type.Symbol))];
        if (types.Length != 1) return null;
        if (!match.Groups["member"].Success) return types[0];

        var member = types[0].Symbol.GetMembers(match.Groups["member"].Value)
            .FirstOrDefault(member => member.DeclaredAccessibility == Accessibility.Public);
        return member is null ? null : (member, types[0].Library);
    }

    private static bool IsDeclaration(SyntaxToken token) =>
        token.IsKind(SyntaxKind.IdentifierToken) && token.Parent switch
        {
            // An alias, or a member of an anonymous object or a tuple.
            { Parent: NameEqualsSyntax or NameColonSyntax { Parent.Parent: TupleExpressionSyntax } } => true,
            SimpleNameSyntax => false,
            _ => true,
        };

    private bool IsImported(INamedTypeSymbol type) =>
        _importedNamespaces.Contains(type.ContainingNamespace.ToDisplayString());

    private static IEnumerable<INamedTypeSymbol> ListPublicTypes(INamespaceSymbol container) =>
        container.GetTypeMembers().Where(type => type.DeclaredAccessibility == Accessibility.Public)
            .Concat(container.GetNamespaceMembers().SelectMany(ListPublicTypes));
}
