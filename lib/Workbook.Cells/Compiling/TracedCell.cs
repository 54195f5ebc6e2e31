using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>
/// Rewrites a cell so that it tells the browser's <c>CellLine</c> where it is. Each function keeps
/// its current line in a variable, and an exception filter reports it. No line moves.
/// </summary>
internal sealed class TracedCell
{
    private const string LineVariable = "__line";
    private const string Tracer = "global::Workbook.Browser.CellLine";
    private const string CheckStackCall = $"{Tracer}.CheckStack();";
    private const string CheckLoopCall = $"{Tracer}.CheckLoop();";

    private readonly SemanticModel _model;
    private readonly string _source;
    private readonly int _cellNumber;
    private readonly string _epilogue;
    private readonly Dictionary<int, string?> _quotesByPosition;
    private readonly StringBuilder _output = new();
    private int _copiedLength;

    private TracedCell(Compilation cell, int number)
    {
        _model = cell.GetSemanticModel(cell.SyntaxTrees.Last());
        _source = _model.SyntaxTree.ToString();
        _cellNumber = number;
        _quotesByPosition = QuotedArguments.ListInsertions(_model)
            .ToDictionary(insertion => insertion.Span.Start, insertion => insertion.NewText);
        // The filter records the line and returns false, so the exception passes on. Only in an
        // endless recursion does it return true, and then the handler replaces the exception.
        var filter = $"{Tracer}.FilterException(__thrown,{number},{LineVariable})";
        var handler = $"throw {Tracer}.CreateRecursionException({number},{LineVariable});";
        _epilogue = "}catch(global::System.Exception __thrown)when(" + filter + "){" + handler + "}}";
    }

    /// <summary>Tells a replay that the current line runs.</summary>
    private string RecordLineCall =>
        $"if({Tracer}.IsWatched)"
        + $"{Tracer}.RecordLine({_cellNumber},{LineVariable});";

    /// <summary>The rewritten text of the cell with this number, from 0 on.</summary>
    internal static string Of(Compilation cell, int number)
    {
        var rewriter = new TracedCell(cell, number);
        foreach (var member in rewriter._model.SyntaxTree.GetCompilationUnitRoot().Members)
        {
            if (member is GlobalStatementSyntax or FieldDeclarationSyntax)
                rewriter.Insert(member.SpanStart, $"{Tracer}.SetLine({LineOf(member)});");
            rewriter.Visit(member, tracksLine: false);
        }

        // Inserting nothing at the end copies the rest of the source.
        rewriter.Insert(rewriter._source.Length, "");
        return rewriter._output.ToString();
    }

    private void Visit(SyntaxNode node, bool tracksLine)
    {
        switch (node)
        {
            case BlockSyntax body when IsFunction(body.Parent):
                VisitBody(body);
                break;
            case ArrowExpressionClauseSyntax arrow:
                VisitArrow(arrow);
                break;
            case ParenthesizedLambdaExpressionSyntax { ExpressionBody: { } body } lambda when ShouldTrace(lambda):
                Insert(body.SpanStart, BuildPrologue(body));
                VisitResult(body, ReturnsValue(lambda));
                Insert(body.Span.End, ";" + _epilogue);
                break;
            case EqualsValueClauseSyntax { Value: var value } initializer when CreatesObjectForField(initializer):
                Insert(value.SpanStart, $"{Tracer}.CheckInitializer({_cellNumber},{LineOf(value)})?(");
                Visit(value, tracksLine);
                Insert(value.Span.End, "):throw null");
                break;
            case StatementSyntax statement when tracksLine:
                VisitStatement(statement);
                break;
            case ArgumentListSyntax { CloseParenToken.SpanStart: var end }:
                VisitChildren(node, tracksLine);
                if (_quotesByPosition.GetValueOrDefault(end) is { } quote) Insert(end, quote);
                break;
            default:
                VisitChildren(node, tracksLine);
                break;
        }
    }

    private void VisitChildren(SyntaxNode node, bool tracksLine)
    {
        foreach (var child in node.ChildNodes()) Visit(child, tracksLine);
    }

    private void VisitBody(BlockSyntax body)
    {
        // C# allows no `yield` inside a `try` that has a `catch`. So an iterator gets no filter,
        // and its exceptions are reported at the caller's line.
        var canCatch = !body.DescendantNodes(node => !IsFunction(node)).OfType<YieldStatementSyntax>().Any();
        Insert(body.SpanStart, canCatch ? BuildPrologue(body.Parent!) : "{" + CheckStackCall);
        VisitChildren(body, canCatch);
        Insert(body.Span.End, canCatch ? _epilogue : "}");
    }

    private void VisitArrow(ArrowExpressionClauseSyntax arrow)
    {
        var (start, end) = ArrowBody.ToBlock(arrow, BuildPrologue(arrow.Expression), _epilogue);
        Insert(start.Span.Start, start.NewText!, start.Span.Length);
        Visit(arrow.Expression, tracksLine: true);
        Insert(end.Span.Start, end.NewText!, end.Span.Length);
    }

