using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Cells;

/// <summary>
/// The colors of C#, on pages and in their editor. A color is one letter, which the page's
/// style sheet knows as a class.
/// </summary>
/// <remarks>
/// Roslyn's own classifier is too large to send to a browser, and takes seconds to start.
/// </remarks>
internal static partial class CodeColors
{
    internal const string Keyword = "k";
    internal const string Variable = "v";
    private const string Text = "s";
    private const string Escape = "e";
    private const string Number = "n";
    private const string Comment = "c";
    private const string Directive = "d";
    private const string Type = "t";
    private const string Method = "m";
    private const string Property = "p";

    /// <summary>The colored parts of some code, in order. The compiler binds each name.</summary>
    internal static IEnumerable<(TextSpan Span, string Color)> Of(SemanticModel model) =>
        Of(model.SyntaxTree.GetRoot(), name => Of(SymbolOf(name, model)));

    /// <summary>The same, with a function that colors the names.</summary>
    internal static IEnumerable<(TextSpan Span, string Color)> Of(
        SyntaxNode code, Func<SyntaxToken, string?> colorOfName) =>
        from token in code.DescendantTokens()
        from part in ColorTriviaList(token.LeadingTrivia)
            .Concat(ColorToken(token, colorOfName))
            .Concat(ColorTriviaList(token.TrailingTrivia))
        where !part.Span.IsEmpty
        select part;

    /// <summary>Fields get no color, because a script's variables are fields.</summary>
    internal static string? Of(ISymbol? symbol) => symbol switch
    {
        IMethodSymbol { MethodKind: MethodKind.Constructor } or ITypeSymbol => Type,
        IMethodSymbol => Method,
        IPropertySymbol or IEventSymbol or IFieldSymbol { IsConst: true } => Property,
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
        or SyntaxKind.MultiLineCommentTrivia or SyntaxKind.SingleLineDocumentationCommentTrivia
        or SyntaxKind.MultiLineDocumentationCommentTrivia;

    internal static bool IsText(SyntaxToken token) => token.Kind() is SyntaxKind.StringLiteralToken
        or SyntaxKind.CharacterLiteralToken or SyntaxKind.SingleLineRawStringLiteralToken
        or SyntaxKind.MultiLineRawStringLiteralToken or SyntaxKind.InterpolatedStringStartToken
        or SyntaxKind.InterpolatedVerbatimStringStartToken or SyntaxKind.InterpolatedStringTextToken
        or SyntaxKind.InterpolatedStringEndToken or SyntaxKind.InterpolatedRawStringEndToken
        or SyntaxKind.InterpolatedSingleLineRawStringStartToken or SyntaxKind.InterpolatedMultiLineRawStringStartToken
        or SyntaxKind.Utf8StringLiteralToken;

    [GeneratedRegex(@"\\(u[0-9a-fA-F]{4}|\p{Cs}{2}|.)")]
    private static partial Regex EscapePattern();

    private static IEnumerable<(TextSpan Span, string Color)> ColorTriviaList(SyntaxTriviaList triviaList) =>
        triviaList.SelectMany(ColorTrivia);

    private static IEnumerable<(TextSpan Span, string Color)> ColorTrivia(SyntaxTrivia trivia)
    {
        if (IsComment(trivia))
        {
            var length = trivia.ToFullString().TrimEnd().Length;
            return [(new TextSpan(trivia.FullSpan.Start, length), Comment)];
        }

        // Directives, and code that the parser has skipped, such as a late `using`.
        return trivia.GetStructure() is { } structure ? Of(structure, colorOfName: _ => null) : [];
    }

    private static IEnumerable<(TextSpan Span, string Color)> ColorToken(
        SyntaxToken token, Func<SyntaxToken, string?> colorOfName)
    {
        if (ColorOf(token, colorOfName) is not { } color) yield break;
        var start = token.SpanStart;
        var escapes = HasEscapes(token) ? EscapePattern().Matches(token.Text) : Enumerable.Empty<Match>();
        foreach (var escape in escapes)
        {
            var span = new TextSpan(token.SpanStart + escape.Index, escape.Length);
            yield return (TextSpan.FromBounds(start, span.Start), color);
            yield return (span, Escape);
            start = span.End;
        }

        yield return (TextSpan.FromBounds(start, token.Span.End), color);
    }

    private static bool HasEscapes(SyntaxToken token) => token.Parent switch
    {
        InterpolatedStringTextSyntax { Parent: InterpolatedStringExpressionSyntax literal } =>
            literal.StringStartToken.IsKind(SyntaxKind.InterpolatedStringStartToken),
        LiteralExpressionSyntax => !token.IsVerbatimStringLiteral()
            && token.Kind() is SyntaxKind.StringLiteralToken or SyntaxKind.CharacterLiteralToken,
        _ => false,
    };

    private static string? ColorOf(SyntaxToken token, Func<SyntaxToken, string?> colorOfName) => token switch
    {
        _ when IsText(token) => Text,
        { Parent: DirectiveTriviaSyntax } => Directive,
        { Parent: IdentifierNameSyntax, Text: "var" or "nameof" } => Keyword,
        _ when token.IsKeyword() => Keyword,
        _ when token.IsKind(SyntaxKind.NumericLiteralToken) => Number,
        _ => token.IsKind(SyntaxKind.IdentifierToken) ? colorOfName(token) : null,
    };
}
