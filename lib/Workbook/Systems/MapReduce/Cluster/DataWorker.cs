using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>The virtual time that a worker needs for each part of a task.</summary>
/// <param name="Map">The time for a map task.</param>
/// <param name="Reduce">The time for a reduce task, without waiting and writing.</param>
/// <param name="Write">The time to write one chunk of an output file.</param>
/// <param name="Chunks">The number of chunks per output file.</param>
public sealed record TaskCosts(TimeSpan Map, TimeSpan Reduce, TimeSpan Write, int Chunks = 4);

/// <summary>The settings of a worker.</summary>
/// <param name="Coordinator">The node that hands out tasks.</param>
/// <param name="Job">The map and reduce functions.</param>
/// <param name="Files">The file system with the job's input and output.</param>
/// <param name="Costs">The time that tasks take.</param>
public sealed record WorkerSettings(NodeId Coordinator, Job Job, GlobalFiles Files, TaskCosts Costs)
{
    /// <summary>The rules that are on.</summary>
    public MapReduceRules Rules { get; init; } = MapReduceRules.All;

    /// <summary>The factor on all times of this machine: 1 is healthy, 10 is a straggler.</summary>
    public double Slowness { get; init; } = 1;

    /// <summary>The longest timeout for fetching a segment.</summary>
    internal TimeSpan MaxFetchTimeout { get; init; } = 1.Minutes();
}

/// <summary>A worker that runs map and reduce tasks over real bytes.</summary>
public sealed class DataWorker(WorkerSettings settings) : MapReduceWorker(settings.Coordinator)
{
    /// <summary>The first timeout for fetching a segment. It doubles with each retry.</summary>
    private static readonly TimeSpan FirstFetchTimeout = 2.Seconds();

    /// <summary>The pause before a reducer asks for more map outputs.</summary>
    private static readonly TimeSpan PollInterval = 500.Milliseconds();

    /// <summary>The extra pause after a failed fetch.</summary>
    private static readonly TimeSpan BackoffTime = 9 * PollInterval;

    private readonly GlobalFiles _files = settings.Files;
    private readonly HashSet<int> _finishedMaps = [];
    private JobDescription _description = null!;

    /// <summary>Seeds the hash that picks a key's reducer. All workers should use 0.</summary>
    private ulong _partitionSeed;

    /// <summary>The input of the current reduce task; null if there is none.</summary>
    internal ReduceInput? Input { get; private set; }

    private MapReduceRules Rules => settings.Rules;

    /// <summary>Whether this process has finished a map task.</summary>
    internal bool HasMapped(int map) => _finishedMaps.Contains(map);

    /// <summary>The segments that a map task has left on the disk, one per reduce task.</summary>
    internal IEnumerable<byte[]> ReadSegments(int map) =>
        Enumerable.Range(0, _description.Reducers).Select(reduce => ReadSegment(map, reduce) ?? []);

    protected override bool AreAllRulesOn { get; } = settings.Rules == MapReduceRules.All;

    protected override Task PrepareJob(JobDescription job)
    {
        _description = job;
        _partitionSeed = Rules.SamePartitionEverywhere ? 0 : Random.NextUInt64();
        return Task.CompletedTask;
    }

    protected override async Task Map(RunMap order)
    {
        var split = _description.Splits[order.Map];
        await Work(settings.Costs.Map * settings.Slowness);
        var result = settings.Job.RunMapTask(split, _files.Read(split), _description.Reducers, _partitionSeed);
        for (var reduce = 0; reduce < result.Segments.Count; reduce++)
            Disk.Write(SegmentFile(order.Map, reduce), result.Segments[reduce]);

        _finishedMaps.Add(order.Map);
        Note(new TaskDone(TaskKind.Map, order.Map));
        await CallCoordinator(new MapFinished(order.Map, order.Attempt, Session));
    }

    protected override byte[]? ReadSegment(int map, int reduce) =>
        _finishedMaps.Contains(map) ? Disk.Read(SegmentFile(map, reduce)) : null;

