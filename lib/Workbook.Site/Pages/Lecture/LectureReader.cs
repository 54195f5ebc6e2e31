using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Sources;

namespace Workbook.Site.Pages;

/// <summary>Makes a <see cref="LecturePage"/> of a notebook and its run.</summary>
public static partial class LectureReader
{
    private static readonly string[] StyleTags = [CellTag.Exercise, CellTag.Ecosystem, CellTag.OwnMachine];

    /// <summary>Makes a notebook's card.</summary>
    /// <param name="notebook">The notebook.</param>
    /// <param name="run">The result of its run.</param>
    public static LectureCard CreateCard(Notebook notebook, NotebookRun run)
    {
        var texts = ListVisibleCells(notebook)
            .Where(cell => cell.Kind == CellKind.Markdown && !cell.IsSolution).Select(cell => cell.Source);
        var (title, summary) = MarkdownText.FindTitleAndSummary(texts);
        var codeCells = notebook.Cells.Count(cell => cell.IsFilledCode);
        var predictions = ListVisibleCells(notebook).Where(Prediction.IsPrediction);

        var card = new LectureCard(
            notebook.Name, title ?? ChooseTitle(notebook), summary ?? "", codeCells, Failures: 0, HasFigure: false)
        {
            HasQuestion = predictions.Any(cell => Prediction.Of(cell).Answer is not null),
        };
        return WithRun(card, run);
    }

    private static string ChooseTitle(Notebook notebook) =>
        Course.IsReadme(notebook.Path) ? Path.GetFileName(Path.GetDirectoryName(notebook.Path))! : notebook.Name;

    /// <summary>Adds the results of a run to a card that was made before it.</summary>
    internal static LectureCard WithRun(LectureCard card, NotebookRun run)
    {
        var displays = run.Cells.SelectMany(cell => cell.Outputs).OfType<DisplayOutput>().ToList();
        var htmlOutputs = displays.Select(output => output.Data.GetValueOrDefault("text/html", ""));
        return card with
        {
            Failures = run.Failed,
            HasFigure = displays.Any(output => HasFigure(output.Data)),
            HasQuestion = card.HasQuestion || htmlOutputs.Any(LectureTasks.HasQuestion),
        };
    }

    private static IEnumerable<Cell> ListVisibleCells(Notebook notebook) =>
        notebook.Cells.Where(cell => !cell.HasTag(CellTag.RemoveCell));

    /// <summary>Whether a value that was shown is drawn with plotly.js.</summary>
    internal static bool HasFigure(IReadOnlyDictionary<string, string> display) =>
        display.ContainsKey(PlotlyJson.MimeType)
            || display.GetValueOrDefault("text/html", "").Contains("Plotly", StringComparison.Ordinal);

    /// <summary>The card of a notebook that could not be read or run at all.</summary>
    /// <param name="name">Its file name without extension.</param>
    public static LectureCard CreatePlaceholderCard(string name) =>
        new(name, Title: name, Summary: "", CodeCells: 0, Failures: 1, HasFigure: false);

    /// <summary>The page of a notebook that could not be read or run at all.</summary>
    /// <param name="card">Its card.</param>
    /// <param name="failure">One sentence that says why.</param>
    public static LecturePage CreateErrorPage(LectureCard card, string failure) =>
        new(card, Blocks: [], Contents: [], Elapsed: null, failure);

