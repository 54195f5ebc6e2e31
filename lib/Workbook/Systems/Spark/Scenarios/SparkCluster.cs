using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Spark.Cluster;

/// <summary>
/// A simulated cluster for one <see cref="SparkContext"/>: a driver, and workers called w1, w2…
/// that crash on command or by themselves. Functions really run, so the results match a single
/// machine's, bit for bit. Durations are virtual, and the same for the same seed.
/// </summary>
/// <example><code>
/// var cluster = new SparkCluster(workers: 5, seed: 7)
///     .CrashInJob("w2", job: 1, after: 50.Milliseconds());
/// var spark = new SparkContext(cluster);
/// var numbers = spark.Range(0, 1_000_000).Cache();
/// numbers.Count();
/// numbers.Sum();   // w2 crashes, and its partitions are computed again
/// spark.LastJob.CountComputedPartitions(numbers)
/// </code></example>
[TypeFormatterSource]
public sealed class SparkCluster : Cluster<SparkCluster>
{
    internal const string Requirement =
        "A job needs its driver, which runs the program, and workers that reach it and each other.";

    private const int DefaultTraceLength = 10_000;

    private readonly List<JobCrash> _jobCrashes = [];
    private bool _hasContext;

    /// <summary>
    /// Creates a cluster at virtual time 0. Nothing runs on it until a context is created for it.
    /// </summary>
    /// <param name="workers">The number of workers, 1 or more.</param>
    /// <param name="seed">
    /// Decides the delay of each message, and the random crashes of workers; 1 by default.
    /// </param>
    /// <param name="options">The machines and their costs.</param>
    /// <param name="rules">If given, they replace those in the context's options.</param>
    /// <param name="network">If given, it replaces the one in <paramref name="options"/>.</param>
    /// <exception cref="SparkException">A number is out of range.</exception>
    public SparkCluster(
        int workers,
        Schedule? seed = null,
        ClusterOptions? options = null,
        SparkRules? rules = null,
        NetworkOptions? network = null)
        : base(CreateSimulation(seed, options?.Network.OverrideWith(network) ?? network))
    {
        Run.View = SparkDiagrams.View;
        Rules = rules;
        Options = options ?? new ClusterOptions();
        if (network is not null) Options = Options with { Network = Run.Network.Options };
        Options.Validate(workers);
        Workers = [.. Enumerable.Range(1, workers).Select(number => $"w{number}")];
        Machines = new SparkMachines(Workers, Options);
    }

    /// <summary>The machines and their costs.</summary>
    public ClusterOptions Options { get; }

    /// <summary>The names of the workers.</summary>
    public IReadOnlyList<string> Workers { get; }

    /// <summary>The virtual time since the start.</summary>
    public TimeSpan Now => Run.Now.SinceStart;

    internal SparkMachines Machines { get; }

    /// <summary>The rules for the cluster's context; null if the context chooses them.</summary>
    internal SparkRules? Rules { get; }

    /// <inheritdoc/>
    protected override Simulation BootedRun => _hasContext
        ? Run
        : throw new SparkException("Nothing runs on the cluster yet: make a SparkContext for it first.");

    /// <summary>
    /// Plans a worker's crash. The worker loses its cached partitions and map outputs, and stays
    /// down until it is restarted.
    /// </summary>
    /// <param name="worker">The worker: <c>w2</c>.</param>
    /// <param name="at">The time since the start of the cluster.</param>
    /// <exception cref="SparkException">There is no such worker, or the time is past.</exception>
    public SparkCluster CrashAt(string worker, TimeSpan at) => PlanFault(worker, at, () => Run.Crash(worker));

    /// <summary>Plans the restart of a worker, with nothing in its memory.</summary>
    /// <inheritdoc cref="CrashAt"/>
    public SparkCluster RestartAt(string worker, TimeSpan at) => PlanFault(worker, at, () => Run.Restart(worker));

