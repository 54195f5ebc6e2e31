using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Site.Notebooks;
using Workbook.Site.Sources;

namespace Workbook.Site.Pages;

/// <summary>Makes a <see cref="LecturePage"/> of a notebook and its run.</summary>
public static partial class LectureReader
{
    private static readonly string[] Kinds = [CellTag.Exercise, CellTag.Ecosystem, CellTag.OwnMachine];

    /// <summary>Makes a notebook's card.</summary>
    /// <param name="notebook">The notebook.</param>
    /// <param name="run">The result of its run.</param>
    public static LectureCard Card(Notebook notebook, NotebookRun run)
    {
        var (title, summary) = MarkdownText.Opening(Visible(notebook).Where(cell => cell.Kind == CellKind.Markdown)
            .Select(cell => cell.Source));
        var card = new LectureCard(
            notebook.Name, title ?? ChooseTitle(notebook), summary ?? "",
            notebook.Cells.Count(cell => cell.Kind == CellKind.Code), 0, false);
        var asks = Visible(notebook).Any(cell => Prediction.IsOne(cell) && Prediction.Of(cell).Answer is not null);
        return WithRun(card with { HasQuestion = asks, Minutes = Minutes(notebook) }, run);
    }

    private static string ChooseTitle(Notebook notebook) =>
        Course.IsReadme(notebook.Path) ? Path.GetFileName(Path.GetDirectoryName(notebook.Path))! : notebook.Name;

    /// <summary>Adds the results of a run to a card that was made before it.</summary>
    internal static LectureCard WithRun(LectureCard card, NotebookRun run) => card with
    {
        Failures = run.Failed,
        HasFigure = run.Cells.SelectMany(cell => cell.Outputs)
            .OfType<DisplayOutput>()
            .Any(output => HasFigure(output.Data)),
        HasQuestion = card.HasQuestion || run.Cells.SelectMany(cell => cell.Outputs)
            .OfType<DisplayOutput>()
            .Any(output => LectureTasks.HasQuestion(output.Data.GetValueOrDefault("text/html", ""))),
    };

    private static IEnumerable<Cell> Visible(Notebook notebook) =>
        notebook.Cells.Where(cell => !cell.Has(CellTag.RemoveCell));

    /// <summary>
    /// An estimate, rounded to five minutes: 180 words per minute, 30 seconds per prediction, 40
    /// per code cell, and six minutes per exercise. Folded parts and "Test yourself" don't count.
    /// </summary>
    private static int Minutes(Notebook notebook)
    {
        var read = MainPath.Of([.. Visible(notebook)]).TakeWhile(cell => !MainPath.BeginsTest(cell))
            .Where(cell => !cell.Has(CellTag.Solution, CellTag.HideCell)).ToList();
        var text = read.Where(cell => cell.Kind == CellKind.Markdown)
            .Select(cell => Prediction.IsOne(cell) ? cell.Source : Folds.Outside(cell.Source));
        var words = text.Sum(source => source.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Length);
        var seconds = words / 3
            + 40 * read.Count(cell => cell.Kind == CellKind.Code && !SetupLines.AreAll(cell.Source))
            + 30 * read.Count(Prediction.IsOne)
            + 360 * read.Count(cell => cell.Kind == CellKind.Markdown && KindOf(cell) == CellTag.Exercise);
        return Math.Max(5, (int)Math.Round(seconds / 300.0) * 5);
    }

    /// <summary>Whether a value that was shown is drawn with plotly.js.</summary>
    internal static bool HasFigure(IReadOnlyDictionary<string, string> shown) =>
        shown.ContainsKey("application/vnd.plotly.v1+json")
            || shown.GetValueOrDefault("text/html", "").Contains("Plotly", StringComparison.Ordinal);

    /// <summary>The card of a notebook that could not be read or run at all.</summary>
    /// <param name="name">Its file name without extension.</param>
    public static LectureCard CardOfBroken(string name) => new(name, name, "", 0, 1, false);

    /// <summary>The page of a notebook that could not be read or run at all.</summary>
    /// <param name="card">Its card.</param>
    /// <param name="failure">One sentence that says why.</param>
    public static LecturePage BrokenPage(LectureCard card, string failure) => new(card, [], [], null, failure);

    /// <summary>The page of a notebook.</summary>
    /// <param name="card">Its card.</param>
    /// <param name="notebook">The notebook.</param>
    /// <param name="run">The result of its run.</param>
    /// <param name="lectures">The names of all notebooks of the site, so that links between them
    /// lead to pages.</param>
    public static LecturePage Page(
        LectureCard card, Notebook notebook, NotebookRun run, IEnumerable<string> lectures) =>
        Page(card, notebook, run, lectures, null, null);

