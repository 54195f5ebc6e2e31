using System.Text.Json;
using Workbook.Cells;
using Workbook.Downloads;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// Gets each notebook's run: from the cache when nothing has changed, otherwise by running it.
/// </summary>
internal sealed class LectureSource(RenderOptions options, Course course, ContentCache cache, RunNotebook runNotebook)
{
    private const string CardsKind = "cards";
    private const string RunsKind = "runs";
    private const string FactsKind = "facts";

    /// <summary>
    /// The cache for runs that used a small sample because a dataset could not be downloaded. A
    /// render that retries failed downloads ignores it.
    /// </summary>
    private const string SampleRunsKind = "runs-on-samples";

    private readonly NotebookKeys _keys = new(course);

    /// <summary>
    /// The cache for runs with skipped cells. It lasts one day, because the missing package may be
    /// available tomorrow.
    /// </summary>
    private static string TodaysRunsKind => $"{RunsKind}-{DateTime.UtcNow:yyyy-MM-dd}";

    /// <summary>An unchanged notebook from the cache; null when any of its text is new.</summary>
    public RenderedLecture? FindCached(NotebookText text)
    {
        try
        {
            var runKey = _keys.ComputeKey(text);
            if (FindRun(runKey) is not { } run) return null;

            var pageKey = KeyOfPage(text, run.Kind, runKey);
            if (cache.Read(FactsKind, pageKey) is not { } factsJson) return null;
            if (cache.Read(CardsKind, pageKey) is not { } cardJson) return null;

            var storedFacts = JsonSerializer.Deserialize(factsJson, CacheJson.Default.LectureFacts)!;
            var card = JsonSerializer.Deserialize(cardJson, CacheJson.Default.LectureCard)!;
            return new RenderedLecture(
                text.File, card, pageKey, () => (text.Read(), run.Read()), Failures: [], FromCache: true, TimeSpan.Zero)
            {
                RunKey = runKey,
                Facts = storedFacts.Facts,
                RunWarnings = storedFacts.RunWarnings ?? [],
            };
        }
        catch (Exception error) when (error is NotebookException
            or IOException
            or UnauthorizedAccessException
            or JsonException)
        {
            return null;
        }
    }

    /// <summary>A notebook that has not run yet: it has only its card.</summary>
    public static RenderedLecture CreatePending(NotebookText text)
    {
        var card = LectureReader.CreatePlaceholderCard(text.Name);
        try
        {
            card = CardOf(text);
        }
        catch (NotebookException)
        {
            // Its run reports the reason. Until then, only its name is known.
        }

        return RenderedLecture.WithoutRun(text.File, card);
    }

    /// <summary>Runs a notebook, unless its run is cached. Failures are in the result.</summary>
    public async Task<RenderedLecture> RunAsync(
        NotebookText text, IProgress<CellProgress>? progress, CancellationToken cancellationToken)
    {
        var file = text.File;
        var paths = new PrivatePaths(options.Root);
        try
        {
            if (CoursePage.Reserved.TryGetValue(text.Name, out var reservedPage))
                throw new NotebookException(
                    $"{text.Label} would take the place of {reservedPage}; give the notebook another name.");

            var runKey = _keys.ComputeKey(text);
            var notebook = text.Read();
            var card = CardOf(text);
            var cachedRun = FindRun(runKey)?.Read();
            var result = cachedRun ?? await RunCellsAsync(notebook, paths, progress, cancellationToken);
            card = LectureReader.WithRun(card, result);
            var facts = CourseFact.Of(notebook, result);
            var failures = DescribeFailures(text, result);
            var missingData = FindMissingData(text, result);
            var lecture = new RenderedLecture(
                file,
                card,
                CacheKey: null,
                ReadContent: () => (notebook, result),
                failures,
                FromCache: cachedRun is not null,
                result.Elapsed)
            {
                RunKey = runKey,
                Facts = facts,
                RunWarnings = [.. missingData, .. FindSkippedCells(text, result).Take(1)],
            };
            if (failures.Count > 0 || !runKey.IsComplete) return lecture;
            // If a file changed during the run, nobody knows which version the cells have read.
            if (HasNewInputs(text, lecture)) return lecture;

            var kind = result.Cells.Any(cell => cell.Outcome == CellOutcome.Skipped) ? TodaysRunsKind : RunsKind;
            if (missingData.Count > 0) kind = SampleRunsKind;
            if (cachedRun is null) cache.Write(kind, runKey.Hash, result, CacheJson.Default.NotebookRun);
            // The dataset may be there next time, so this page gets no key, and is not cached.
            if (kind == SampleRunsKind) return lecture;

            var pageKey = KeyOfPage(text, kind, runKey);
            var storedFacts = new LectureFacts(facts, Mentions: [], lecture.RunWarnings);
            cache.Write(FactsKind, pageKey, JsonSerializer.Serialize(storedFacts, CacheJson.Default.LectureFacts));
            cache.Write(CardsKind, pageKey, JsonSerializer.Serialize(card, CacheJson.Default.LectureCard));
            return lecture with { CacheKey = pageKey };
        }
        catch (Exception error) when (error is NotebookException
            or InvalidOperationException
            or IOException
            or UnauthorizedAccessException)
        {
            var card = LectureReader.CreatePlaceholderCard(text.Name);
            return RenderedLecture.WithoutRun(file, card) with
            {
                Failures = [paths.Hide(error.Message)],
                IsUnreadable = error is NotebookException,
            };
        }
    }

