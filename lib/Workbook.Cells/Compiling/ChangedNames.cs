using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>Tells a use of a variable that may change it from a use that only reads it.</summary>
internal static class ChangedNames
{
    /// <summary>
    /// Whether code assigns to the variable or a part of it, calls its method, or passes it on.
    /// A loop's variable and a copy of the reference are other names for it.
    /// </summary>
    internal static bool MayChange(SyntaxNode use) => use.Parent switch
    {
        MemberAccessExpressionSyntax or ElementAccessExpressionSyntax or ParenthesizedExpressionSyntax =>
            MayChange(use.Parent),
        AssignmentExpressionSyntax assignment => assignment.Left == use,
        PrefixUnaryExpressionSyntax prefix =>
            prefix.Kind() is SyntaxKind.PreIncrementExpression or SyntaxKind.PreDecrementExpression,
        PostfixUnaryExpressionSyntax or InvocationExpressionSyntax or ConditionalAccessExpressionSyntax => true,
        ArgumentSyntax { Parent.Parent: InvocationExpressionSyntax call } => !IsOutput(call.Expression),
        ArgumentSyntax => true,
        ForEachStatementSyntax loop => MayChangeLater(loop.Identifier, loop.Statement, use),
        EqualsValueClauseSyntax { Parent: VariableDeclaratorSyntax alias } =>
            MayChangeLater(alias.Identifier, use.SyntaxTree.GetRoot(), use),
        _ => false,
    };

    private static bool MayChangeLater(SyntaxToken name, SyntaxNode scope, SyntaxNode use) => scope.DescendantNodes()
        .OfType<IdentifierNameSyntax>()
        .Where(later => later.SpanStart >= use.Span.End && later.Identifier.ValueText == name.ValueText)
        .Any(MayChange);

    private static bool IsOutput(ExpressionSyntax callee) =>
        callee.GetFirstToken().ValueText is nameof(Console) or nameof(CellFunctions.display);
}
