using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Kernel.Sources;

/// <summary>One file of C#, searched for declarations.</summary>
internal sealed class SourceFile
{
    private readonly CompilationUnitSyntax _root;

    /// <param name="text">The file's text.</param>
    public SourceFile(string text) =>
        _root = CSharpSyntaxTree.ParseText(text, new CSharpParseOptions(LanguageVersion.Preview))
            .GetCompilationUnitRoot();

    /// <summary>
    /// The line, from 1, on which a type or a member of one is declared; null when that is not in
    /// this file.
    /// </summary>
    /// <param name="symbol">The type or member.</param>
    /// <param name="bodyLine">The line on which its code begins, which tells overloads apart; null
    /// when it has none.</param>
    public int? LineOf(ISymbol symbol, int? bodyLine)
    {
        var type = symbol as INamedTypeSymbol ?? symbol.ContainingType;
        var parts = type is null ? [] : FindDeclarations(type).ToArray();
        if (symbol is INamedTypeSymbol) return parts.Length == 0 ? null : LineOfToken(NameOf(parts[0]));

        var overloads = parts.SelectMany(MembersOf).Where(member => HasNameOf(member, symbol)).ToArray();
        var bestMatch = overloads.FirstOrDefault(member => bodyLine is { } line && ContainsLine(member, line))
            ?? overloads.FirstOrDefault(member => CountParameters(member) == CountParameters(symbol))
            ?? overloads.FirstOrDefault();
        if (bestMatch is not null) return LineOfToken(NameOf(bestMatch));

        // A primary constructor declares the constructor itself, and a record's properties.
        var primary = parts.OfType<TypeDeclarationSyntax>().FirstOrDefault(part => part.ParameterList is not null);
        if (primary is null) return null;
        if (symbol is IMethodSymbol { MethodKind: MethodKind.Constructor }) return LineOfToken(primary.Identifier);
        if (symbol is not IPropertySymbol) return null;

        var parameters = primary.ParameterList!.Parameters;
        var parameter = parameters.FirstOrDefault(candidate => candidate.Identifier.ValueText == symbol.Name);
        return parameter is null ? null : LineOfToken(parameter.Identifier);
    }

    /// <summary>The lines that declare a method with that name, in any type.</summary>
    public IEnumerable<int> LinesOfMethods(string name) =>
        Methods.Select(method => method.Identifier).Where(token => token.ValueText == name).Select(LineOfToken);

    /// <summary>The name in the <c>seealso</c> tag of the method on a line, or null.</summary>
    public string? SeeAlsoAt(int line) => Methods.Where(method => LineOfToken(method.Identifier) == line)
        .SelectMany(method => method.DescendantNodes(descendIntoTrivia: true).OfType<XmlEmptyElementSyntax>())
        .Where(tag => tag.Name.LocalName.ValueText == "seealso")
        .SelectMany(tag => tag.DescendantNodes().OfType<NameMemberCrefSyntax>())
        .FirstOrDefault()?.Name.ToString();

    private IEnumerable<MethodDeclarationSyntax> Methods => _root.DescendantNodes().OfType<MethodDeclarationSyntax>();

    private IEnumerable<MemberDeclarationSyntax> FindDeclarations(INamedTypeSymbol type)
    {
        var candidates = type.ContainingType is { } outer
            ? FindDeclarations(outer).SelectMany(MembersOf)
            : _root.DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
                .OfType<MemberDeclarationSyntax>();
        return candidates.Where(member => member is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax)
            .Where(member => NameOf(member).ValueText == type.Name && ArityOf(member) == type.Arity);
    }

    private static IEnumerable<MemberDeclarationSyntax> MembersOf(MemberDeclarationSyntax type) => type switch
    {
        TypeDeclarationSyntax { Members: var members } => members,
        EnumDeclarationSyntax { Members: var members } => members,
        _ => [],
    };

    private static bool HasNameOf(MemberDeclarationSyntax member, ISymbol symbol) => (member, symbol) switch
    {
        (ConstructorDeclarationSyntax, IMethodSymbol { MethodKind: MethodKind.Constructor }) => true,
        (ConstructorDeclarationSyntax, _) or (BaseTypeDeclarationSyntax, _) or (DelegateDeclarationSyntax, _) => false,
        (IndexerDeclarationSyntax, IPropertySymbol { IsIndexer: true }) => true,
        (BaseFieldDeclarationSyntax field, _) =>
            field.Declaration.Variables.Any(variable => variable.Identifier.ValueText == symbol.Name),
        _ => NameOf(member).ValueText == symbol.Name,
    };

    private static SyntaxToken NameOf(MemberDeclarationSyntax member) => member switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier,
        DelegateDeclarationSyntax type => type.Identifier,
        MethodDeclarationSyntax method => method.Identifier,
        ConstructorDeclarationSyntax constructor => constructor.Identifier,
        PropertyDeclarationSyntax property => property.Identifier,
        EventDeclarationSyntax @event => @event.Identifier,
        EnumMemberDeclarationSyntax value => value.Identifier,
        BaseFieldDeclarationSyntax field => field.Declaration.Variables[0].Identifier,
        IndexerDeclarationSyntax indexer => indexer.ThisKeyword,
        _ => member.GetFirstToken(),
    };

    private static int ArityOf(MemberDeclarationSyntax type) => type switch
    {
        TypeDeclarationSyntax declaration => declaration.Arity,
        DelegateDeclarationSyntax declaration => declaration.Arity,
        _ => 0,
    };

    private static int? CountParameters(MemberDeclarationSyntax member) =>
        (member as BaseMethodDeclarationSyntax)?.ParameterList.Parameters.Count;

    private static int? CountParameters(ISymbol symbol) => (symbol as IMethodSymbol)?.Parameters.Length;

    private static bool ContainsLine(MemberDeclarationSyntax member, int line)
    {
        var span = member.SyntaxTree.GetLineSpan(member.Span);
        var firstLine = span.StartLinePosition.Line + 1;
        var lastLine = span.EndLinePosition.Line + 1;
        return firstLine <= line && line <= lastLine;
    }

    private static int LineOfToken(SyntaxToken token) =>
        token.SyntaxTree!.GetLineSpan(token.Span).StartLinePosition.Line + 1;
}