    private void VisitResult(ExpressionSyntax result, bool hasValue)
    {
        if (hasValue && result is not ThrowExpressionSyntax) Insert(result.SpanStart, "return ");
        Visit(result, tracksLine: true);
    }

    private void VisitStatement(StatementSyntax statement)
    {
        var loopHead = statement.Parent switch
        {
            DoStatementSyntax doLoop => doLoop.Condition,
            WhileStatementSyntax or ForStatementSyntax or CommonForEachStatementSyntax => statement.Parent,
            _ => null,
        };
        var isInStatementList = statement.Parent is BlockSyntax or SwitchSectionSyntax or LabeledStatementSyntax;
        var needsBraces = loopHead is not null || (!isInStatementList && statement is not BlockSyntax);
        if (needsBraces) Insert(statement.SpanStart, loopHead is null ? "{" : "{" + CheckLoopCall);
        if (statement is not BlockSyntax && !statement.IsLabeledLoopOrSwitch())
            Insert(statement.SpanStart, $"{LineVariable}={LineOf(statement)};{RecordLineCall}");
        VisitChildren(statement, tracksLine: true);

        // After a loop's body, its head runs again.
        if (needsBraces) Insert(statement.Span.End, loopHead is null ? "}" : $"{LineVariable}={LineOf(loopHead)};}}");
    }

    /// <summary>
    /// Whether to trace a lambda whose body is an expression. Finding its return type is slow, so
    /// only callbacks without parameters are traced, such as timers and invariants. The simulator
    /// calls those, so no traced caller could report a line for them.
    /// </summary>
    private bool ShouldTrace(ParenthesizedLambdaExpressionSyntax lambda)
    {
        if (lambda.ParameterList.Parameters.Count > 0) return false;
        if (IsConditionInExploration(lambda)) return true;

        var isInClass = lambda.FirstAncestorOrSelf<TypeDeclarationSyntax>() is not null;
        var isSimulatorCallback = FindReceivingMethod(lambda) is "At" or "When" or "Always" or "Eventually";
        if (!isInClass && !isSimulatorCallback) return false;

        // An expression tree can't hold statements.
        return _model.GetTypeInfo(lambda).ConvertedType is { TypeKind: TypeKind.Delegate }
            && _model.GetSymbolInfo(lambda).Symbol is IMethodSymbol;
    }

    private bool ReturnsValue(ParenthesizedLambdaExpressionSyntax lambda)
    {
        if (IsConditionInExploration(lambda)) return true;

        return LambdaBlocks.ReturnsValue((IMethodSymbol)_model.GetSymbolInfo(lambda).Symbol!);
    }

    /// <summary>Such a lambda always returns a value, so the compiler need not be asked.</summary>
    private static bool IsConditionInExploration(SyntaxNode lambda) =>
        FindReceivingMethod(lambda) is "Always" or "Eventually" or "Sometimes" or "WaitFor" or "RunUntil"
        && lambda.Ancestors().Any(QuotedArguments.IsExploration);

    /// <summary>The name of the method to which the lambda is passed; or null.</summary>
    private static string? FindReceivingMethod(SyntaxNode lambda)
    {
        var argumentList = lambda.Parent?.Parent;
        var call = argumentList?.Parent as InvocationExpressionSyntax;
        return (call?.Expression as MemberAccessExpressionSyntax)?.Name.Identifier.Text;
    }

    /// <summary>
    /// Whether a class's field or property gets a value that may need the class itself.
    /// </summary>
    private static bool CreatesObjectForField(EqualsValueClauseSyntax initializer) =>
        initializer.Parent is PropertyDeclarationSyntax { Parent: TypeDeclarationSyntax }
            or VariableDeclaratorSyntax { Parent.Parent: FieldDeclarationSyntax { Parent: TypeDeclarationSyntax } }
        && initializer.Value is not InitializerExpressionSyntax
        && initializer.DescendantNodes(node => !IsFunction(node)).OfType<BaseObjectCreationExpressionSyntax>().Any();

    private static bool IsFunction(SyntaxNode? node) => node is BaseMethodDeclarationSyntax
        or AccessorDeclarationSyntax or LocalFunctionStatementSyntax or AnonymousFunctionExpressionSyntax;

    private string BuildPrologue(SyntaxNode start) =>
        "{" + CheckStackCall + $"int {LineVariable}={LineOf(start)};" + RecordLineCall + "try{";

    private static int LineOf(SyntaxNode node) => node.SyntaxTree.GetLineSpan(node.Span).StartLinePosition.Line + 1;

    /// <summary>Copies the source up to a position, and adds text. Positions only grow.</summary>
    private void Insert(int position, string text, int replacedLength = 0)
    {
        _output.Append(_source, _copiedLength, position - _copiedLength).Append(text);
        _copiedLength = position + replacedLength;
    }
}
