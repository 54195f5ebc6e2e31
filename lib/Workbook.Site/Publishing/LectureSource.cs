using System.Text.Json;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// Gets each notebook's run. Our lectures come from the cache when nothing has changed. An author's
/// notebook runs, unless this render spares it and its code is the same as in its last run.
/// </summary>
internal sealed class LectureSource(RenderOptions options, Course course, ContentCache cache, RunNotebook runNotebook)
{
    private const string CardsKind = "cards";
    private const string FactsKind = "facts";

    private readonly NotebookKeys _keys = new(course);
    private readonly RunCache _runs = new(cache, acceptsSamples: !options.RetriesFailures);
    private readonly CellRunner _runner = new(course, options.Limits, runNotebook);

    /// <summary>The author's notebooks that may keep their last run.</summary>
    public IReadOnlyCollection<string> SparedFiles { get; init; } = [];

    /// <summary>An unchanged notebook from the cache; null when any of its text is new.</summary>
    public RenderedLecture? FindCached(NotebookText text)
    {
        try
        {
            if (FindRun(text, _keys.ComputeKey(text)) is not { } run) return null;

            var pageKey = KeyOfPage(text, run.Id);
            if (cache.Read(FactsKind, pageKey) is not { } factsJson) return null;
            if (cache.Read(CardsKind, pageKey) is not { } cardJson) return null;

            var storedFacts = JsonSerializer.Deserialize(factsJson, CacheJson.Default.LectureFacts)!;
            var card = JsonSerializer.Deserialize(cardJson, CacheJson.Default.LectureCard)!;
            return RenderedLecture.WithoutRun(text, card) with
            {
                CacheKey = pageKey,
                ReadContent = () => ReadShown(text.Read(), run.Read()),
                FromCache = true,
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
            card = CellRunner.CreateCard(text);
        }
        catch (NotebookException)
        {
            // Its run reports the reason. Until then, only its name is known.
        }

        return RenderedLecture.WithoutRun(text, card);
    }

    /// <summary>Runs a notebook, unless its run is cached. Failures are in the result.</summary>
    public async Task<RenderedLecture> RunAsync(
        NotebookText text, IProgress<CellProgress>? progress, CancellationToken cancellationToken)
    {
        try
        {
            var key = _keys.ComputeKey(text);
            var card = CellRunner.CreateCard(text);
            var cachedRun = FindRun(text, key);
            var run = cachedRun?.Read() ?? await RunCellsAsync(text, progress, cancellationToken);
            var shown = ShownCells.Of(text.Read(), run);
            var lecture = RenderedLecture.WithoutRun(text, LectureReader.WithRun(card, shown.Run)) with
            {
                ReadContent = () => (shown.Notebook, shown.Run),
                Failures = CellRunner.DescribeFailures(text, run),
                FromCache = cachedRun is not null,
                Elapsed = run.Elapsed,
                Facts = CourseFact.Of(shown.Notebook, shown.Run),
                RunWarnings = CellRunner.DescribeWarnings(text, run),
            };
            if (lecture.Failures.Count > 0) return lecture;
            if ((cachedRun?.Id ?? SaveRun(text, key, run)) is not { } runId) return lecture;

            var pageKey = KeyOfPage(text, runId);
            var storedFacts = new LectureFacts(lecture.Facts, Mentions: [], lecture.RunWarnings);
            cache.Write(FactsKind, pageKey, JsonSerializer.Serialize(storedFacts, CacheJson.Default.LectureFacts));
            cache.Write(CardsKind, pageKey, JsonSerializer.Serialize(lecture.Card, CacheJson.Default.LectureCard));

            // Keeping the page of each fresh run would only fill the cache.
            var willRunAgain = (text.HasAuthorCode && cachedRun is null) || CellRunner.FindMissingData(text, run).Any();
            return willRunAgain ? lecture : lecture with { CacheKey = pageKey };
        }
        catch (Exception error) when (error is NotebookException
            or InvalidOperationException
            or IOException
            or UnauthorizedAccessException)
        {
            return RenderedLecture.WithoutRun(text, LectureReader.CreatePlaceholderCard(text.Name)) with
            {
                Failures = [new PrivatePaths(course.Root).Hide(error.Message)],
                IsUnreadable = error is NotebookException,
            };
        }
    }

    /// <summary>
    /// A notebook that this render was not asked for, with the page it has on the published site;
    /// null when it has none.
    /// </summary>
    public RenderedLecture? FindPublished(NotebookText text, SiteFolder folder)
    {
        if (!folder.IsPublished || !File.Exists(Path.Combine(folder.Path, text.Name + ".html"))) return null;

        var lecture = CreatePending(text) with { FromCache = true, KeepsPage = true };
        // A server keeps the page of a half-saved file, but that page was not made from this text.
        if (new PublishedFacts(course).Read(folder.Path, text) is not { } facts)
        {
            // Its data may have changed meanwhile, so it must run when it can be read again.
            if (!options.ReusesLastRuns) _runs.ForgetLast(text.File);
            return lecture with { SourceHash = "" };
        }

        return lecture with { Facts = facts.Facts, Mentions = facts.Mentions, RunWarnings = facts.RunWarnings ?? [] };
    }

    private static (Notebook, NotebookRun) ReadShown(Notebook notebook, NotebookRun run)
    {
        var shown = ShownCells.Of(notebook, run);
        return (shown.Notebook, shown.Run);
    }

    private async Task<NotebookRun> RunCellsAsync(
        NotebookText text, IProgress<CellProgress>? progress, CancellationToken cancellationToken)
    {
        if (text.HasAuthorCode) _runs.ForgetLast(text.File);
        var run = await _runner.RunAsync(text.Read(), progress, cancellationToken);
        _keys.Refresh();
        return run;
    }

    private CachedRun? FindRun(NotebookText text, string key)
    {
        if (!text.HasAuthorCode) return _runs.Find(key);
        return SparedFiles.Contains(text.File) ? _runs.FindLast(text.File, key) : null;
    }

    /// <summary>Returns the run's id; null if the run can't be kept.</summary>
    private string? SaveRun(NotebookText text, string key, NotebookRun run)
    {
        // If a file changed during the run, nobody knows which version the cells have read.
        if (key != _keys.ComputeKey(text)) return null;
        if (text.HasAuthorCode) return _runs.SaveLast(text.File, key, run);
        return _runs.Save(key, run, usedSamples: CellRunner.FindMissingData(text, run).Any());
    }

    /// <summary>A page also depends on the prose, and lasts no longer than its run.</summary>
    private string KeyOfPage(NotebookText text, string runId) =>
        TextHash.Of($"{runId} {text.Hash} {text.WithheldSolutions} {course.Policy.Solutions}");
}