    /// <summary>
    /// The page of a notebook, with links to the sources of the library that it uses and to the
    /// glossary.
    /// </summary>
    /// <param name="card">Its card.</param>
    /// <param name="notebook">The notebook.</param>
    /// <param name="run">The result of its run.</param>
    /// <param name="lectures">The names of all notebooks of the site, so that links between them
    /// lead to pages.</param>
    internal static LecturePage CreatePage(
        LectureCard card,
        Notebook notebook,
        NotebookRun run,
        IEnumerable<string> lectures,
        SourceLinks? sources = null,
        GlossaryWords? words = null,
        Course? course = null,
        PageSetting? setting = null)
    {
        var ids = new PageIds();
        var symbols = new SymbolTable(sources);
        var search = new SearchRecords(card.Href, card.Title);
        var highlighter = new CodeHighlighter(Path.GetDirectoryName(Path.GetFullPath(notebook.Path))!, symbols)
        {
            HiddenSetup = setting?.HiddenSetup ?? "",
            Library = setting?.Library ?? (course is null ? null : LibraryFiles.PathIn(course.WorkbookRoot)),
            OtherCode = notebook.Cells.Where(cell => cell is { Kind: CellKind.Code, WhyNotRun: not null })
                .Select(cell => cell.Source),
        };
        var file = course?.PublicPathOf(notebook.Path) ?? "notebooks/";
        var folder = string.Join('/', file.Split('/').SkipLast(1));
        var links = new PageLinks(lectures.ToHashSet(), course) { Folder = folder, Resolver = setting?.Resolver };
        var markdown = new MarkdownText(ids, highlighter, links, search, words?.For(card.Name));
        var sharedParts = new SharedParts();
        var outputs = new OutputReader(
            ids,
            text => markdown.ToHtml(text, isOutput: true),
            html => sharedParts.ExtractFrom(OutputLinks.Rewrite(ChartHtml.UseOwnPlotly(html), links)));

        var cellsToRun = notebook.ListCellsToRun();
        var codeCells = notebook.Cells.Where(cell => cell.IsFilledCode).ToList();
        var plan = new CellPlan(codeCells.Select(cell => cell.WhyNotRun is null ? cell.Submission : ""));
        var runsAllCells = course is not null && !course.IsFromWorkbook(notebook.Path);
        var runnableIds = codeCells
            .Where((cell, number) => !cell.NeedsPrivateCode && plan.CanRunInPage(number, runsAllCells))
            .Select(cell => cell.Id).ToHashSet();
        runnableIds.ExceptWith(OutsideCell.FindAll(notebook).Select(outside => outside.Cell.Id));
        var runsById = run.Cells.DistinctBy(cell => cell.CellId)
            .ToDictionary(cell => cell.CellId, StringComparer.Ordinal);
        var highlightedCells = new Queue<string>(highlighter.ToHtml([.. cellsToRun.Select(cell => cell.Source)]));

        var predictions = new Predictions(ids, markdown);
        var exercises = new Exercises(notebook);
        var blocks = new List<PageBlock>();
        var shownCells = new List<ShownCell>();
        var mainPathCells = MainPath.Of(notebook.Cells).Where(cell => !cell.HasTag(CellTag.HideCell)).ToHashSet();
        foreach (var cell in notebook.Cells)
        {
            var html = cell.Kind == CellKind.Code ? highlightedCells.Dequeue() : null;
            if (string.IsNullOrWhiteSpace(cell.Source)) continue;
            // A cell has a Language only if it is not C#, and then it gets no colors.
            if (cell.Language is not null) html = WebUtility.HtmlEncode(cell.Source);
            else if (cell.WhyNotRun is not null) html = highlighter.ToHtml(cell.Source);

            links.Attachments = cell.Attachments;
            search.IsInSolution = cell.IsSolution || cell.IsGradedAnswer;
            var cellRun = runsById.GetValueOrDefault(cell.Id);
            var cellBlocks = ReadCell(cell, html, cellRun);
            if (cellBlocks is [.., var lastBlock] && IsVisible(lastBlock) && !cell.HasTag(CellTag.Solution))
            {
                var heading = markdown.Headings.Count > 0 ? markdown.Headings[^1] : null;
                shownCells.Add(new ShownCell(cell, lastBlock, heading, mainPathCells.Contains(cell)));
            }

            foreach (var block in cellBlocks)
            {
                if (block is CodeCellBlock { IsInputRemoved: false } code) search.AddCode(cell.Source, code.Id);
                foreach (var foldedBlock in FoldByTags(block, cell, cellRun)) AppendBlock(blocks, foldedBlock);
            }
        }

        foreach (var section in ProtocolSection.FindAll(notebook))
        {
            if (ProtocolRecording.Of(section, notebook, run) is not { } recording) continue;
            var address = recording.AddScript(sharedParts, outputs, section.MakeSkeleton());
            ProtocolBlock.JoinCells(blocks, section, recording, address);
        }

        var pageBlocks = MainPath.FoldExtras(blocks);
        return new LecturePage(card, pageBlocks, markdown.Headings, run.Elapsed, Failure: null)
        {
            HeadElements = sharedParts.HeadElements,
            Scripts = sharedParts.Scripts,
            Symbols = symbols.Json,
            Search = search.ToArray(),
            Mentions = markdown.Mentions,
            Links = [.. links.All.Select(link => link with { Place = TextPlace.FindLink(notebook, link.Written) })],
            HasFormula = markdown.HasFormula || outputs.HasFormula,
            Practice = PracticeCell.FindAll(shownCells),
            Tasks = LectureTasks.Of(card.Name, shownCells),
            Plan = new PagePlan(
                runsAllCells,
                Inputs: [.. Enumerable.Range(0, codeCells.Count).Select(plan.ListInputs)],
                ThrowingCells: ListNumbers(codeCells, cell => cell.HasTag(CellTag.RaisesException)),
                TestCells: ListNumbers(
                    LecturePage.Flatten(blocks).OfType<CodeCellBlock>(), code => code.Workbench?.Role == "tests"))
            {
                LabCells = ListNumbers(codeCells, IsInLab),
                SkeletonClasses = [.. codeCells.Where(IsInLab).SelectMany(Exercises.ListClasses)],
            },
        };

        PageBlock[] ReadCell(Cell cell, string? codeHtml, CellRun? cellRun)
        {
            if (cell.Kind == CellKind.Code)
            {
                var canRun = runnableIds.Contains(cell.Id) && cell.WhyNotRun is null;
                var code = ReadCodeCell(cell, codeHtml!, cellRun, canRun, ids, outputs);
                var isOurs = !runsAllCells && course?.Policy.WorkbookFiles.HasCode(cell) != false;
                if (isOurs && IsSilentSetup(cell, code)) code = code with { IsInputRemoved = true };
                return [exercises.PrepareCode(cell, code)];
            }

            if (cell.HasTag(CellTag.RemoveCell)) return [];
            if (cell.Kind != CellKind.Markdown)
                return [new TextBlock($"<pre class=\"code\">{WebUtility.HtmlEncode(cell.Source)}</pre>", KindOf(cell))];
            if (Prediction.IsPrediction(cell)) return [predictions.Read(cell)];
            return [.. ReadTextCell(cell, markdown, exercises.HasCheck(cell))];
        }
    }

