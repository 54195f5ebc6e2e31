using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>
/// Recognizes a name that means a member, a parameter or a local variable, and so nothing of
/// another cell. It reads only the syntax, which is fast in a page. In doubt, a name is not local.
/// </summary>
internal static class LocalNames
{
    public static bool IsLocal(SimpleNameSyntax name) => name.Parent switch
    {
        MemberAccessExpressionSyntax access when access.Name == name => true,
        QualifiedNameSyntax qualified when qualified.Right == name => true,
        MemberBindingExpressionSyntax or NameColonSyntax => true,
        // A capitalized name may mean another cell's type, even if a variable has the same name.
        _ when name.IsMissing || char.IsUpper(name.Identifier.ValueText[0]) => false,
        _ => name.AncestorsAndSelf().SelectMany(ListVariablesInScope)
            .Any(local => local.ValueText == name.Identifier.ValueText),
    };

    /// <summary>The variables that a node's parent declares for it.</summary>
    private static IEnumerable<SyntaxToken> ListVariablesInScope(SyntaxNode node) => node.Parent switch
    {
        SimpleLambdaExpressionSyntax lambda => [lambda.Parameter.Identifier],
        ParenthesizedLambdaExpressionSyntax lambda => NamesOf(lambda.ParameterList),
        BaseMethodDeclarationSyntax method => NamesOf(method.ParameterList),
        LocalFunctionStatementSyntax function => NamesOf(function.ParameterList),
        TypeDeclarationSyntax type => NamesOf(type.ParameterList)
            .Concat(type.Members.OfType<FieldDeclarationSyntax>().SelectMany(field => NamesOf(field.Declaration))),
        ForStatementSyntax loop => NamesOf(loop.Declaration),
        ForEachStatementSyntax loop when node == loop.Statement => [loop.Identifier],
        ForEachVariableStatementSyntax loop when node == loop.Statement => ListInlineVariables(loop.Variable),
        BlockSyntax block => block.Statements.SelectMany(statement => statement switch
        {
            LocalDeclarationStatementSyntax local => NamesOf(local.Declaration),
            ExpressionStatementSyntax simple => ListInlineVariables(simple.Expression),
            IfStatementSyntax branch => ListInlineVariables(branch.Condition),
            _ => [],
        }),
        _ => [],
    };

    private static IEnumerable<SyntaxToken> NamesOf(ParameterListSyntax? list) =>
        list?.Parameters.Select(parameter => parameter.Identifier) ?? [];

    private static IEnumerable<SyntaxToken> NamesOf(VariableDeclarationSyntax? declaration) =>
        declaration?.Variables.Select(variable => variable.Identifier) ?? [];

    /// <summary>The variables of patterns, deconstructions and <c>out var</c>.</summary>
    private static IEnumerable<SyntaxToken> ListInlineVariables(ExpressionSyntax expression) => expression
        .DescendantNodes(node =>
            node is not (AnonymousFunctionExpressionSyntax or SwitchExpressionArmSyntax or QueryExpressionSyntax))
        .OfType<SingleVariableDesignationSyntax>().Select(variable => variable.Identifier);
}
