using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Cells;

/// <summary>
/// Turns a lambda's expression into a block, where <see cref="Interruption"/> can put a check.
/// Otherwise nothing could stop <c>files.ForEach(file => File.Delete(file))</c>.
/// </summary>
internal static class LambdaBlocks
{
    /// <summary>Lists the braces to insert. No line moves.</summary>
    internal static IEnumerable<TextChange> ListInsertions(SemanticModel model)
    {
        foreach (var lambda in model.SyntaxTree.GetRoot().DescendantNodes().OfType<LambdaExpressionSyntax>())
        {
            if (lambda.ExpressionBody is not { } body || body is ThrowExpressionSyntax) continue;
            if (!body.DescendantNodesAndSelf().Any(MayHaveEffect)) continue;
            if (lambda.AncestorsAndSelf().Any(node => MustStayAsWritten(node, model))) continue;
            if (model.GetSymbolInfo(lambda).Symbol is not IMethodSymbol function) continue;

            yield return new(new TextSpan(body.SpanStart, 0), ReturnsValue(function) ? "{return " : "{");
            yield return new(new TextSpan(body.Span.End, 0), ";}");
        }
    }

    /// <summary>An async function has a value only if its task type is generic.</summary>
    internal static bool ReturnsValue(IMethodSymbol function)
    {
        var returnsPlainTask = function.IsAsync && function.ReturnType is INamedTypeSymbol { Arity: 0 };
        return !function.ReturnsVoid && !returnsPlainTask;
    }

    private static bool MayHaveEffect(SyntaxNode node) => node is InvocationExpressionSyntax
        or AssignmentExpressionSyntax or PrefixUnaryExpressionSyntax or PostfixUnaryExpressionSyntax;

    /// <summary>
    /// An expression tree can't hold statements, and a query may become one. A report may quote the
    /// text of an argument. An interrupt in a type's initializer would break that type for good.
    /// </summary>
    private static bool MustStayAsWritten(SyntaxNode node, SemanticModel model) => node switch
    {
        LambdaExpressionSyntax => model.GetTypeInfo(node).ConvertedType is not { TypeKind: TypeKind.Delegate },
        QueryExpressionSyntax => true,
        MemberDeclarationSyntax member and (FieldDeclarationSyntax or PropertyDeclarationSyntax) =>
            member.Modifiers.Any(SyntaxKind.StaticKeyword),
        ArgumentListSyntax => QuotedArguments.QuotesArgument(model.GetSymbolInfo(node.Parent!).Symbol),
        _ => false,
    };
}
