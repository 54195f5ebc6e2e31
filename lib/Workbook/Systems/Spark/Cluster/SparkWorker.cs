using Workbook.Sim;
using Workbook.Spark.Real;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Shuffle;
using Workbook.Spark.Storage;

namespace Workbook.Spark.Cluster;

/// <summary>
/// A worker (Figure 2) runs tasks, keeps cached partitions and map outputs, and serves both to
/// other workers. A crash loses all of them.
/// </summary>
/// <remarks>
/// A task fetches its inputs, computes its real result at once, and then sleeps for the simulated
/// cost. Its output becomes visible after that sleep.
/// </remarks>
internal sealed class SparkWorker(SparkMachines machines, SparkOptions sparkOptions) : Process
{
    /// <summary>
    /// The number of unanswered requests after which a worker's blocks count as missing.
    /// </summary>
    private const int MaxFetchAttempts = 2;

    private static readonly NodeId Driver = SparkMachines.Driver;

    private readonly HashSet<long> _startedAttempts = [];
    private readonly Dictionary<WideDependency, (int Job, MapOutput?[] Outputs)> _outputsByShuffle =
        new(ReferenceEqualityComparer.Instance);

    /// <summary>Each dataset's cached partitions, as of the last report to the driver.</summary>
    private readonly Dictionary<Rdd, HashSet<int>> _reportedPartitions = [];
    private BlockStore _cache = null!;
    private long _session;

    /// <summary>A number that changes whenever the worker loses everything.</summary>
    public long Session => _session;

    /// <summary>The partitions that it keeps.</summary>
    public BlockStore Cache => _cache;

    private ClusterOptions Options => machines.Options;

    private long MemoryLimit => (long)(sparkOptions.Memory / Options.Scale);

    /// <summary>Drops a dataset that the program has unpersisted.</summary>
    public void Forget(Rdd rdd)
    {
        _cache.Forget(rdd);
        _reportedPartitions.Remove(rdd);
    }

