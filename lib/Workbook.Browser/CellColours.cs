using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Browser;

/// <summary>
/// The colours of code, by the same letters as on published pages. Those pages use Roslyn's
/// classifier, which is too large to send.
/// </summary>
internal static class CellColours
{
    /// <summary>The coloured parts of a cell, in order.</summary>
    internal static IEnumerable<(TextSpan Span, string Colour)> Of(SemanticModel model) =>
        from token in model.SyntaxTree.GetRoot().DescendantTokens()
        from part in Of(token.LeadingTrivia).Append((token.Span, Colour: Of(token, model)))
            .Concat(Of(token.TrailingTrivia))
        where part.Colour is not null && !part.Span.IsEmpty
        select (part.Span, part.Colour);

    internal static string? Of(ISymbol? symbol) => symbol switch
    {
        IMethodSymbol { MethodKind: MethodKind.Constructor } or ITypeSymbol => "t",
        IMethodSymbol => "m",
        IPropertySymbol or IEventSymbol or IFieldSymbol { IsConst: true } => "p",
        _ => null,
    };

    /// <summary>
    /// The symbol that a name declares or refers to. In wrong code, it is the compiler's best
    /// guess.
    /// </summary>
    internal static ISymbol? SymbolOf(SyntaxToken name, SemanticModel model)
    {
        if (!name.IsKind(SyntaxKind.IdentifierToken) || name.Parent is not { } node) return null;
        if (model.GetDeclaredSymbol(node) is { } declared) return declared;
        var found = model.GetSymbolInfo(node);
        return found.Symbol ?? found.CandidateSymbols.FirstOrDefault();
    }

    internal static bool IsComment(SyntaxTrivia trivia) => trivia.Kind() is SyntaxKind.SingleLineCommentTrivia
        or SyntaxKind.MultiLineCommentTrivia or SyntaxKind.SingleLineDocumentationCommentTrivia;

    internal static bool IsText(SyntaxToken token) => token.Kind() is SyntaxKind.StringLiteralToken
        or SyntaxKind.CharacterLiteralToken or SyntaxKind.SingleLineRawStringLiteralToken
        or SyntaxKind.MultiLineRawStringLiteralToken or SyntaxKind.InterpolatedStringStartToken
        or SyntaxKind.InterpolatedVerbatimStringStartToken or SyntaxKind.InterpolatedStringTextToken
        or SyntaxKind.InterpolatedStringEndToken;

    private static IEnumerable<(TextSpan Span, string? Colour)> Of(SyntaxTriviaList around) =>
        around.Select(trivia => (trivia.FullSpan, trivia.IsDirective ? "d" : IsComment(trivia) ? "c" : null));

    private static string? Of(SyntaxToken token, SemanticModel model) => token switch
    {
        { Parent: IdentifierNameSyntax { IsVar: true } } => "k",
        _ when SyntaxFacts.IsKeywordKind(token.Kind()) => "k",
        _ when token.IsKind(SyntaxKind.NumericLiteralToken) => "n",
        _ when IsText(token) => "s",
        _ => Of(SymbolOf(token, model)),
    };
}
