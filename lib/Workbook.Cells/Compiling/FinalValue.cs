using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>
/// Whether a cell ends with a value to show. A script's result is null both when its last
/// expression is null and when there is none, so the source has to tell.
/// </summary>
internal static class FinalValue
{
    internal static bool ExistsIn(Compilation cell) => FindIn(cell).Count > 0;

    /// <summary>The candidates, without a last expression of type <c>void</c>.</summary>
    internal static IReadOnlyList<ExpressionSyntax> FindIn(Compilation cell)
    {
        // `#load` brings trees of its own; the cell's is the last.
        var tree = cell.SyntaxTrees.Last();
        return [.. FindCandidates(tree).Where(value => value.Parent is ReturnStatementSyntax || !IsVoid(value))];

        bool IsVoid(ExpressionSyntax value) =>
            cell.GetSemanticModel(tree).GetTypeInfo(value).ConvertedType?.SpecialType == SpecialType.System_Void;
    }

    /// <summary>The expressions that a cell returns, and a last one without a semicolon.</summary>
    internal static IEnumerable<ExpressionSyntax> FindCandidates(SyntaxTree cell) =>
        cell.GetRoot().DescendantNodes(IsTopLevel).OfType<ExpressionSyntax>().Where(IsCandidate);

    private static bool IsCandidate(ExpressionSyntax value) => value.Parent switch
    {
        ReturnStatementSyntax => true,
        ExpressionStatementSyntax { Parent: GlobalStatementSyntax } statement => statement.SemicolonToken.IsMissing,
        _ => false,
    };

    /// <summary>Whether a node's code runs with the cell, and not in a function or type.</summary>
    internal static bool IsTopLevel(SyntaxNode node) => node switch
    {
        GlobalStatementSyntax or FieldDeclarationSyntax => true,
        MemberDeclarationSyntax or LocalFunctionStatementSyntax or AnonymousFunctionExpressionSyntax => false,
        _ => true,
    };
}
