using System.Collections.Concurrent;
using System.Diagnostics;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// Runs the requested notebooks that have changed. Of the other notebooks, includes those that
/// already have a page.
/// </summary>
internal sealed class CourseRun
{
    private readonly ConcurrentDictionary<string, RenderedLecture> _lecturesByFile = new(StringComparer.Ordinal);
    private readonly LectureSource _source;
    private readonly Course _course;
    private readonly NotebookText[] _texts;
    private readonly string[] _requestedFiles;

    private CourseRun(LectureSource source, Course course, string[] requestedFiles)
    {
        _source = source;
        _course = course;
        _texts = [.. course.Pages.Select(page => new NotebookText(page.File, course))];
        _requestedFiles = requestedFiles;
    }

    /// <summary>Whether no notebook is left to run.</summary>
    public bool IsDone => _requestedFiles.All(_lecturesByFile.ContainsKey);

    /// <summary>The requested files that the progress and the summary count: all but the guides.</summary>
    public IReadOnlyList<string> CountedFiles => [.. _requestedFiles.Where(file => !_course.IsGuide(file))];

    /// <summary>Finds the notebooks that need not run, and copies all into the new site.</summary>
    /// <param name="source">Gets each notebook's run.</param>
    /// <param name="folder">The site's folder.</param>
    /// <param name="course">The course.</param>
    /// <param name="requestedFiles">The files of the requested notebooks.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    public static async Task<CourseRun> BeginAsync(
        LectureSource source,
        SiteFolder folder,
        Course course,
        string[] requestedFiles,
        CancellationToken cancellationToken)
    {
        var run = new CourseRun(source, course, requestedFiles);
        await Parallel.ForEachAsync(run._texts, cancellationToken, (text, _) =>
        {
            var lecture = source.FindCached(text);
            if (lecture is not null || requestedFiles.Contains(text.File)) folder.Copy(text);
            else lecture = source.FindPublished(text, folder);
            if (lecture is not null) run._lecturesByFile[text.File] = lecture;
            return ValueTask.CompletedTask;
        });
        return run;
    }

    /// <summary>All lectures of the new site. Those still to run have only a card.</summary>
    public IReadOnlyList<RenderedLecture> ListLectures()
    {
        var lectures = new List<RenderedLecture>();
        foreach (var text in _texts)
        {
            if (_lecturesByFile.TryGetValue(text.File, out var lecture)) lectures.Add(lecture);
            else if (_requestedFiles.Contains(text.File)) lectures.Add(LectureSource.CreatePending(text));
        }

        return lectures;
    }

    /// <summary>
    /// Runs the notebooks, and returns all lectures. An early site gets them in its own order.
    /// Otherwise the longest start first, so that all workers end at about the same time; an
    /// unknown one counts as long.
    /// </summary>
    public async Task<IReadOnlyList<RenderedLecture>> RunAsync(
        RenderOptions options,
        RunDurations durations,
        EarlySite? earlySite,
        IProgress<RenderProgress>? progress,
        CancellationToken cancellationToken)
    {
        var files = earlySite?.FilesInRunOrder.ToList()
            ?? [.. _requestedFiles.OrderByDescending(file => durations.Of(NameOf(file)) ?? TimeSpan.MaxValue)];
        var reporter = new RenderReporter(CountedFiles.Count, progress);
        var unchangedFiles = CountedFiles.Where(_lecturesByFile.ContainsKey);
        reporter.ReportUnchanged(unchangedFiles.Select(file => _lecturesByFile[file].Result));

        var parallelOptions = new ParallelOptions
        {
            MaxDegreeOfParallelism = Math.Max(1, options.Jobs),
            CancellationToken = cancellationToken,
        };
        var queue = OrderByDemand(files, options.Reader);
        await Parallel.ForEachAsync(queue, parallelOptions, async (file, token) =>
        {
            if (!_lecturesByFile.TryGetValue(file, out var lecture))
            {
                lecture = await RunFileAsync(file, token);
                _lecturesByFile[file] = lecture;
            }

            if (earlySite is not null) await earlySite.AddAsync(lecture, token);
        });

        // One notebook may have written the data of another. This pass goes in reading order, so a
        // change reaches the end of a chain of such notebooks.
        foreach (var text in _texts.Where(IsStale))
        {
            reporter.ReportRestart();
            _lecturesByFile[text.File] = await RunFileAsync(text.File, cancellationToken);
        }

        return [.. _texts.Select(text => _lecturesByFile.GetValueOrDefault(text.File)).OfType<RenderedLecture>()];

        async Task<RenderedLecture> RunFileAsync(string file, CancellationToken token)
        {
            var text = _texts.First(text => text.File == file);
            if (_course.IsGuide(file)) return await _source.RunAsync(text, progress: null, token);

            var start = Stopwatch.GetTimestamp();
            reporter.ReportStart(text.Name);
            var lecture = await _source.RunAsync(text, reporter.CreateCellReporter(text.Name), token);
            reporter.ReportEnd(lecture.Result);
            if (!lecture.FromCache) durations.Save(text.Name, Stopwatch.GetElapsedTime(start));
            return lecture;
        }
    }

    /// <summary>
    /// Yields the files in order, but a notebook that the reader waits for jumps the queue. The
    /// sequence is lazy, so this is decided each time that a worker becomes free.
    /// </summary>
    private IEnumerable<string> OrderByDemand(List<string> files, WaitingReader? reader)
    {
        while (files.Count > 0)
        {
            var requestedName = reader?.GetRequestedName?.Invoke();
            var next = files.Find(file => NameOf(file) == requestedName) ?? files[0];
            files.Remove(next);
            yield return next;
        }
    }

    /// <summary>Whether another notebook's cells may have changed this one's data.</summary>
    private bool IsStale(NotebookText text)
    {
        if (!_requestedFiles.Contains(text.File) || !_texts.Any(HasRun)) return false;
        if (!_source.HasNewInputs(text, _lecturesByFile[text.File])) return false;
        if (!HasRun(text)) return true;

        // The change may be its own, and a cell such as File.Copy can't run twice. A run with a
        // key has changed no data.
        var files = new NamedFiles(text.Read());
        var earlierRuns = _texts.TakeWhile(other => other != text)
            .Where(other => HasRun(other) && _lecturesByFile[other.File].CacheKey is null);
        return earlierRuns.Any(other => files.MayShareFilesWith(new NamedFiles(other.Read())));
    }

    private bool HasRun(NotebookText text) =>
        _lecturesByFile.GetValueOrDefault(text.File) is { FromCache: false, RunKey: not null };

    private string NameOf(string file) => _texts.First(text => text.File == file).Name;
}