    private static bool IsInLab(Cell cell) =>
        cell.HasTag(CellTag.Workbench) && cell.HasTag(CellTag.Exercise)
        && !cell.HasTag(CellTag.Solution, CellTag.RemoveCell, CellTag.RemoveInput);

    private static List<int> ListNumbers<T>(IEnumerable<T> cells, Func<T, bool> isWanted) =>
        [.. cells.Index().Where(cell => isWanted(cell.Item)).Select(cell => cell.Index)];

    private static bool IsVisible(PageBlock block) => block is not CodeCellBlock { IsInputRemoved: true, Outputs: [] };

    /// <summary>
    /// A cell's block, folded as its tags ask. The tag <c>hide-cell</c> does not fold a failed
    /// cell.
    /// </summary>
    private static IEnumerable<PageBlock> FoldByTags(PageBlock block, Cell cell, CellRun? run)
    {
        if (cell.HasTag(CellTag.Solution)) return [new SolutionBlock([block])];
        var isOptional = cell.HasTag(CellTag.HideCell) && !cell.HasTag(CellTag.RemoveCell);
        return isOptional && run?.Outcome != CellOutcome.Failed ? Folds.Hide(block, cell, run) : [block];
    }

    /// <summary>Neighboring folds open as one, and a solution stays with its exercise.</summary>
    private static void AppendBlock(List<PageBlock> blocks, PageBlock block)
    {
        switch (blocks.LastOrDefault(), block)
        {
            case (SolutionBlock last, SolutionBlock next):
                blocks[^1] = last with { Blocks = [.. last.Blocks, .. next.Blocks] };
                break;
            case (CodeCellBlock { Checks: not null }, SolutionBlock solution):
                blocks.Add(solution with { FollowsCheck = true });
                break;
            case (FoldBlock last, FoldBlock next):
                blocks[^1] = last with { Blocks = [.. last.Blocks, .. next.Blocks] };
                break;
            case (FoldBlock fold, SolutionBlock solution):
                var innerBlocks = fold.Blocks.ToList();
                AppendBlock(innerBlocks, solution);
                blocks[^1] = fold with { Blocks = innerBlocks };
                break;
            default:
                blocks.Add(block);
                break;
        }
    }

