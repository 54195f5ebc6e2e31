using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Cells;

namespace Workbook.Site.Pages;

/// <summary>
/// Colors the names in a source file by its syntax, and looks up those that syntax can't tell
/// apart. To bind every expression would take as long as compiling the file.
/// </summary>
internal sealed class SourceColors(SemanticModel model)
{
    // The CSS classes of the colors.
    private const string TypeColor = "t";
    private const string MethodColor = "m";
    private const string PropertyColor = "p";

    private readonly Dictionary<(int Scope, string Name), string?> _colorCache = [];

    /// <summary>The color of a name, as in <see cref="CodeColors"/>; null for none.</summary>
    public string? ColorOf(SyntaxToken name) => name.Parent switch
    {
        BaseTypeDeclarationSyntax or DelegateDeclarationSyntax or ConstructorDeclarationSyntax or TypeParameterSyntax =>
            TypeColor,
        MethodDeclarationSyntax or LocalFunctionStatementSyntax => MethodColor,
        PropertyDeclarationSyntax or EnumMemberDeclarationSyntax or EventDeclarationSyntax => PropertyColor,
        SimpleNameSyntax use => ColorOf(use),
        _ => null,
    };

    private string? ColorOf(SimpleNameSyntax name)
    {
        var text = name.Identifier.ValueText;
        var isMember = name.Parent is MemberBindingExpressionSyntax
            || (name.Parent is MemberAccessExpressionSyntax access && access.Name == name);
        var expression = isMember ? name.Parent! : name;
        var isCapitalized = text.Length > 0 && char.IsAsciiLetterUpper(text[0]);

        if (!isCapitalized || IsNamespace(name)) return null;
        if (SyntaxFacts.IsInTypeOnlyContext(name) || name.Parent is QualifiedNameSyntax) return TypeColor;
        if (expression.Parent is InvocationExpressionSyntax) return MethodColor;
        return isMember ? PropertyColor : LookUpColor(name);
    }

    private static bool IsNamespace(SyntaxNode name) =>
        name.Ancestors().First(node => node is not NameSyntax)
            is UsingDirectiveSyntax or BaseNamespaceDeclarationSyntax;

    /// <summary>Looks a name up among the members of its type, and the types around it.</summary>
    private string? LookUpColor(SimpleNameSyntax name)
    {
        var type = name.FirstAncestorOrSelf<TypeDeclarationSyntax>(type => type.Members.Count > 0);
        var scope = type?.OpenBraceToken.SpanStart ?? name.SpanStart;
        var text = name.Identifier.ValueText;
        if (_colorCache.TryGetValue((scope, text), out var color)) return color;
        var symbol = model.LookupSymbols(scope, name: text).FirstOrDefault();
        // An unknown name is a member of another type, as in an initializer or a pattern.
        color = symbol is null ? PropertyColor : CodeColors.Of(symbol);
        _colorCache[(scope, text)] = color;
        return color;
    }
}