    /// <summary>Crashes a worker in the middle of a job.</summary>
    /// <param name="worker">The worker: <c>w2</c>.</param>
    /// <param name="job">The number of the job in its context, from 0: that of
    /// <see cref="JobReport"/>.</param>
    /// <param name="after">
    /// The time after the job's start. If the job is over by then, the worker crashes in a later
    /// job.
    /// </param>
    /// <exception cref="SparkException">There is no such worker, or the numbers are
    /// negative.</exception>
    public SparkCluster CrashInJob(string worker, int job, TimeSpan after)
    {
        CheckWorkerName(worker);
        if (job < 0 || after < TimeSpan.Zero)
            throw new SparkException(
                "Jobs are counted from 0, and a worker crashes after a job has begun: give numbers of 0 or more.");
        _jobCrashes.Add(new(job, after, worker));
        return this;
    }

    /// <inheritdoc/>
    protected override string ProgressRequirement => Requirement;

    /// <summary>The time, and the number of workers that are up.</summary>
    public override string ToString()
    {
        var upCount = _hasContext ? Workers.Count(worker => Run[worker].IsUp) : 0;
        return $"{Run.Now}: {upCount} of {Workers.Count} workers up";
    }

    /// <summary>
    /// Clears IsSafety, so that the shrinker removes only faults from a failing run, and no
    /// messages. A program that fails because its messages were removed would show nothing.
    /// </summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played) => played with { IsSafety = false };

    /// <summary>Boots the machines, for a context.</summary>
    internal void BootMachines(Func<SparkDriver> createDriver, SparkOptions sparkOptions)
    {
        if (_hasContext) throw new SparkException("The cluster has a context already: make a cluster for each.");
        _hasContext = true;
        Run.Add(SparkMachines.Driver, createDriver);
        foreach (var worker in Workers) Run.Add(worker, () => new SparkWorker(Machines, sparkOptions));
        if (Options.MeanTimeBetweenCrashes is not { } meanUptime) return;
        for (var number = 0; number < Workers.Count; number++)
            PlanRandomCrash(Workers[number], meanUptime, Run.Random.Fork("crashes").Fork(number));
    }

    /// <summary>The exception for a job that faults keep from finishing.</summary>
    internal BlockedException CreateJobError(string problem, Instant start) =>
        CreateBlocked(problem.TrimEnd('.'), [SparkMachines.Driver], start);

    /// <summary>Schedules the crashes that were planned for a job.</summary>
    internal void ScheduleJobCrashes(int job)
    {
        foreach (var crash in _jobCrashes.Where(crash => crash.Job == job))
            CrashAt(crash.Worker, Now + crash.After);
    }

    private static Simulation CreateSimulation(Schedule? seed, NetworkOptions? network)
    {
        var schedule = seed ?? 1UL;
        var traceLimit = seed?.Trace ?? TraceLimit.Newest(DefaultTraceLength);
        return new Simulation(schedule with { Trace = traceLimit }, network);
    }

    private void PlanRandomCrash(string worker, TimeSpan meanUptime, Rng random)
    {
        var crashTime = Now + random.NextExponential(meanUptime.TotalSeconds).Seconds();
        var restartTime = crashTime + random.NextExponential(Options.MeanTimeToRestart.TotalSeconds).Seconds();
        Run.At(crashTime, () => Run.Crash(worker));
        Run.At(restartTime, () =>
        {
            Run.Restart(worker);
            PlanRandomCrash(worker, meanUptime, random);
        });
    }

    private SparkCluster PlanFault(string worker, TimeSpan at, Action fault)
    {
        CheckWorkerName(worker);
        if (at < Now) throw new SparkException($"It is {Now} on the cluster already; {at} is past. Give a later time.");
        Run.At(at, fault);
        return this;
    }

    private void CheckWorkerName(string worker)
    {
        if (Workers.Contains(worker)) return;

        var names = Workers.Count == 1 ? "w1" : $"w1 to {Workers[^1]}";
        throw new SparkException($"There is no worker {worker}; the cluster has {names}.");
    }

    /// <summary>A worker's crash, planned for some time after the start of a job.</summary>
    private sealed record JobCrash(int Job, TimeSpan After, string Worker);
}