    /// <summary>
    /// Plain text gets one block per heading, so that a fold can hold one section and not
    /// the next. An exercise or another styled cell is one block.
    /// </summary>
    private static IEnumerable<PageBlock> ReadTextCell(Cell cell, MarkdownText markdown, bool hasCheck)
    {
        var source = cell.HasTag(CellTag.Solution) ? Folds.UnwrapDetails(cell.Source) : cell.Source;
        var sections = markdown.ToSections(source);
        if (KindOf(cell) is not { } kind)
        {
            var isReference = cell.HasTag(CellTag.Workbench);
            return sections.Select(section =>
                new TextBlock(section.Html, Kind: null) { Heading = section.Heading, IsReference = isReference });
        }

        var html = string.Concat(sections.Select(section => section.Html));
        var firstHeading = sections.Select(section => section.Heading).FirstOrDefault(heading => heading is not null);
        return [new TextBlock(html, kind) { Exercise = hasCheck ? cell.Id : null, Heading = firstHeading }];
    }

    private static CodeCellBlock ReadCodeCell(
        Cell cell, string html, CellRun? run, bool canRun, PageIds ids, OutputReader outputs)
    {
        var lines = cell.Source.TrimEnd().Count(character => character == '\n') + 1;
        // No tag hides a failure.
        var hasFailed = run?.Outcome == CellOutcome.Failed;
        var isOutputRemoved = !hasFailed && cell.HasTag(CellTag.RemoveOutput, CellTag.RemoveCell);
        var isFolded = cell.IsSourceHidden || cell.HasTag(CellTag.HideInput);
        var blocks = isOutputRemoved || run is null ? [] : run.Outputs.Select(outputs.Read).ToArray();
        // In an exercise and in its solution, the reader comes for the code.
        var isAboutCode = hasFailed || cell.HasTag(CellTag.Exercise, CellTag.Solution);

        var id = ids.Allocate(PageIds.OfCell(cell.Id));
        var outcome = run?.Outcome ?? CellOutcome.NotRun;
        var duration = FormatDuration(run?.Elapsed ?? TimeSpan.Zero);
        return new CodeCellBlock(
            id, html.TrimEnd(), lines, isFolded, KindOf(cell), outcome, run?.Reason, duration, blocks)
        {
            CanRun = canRun,
            NeedsRemovedCode = cell.NeedsPrivateCode,
            SetupLineCount = SetupLines.Count(cell.Source),
            RecordedOn = run?.RecordedOn,
            OpensFile = cell.HasTag(CellTag.OwnFile),
            IsInert = cell.WhyNotRun is not null || cell.Language is not null || cell.NeedsPrivateCode,
            IsInputRemoved = !hasFailed && cell.HasTag(CellTag.RemoveInput, CellTag.RemoveCell),
            IsIllustration = !isAboutCode && blocks.Any(IsPicture),
            IsOutputFolded = !hasFailed && (cell.IsOutputHidden || cell.HasTag(CellTag.HideOutput)),
        };
    }

    /// <summary>Our lectures don't show such a cell. An author may write about theirs.</summary>
    private static bool IsSilentSetup(Cell cell, CodeCellBlock code) =>
        code is { CanRun: true, Outputs: [], Outcome: not CellOutcome.Failed } && SetupLines.IsOnlySetup(cell.Source);

    /// <summary>A table is no picture, even if its rows hold some.</summary>
    private static bool IsPicture(OutputBlock output) =>
        output is FigureOutput or ImageOutput
        || (output is MarkupOutput { Rows: 0 } markup && DrawingRegex().IsMatch(markup.Html));

    [GeneratedRegex("<svg|class=\"wb-(figure|outcomes|replay|stage|story)[\" ]")]
    private static partial Regex DrawingRegex();

    private static string? KindOf(Cell cell) => StyleTags.FirstOrDefault(cell.Tags.Contains);

    internal static string? FormatDuration(TimeSpan elapsed) => elapsed.TotalSeconds switch
    {
        < 0.1 => null,
        < 100 => elapsed.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture) + " s",
        _ => elapsed.TotalMinutes.ToString("0.0", CultureInfo.InvariantCulture) + " min",
    };
}
