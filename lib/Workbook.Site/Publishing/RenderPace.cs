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
    private readonly OrderedDictionary<string, Course> _courses = new(StringComparer.Ordinal);
    private readonly int _unchanged;

    /// <param name="toRun">The notebooks that run, in the order in which they begin, and the time
    /// each is expected to take if that is known.</param>
    /// <param name="unchanged">The number of notebooks that need not run.</param>
    /// <param name="jobs">The number of notebooks that run at once.</param>
    /// <param name="clock">The time.</param>
    public RenderPace(
        IEnumerable<(string File, string Name, TimeSpan? Expected)> toRun, int unchanged, int jobs, TimeProvider clock)
    {
        foreach (var (_, name, expected) in toRun) _courses.Add(name, new Course(expected));
        (_clock, _jobs, _unchanged) = (clock, Math.Clamp(jobs, 1, Math.Max(1, _courses.Count)), unchanged);
    }

    /// <summary>The number of notebooks.</summary>
    public int Total => _unchanged + _courses.Count;

    /// <summary>A notebook begins.</summary>
    public void Begin(string name)
    {
        lock (_lock) _courses[name].Start = _clock.GetTimestamp();
    }

    /// <summary>Records how many of a notebook's cells have ended.</summary>
    public void Advance(string name, int done, int count)
    {
        lock (_lock) (_courses[name].Done, _courses[name].Count) = (done, count);
    }

    /// <summary>A notebook ends.</summary>
    /// <returns>The time that it took.</returns>
    public TimeSpan End(string name)
    {
        lock (_lock)
        {
            var course = _courses[name];
            course.Took = course.Start is { } start ? _clock.GetElapsedTime(start) : TimeSpan.Zero;
            return course.Took.Value;
        }
    }

    /// <summary>
    /// The estimated time until all notebooks have ended; null while there is no estimate.
    /// </summary>
    public TimeSpan? Left()
    {
        lock (_lock) return LeftNow();
    }

    private TimeSpan? LeftNow()
    {
        var usual = Usual();
        var busy = new PriorityQueue<int, TimeSpan>(Enumerable.Repeat((0, TimeSpan.Zero), _jobs));
        var last = TimeSpan.Zero;
        // Running notebooks keep their workers. The others get a worker, in order, when one becomes
        // free.
        foreach (var course in _courses.Values.Where(course => course.Took is null)
            .OrderBy(course => course.Start is null))
        {
            var left = course.Start is { } start
                ? Left(course, _clock.GetElapsedTime(start), usual)
                : course.Expected ?? usual;
            if (left is null) return null;
            busy.TryPeek(out _, out var free);
            busy.EnqueueDequeue(0, free + left.Value);
            last = last < free + left.Value ? free + left.Value : last;
        }

        return last;
    }

    private static TimeSpan? Left(Course course, TimeSpan elapsed, TimeSpan? usual) => course switch
    {
        { Expected: { } expected } when expected > elapsed => expected - elapsed,
        { IsUnderWay: true } => elapsed * (course.Count - course.Done) / course.Done,
        _ when usual > elapsed => usual - elapsed,
        { Expected: not null } => TimeSpan.Zero,
        _ => usual is null ? null : TimeSpan.Zero,
    };

    /// <summary>
    /// The mean duration of this render's notebooks so far; null before any has made progress.
    /// </summary>
    private TimeSpan? Usual()
    {
        var known = new List<TimeSpan>();
        foreach (var course in _courses.Values)
        {
            if (course.Took is { } took)
                known.Add(took);
            else if (course is { Start: { } start, IsUnderWay: true })
                known.Add(_clock.GetElapsedTime(start) * course.Count / course.Done);
        }

        return known.Count == 0 ? null : TimeSpan.FromTicks((long)known.Average(time => time.Ticks));
    }

    /// <summary>The progress of one notebook.</summary>
    private sealed class Course(TimeSpan? expected)
    {
        public TimeSpan? Expected { get; } = expected;
        public long? Start { get; set; }
        public int Done { get; set; }
        public int Count { get; set; }
        public TimeSpan? Took { get; set; }

        /// <summary>The first cell also waits for its process, so a few cells say little.</summary>
        public bool IsUnderWay => Done > 0 && 5 * Done >= Count;
    }
}
