using System.Text.Json.Nodes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Cells;

namespace Workbook.Browser;

/// <summary>
/// Answers the editor's questions (<c>editor.js</c>) about a cell that is being written. It runs no
/// code, and does not touch what has run.
/// </summary>
internal sealed class CellHelp(CellEngine engine)
{
    private const int MaxProblems = 10;
    private const int MaxSignatures = 3;

    /// <summary>A call that nobody awaits, and code that is never reached.</summary>
    private static readonly string[] Warnings = ["CS4014", "CS0162"];

    private readonly List<(string Source, CSharpCompilation? Cell)> _before = [];
    private readonly Dictionary<string, string> _summaries = [];
    private (CSharpCompilation? Last, string Source, SemanticModel Model)? _now;
    private CellPlan? _plan;
    private List<Completion> _offered = [];

    private CSharpCompilation? Last => _before.LastOrDefault(earlier => earlier.Cell is not null).Cell;

    /// <summary>Answers with JSON.</summary>
    /// <param name="json">
    /// The question: its kind, the code of all cells up to the edited one, and a position in that
    /// cell or in the last list of offers.
    /// </param>
    internal string Answer(string json)
    {
        var question = JsonNode.Parse(json)!;
        var position = (int)question["position"]!;
        JsonNode? answer = (string?)question["want"] switch
        {
            "needs" => new JsonArray([.. Needs(Sources()).Select(cell => (JsonNode)cell)]),
            "check" => Check(Model()),
            "offers" => Offers(Model(), position),
            "offer" => About(_offered.ElementAtOrDefault(position)?.Symbol),
            "name" => Name(Model(), position),
            "call" => Call(Model(), position),
            var other => throw new ArgumentException($"The editor can't ask for '{other}'."),
        };
        return answer?.ToJsonString() ?? "null";

        SemanticModel Model() => Read(Sources());

        List<string> Sources() => [.. question["sources"]!.AsArray().Select(source => (string)source!)];
    }

    /// <summary>The numbers of the earlier cells that the last cell needs.</summary>
    private IReadOnlyList<int> Needs(IReadOnlyList<string> sources)
    {
        _plan = new CellPlan(sources, _plan);
        return _plan.For(sources.Count - 1).Before;
    }

    private JsonObject Check(SemanticModel model)
    {
        // The names of an earlier cell with errors are unknown, which is not this cell's fault.
        var isWhole = _before.All(earlier => earlier.Cell is not null);
        var problems = model.GetDiagnostics()
            .Where(problem => problem.Severity == DiagnosticSeverity.Error || Warnings.Contains(problem.Id))
            .Where(problem => isWhole || problem.Id is not ("CS0103" or "CS0246"))
            .OrderByDescending(problem => problem.Severity).ThenBy(problem => problem.Location.SourceSpan.Start)
            .DistinctBy(problem => problem.Location.SourceSpan.Start).Take(MaxProblems);
        return new JsonObject
        {
            ["colors"] = new JsonArray(
                [.. CodeColors.Of(model).Select(part => new JsonArray(part.Span.Start, part.Span.End, part.Color))]),
            ["problems"] = new JsonArray([.. problems.Select(problem => new JsonObject
            {
                ["from"] = problem.Location.SourceSpan.Start,
                ["to"] = problem.Location.SourceSpan.End,
                ["isDoubt"] = problem.Severity != DiagnosticSeverity.Error,
                ["words"] = BriefErrors.Of(model.Compilation, problem),
            })]),
        };
    }

    private JsonObject Offers(SemanticModel model, int position)
    {
        var offers = new Completions(model);
        var start = offers.FindWordStart(position);
        var heads = offers.ListOverrides(start);
        _offered = [.. heads ?? (offers.IsFreeText(position) ? [] : offers.At(start))];
        return new JsonObject
        {
            ["areHeads"] = heads is not null,
            ["names"] = string.Join('\n', _offered.Select(offer => offer.Name)),
            ["colors"] = string.Concat(
                _offered.Select(offer => offer.Symbol is null ? "k" : CodeColors.Of(offer.Symbol) ?? "v")),
        };
    }

