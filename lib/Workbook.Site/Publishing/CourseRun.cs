using System.Collections.Concurrent;
using System.Diagnostics;

namespace Workbook.Site.Publishing;

/// <summary>
/// Runs the requested notebooks that the cache lacks. Of the other notebooks, includes those that
/// already have a page.
/// </summary>
internal sealed class CourseRun
{
    private readonly ConcurrentDictionary<string, RenderedLecture> _lecturesByFile = new(StringComparer.Ordinal);
    private readonly LectureSource _source;
    private readonly Course _course;
    private readonly NotebookText[] _texts;
    private readonly string[] _requestedFiles;

    private CourseRun(LectureSource source, Course course, NotebookText[] texts, string[] requestedFiles)
    {
        _source = source;
        _course = course;
        _texts = texts;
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
    /// <param name="texts">The texts of its pages, in reading order.</param>
    /// <param name="requestedFiles">The files of the requested notebooks.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    public static async Task<CourseRun> BeginAsync(
        LectureSource source,
        SiteFolder folder,
        Course course,
        NotebookText[] texts,
        string[] requestedFiles,
        CancellationToken cancellationToken)
    {
        var run = new CourseRun(source, course, texts, requestedFiles);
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
    /// unknown one counts as long. But an author's notebook may write the data of a later one, so
    /// one worker runs all of those, in reading order.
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
        var authorFiles = _texts.Where(text => text.HasAuthorCode).Select(text => text.File).Intersect(files).ToArray();
        var jobs = files.Select(file => authorFiles.Contains(file) ? authorFiles : [file]).Distinct();
        await Parallel.ForEachAsync(OrderByDemand([.. jobs], options.Reader), parallelOptions, async (job, token) =>
        {
            foreach (var file in job)
            {
                if (!_lecturesByFile.ContainsKey(file)) _lecturesByFile[file] = await RunFileAsync(file, token);
                if (earlySite is not null) await earlySite.AddAsync(_lecturesByFile[file], token);
            }
        });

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
    /// Yields the jobs in order, but a notebook that the reader waits for jumps the queue. The
    /// sequence is lazy, so this is decided each time that a worker becomes free.
    /// </summary>
    private IEnumerable<string[]> OrderByDemand(List<string[]> jobs, WaitingReader? reader)
    {
        while (jobs.Count > 0)
        {
            var requestedName = reader?.GetRequestedName?.Invoke();
            var next = jobs.Find(job => job.Select(NameOf).Contains(requestedName)) ?? jobs[0];
            jobs.Remove(next);
            yield return next;
        }
    }

    private string NameOf(string file) => _texts.First(text => text.File == file).Name;
}
