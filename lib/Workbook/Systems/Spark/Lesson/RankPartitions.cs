using Workbook.Sim;
using Workbook.Spark.Cluster;

namespace Workbook.Spark;

/// <summary>One partition of one round's ranks, as a worker has cached it.</summary>
/// <param name="Worker">The worker.</param>
/// <param name="Round">The round.</param>
/// <param name="Partition">The partition.</param>
/// <param name="IsRebuilt">Whether this partition had been computed before.</param>
internal sealed record CachedRanks(NodeId Worker, int Round, int Partition, bool IsRebuilt)
{
    /// <summary>Whether the worker has crashed since, or was told to drop everything.</summary>
    public bool IsLost { get; init; }
}

/// <summary>
/// Watches from outside which worker has which partition of a program's ranks. The driver learns of
/// a loss only later.
/// </summary>
internal sealed class RankPartitions(Simulation run, RankProgram program)
{
    private readonly List<CachedRanks> _cached = [];

    /// <summary>The partitions since the last checkpoint, oldest first.</summary>
    public IReadOnlyList<CachedRanks> Cached => _cached;

    /// <summary>The pages whose latest rank was in a worker's memory, and is in none now.</summary>
    public IReadOnlyList<string> LostPages { get; private set; } = [];

    /// <summary>Notes the partitions that a task has computed or read from a checkpoint.</summary>
    /// <returns>Those partitions.</returns>
    public List<CachedRanks> Add(NodeId worker, TaskFinished report)
    {
        var added = new List<CachedRanks>();
        if (run.Process<SparkWorker>(worker).Session != report.Launch.Session) return added;
        foreach (var (dataset, partition, isKept) in report.Changes)
        {
            if (!isKept || program.RoundOf(dataset) is not { } round) continue;
            var isRebuilt = _cached.Exists(old => old.Round == round && old.Partition == partition);
            _cached.RemoveAll(old => old.Round == round && old.Partition == partition && old.Worker == worker);
            added.Add(new(worker, round, partition, isRebuilt));
        }

        _cached.AddRange(added);
        Update();
        return added;
    }

    /// <summary>Notes that a worker has lost its memory.</summary>
    public void Lose(NodeId worker)
    {
        for (var at = 0; at < _cached.Count; at++)
        {
            if (_cached[at].Worker == worker) _cached[at] = _cached[at] with { IsLost = true };
        }

        Update();
    }

    /// <summary>Catches up with the program's latest round and checkpoint.</summary>
    public void Update()
    {
        _cached.RemoveAll(ranks => ranks.Round < program.FirstRound);
        LostPages =
        [
            .. _cached.Where(ranks => ranks.Round == program.Round).GroupBy(ranks => ranks.Partition)
                .Where(copies => copies.All(ranks => ranks.IsLost))
                .SelectMany(copies => RankProgram.PagesOf(copies.Key)),
        ];
    }
}