    protected override async Task Reduce(RunReduce order)
    {
        var segments = await FetchInput(order);
        if (segments is null) return;

        // A missing or duplicate segment would silently change the result.
        AssertInvariant(segments.Count == _description.Splits.Count);
        Send(Coordinator, new ReduceHasInput(order.Reduce, order.Attempt, Session));

        await Work(settings.Costs.Reduce * settings.Slowness);
        var result = settings.Job.RunReduceTask(segments);
        await WriteOutput(order, result.Output);

        Input = null;
        Note(new TaskDone(TaskKind.Reduce, order.Reduce));
        await CallCoordinator(new ReduceFinished(order.Reduce, order.Attempt, Session));
    }

    /// <summary>
    /// The shuffle: fetches this task's segment from each map task that finishes. After a failed
    /// fetch, the worker retries and asks for new locations, because the coordinator runs lost maps
    /// again elsewhere. Returns null if the worker has left the job.
    /// </summary>
    private async Task<IReadOnlyList<ReadOnlyMemory<byte>>?> FetchInput(RunReduce order)
    {
        var input = new ReduceInput(FirstFetchTimeout, settings.MaxFetchTimeout, Rules.FirstCompletionOnly);
        Input = input;
        var fetches = new List<Task>();
        while (true)
        {
            var reply = await CallCoordinator(new AskMapOutputs(input.ListedCount));
            if (reply is not null) input.AddLocations(reply.Outputs);

            fetches.RemoveAll(fetch => fetch.IsCompleted);
            foreach (var outputs in input.ClaimSources()) fetches.Add(FetchFromSource(outputs, order.Reduce, input));

            // A dead source never answers, and must not hold up the other fetches.
            var nextPoll = Sleep(PollInterval);
            await Task.WhenAny(Task.WhenAll(fetches), nextPoll);
            if (HasLeft) return null;

            var canReduce = Rules.ReduceWaitsForAllMaps
                ? input.FetchedMapCount == _description.Splits.Count
                : input.FetchedMapCount > 0;
            if (canReduce) return input.Segments;

            await nextPoll;
            if (input.HasMissingSegments) await BackOff(fetches);
        }
    }

    /// <summary>
    /// Polls less often after a failed fetch. The source is silent or has restarted, so its map
    /// tasks must first run again elsewhere.
    /// </summary>
    private Task BackOff(List<Task> fetches)
    {
        var pause = Sleep(BackoffTime);
        if (fetches.TrueForAll(fetch => fetch.IsCompleted)) return pause;
        return Task.WhenAny(Task.WhenAll(fetches), pause);
    }

    /// <summary>Fetches segments from one worker, and stops at the first failure.</summary>
    private async Task FetchFromSource(
        IReadOnlyList<(MapOutput Output, int ListIndex)> outputs, int reduce, ReduceInput input)
    {
        foreach (var (output, listIndex) in outputs.Where(entry => input.IsWanted(entry.Output)))
        {
            var timeout = input.TakeNextTimeout(output);
            var bytes = await RequestSegment(output, reduce, timeout);
            if (bytes is null) break;
            input.AddSegment(output, listIndex, bytes);
        }

        input.ReleaseSource(outputs[0].Output);
    }

    private async Task<byte[]?> RequestSegment(MapOutput output, int reduce, TimeSpan timeout)
    {
        var request = new FetchSegment(output.Map, reduce, output.Session);
        var reply = await Call(output.Worker, request, timeout);
        return reply?.Bytes;
    }

    private async Task WriteOutput(RunReduce order, byte[] output)
    {
        var final = $"mr-out-{order.Reduce}";
        var file = Rules.AtomicRename ? $"{final}.{Self}.{Session}.{order.Attempt}" : final;
        Note(new OutputBegun(order.Reduce, file, IsTemporary: file != final));
        _files.Create(file);

        var chunkCount = settings.Costs.Chunks;
        var chunkSize = Math.Max(1, (output.Length + chunkCount - 1) / chunkCount);
        for (var offset = 0; offset < output.Length; offset += chunkSize)
        {
            await Work(settings.Costs.Write * settings.Slowness);
            _files.Append(file, output.AsSpan(offset, Math.Min(chunkSize, output.Length - offset)));
        }

        if (Rules.AtomicRename) _files.Rename(file, final);
    }

    private static string SegmentFile(int map, int reduce) => $"mr-{map}-{reduce}";
}
