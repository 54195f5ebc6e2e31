using System.Text;
using System.Text.Json;
using Workbook.Cells;
using Workbook.Downloads;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Running;

namespace Workbook.Site.Publishing;

/// <summary>
/// Gets each notebook's run: from the cache when nothing has changed, otherwise by running it.
/// </summary>
internal sealed class LectureSource(RenderOptions options, Course course, ContentCache cache, RunNotebook runNotebook)
{
    private const string Cards = "cards";
    private const string Runs = "runs";
    private const string Facts = "facts";

    /// <summary>Runs that lack a dataset. Only a render that retries nothing reads them.</summary>
    private const string RunsOnSamples = "runs-on-samples";

    private readonly NotebookKeys _keys = new(course);

    /// <summary>
    /// The cache for runs with skipped cells. It lasts one day, because the missing package may be
    /// available tomorrow.
    /// </summary>
    private static string RunsOfToday => $"{Runs}-{DateTime.UtcNow:yyyy-MM-dd}";

    /// <summary>An unchanged notebook from the cache; null when any of its text is new.</summary>
    public RenderedLecture? Remembered(NotebookText text)
    {
        try
        {
            var key = _keys.Of(text);
            if (FindRun(key) is not var (kind, run)) return null;
            var page = KeyOfPage(text, kind, key);
            if (cache.Read(Facts, page) is not { } facts || cache.Read(Cards, page) is not { } card) return null;
            var kept = JsonSerializer.Deserialize(facts, CacheJson.Default.LectureFacts)!;
            return new RenderedLecture(
                text.File, JsonSerializer.Deserialize(card, CacheJson.Default.LectureCard)!, page,
                () => (text.Read(), run()), [], true, TimeSpan.Zero)
            {
                Facts = kept.Facts,
                RunWarnings = kept.RunWarnings ?? [],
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
    public static RenderedLecture Waiting(NotebookText text)
    {
        var card = LectureReader.CreateErrorCard(text.Name);
        try
        {
            card = CardOf(text);
        }
        catch (NotebookException)
        {
            // Its run reports the reason. Until then, only its name is known.
        }

        return new RenderedLecture(text.File, card, null, null, [], false, TimeSpan.Zero);
    }

    /// <summary>Runs a notebook, unless its run is cached. Failures are in the result.</summary>
    public async Task<RenderedLecture> RunAsync(
        NotebookText text, IProgress<CellProgress> progress, CancellationToken cancellationToken)
    {
        var file = text.File;
        var paths = new PrivatePaths(options.Root);
        try
        {
            if (CoursePage.Reserved.TryGetValue(text.Name, out var place))
                throw new NotebookException(
                    $"{text.Label} would take the place of {place}; give the notebook another name.");
            var key = _keys.Of(text);
            var notebook = text.Read();
            var card = CardOf(text);
            var cached = FindRun(key)?.Read();
            var result = cached ?? await RunCellsAsync(notebook, paths, progress, cancellationToken);
            card = LectureReader.WithRun(card, result);
            var facts = CourseFact.Of(notebook, result);
            var failures = Failures(text, result);
            var missingData = FindMissingData(text, result);
            var lecture = new RenderedLecture(
                file, card, null, () => (notebook, result), failures, cached is not null, result.Elapsed)
            {
                Facts = facts,
                RunWarnings = [.. missingData, .. FindSkippedCells(text, result).Take(1)],
            };
            if (failures.Count > 0) return lecture;

            var kind = result.Cells.Any(cell => cell.Outcome == CellOutcome.Skipped) ? RunsOfToday : Runs;
            if (missingData.Count > 0) kind = RunsOnSamples;
            if (cached is null) cache.Write(kind, key, JsonSerializer.Serialize(result, CacheJson.Default.NotebookRun));
            // The same code may give another page next time, so this page gets no key.
            if (kind == RunsOnSamples) return lecture;

            var page = KeyOfPage(text, kind, key);
            var kept = new LectureFacts(facts, [], lecture.RunWarnings);
            cache.Write(Facts, page, JsonSerializer.Serialize(kept, CacheJson.Default.LectureFacts));
            cache.Write(Cards, page, JsonSerializer.Serialize(card, CacheJson.Default.LectureCard));
            return lecture with { Key = page };
        }
        catch (Exception error) when (error is NotebookException
            or InvalidOperationException
            or IOException
            or UnauthorizedAccessException)
        {
            var card = LectureReader.CreateErrorCard(text.Name);
            return new RenderedLecture(file, card, null, null, [paths.Hide(error.Message)], false, TimeSpan.Zero)
            {
                IsUnreadable = error is NotebookException,
            };
        }
    }

    /// <summary>
    /// A notebook that this render was not asked for, with the page it has on the published site;
    /// null when it has none.
    /// </summary>
    public RenderedLecture? Published(NotebookText text, SiteFolder folder)
    {
        var file = text.File;
        if (!folder.IsPublished || !File.Exists(Path.Combine(folder.Path, text.Name + ".html"))) return null;
        var card = Waiting(text).Card;
        var facts = new PublishedFacts(course).Read(folder.Path, card.Name) ?? new([], []);
        return new RenderedLecture(file, card, null, null, [], true, TimeSpan.Zero)
        {
            KeepsPage = true,
            Facts = facts.Facts,
            Mentions = facts.Mentions,
            RunWarnings = facts.RunWarnings ?? [],
        };
    }

    private async Task<NotebookRun> RunCellsAsync(
        Notebook notebook, PrivatePaths paths, IProgress<CellProgress> progress, CancellationToken cancellationToken)
    {
        var withCopies = KeyLineRuns.AddCopies(notebook);
        var limits = options.Limits with { WithPlainText = true };
        var run = paths.Hide(await runNotebook(withCopies, limits, progress, cancellationToken));
        return new Recordings(course.Home).FillIn(notebook, KeyLineRuns.MergeCopies(withCopies, run));
    }

    private (string Kind, Func<NotebookRun> Read)? FindRun(string key)
    {
        string[] kinds = options.RetriesFailures ? [Runs, RunsOfToday] : [Runs, RunsOfToday, RunsOnSamples];
        foreach (var kind in kinds)
        {
            if (cache.Find(kind, key) is { } json)
                return (kind, () => JsonSerializer.Deserialize(json(), CacheJson.Default.NotebookRun)!);
        }

        return null;
    }

    /// <summary>A page also depends on the prose, and lasts no longer than its run.</summary>
    private static string KeyOfPage(NotebookText text, string kindOfRun, string keyOfRun) =>
        TextHash.Of($"{kindOfRun} {keyOfRun} {Encoding.UTF8.GetString(text.Bytes)}");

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
                Warning = ForeignMarkup.DescribeProblems(notebook, text.Label),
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
    private static List<string> Failures(NotebookText text, NotebookRun run) =>
        [.. run.Cells.Index().Where(cell => cell.Item.Outcome == CellOutcome.Failed)
            .Select(cell => $"{text.Label}, cell {cell.Index + 1}: {Why(cell.Item)}")];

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
        select $"{text.Label}, cell {cell.Index + 1}: {Why(cell.Item)} Try again with --no-cache.";

    private static string Why(CellRun cell)
    {
        if (cell.Reason is { Length: > 0 } reason) return reason;
        var error = cell.Outputs.OfType<ErrorOutput>().FirstOrDefault();
        return error is null ? "It failed." : $"{error.Name}: {error.Message.Split('\n')[0]}";
    }
}