    /// <summary>Whether a notebook's data has changed since its run began.</summary>
    public bool HasNewInputs(NotebookText text, RenderedLecture lecture) =>
        lecture.RunKey is { } oldKey && oldKey != _keys.ComputeKey(text);

    /// <summary>
    /// A notebook that this render was not asked for, with the page it has on the published site;
    /// null when it has none.
    /// </summary>
    public RenderedLecture? FindPublished(NotebookText text, SiteFolder folder)
    {
        var file = text.File;
        if (!folder.IsPublished || !File.Exists(Path.Combine(folder.Path, text.Name + ".html"))) return null;
        var card = CreatePending(text).Card;
        var facts = new PublishedFacts(course).Read(folder.Path, card.Name) ?? new([], []);
        return RenderedLecture.WithoutRun(file, card) with
        {
            FromCache = true,
            KeepsPage = true,
            Facts = facts.Facts,
            Mentions = facts.Mentions,
            RunWarnings = facts.RunWarnings ?? [],
        };
    }

    private async Task<NotebookRun> RunCellsAsync(
        Notebook notebook, PrivatePaths paths, IProgress<CellProgress>? progress, CancellationToken cancellationToken)
    {
        var withCopies = KeyLineRuns.AddCopies(notebook);
        var limits = options.Limits with { WithPlainText = true };
        var run = paths.Hide(await runNotebook(withCopies, limits, progress, cancellationToken));
        _keys.Refresh();
        return new Recordings(course.WorkbookRoot).FillIn(notebook, KeyLineRuns.MergeCopies(withCopies, run));
    }

    private (string Kind, Func<NotebookRun> Read)? FindRun(RunKey runKey)
    {
        if (!runKey.IsComplete) return null;

        List<string> kinds = [RunsKind, TodaysRunsKind];
        if (!options.RetriesFailures) kinds.Add(SampleRunsKind);

        foreach (var kind in kinds)
        {
            if (cache.Find(kind, runKey.Hash) is { } readJson)
                return (kind, () => JsonSerializer.Deserialize(readJson(), CacheJson.Default.NotebookRun)!);
        }

        return null;
    }

    /// <summary>A page also depends on the prose, and lasts no longer than its run.</summary>
    private static string KeyOfPage(NotebookText text, string kindOfRun, RunKey keyOfRun) =>
        TextHash.Of($"{kindOfRun} {keyOfRun.Hash} {TextHash.OfUtf8(text.Bytes)}");

    /// <summary>A notebook's card, as far as its text determines it.</summary>
    private static LectureCard CardOf(NotebookText text)
    {
        try
        {
            var notebook = text.Read();
            return LectureReader.CreateCard(notebook, new NotebookRun([], TimeSpan.Zero)) with
            {
                Name = text.Name,
                IsMarkdown = text.IsMarkdown,
                MarkupWarning = ForeignMarkup.DescribeProblems(notebook, text.Label),
            };
        }
        catch (ArgumentException error)
        {
            // Markdig refuses a text that is nested too deeply.
            throw new NotebookException($"{text.Label} can't be read: {error.Message}", error);
        }
    }

    /// <summary>
    /// One sentence per failed cell. Only code cells are counted, as in stack traces and
    /// <c>workbook run</c>.
    /// </summary>
    private static List<string> DescribeFailures(NotebookText text, NotebookRun run) =>
        [.. run.Cells.Index().Where(cell => cell.Item.Outcome == CellOutcome.Failed)
            .Select(cell => $"{text.Label}, cell {cell.Index + 1}: {DescribeReason(cell.Item)}")];

    private static List<string> FindMissingData(NotebookText text, NotebookRun run) =>
    [
        .. from cell in run.Cells.Index()
           from output in cell.Item.Outputs.OfType<StreamOutput>()
           from line in output.Text.Split('\n')
           where line.Contains(NpmFile.SampleNotice, StringComparison.Ordinal)
           select $"{text.Label}, cell {cell.Index + 1}: {line.Trim()}",
    ];

    private static IEnumerable<string> FindSkippedCells(NotebookText text, NotebookRun run) =>
        from cell in run.Cells.Index()
        where cell.Item is { Outcome: CellOutcome.Skipped, RecordedOn: null }
        select $"{text.Label}, cell {cell.Index + 1}: {DescribeReason(cell.Item)} Try again with --no-cache.";

    private static string DescribeReason(CellRun cell)
    {
        if (cell.Reason is { Length: > 0 } reason) return reason;
        var error = cell.Outputs.OfType<ErrorOutput>().FirstOrDefault();
        return error is null ? "It failed." : $"{error.Name}: {error.Message.Split('\n')[0]}";
    }
}
