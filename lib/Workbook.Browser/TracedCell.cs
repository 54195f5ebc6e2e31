using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Cells;

namespace Workbook.Browser;

/// <summary>
/// Rewrites a cell so that it tells <see cref="CellLine"/> where it is. Each function keeps its
/// current line in a variable, and an exception filter reports it. All lines stay where they are.
/// </summary>
internal sealed class TracedCell
{
    private const string Line = "__line";
    private static readonly string Tracer = $"global::{typeof(CellLine).FullName}";

    private readonly SemanticModel _model;
    private readonly string _source;
    private readonly int _number;
    private readonly string _ending;
    private readonly StringBuilder _traced = new();
    private int _copied;

    private TracedCell(Compilation cell, int number)
    {
        _model = cell.GetSemanticModel(cell.SyntaxTrees.Single());
        _source = _model.SyntaxTree.ToString();
        _number = number;
        _ending = $"}}catch(global::System.Exception __thrown)when({Tracer}.Passes(__thrown,{number},{Line}))"
            + $"{{throw {Tracer}.Recursion({number},{Line});}}}}";
    }

    /// <summary>Tells a replay that the current line runs.</summary>
    private string Watch => $"if({Tracer}.IsWatched){Tracer}.Runs({_number},{Line});";

    /// <summary>The rewritten text of the cell with this number, from 0 on.</summary>
    internal static string Of(Compilation cell, int number)
    {
        var traced = new TracedCell(cell, number);
        foreach (var member in traced._model.SyntaxTree.GetCompilationUnitRoot().Members)
        {
            if (member is GlobalStatementSyntax or FieldDeclarationSyntax)
                traced.Put(member.SpanStart, $"{Tracer}.At({LineOf(member)});");
            traced.Visit(member, hasLine: false);
        }

        traced.Put(traced._source.Length, "");
        return traced._traced.ToString();
    }

    private void Visit(SyntaxNode node, bool hasLine)
    {
        switch (node)
        {
            case BlockSyntax body when IsFunction(body.Parent):
                VisitBody(body);
                break;
            case ArrowExpressionClauseSyntax arrow:
                VisitArrow(arrow);
                break;
            case ParenthesizedLambdaExpressionSyntax { ExpressionBody: { } body } lambda
                when FindResult(lambda) is { } hasValue:
                Put(body.SpanStart, Opening(body));
                VisitResult(body, hasValue);
                Put(body.Span.End, ";" + _ending);
                break;
            case StatementSyntax statement when hasLine:
                VisitStatement(statement);
                break;
            default:
                VisitChildren(node, hasLine);
                break;
        }
    }

    private void VisitChildren(SyntaxNode node, bool hasLine)
    {
        foreach (var child in node.ChildNodes()) Visit(child, hasLine);
    }

    private void VisitBody(BlockSyntax body)
    {
        // C# allows no `yield` inside a `try` that has a `catch`. The caller's line is named.
        var canCatch = !body.DescendantNodes(node => !IsFunction(node)).OfType<YieldStatementSyntax>().Any();
        Put(body.SpanStart, canCatch ? Opening(body.Parent!) : $"{{{Tracer}.Enter();");
        VisitChildren(body, canCatch);
        Put(body.Span.End, canCatch ? _ending : "}");
    }

    private void VisitArrow(ArrowExpressionClauseSyntax arrow)
    {
        var (start, end) = ArrowBody.ToBlock(arrow, Opening(arrow.Expression), _ending);
        Put(start.Span.Start, start.NewText!, start.Span.Length);
        Visit(arrow.Expression, hasLine: true);
        Put(end.Span.Start, end.NewText!, end.Span.Length);
    }

    private void VisitResult(ExpressionSyntax result, bool hasValue)
    {
        if (hasValue && result is not ThrowExpressionSyntax) Put(result.SpanStart, "return ");
        Visit(result, hasLine: true);
    }

    private void VisitStatement(StatementSyntax statement)
    {
        var loop = statement.Parent switch
        {
            DoStatementSyntax repeated => repeated.Condition,
            WhileStatementSyntax or ForStatementSyntax or CommonForEachStatementSyntax => statement.Parent,
            _ => null,
        };
        var isListed = statement.Parent is BlockSyntax or SwitchSectionSyntax or LabeledStatementSyntax;
        var needsBraces = loop is not null || (!isListed && statement is not BlockSyntax);
        if (needsBraces) Put(statement.SpanStart, loop is null ? "{" : $"{{{Tracer}.Turn();");
        if (statement is not BlockSyntax) Put(statement.SpanStart, $"{Line}={LineOf(statement)};{Watch}");
        VisitChildren(statement, hasLine: true);

        // After a loop's body, its head runs again.
        if (needsBraces) Put(statement.Span.End, loop is null ? "}" : $"{Line}={LineOf(loop)};}}");
    }

    /// <summary>
    /// Timers, properties and planned steps are lambdas without parameters, and no traced function
    /// knows their lines. Other short lambdas are left alone, because asking for types takes time.
    /// </summary>
    /// <returns>Whether the lambda returns a value; null if it is left alone.</returns>
    private bool? FindResult(ParenthesizedLambdaExpressionSyntax lambda)
    {
        if (lambda.ParameterList.Parameters.Count > 0) return null;
        var method = GetCalledMember(lambda.Parent?.Parent?.Parent)?.Name.Identifier.Text;
        var isProperty = method is "Always" or "Eventually" or "Sometimes" or "WaitFor" or "RunUntil";
        if (isProperty && lambda.Ancestors().Any(IsExploration)) return true;
        var isInClass = lambda.FirstAncestorOrSelf<TypeDeclarationSyntax>() is not null;
        if (!isInClass && method is not ("At" or "When" or "Always" or "Eventually")) return null;
        if (_model.GetSymbolInfo(lambda).Symbol is not IMethodSymbol action) return null;
        return !action.ReturnsVoid && !(action.IsAsync && action.ReturnType is INamedTypeSymbol { Arity: 0 });
    }

    private static bool IsExploration(SyntaxNode node) =>
        GetCalledMember(node)?.Expression is IdentifierNameSyntax { Identifier.Text: "Explore" };

    private static MemberAccessExpressionSyntax? GetCalledMember(SyntaxNode? node) =>
        (node as InvocationExpressionSyntax)?.Expression as MemberAccessExpressionSyntax;

    private static bool IsFunction(SyntaxNode? node) => node is BaseMethodDeclarationSyntax
        or AccessorDeclarationSyntax or LocalFunctionStatementSyntax or AnonymousFunctionExpressionSyntax;

    private string Opening(SyntaxNode start) => $"{{{Tracer}.Enter();int {Line}={LineOf(start)};{Watch}try{{";

    private static int LineOf(SyntaxNode node) => node.SyntaxTree.GetLineSpan(node.Span).StartLinePosition.Line + 1;

    private void Put(int position, string text, int replaced = 0)
    {
        _traced.Append(_source, _copied, position - _copied).Append(text);
        _copied = position + replaced;
    }
}
