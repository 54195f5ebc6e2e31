using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Cells;

/// <summary>
/// Keeps our inserted code out of the lines that repeat a run. Methods such as <c>Explore.Runs</c>
/// get an argument's text from the compiler, which sees only the rewritten cell. So such a call
/// gets the reader's own text as one more argument.
/// </summary>
internal static class QuotedArguments
{
    /// <summary>Lists the arguments to insert, each just before its call's last bracket.</summary>
    internal static IEnumerable<TextChange> ListInsertions(SemanticModel model)
    {
        var calls = model.SyntaxTree.GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>();
        foreach (var call in calls.Where(MayNeedQuote))
        {
            // This binds only the method's name. Binding the arguments takes seconds in a browser.
            var callee = model.GetSpeculativeSymbolInfo(
                call.SpanStart, call.Expression, SpeculativeBindingOption.BindAsExpression);
            var overloads = callee.Symbol is { } only ? [only] : callee.CandidateSymbols;
            var insertions = overloads.Select(overload => WriteQuote(overload, call.ArgumentList)).Distinct().ToList();

            // The new argument must fit whichever overload the compiler chooses.
            if (insertions is [{ } insertion])
                yield return new(new TextSpan(call.ArgumentList.CloseParenToken.SpanStart, 0), insertion);
        }
    }

    /// <summary>
    /// The same for a cell whose author has removed its code from the page. Each such call gets an
    /// ellipsis, so that no result or error quotes that code.
    /// </summary>
    internal static IEnumerable<TextChange> ListEllipses(SemanticModel model) =>
        from call in model.SyntaxTree.GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>()
        where call.ArgumentList.Arguments.Count > 0
        from quote in (model.GetSymbolInfo(call).Symbol as IMethodSymbol)?.Parameters ?? []
        where FindQuotedName(quote) is not null && FindArgument(quote, call.ArgumentList) is null
        select new TextChange(new TextSpan(call.ArgumentList.CloseParenToken.SpanStart, 0), $", @{quote.Name}: \"…\"");

    private static bool MayNeedQuote(InvocationExpressionSyntax call)
    {
        if (!call.ArgumentList.DescendantNodes().Any(MayGetInsertions)) return false;

        // A call after ?. can't be bound alone.
        if (call.Ancestors().Any(node => node is ConditionalAccessExpressionSyntax)) return false;

        // Protocols and checks pass many lambdas to the simulator, and binding a name inside them
        // is slow. So only explorations count there.
        var isNested = call.Ancestors().Any(node => node is AnonymousFunctionExpressionSyntax or TypeDeclarationSyntax);
        return !isNested || IsExploration(call);
    }

    /// <summary>Whether the node is a call such as <c>Explore.Runs(…)</c>.</summary>
    internal static bool IsExploration(SyntaxNode node) =>
        node is InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax member }
        && member.Expression is IdentifierNameSyntax { Identifier.Text: "Explore" };

    /// <summary>Whether the compiler gives this method the text of an argument.</summary>
    internal static bool QuotesArgument(ISymbol? callee) =>
        callee is IMethodSymbol method && method.Parameters.Any(parameter => FindQuotedName(parameter) is not null);

    private static bool MayGetInsertions(SyntaxNode node) => node is BlockSyntax or AwaitExpressionSyntax
        or ParenthesizedLambdaExpressionSyntax { ParameterList.Parameters.Count: 0 };

    /// <summary>A comma and the named argument; null if the compiler would quote nothing.</summary>
    private static string? WriteQuote(ISymbol callee, ArgumentListSyntax arguments)
    {
        if (callee is not IMethodSymbol { Parameters: var parameters }) return null;
        var quote = parameters.FirstOrDefault(parameter => FindQuotedName(parameter) is not null);
        if (quote is null || FindArgument(quote, arguments) is not null) return null;

        var quoted = parameters.FirstOrDefault(parameter => parameter.Name == FindQuotedName(quote));
        if (quoted is null || FindArgument(quoted, arguments) is not { } argument) return null;

        var literal = SymbolDisplay.FormatLiteral(argument.Expression.ToString(), quote: true);
        return $", @{quote.Name}: {literal}";
    }

    private static string? FindQuotedName(IParameterSymbol parameter)
    {
        var attribute = parameter.GetAttributes()
            .FirstOrDefault(attribute => attribute.AttributeClass?.Name == nameof(CallerArgumentExpressionAttribute));
        return attribute?.ConstructorArguments is [{ Value: string name }] ? name : null;
    }

    private static ArgumentSyntax? FindArgument(IParameterSymbol parameter, ArgumentListSyntax list)
    {
        var named = list.Arguments
            .FirstOrDefault(argument => argument.NameColon?.Name.Identifier.ValueText == parameter.Name);
        var positional = list.Arguments.ElementAtOrDefault(parameter.Ordinal);
        return positional is { NameColon: null } ? positional : named;
    }
}