    private JsonObject? Name(SemanticModel model, int position)
    {
        var token = model.SyntaxTree.GetRoot().FindToken(position);
        return token.Span.Contains(position) ? About(CodeColors.SymbolOf(token, model)) : null;
    }

    private JsonObject? About(ISymbol? symbol) => symbol is null || SymbolText.Of(symbol) is not { } head
        ? null
        : new JsonObject { ["heads"] = new JsonArray(new JsonArray((JsonNode)head)), ["summary"] = Summary(symbol) };

    /// <summary>The signatures of the call around a position.</summary>
    private JsonObject? Call(SemanticModel model, int position)
    {
        var offers = new Completions(model);
        var arguments = offers.TokenBefore(position).Parent?.AncestorsAndSelf().OfType<ArgumentListSyntax>()
            .FirstOrDefault(list => list.CloseParenToken.IsMissing || position <= list.CloseParenToken.SpanStart);
        if (arguments?.Parent is not { } call) return null;
        var place = arguments.Arguments.GetSeparators().Count(comma => comma.SpanStart < position && !comma.IsMissing);
        var methods = offers.FindOverloads(call)
            .Where(method => place == 0 || place < method.Parameters.Length
                || method.Parameters is [.., { IsParams: true }])
            .OrderBy(method => method.Parameters.Length).Take(MaxSignatures).ToList();
        return methods.Count == 0 ? null : new JsonObject
        {
            ["heads"] = new JsonArray([.. methods.Select(method => Signature(method, place))]),
            ["summary"] = Summary(methods[0]),
        };
    }

    /// <summary>The text before the current parameter's name, that name, and the rest.</summary>
    private static JsonArray Signature(IMethodSymbol method, int place)
    {
        var text = SymbolText.Of(method) ?? method.Name;
        var name = method.Parameters.ElementAtOrDefault(Math.Min(place, method.Parameters.Length - 1))?.Name;
        var start = ((string[])[",", ")", " ="])
            .Max(end => text.LastIndexOf($" {name}{end}", StringComparison.Ordinal)) + 1;
        return name is null || start == 0
            ? new JsonArray((JsonNode)text)
            : new JsonArray(text[..start], name, text[(start + name.Length)..]);
    }

    private string? Summary(ISymbol symbol)
    {
        if (symbol.ContainingAssembly?.Name is not { } library) return null;
        var file = Path.Combine(PageRun.Folder, "..", SummaryLines.FileOf(library));
        if (!_summaries.TryGetValue(library, out var lines) && File.Exists(file))
            _summaries[library] = lines = File.ReadAllText(file);
        return lines is null ? null : SummaryLines.Find(lines, symbol);
    }

    /// <summary>Reads the last cell. Cells that have not changed are read only once.</summary>
    private SemanticModel Read(IReadOnlyList<string> sources)
    {
        var needed = Needs(sources).Select(cell => sources[cell]).ToList();
        var same = _before.Zip(needed).TakeWhile(pair => pair.First.Source == pair.Second).Count();
        _before.RemoveRange(same, _before.Count - same);
        foreach (var source in needed.Skip(same))
        {
            // Roslyn refuses to continue from a cell with errors.
            var earlier = engine.Compile("", source, Last);
            var isWrong = earlier.GetDiagnostics().Any(problem => problem.Severity == DiagnosticSeverity.Error);
            _before.Add((source, isWrong ? null : earlier));
        }

        var known = _now is { } now && now.Last == Last ? now.Model : null;
        if (known is not null && _now?.Source == sources[^1]) return known;
        var cell = known?.Compilation.ReplaceSyntaxTree(known.SyntaxTree, CellEngine.Parse("", sources[^1]))
            ?? engine.Compile("", sources[^1], Last);
        _now = (Last, sources[^1], cell.GetSemanticModel(cell.SyntaxTrees.Single()));
        return _now.Value.Model;
    }
}