    /// <summary>
    /// The page of a notebook, with links to the sources of the library that it uses and to the
    /// glossary.
    /// </summary>
    internal static LecturePage Page(
        LectureCard card,
        Notebook notebook,
        NotebookRun run,
        IEnumerable<string> lectures,
        SourceLinks? sources,
        GlossaryWords? words,
        Course? course = null)
    {
        var ids = new PageIds();
        var symbols = new SymbolTable(sources);
        var search = new SearchRecords(card.Href, card.Title);
        var highlighter = new CodeHighlighter(Path.GetDirectoryName(Path.GetFullPath(notebook.Path))!, symbols)
        {
            Library = course is null ? null : LibraryFiles.In(course.Home),
        };
        var file = course?.PublicPath(notebook.Path) ?? "notebooks/";
        var links = new PageLinks(lectures.ToHashSet(), course) { Folder = file[..file.LastIndexOf('/')] };
        var markdown = new MarkdownText(ids, highlighter, links, search, words?.For(card.Name));
        var shared = new SharedParts();
        var outputs = new OutputReader(ids, text => markdown.ToHtml(text, isOutput: true), shared.Take);
        var toRun = notebook.CellsToRun();
        var runnable = CellPlan.WithoutPackage(toRun.Select(cell => (cell.Id, cell.Source)));
        runnable.ExceptWith(OutsideCell.In(notebook).Select(outside => outside.Cell.Id));
        var runs = run.Cells.GroupBy(cell => cell.CellId, StringComparer.Ordinal)
            .ToDictionary(group => group.Key, group => group.First(), StringComparer.Ordinal);
        var painted = new Queue<string>(highlighter.ToHtml([.. toRun.Select(cell => cell.Source)]));

        var predictions = new Predictions(ids, markdown);
        var exercises = new Exercises(notebook);
        var blocks = new List<PageBlock>();
        var shown = new List<ShownCell>();
        var main = MainPath.Of(notebook.Cells).Where(cell => !cell.Has(CellTag.HideCell)).ToHashSet();
        foreach (var cell in notebook.Cells)
        {
            var html = cell.Kind == CellKind.Code ? painted.Dequeue() : null;
            if (string.IsNullOrWhiteSpace(cell.Source)) continue;
            if (cell.Language is not null) html = WebUtility.HtmlEncode(cell.Source);
            else if (cell.WhyNotRun is not null) html = highlighter.ToHtml(cell.Source);
            links.Attachments = cell.Attachments;
            var canRun = runnable.Contains(cell.Id) && cell.WhyNotRun is null;
            PageBlock[] read = cell.Kind switch
            {
                CellKind.Code =>
                    [exercises.Prepare(cell, Code(cell, html!, runs.GetValueOrDefault(cell.Id), canRun, ids, outputs))],
                _ when cell.Has(CellTag.RemoveCell) => [],
                CellKind.Markdown when Prediction.IsOne(cell) => [predictions.Read(cell)],
                CellKind.Markdown => [.. Text(cell, markdown, exercises.HasCheck(cell))],
                _ => [new TextBlock($"<pre class=\"code\">{WebUtility.HtmlEncode(cell.Source)}</pre>", KindOf(cell))],
            };
            if (read is [.., not CodeCellBlock { IsInputRemoved: true, Outputs: [] }] && !cell.Has(CellTag.Solution))
                shown.Add(new(cell, read[^1], markdown.Headings is [.., var last] ? last : null, main.Contains(cell)));
            foreach (var block in read)
            {
                if (block is CodeCellBlock { IsInputRemoved: false } code) search.AddCode(cell.Source, code.Id);
                if (block is PredictionBlock prediction) search.Continue(prediction.CoverId);
                blocks = Folded(block, cell, runs.GetValueOrDefault(cell.Id)).Aggregate(blocks, Append);
            }
        }

        foreach (var section in ProtocolSection.In(notebook))
        {
            if (ProtocolRecording.Of(section, notebook, run) is not { } recording) continue;
            var address = recording.KeepFile(shared, outputs, section.MakeSkeleton());
            ProtocolBlock.JoinCells(blocks, section, recording, address);
        }

        var laidOut = Predictions.Cover(MainPath.FoldTheRest(blocks));
        return new LecturePage(card, laidOut, markdown.Headings, run.Elapsed, null)
        {
            Shared = shared.All,
            Scripts = shared.Scripts,
            Symbols = symbols.Json,
            Search = search.ToArray(),
            Mentions = markdown.Mentions,
            Links = [.. links.All.Select(link => link with { Place = TextPlace.FindLink(notebook, link.Written) })],
            HasFormula = markdown.HasFormula,
            Practice = PracticeCell.In(shown),
            Tasks = LectureTasks.Of(card.Name, shown),
        };
    }

