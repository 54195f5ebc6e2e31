using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Site.Running.Host;

/// <summary>
/// Lets a reader interrupt a cell and keep the variables. .NET can't abort a thread, and
/// <c>ControlledExecution</c> often crashes the runtime on Linux. So the cell's code gets a check
/// in every loop and after every <c>await</c>.
/// </summary>
public static class Interruption
{
    private static readonly string Call = $"global::{typeof(Interruption).FullName}.{nameof(Check)}();";

    /// <summary>
    /// Tasks inherit this from the cell that started them. An interrupt therefore spares the tasks
    /// of earlier cells, and still reaches its own when they wake up during a later cell.
    /// </summary>
    private static readonly AsyncLocal<CancellationToken> OfThisCell = new();

    /// <summary>Throws when the cell that started the caller has been interrupted.</summary>
    public static void Check()
    {
        // On a thread that the cell made itself, an exception would end the process.
        if (OfThisCell.Value.IsCancellationRequested && Thread.CurrentThread.IsThreadPoolThread)
            throw new OperationCanceledException();
    }

    /// <summary>Makes the caller, and all tasks that it starts, obey an interrupt.</summary>
    internal static void Obey(CancellationToken interrupt) => OfThisCell.Value = interrupt;

    /// <summary>The cell with its checks, on the same lines; null when it needs none.</summary>
    internal static string? WithChecks(SyntaxTree cell)
    {
        // Code that cleans up must run to its end.
        var changes = cell.GetRoot().DescendantNodes(node => node is not FinallyClauseSyntax)
            .SelectMany(Insertions)
            .OrderBy(insertion => insertion.Place)
            .Select(insertion => new TextChange(new TextSpan(insertion.Place, 0), insertion.Text))
            .ToList();
        return changes.Count == 0 ? null : cell.GetText().WithChanges(changes).ToString();
    }

    private static (int Place, string Text)[] Insertions(SyntaxNode node) => node switch
    {
        StatementSyntax when IsLoop(node.Parent) => [(node.SpanStart, "{" + Call), (node.Span.End, "}")],
        ExpressionStatementSyntax or LocalDeclarationStatementSyntax or FieldDeclarationSyntax
            when node.Parent is BlockSyntax or GlobalStatementSyntax or CompilationUnitSyntax
            && node.GetLastToken().IsKind(SyntaxKind.SemicolonToken)
            && node.DescendantNodes().OfType<AwaitExpressionSyntax>().Any() => [(node.Span.End, Call)],
        _ => [],
    };

    private static bool IsLoop(SyntaxNode? node) =>
        node is WhileStatementSyntax or DoStatementSyntax or ForStatementSyntax or CommonForEachStatementSyntax;
}
