using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Cells;

/// <summary>
/// Lets a reader interrupt a cell and keep the variables. .NET can't abort a thread, and
/// <c>ControlledExecution</c> often crashes the runtime on Linux. So the cell's code gets a check
/// in every loop, before every simple statement, and before it uses an awaited value.
/// </summary>
public static class Interruption
{
    private static readonly string ClassName = $"global::{typeof(Interruption).FullName}";
    private static readonly string CheckCall = $"{ClassName}.{nameof(Check)}();";
    private static readonly string CountIterationCall =
        $"global::{typeof(CellLoops).FullName}.{nameof(CellLoops.CountIteration)}();";
    private static readonly string SuspendChecksClause = $"using({ClassName}.{nameof(SuspendChecks)}())";

    /// <summary>
    /// A switch expression that checks for an interrupt and then yields its operand. A method call
    /// in its place would fail if the operand were a <c>dynamic</c> null.
    /// </summary>
    private static readonly string CheckingSwitch =
        $" switch{{var __value when {ClassName}.{nameof(Check)}()=>__value}}";

    /// <summary>
    /// Tasks inherit this from the cell that started them. An interrupt therefore spares the tasks
    /// of earlier cells, and still reaches its own when they wake up during a later cell.
    /// </summary>
    private static readonly AsyncLocal<CancellationToken> CellToken = new();

    /// <summary>Throws when the cell that started the caller has been interrupted.</summary>
    /// <returns>Always true, so that a <c>when</c> clause can call it.</returns>
    public static bool Check()
    {
        if (CellToken.Value.IsCancellationRequested) throw new InterruptedException();
        return true;
    }

    /// <summary>Suspends the checks until the result is disposed.</summary>
    public static IDisposable SuspendChecks()
    {
        var suspension = new Suspension(CellToken.Value);
        SetToken(CancellationToken.None);
        return suspension;
    }

    /// <summary>
    /// Whether <see cref="Check"/> threw the exception, which then is no real error.
    /// </summary>
    internal static bool IsInterrupt(Exception thrown) => thrown.GetBaseException() is InterruptedException;

    /// <summary>Makes the caller, and all tasks that it starts, obey an interrupt.</summary>
    internal static void SetToken(CancellationToken interrupt) => CellToken.Value = interrupt;

    /// <summary>The cell with its checks, on the same lines; null when it needs none.</summary>
    internal static string? WithChecks(SyntaxTree cell)
    {
        var changes = cell.GetRoot().DescendantNodes(node => FindUninterruptibleBlock(node) is null)
            .SelectMany(ListInsertions)
            .OrderBy(insertion => insertion.Place)
            .Select(insertion => new TextChange(new TextSpan(insertion.Place, 0), insertion.Text))
            .ToList();
        return changes.Count == 0 ? null : cell.GetText().WithChanges(changes).ToString();
    }

    private static (int Place, string Text)[] ListInsertions(SyntaxNode node) => node switch
    {
        _ when FindUninterruptibleBlock(node) is { } body => Surround(body, "{" + SuspendChecksClause, "}"),
        StatementSyntax when IsLoop(node.Parent) => Surround(node, "{" + CheckCall + CountIterationCall, "}"),
        StatementSyntax when node.Parent is IfStatementSyntax or ElseClauseSyntax =>
            Surround(node, "{" + CheckCall, "}"),
        ExpressionStatementSyntax or LocalDeclarationStatementSyntax or FieldDeclarationSyntax
            when node.Parent is BlockSyntax or GlobalStatementSyntax or CompilationUnitSyntax =>
            [(node.SpanStart, CheckCall)],
        AwaitExpressionSyntax { Parent: not AwaitExpressionSyntax } when !MayBeVoid(node) =>
            Surround(node, "(", CheckingSwitch + ")"),
        _ => [],
    };

    private static (int Place, string Text)[] Surround(SyntaxNode node, string before, string after) =>
        [(node.SpanStart, before), (node.Span.End, after)];

    private static bool MayBeVoid(SyntaxNode expression) => expression.Parent
        is ExpressionStatementSyntax or ArrowExpressionClauseSyntax or LambdaExpressionSyntax or ForStatementSyntax;

    /// <summary>Code that cleans up or initializes a type runs once, and must finish.</summary>
    private static BlockSyntax? FindUninterruptibleBlock(SyntaxNode node) => node switch
    {
        FinallyClauseSyntax clause => clause.Block,
        MethodDeclarationSyntax { Identifier.Text: "Dispose" or "DisposeAsync" } method => method.Body,
        ConstructorDeclarationSyntax constructor when constructor.Modifiers.Any(SyntaxKind.StaticKeyword) =>
            constructor.Body,
        _ => null,
    };

    private static bool IsLoop(SyntaxNode? node) =>
        node is WhileStatementSyntax or DoStatementSyntax or ForStatementSyntax or CommonForEachStatementSyntax;

    private sealed class InterruptedException : OperationCanceledException;

    private sealed class Suspension(CancellationToken interrupt) : IDisposable
    {
        public void Dispose() => SetToken(interrupt);
    }
}