    /// <summary>A cell's block, folded as its tags ask. A failure is never optional.</summary>
    private static IEnumerable<PageBlock> Folded(PageBlock block, Cell cell, CellRun? run)
    {
        if (cell.Has(CellTag.Solution)) return [new SolutionBlock([block])];
        var isOptional = cell.Has(CellTag.HideCell) && !cell.Has(CellTag.RemoveCell);
        return isOptional && run?.Outcome != CellOutcome.Failed ? Folds.Hide(block, cell, run) : [block];
    }

    /// <summary>Neighboring folds open as one, and a solution stays with its exercise.</summary>
    private static List<PageBlock> Append(IReadOnlyList<PageBlock> blocks, PageBlock block) => (blocks, block) switch
    {
        ([.., SolutionBlock last], SolutionBlock next) =>
            [.. blocks.SkipLast(1), last with { Blocks = [.. last.Blocks, .. next.Blocks] }],
        ([.., CodeCellBlock { Checks: not null }], SolutionBlock next) =>
            [.. blocks, next with { FollowsCheck = true }],
        ([.., FoldBlock last], FoldBlock next) =>
            [.. blocks.SkipLast(1), last with { Blocks = [.. last.Blocks, .. next.Blocks] }],
        ([.., FoldBlock last], SolutionBlock) =>
            [.. blocks.SkipLast(1), last with { Blocks = Append(last.Blocks, block) }],
        _ => [.. blocks, block],
    };

    /// <summary>
    /// Plain text gets one block per heading, so that a prediction can cover one section and not
    /// the next. An exercise or another styled cell is one block.
    /// </summary>
    private static IEnumerable<PageBlock> Text(Cell cell, MarkdownText markdown, bool hasCheck)
    {
        var sections = markdown.ToSections(cell.Has(CellTag.Solution) ? Folds.Opened(cell.Source) : cell.Source);
        if (KindOf(cell) is not { } kind)
        {
            return sections.Select(section =>
                new TextBlock(section.Html, null) { Level = section.Level, IsReference = cell.Has(CellTag.Workbench) });
        }

        return [new TextBlock(string.Concat(sections.Select(section => section.Html)), kind)
        {
            Exercise = hasCheck ? cell.Id : null,
            Level = sections.Select(section => section.Level).FirstOrDefault(level => level is not null),
        }];
    }

    private static CodeCellBlock Code(
        Cell cell, string html, CellRun? run, bool canRun, PageIds ids, OutputReader outputs)
    {
        var lines = cell.Source.TrimEnd().Count(character => character == '\n') + 1;
        // No tag hides a failure.
        var hasFailed = run?.Outcome == CellOutcome.Failed;
        var shown = !hasFailed && cell.Has(CellTag.RemoveOutput, CellTag.RemoveCell) ? null : run?.Outputs;
        var isOnlySetup = canRun && SetupLines.AreAll(cell.Source);
        var isFolded = cell.IsSourceHidden || cell.Has(CellTag.HideInput);
        var blocks = shown?.Select(outputs.Read).ToArray() ?? [];
        // In an exercise and in its solution, the reader comes for the code.
        var isAboutCode = hasFailed || cell.Has(CellTag.Exercise, CellTag.Solution);
        return new CodeCellBlock(
            ids.Take(PageIds.OfCell(cell.Id)), html.TrimEnd(), lines, isFolded,
            KindOf(cell), run?.Outcome ?? CellOutcome.NotRun, run?.Reason, Duration(run?.Elapsed ?? TimeSpan.Zero),
            blocks)
        {
            CanRun = canRun,
            Setup = SetupLines.Count(cell.Source),
            RecordedOn = run?.RecordedOn,
            IsProtocol = cell.Has(CellTag.Protocol),
            OpensFile = cell.Has(CellTag.OwnFile),
            IsInert = cell.WhyNotRun is not null || cell.Language is not null,
            IsInputRemoved = !hasFailed && (cell.Has(CellTag.RemoveInput, CellTag.RemoveCell) || isOnlySetup),
            IsPictureFirst = !isAboutCode && blocks.Any(IsPicture),
            IsOutputFolded = !hasFailed && (cell.IsOutputHidden || cell.Has(CellTag.HideOutput)),
        };
    }

    /// <summary>A table is no picture, even if its rows hold some.</summary>
    private static bool IsPicture(OutputBlock output) =>
        output is FigureOutput or ImageOutput
        || (output is MarkupOutput { Rows: 0 } markup && Drawing().IsMatch(markup.Html));

    [GeneratedRegex("<svg|class=\"wb-(figure|outcomes|replay|stage|story)[\" ]")]
    private static partial Regex Drawing();

    private static string? KindOf(Cell cell) => Kinds.FirstOrDefault(cell.Tags.Contains);

    internal static string? Duration(TimeSpan elapsed) => elapsed.TotalSeconds switch
    {
        < 0.1 => null,
        < 100 => elapsed.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture) + " s",
        _ => elapsed.TotalMinutes.ToString("0.0", CultureInfo.InvariantCulture) + " min",
    };
}