    protected override void Start()
    {
        StartNewSession();
        Spawn(async () =>
        {
            while (true)
            {
                Send(Driver, new Heartbeat(_session));
                await Sleep(Options.HeartbeatInterval);
            }
        });
    }

    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case StartOver startOver when startOver.Session == _session:
                StartNewSession();
                Send(Driver, new Heartbeat(_session));
                break;
            case LaunchTask launch:
                // The launch may be a duplicate, or meant for an earlier session.
                var isNewAttempt = launch.Session == _session && _startedAttempts.Add(launch.Attempt);
                if (isNewAttempt) Spawn(() => RunTask(launch));
                from.Reply(new Launched());
                break;
            case FetchBlocks fetch:
                from.Reply(new Blocks(fetch.Shuffle)
                {
                    Outputs = [.. fetch.Maps.Select(map => FindMapOutput(fetch.Dependency, map))],
                });
                break;
            case FetchKept fetch:
                var cacheEntry = _cache.Find(fetch.Dataset, fetch.Partition);
                var isOnDisk = cacheEntry?.IsOnDisk ?? false;
                from.Reply(new KeptBlock(fetch.Rdd, fetch.Partition, isOnDisk) { Block = cacheEntry?.Block });
                break;
        }
    }

    private void StartNewSession()
    {
        var sessionBefore = _session;
        _session = machines.AllocateSession();
        Assert(_session > sessionBefore);
        _startedAttempts.Clear();
        _outputsByShuffle.Clear();
        _reportedPartitions.Clear();
        _cache = new BlockStore(MemoryLimit, sparkOptions.Rules.EvictOtherDatasets, writeToDisk: block => block);
    }

    private MapOutput? FindMapOutput(WideDependency shuffle, int map) =>
        _outputsByShuffle.TryGetValue(shuffle, out var entry) ? entry.Outputs[map] : null;

    private async Task RunTask(LaunchTask launch)
    {
        var earlierOutputs = _outputsByShuffle.Where(entry => entry.Value.Job < launch.Job).ToList();
        foreach (var (shuffle, _) in earlierOutputs) _outputsByShuffle.Remove(shuffle);

        var executor = new TaskExecutor(Self.Name, _cache, machines.Storage, Options);
        var silentWorkers = new HashSet<string>();
        var missingInputs = await FetchInputs(launch.Inputs, executor, silentWorkers);
        if (_session != launch.Session) return;

        var report = missingInputs.Count > 0
            ? new FetchFailed(launch.Attempt) { MissingInputs = missingInputs }
            : await ComputeTask(launch, executor);
        if (silentWorkers.Count > 0) report = report with { SilentWorkers = [.. silentWorkers] };

        var retries = new AttemptGroup();
        while (_session == launch.Session)
        {
            var reply = await Call(Driver, report, Options.RpcTimeout, retries);
            if (reply is not null) return;
        }
    }

    private async Task<Report> ComputeTask(LaunchTask launch, TaskExecutor executor)
    {
        var task = launch.Task;
        var shuffle = task.Stage.Shuffle;
        var context = new TaskContext(executor, launch.Cancel);
        object? result;
        try
        {
            result = TaskStack.Run(task.Stage.Rdd.NarrowSteps, () => task.Run(launch.WholeJob, context));
        }
        catch (FetchFailedException)
        {
            // The program unpersisted a dataset after the launch, so the task needs other inputs.
            return new FetchFailed(launch.Attempt) { MissingInputs = [] };
        }
        catch (Exception exception)
        {
            return new TaskFailed(launch.Attempt) { Exception = exception };
        }

        Assert(_cache.Bytes <= MemoryLimit);
        var changes = CollectCacheChanges();
        var resultBytes = shuffle is null ? launch.WholeJob.BytesOf(result) : 0;
        await Sleep(executor.ComputeDuration(context, launch.Inputs.Sources, resultBytes));

        if (_session == launch.Session)
        {
            executor.CommitCheckpoints();
            if (shuffle is not null) StoreMapOutput(launch.Job, shuffle, task.Partition, (MapOutput)result!);
        }

        return new TaskFinished(launch.Attempt)
        {
            Launch = launch,
            Context = context,
            Result = shuffle is null ? result : null,
            CacheChanges = changes,
        };
    }

    private void StoreMapOutput(int job, WideDependency shuffle, int map, MapOutput output)
    {
        if (!_outputsByShuffle.ContainsKey(shuffle))
            _outputsByShuffle[shuffle] = (job, new MapOutput?[shuffle.Parent.Partitions]);
        _outputsByShuffle[shuffle].Outputs[map] = output;
    }

    /// <summary>The partitions cached or evicted since the last report to the driver.</summary>
    private List<CacheChange> CollectCacheChanges()
    {
        var changes = new List<CacheChange>();
        foreach (var rdd in _cache.Datasets.Union(_reportedPartitions.Keys).ToList())
        {
            var oldPartitions = _reportedPartitions.GetValueOrDefault(rdd) ?? [];
            var hasSameCount = oldPartitions.Count == _cache.CountPartitions(rdd);
            if (hasSameCount && oldPartitions.IsSupersetOf(_cache.PartitionsOf(rdd))) continue;

            var newPartitions = _cache.PartitionsOf(rdd).ToHashSet();
            foreach (var partition in oldPartitions.Except(newPartitions).Order())
                changes.Add(new(rdd, partition, IsCached: false));
            foreach (var partition in newPartitions.Except(oldPartitions).Order())
                changes.Add(new(rdd, partition, IsCached: true));
            _reportedPartitions[rdd] = newPartitions;
        }

        return changes;
    }

    /// <summary>Fetches a task's inputs from other workers.</summary>
    /// <param name="inputs">The inputs, and where the driver believes they are.</param>
    /// <param name="executor">Receives the inputs.</param>
    /// <param name="silentWorkers">
    /// Collects the workers that do not answer. This task does not ask them again.
    /// </param>
    /// <returns>The inputs that were not found.</returns>
    private async Task<List<MissingInput>> FetchInputs(
        TaskInputs inputs, TaskExecutor executor, HashSet<string> silentWorkers)
    {
        var missingInputs = new List<MissingInput>();
        foreach (var input in inputs.CachedPartitions)
            await FetchPartition(input, executor, missingInputs, silentWorkers);
        foreach (var input in inputs.Shuffles)
        {
            if (!executor.HasShuffle(input.Shuffle)) await FetchShuffle(input, executor, missingInputs, silentWorkers);
        }

        return missingInputs;
    }

    /// <summary>Tries the holders of a cached partition in turn, and this worker first.</summary>
    private async Task FetchPartition(
        KeptInput input, TaskExecutor executor, List<MissingInput> missingInputs, HashSet<string> silentWorkers)
    {
        var missingCopies = new List<MissingInput>();
        foreach (var holder in input.Holders.OrderBy(holder => holder != Self.Name))
        {
            var isRemote = holder != Self.Name;
            (Block Block, bool IsOnDisk)? copy = null;
            if (isRemote)
            {
                var request = new FetchKept(input.Rdd.Id, input.Partition) { Dataset = input.Rdd };
                var reply = await CallWorker(holder, request, silentWorkers);
                if (reply?.Block is { } block) copy = (block, reply.IsOnDisk);
            }
            else
            {
                copy = _cache.Find(input.Rdd, input.Partition);
            }

            if (copy is { } cacheEntry)
            {
                executor.AddPartition(input.Rdd, input.Partition, cacheEntry.Block, cacheEntry.IsOnDisk, isRemote);
                return;
            }

            missingCopies.Add(new MissingInput(holder, Shuffle: null, input.Rdd, input.Partition));
        }

        missingInputs.AddRange(missingCopies);
    }

    private async Task FetchShuffle(
        ShuffleInput input, TaskExecutor executor, List<MissingInput> missingInputs, HashSet<string> silentWorkers)
    {
        // Ask all holders at once, so that their timeouts overlap.
        var fetches = new List<PendingFetch>();
        var mapsByHolder = Enumerable.Range(0, input.Holders.Count).GroupBy(map => input.Holders[map]);
        foreach (var maps in mapsByHolder)
        {
            var holder = maps.Key;
            var reply = FetchMapOutputs(input.Shuffle, holder, [.. maps], silentWorkers);
            fetches.Add(new PendingFetch(holder, [.. maps], reply));
        }

        var outputs = new MapOutput?[input.Holders.Count];
        foreach (var (holder, maps, reply) in fetches)
        {
            var fetchedOutputs = await reply;
            foreach (var (index, map) in maps.Index())
            {
                outputs[map] = fetchedOutputs?[index];
                if (outputs[map] is null)
                    missingInputs.Add(new MissingInput(holder, input.Shuffle, CachedRdd: null, map));
            }
        }

        if (!outputs.Contains(null)) executor.AddShuffle(input.Shuffle, outputs!, input.Holders);
    }

    /// <summary>The outputs of some map tasks. Null if their holder does not answer.</summary>
    private async Task<IReadOnlyList<MapOutput?>?> FetchMapOutputs(
        WideDependency shuffle, string holder, IReadOnlyList<int> maps, HashSet<string> silentWorkers)
    {
        if (holder == Self.Name) return [.. maps.Select(map => FindMapOutput(shuffle, map))];

        var request = new FetchBlocks(shuffle.Shuffle, maps) { Dependency = shuffle };
        var reply = await CallWorker(holder, request, silentWorkers);
        return reply?.Outputs;
    }

    private async Task<TReply?> CallWorker<TReply>(
        string worker, IRequest<TReply> request, HashSet<string> silentWorkers) where TReply : Message
    {
        var retries = new AttemptGroup();
        for (var attempt = 0; attempt < MaxFetchAttempts && !silentWorkers.Contains(worker); attempt++)
        {
            var reply = await Call(worker, request, Options.RpcTimeout, retries);
            if (reply is not null) return reply;
        }

        _ = silentWorkers.Add(worker);
        return null;
    }

    private sealed record PendingFetch(string Holder, List<int> Maps, Task<IReadOnlyList<MapOutput?>?> Reply);
}
