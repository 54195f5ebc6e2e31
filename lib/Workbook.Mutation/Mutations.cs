using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Mutation;

/// <summary>One mechanical edit of a source file.</summary>
/// <param name="File">The file, such as <c>Raft/RaftLog.cs</c>.</param>
/// <param name="Line">The line, from 1.</param>
/// <param name="Name">
/// The member and the change: <c>Append: delete “_count++;”</c>. It has no line number, so it stays
/// the same when other code changes.
/// </param>
/// <param name="Node">The guard, the assignment's statement, or the comparison.</param>
internal sealed record SourceEdit(string File, int Line, string Name, SyntaxNode Node);

/// <summary>
/// The mutation operators: delete a guard, delete an assignment, flip a comparison.
/// </summary>
internal static class Mutations
{
    /// <summary>All mutations of a file, in the order of its text.</summary>
    public static IEnumerable<SourceEdit> Of(string file)
    {
        var root = MutantCompiler.Parse(file, SystemSources.Read(file)!).GetRoot();
        var countByName = new Dictionary<string, int>();
        foreach (var node in root.DescendantNodes(node => !IsOutsideProtocol(node)))
        {
            if (IsOutsideProtocol(node) || DescribeMutation(node) is not { } change) continue;
            var name = $"{MemberNameOf(node)}: {change}";
            var occurrence = countByName.GetValueOrDefault(name) + 1;
            countByName[name] = occurrence;
            var line = node.GetLocation().GetLineSpan().StartLinePosition.Line + 1;
            yield return new(file, line, occurrence == 1 ? name : $"{name} #{occurrence}", node);
        }
    }

    /// <summary>
    /// Puts all the edits into their files, each behind a switch that has its place in the list as
    /// a number. One compilation then serves them all. This is a mutant schema (Untch, Offutt and
    /// Harrold, 1993).
    /// </summary>
    /// <param name="edits">Edits from one call of <see cref="Of"/> per file.</param>
    /// <returns>The new text of each edited file.</returns>
    public static Dictionary<string, string> BuildSchema(IReadOnlyList<SourceEdit> edits)
    {
        Dictionary<string, string> textByFile = [];
        foreach (var fileEdits in edits.Index().GroupBy(edit => edit.Item.File))
        {
            var numberByNode = fileEdits.ToDictionary(edit => edit.Item.Node, edit => edit.Index);
            var root = numberByNode.Keys.First().SyntaxTree.GetRoot();
            var newRoot = root.ReplaceNodes(numberByNode.Keys, (original, rewritten) =>
            {
                var isOn = $"{Probes.ProbeClass}.IsOn({numberByNode[original]})";
                return PutBehindSwitch(isOn, rewritten).WithTriviaFrom(rewritten);
            });
            textByFile.Add(fileEdits.Key, newRoot.ToFullString());
        }

        return textByFile;
    }

    /// <summary>
    /// While <paramref name="isOn"/> is true, a guard never fires, an assignment is skipped, and a
    /// comparison is negated (<c>b != true</c> is <c>!b</c>).
    /// </summary>
    private static SyntaxNode PutBehindSwitch(string isOn, SyntaxNode node) => node switch
    {
        IfStatementSyntax guard =>
            guard.WithCondition(SyntaxFactory.ParseExpression($"!{isOn} && ({guard.Condition})")),
        StatementSyntax => SyntaxFactory.ParseStatement($"{{ if (!{isOn}) {node} }}"),
        _ => SyntaxFactory.ParseExpression($"(({node}) != {isOn})"),
    };

    private static string? DescribeMutation(SyntaxNode node) => node switch
    {
        IfStatementSyntax { Else: null } guard
            when EndsWithJump(guard.Statement) && !DeclaresVariableUsedLater(guard.Condition) =>
            $"delete the guard “{ToSingleLine(guard.Condition)}”",
        ExpressionStatementSyntax statement when IsAssignment(statement.Expression) => $"delete “{ToSingleLine(node)}”",
        BinaryExpressionSyntax { OperatorToken.Text: "==" or "!=" or "<" or "<=" or ">" or ">=" } =>
            $"flip “{ToSingleLine(node)}”",
        _ => null,
    };

    /// <summary>
    /// Assertions, remarks, checks of arguments, and code for a rule that is off.
    /// </summary>
    private static bool IsOutsideProtocol(SyntaxNode node) => node switch
    {
        InvocationExpressionSyntax { Expression: IdentifierNameSyntax name } =>
            name.Identifier.Text is "Assert" or "AssertInvariant" or "Obeys" or "Note" or "RecordEvent",
        MethodDeclarationSyntax method => method.Identifier.Text is "ToString" or "ToMimeBundle",
        PropertyDeclarationSyntax property => property.Identifier.Text is "AreAllRulesOn",
        InterpolatedStringExpressionSyntax => true,
        IfStatementSyntax { Else: null } guard =>
            guard.Statement.ToString().StartsWith("throw new Argument", StringComparison.Ordinal)
            || NeedsRuleOff(guard.Condition),
        _ => false,
    };

    /// <summary>
    /// Whether the condition can hold only with a rule off: <c>!_rules.SomeRule</c>.
    /// </summary>
    private static bool NeedsRuleOff(ExpressionSyntax condition) => condition switch
    {
        BinaryExpressionSyntax conjunction when conjunction.IsKind(SyntaxKind.LogicalAndExpression) =>
            NeedsRuleOff(conjunction.Left) || NeedsRuleOff(conjunction.Right),
        PrefixUnaryExpressionSyntax { Operand: MemberAccessExpressionSyntax rule } =>
            rule.Expression.ToString().EndsWith("rules", StringComparison.OrdinalIgnoreCase),
        PrefixUnaryExpressionSyntax { Operand: InvocationExpressionSyntax call } => $"{call.Expression}" == "Obeys",
        _ => false,
    };

    private static bool EndsWithJump(StatementSyntax statement) => statement switch
    {
        BlockSyntax { Statements: [.., var last] } => EndsWithJump(last),
        ReturnStatementSyntax or ContinueStatementSyntax or BreakStatementSyntax or ThrowStatementSyntax => true,
        _ => false,
    };

    /// <summary>
    /// Whether a guard's condition declares a variable that later code uses. Without that guard,
    /// the later code would not compile.
    /// </summary>
    private static bool DeclaresVariableUsedLater(ExpressionSyntax condition)
    {
        var guard = condition.Parent!;
        var namesUsedLater = guard.Parent!.DescendantNodes().OfType<IdentifierNameSyntax>()
            .Where(use => use.SpanStart > guard.Span.End)
            .Select(use => use.Identifier.Text);
        var variables = condition.DescendantNodes().OfType<SingleVariableDesignationSyntax>();
        return variables.Any(variable => namesUsedLater.Contains(variable.Identifier.Text));
    }

    private static bool IsAssignment(ExpressionSyntax expression) =>
        expression is AssignmentExpressionSyntax { Left: not DeclarationExpressionSyntax }
        || expression.Kind() is SyntaxKind.PostIncrementExpression or SyntaxKind.PostDecrementExpression;

    private static string MemberNameOf(SyntaxNode node) => node.FirstAncestorOrSelf<MemberDeclarationSyntax>() switch
    {
        MethodDeclarationSyntax method => method.Identifier.Text,
        PropertyDeclarationSyntax property => property.Identifier.Text,
        _ => node.FirstAncestorOrSelf<BaseTypeDeclarationSyntax>()!.Identifier.Text,
    };

    private static string ToSingleLine(SyntaxNode node) =>
        string.Join(' ', node.ToString().Split('\n', StringSplitOptions.TrimEntries));
}
