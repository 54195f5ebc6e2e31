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

    /// <summary>The cells that the edited one needs. One with errors has no compilation.</summary>
    private readonly List<(string Source, CSharpCompilation? Cell)> _earlierCells = [];
    private readonly Dictionary<string, string> _summariesByLibrary = [];
    private EditedCell? _editedCell;
    private CellPlan? _plan;
    private List<Completion> _lastCompletions = [];

    private CSharpCompilation? LastValidCell =>
        _earlierCells.LastOrDefault(earlier => earlier.Cell is not null).Cell;

    /// <summary>Answers with JSON.</summary>
    /// <param name="json">
    /// The question: its kind, the code of all cells up to the edited one, and a position in that
    /// cell. For "offer", the position is an index into the last list of completions.
    /// </param>
    internal string Answer(string json)
    {
        var question = JsonNode.Parse(json)!;
        var position = (int)question["position"]!;
        JsonNode? answer = (string?)question["want"] switch
        {
            "needs" => new JsonArray([.. FindNeededCells(ReadSources()).Select(cell => (JsonNode)cell)]),
            "check" => CheckCell(GetModel()),
            "offers" => ListCompletions(GetModel(), position),
            "offer" => DescribeSymbol(_lastCompletions.ElementAtOrDefault(position)?.Symbol),
            "name" => DescribeNameAt(GetModel(), position),
            "call" => DescribeCallAt(GetModel(), position),
            var other => throw new ArgumentException($"The editor can't ask for '{other}'."),
        };
        return answer?.ToJsonString() ?? "null";

        SemanticModel GetModel() => CompileLastCell(ReadSources());

        List<string> ReadSources() => [.. question["sources"]!.AsArray().Select(source => (string)source!)];
    }

    /// <summary>The numbers of the earlier cells that the last cell needs.</summary>
    private IReadOnlyList<int> FindNeededCells(IReadOnlyList<string> sources)
    {
        _plan = new CellPlan(sources, _plan);
        return _plan.For(sources.Count - 1).Before;
    }

    private JsonObject CheckCell(SemanticModel model)
    {
        // The names of an earlier cell with errors are unknown, which is not this cell's fault.
        // Neither are those of an imported file, which is read only when the cell runs.
        var imports = model.SyntaxTree.GetCompilationUnitRoot().ListDirectives()
            .Where(line => CellImports.FindPath(line) is not null).ToList();
        var areAllNamesKnown = imports.Count == 0 && _earlierCells.All(earlier => earlier.Cell is not null);
        var diagnostics = model.GetDiagnostics();
        CellEngine.ReportMissingAssemblies(model.Compilation, diagnostics);
        var problems = diagnostics
            .Where(problem => !imports.Exists(line => line.FullSpan.Contains(problem.Location.SourceSpan)))
            .Where(CompilerErrors.IsShownInEditor)
            .Where(problem => areAllNamesKnown || !CompilerErrors.IsUnknownName(problem))
            .OrderByDescending(problem => problem.Severity).ThenBy(problem => problem.Location.SourceSpan.Start)
            .DistinctBy(problem => problem.Location.SourceSpan.Start).Take(MaxProblems);
        var colors = CodeColors.Of(model).Select(part => new JsonArray(part.Span.Start, part.Span.End, part.Color));
        return new JsonObject
        {
            ["colors"] = new JsonArray([.. colors]),
            ["problems"] = new JsonArray([.. problems.Select(problem => DescribeProblem(model, problem))]),
        };
    }

    private static JsonObject DescribeProblem(SemanticModel model, Diagnostic problem) => new()
    {
        ["from"] = problem.Location.SourceSpan.Start,
        ["to"] = problem.Location.SourceSpan.End,
        // The editor calls a warning a doubt.
        ["isDoubt"] = problem.Severity != DiagnosticSeverity.Error,
        ["words"] = BriefErrors.Of(model.Compilation, problem),
    };

    private JsonObject ListCompletions(SemanticModel model, int position)
    {
        var completions = new Completions(model);
        var start = completions.FindWordStart(position);
        var overrides = completions.ListOverrides(start);
        if (overrides is not null) _lastCompletions = [.. overrides];
        else if (completions.IsFreeText(position)) _lastCompletions = [];
        else _lastCompletions = [.. completions.At(start)];

        return new JsonObject
        {
            // "Heads" are whole signatures, which are offered after `override`.
            ["areHeads"] = overrides is not null,
            ["names"] = string.Join('\n', _lastCompletions.Select(completion => completion.Name)),
            ["colors"] = string.Concat(_lastCompletions.Select(ColorOf)),
        };
    }

    private static string ColorOf(Completion completion)
    {
        if (completion.Symbol is null) return CodeColors.Keyword;
        return CodeColors.Of(completion.Symbol) ?? CodeColors.Variable;
    }

    private JsonObject? DescribeNameAt(SemanticModel model, int position)
    {
        var token = model.SyntaxTree.GetRoot().FindToken(position);
        return token.Span.Contains(position) ? DescribeSymbol(CodeColors.SymbolOf(token, model)) : null;
    }

    private JsonObject? DescribeSymbol(ISymbol? symbol)
    {
        if (symbol is null || SymbolText.Of(symbol) is not { } declaration) return null;
        var parts = new JsonArray((JsonNode)declaration);
        return new JsonObject { ["heads"] = new JsonArray(parts), ["summary"] = FindSummary(symbol) };
    }

    /// <summary>The signatures of the call around a position.</summary>
    private JsonObject? DescribeCallAt(SemanticModel model, int position)
    {
        var completions = new Completions(model);
        var arguments = completions.TokenBefore(position).Parent?.AncestorsAndSelf().OfType<ArgumentListSyntax>()
            .FirstOrDefault(list => list.CloseParenToken.IsMissing || position <= list.CloseParenToken.SpanStart);
        if (arguments?.Parent is not { } call) return null;
        var argumentIndex = arguments.Arguments.GetSeparators()
            .Count(comma => comma.SpanStart < position && !comma.IsMissing);
        var methods = completions.FindOverloads(call)
            .Where(method => CanTakeArgument(method, argumentIndex))
            .OrderBy(method => method.Parameters.Length).Take(MaxSignatures).ToList();
        if (methods.Count == 0) return null;

        return new JsonObject
        {
            ["heads"] = new JsonArray([.. methods.Select(method => SplitSignature(method, argumentIndex))]),
            ["summary"] = FindSummary(methods[0]),
        };
    }

    private static bool CanTakeArgument(IMethodSymbol method, int argumentIndex) =>
        argumentIndex == 0 || argumentIndex < method.Parameters.Length || method.Parameters is [.., { IsParams: true }];

    /// <summary>The text before the current parameter's name, that name, and the rest.</summary>
    private static JsonArray SplitSignature(IMethodSymbol method, int argumentIndex)
    {
        var text = SymbolText.Of(method) ?? method.Name;
        if (method.Parameters.IsEmpty) return new JsonArray((JsonNode)text);

        var name = method.Parameters[Math.Min(argumentIndex, method.Parameters.Length - 1)].Name;
        string[] endings = [",", ")", " ="];
        var spaceBeforeName = endings.Max(ending => text.LastIndexOf($" {name}{ending}", StringComparison.Ordinal));
        if (spaceBeforeName < 0) return new JsonArray((JsonNode)text);

        var start = spaceBeforeName + 1;
        return new JsonArray(text[..start], name, text[(start + name.Length)..]);
    }

    private string? FindSummary(ISymbol symbol)
    {
        if (symbol.ContainingAssembly?.Name is not { } library) return null;
        var file = Path.Combine(PageFiles.Root, SummaryLines.FileOf(library));
        if (!_summariesByLibrary.TryGetValue(library, out var lines) && File.Exists(file))
        {
            lines = File.ReadAllText(file);
            _summariesByLibrary[library] = lines;
        }

        return lines is null ? null : SummaryLines.Find(lines, symbol);
    }

    /// <summary>Reads the last cell. Cells that have not changed are read only once.</summary>
    private SemanticModel CompileLastCell(IReadOnlyList<string> sources)
    {
        var neededSources = FindNeededCells(sources)
            .SelectMany(cell => CellImports.ListCode(sources[cell], PageFiles.Folder)).ToList();
        var unchangedCount = _earlierCells.Zip(neededSources)
            .TakeWhile(pair => pair.First.Source == pair.Second)
            .Count();
        _earlierCells.RemoveRange(unchangedCount, _earlierCells.Count - unchangedCount);
        foreach (var source in neededSources.Skip(unchangedCount))
        {
            // Roslyn refuses to continue from a cell with errors.
            var earlier = engine.Compile("", source, LastValidCell);
            var hasErrors = earlier.GetDiagnostics().Any(problem => problem.Severity == DiagnosticSeverity.Error);
            _earlierCells.Add((source, hasErrors ? null : earlier));
        }

        var editedSource = sources[^1];
        // The last compilation can be reused only if it continues from the same earlier cell.
        var cached = _editedCell?.Previous == LastValidCell ? _editedCell : null;
        if (cached is not null && cached.Source == editedSource) return cached.Model;

        var compilation = cached is null
            ? engine.Compile("", editedSource, LastValidCell)
            : cached.Model.Compilation.ReplaceSyntaxTree(cached.Model.SyntaxTree, CellEngine.Parse("", editedSource));
        var model = compilation.GetSemanticModel(compilation.SyntaxTrees.Last());
        _editedCell = new EditedCell(LastValidCell, editedSource, model);
        return model;
    }

    private sealed record EditedCell(CSharpCompilation? Previous, string Source, SemanticModel Model);
}
