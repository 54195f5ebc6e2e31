namespace Workbook.Site.Publishing;

/// <summary>
/// Tracks a render's progress, and estimates the time left. Several threads use it.
/// </summary>
/// <remarks>
/// A notebook is expected to take as long as last time. If it is new, or takes longer, the estimate
/// comes from the share of its cells that are done. Without that, it comes from the other
/// notebooks.
/// </remarks>
internal sealed class RenderPace
{
    private readonly Lock _lock = new();
    private readonly TimeProvider _clock;
    private readonly int _jobs;
    private readonly OrderedDictionary<string, NotebookProgress> _notebooksByName = new(StringComparer.Ordinal);
    private readonly int _unchangedCount;

    /// <param name="toRun">The notebooks that run, in the order in which they begin, and the time
    /// each is expected to take if that is known.</param>
    /// <param name="unchangedCount">The number of notebooks that need not run.</param>
    /// <param name="jobs">The number of notebooks that run at once.</param>
    /// <param name="clock">The time.</param>
    public RenderPace(
        IEnumerable<(string File, string Name, TimeSpan? Expected)> toRun,
        int unchangedCount,
        int jobs,
        TimeProvider clock)
    {
        foreach (var (_, name, expected) in toRun) _notebooksByName.Add(name, new NotebookProgress(expected));
        _clock = clock;
        _jobs = Math.Clamp(jobs, 1, Math.Max(1, _notebooksByName.Count));
        _unchangedCount = unchangedCount;
    }

    /// <summary>The number of notebooks.</summary>
    public int Total => _unchangedCount + _notebooksByName.Count;

    /// <summary>A notebook begins.</summary>
    public void BeginNotebook(string name)
    {
        lock (_lock) _notebooksByName[name].StartTimestamp = _clock.GetTimestamp();
    }

    /// <summary>Records how many of a notebook's cells have ended.</summary>
    public void RecordProgress(string name, int doneCells, int cellCount)
    {
        lock (_lock)
        {
            _notebooksByName[name].DoneCells = doneCells;
            _notebooksByName[name].CellCount = cellCount;
        }
    }

    /// <summary>A notebook ends.</summary>
    /// <returns>The time that it took.</returns>
    public TimeSpan EndNotebook(string name)
    {
        lock (_lock)
        {
            var notebook = _notebooksByName[name];
            notebook.Duration = notebook.StartTimestamp is { } start ? _clock.GetElapsedTime(start) : TimeSpan.Zero;
            return notebook.Duration.Value;
        }
    }

    /// <summary>
    /// The estimated time until all notebooks have ended; null while there is no estimate.
    /// </summary>
    public TimeSpan? EstimateTimeLeft()
    {
        lock (_lock) return SimulateWorkers();
    }

    private TimeSpan? SimulateWorkers()
    {
        var meanDuration = EstimateMeanDuration();
        var workerEndTimes = new TimeSpan[_jobs];

        // Running notebooks keep their workers. The others get a worker, in order, when one becomes
        // free.
        var unfinishedNotebooks = _notebooksByName.Values.Where(notebook => notebook.Duration is null);
        foreach (var notebook in unfinishedNotebooks.OrderByDescending(notebook => notebook.StartTimestamp.HasValue))
        {
            var timeLeft = notebook.StartTimestamp is { } start
                ? EstimateTimeLeft(notebook, _clock.GetElapsedTime(start), meanDuration)
                : notebook.Expected ?? meanDuration;
            if (timeLeft is null) return null;

            var firstFreeWorker = Array.IndexOf(workerEndTimes, workerEndTimes.Min());
            workerEndTimes[firstFreeWorker] += timeLeft.Value;
        }

        return workerEndTimes.Max();
    }

    private static TimeSpan? EstimateTimeLeft(NotebookProgress notebook, TimeSpan elapsed, TimeSpan? meanDuration)
    {
        if (notebook.Expected > elapsed) return notebook.Expected - elapsed;
        if (notebook.IsUnderWay) return elapsed * (notebook.CellCount - notebook.DoneCells) / notebook.DoneCells;
        if (meanDuration > elapsed) return meanDuration - elapsed;

        var isOverdue = notebook.Expected is not null || meanDuration is not null;
        return isOverdue ? TimeSpan.Zero : null;
    }

    /// <summary>
    /// The mean duration of this render's notebooks so far; null before any has made progress.
    /// </summary>
    private TimeSpan? EstimateMeanDuration()
    {
        var durations = new List<TimeSpan>();
        foreach (var notebook in _notebooksByName.Values)
        {
            if (notebook.Duration is { } duration)
                durations.Add(duration);
            else if (notebook is { StartTimestamp: { } start, IsUnderWay: true })
                durations.Add(_clock.GetElapsedTime(start) * notebook.CellCount / notebook.DoneCells);
        }

        return durations.Count == 0 ? null : TimeSpan.FromTicks((long)durations.Average(time => time.Ticks));
    }

    /// <summary>The progress of one notebook.</summary>
    private sealed class NotebookProgress(TimeSpan? expected)
    {
        public TimeSpan? Expected { get; } = expected;
        public long? StartTimestamp { get; set; }
        public int DoneCells { get; set; }
        public int CellCount { get; set; }
        public TimeSpan? Duration { get; set; }

        /// <summary>
        /// Whether a fifth of the cells is done. Fewer say little, because the first cell also
        /// waits for its process.
        /// </summary>
        public bool IsUnderWay => DoneCells > 0 && 5 * DoneCells >= CellCount;
    }
}
