using System.Collections.Immutable;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Spark.Cluster;
using Workbook.Spark.Storage;

namespace Workbook.Spark;

/// <summary>One partition of one round's ranks, which a worker has cached.</summary>
/// <param name="Session">The worker's session at that time.</param>
internal sealed record CachedRanks(NodeId Worker, long Session, int Round, int Partition)
{
    /// <summary>Whether it replaces a partition that some worker had before.</summary>
    public bool IsRebuilt { get; init; }

    /// <summary>Whether the worker has crashed since, or was told to drop everything.</summary>
    public bool IsLost { get; init; }
}

/// <summary>
/// Watches a <see cref="RankProgram"/> from outside: which worker has which ranks, which are lost,
/// and whether they come back the same. The driver itself learns of a loss only later.
/// </summary>
internal sealed class RankWatcher(Simulation run, RankProgram program)
{
    private readonly HashSet<long> _reportedAttempts = [];
    private readonly SortedDictionary<long, long> _sessionByRunningAttempt = [];
    private readonly HashSet<int> _repeatedRounds = [];

    /// <summary>The partitions since the last checkpoint, oldest first.</summary>
    public ImmutableArray<CachedRanks> CachedPartitions { get; private set; } = [];

    /// <summary>The pages whose latest rank was in a worker's memory, and is in none now.</summary>
    public ImmutableArray<string> LostPages { get; private set; } = [];

    /// <summary>
    /// The animation of rank that flows along the links, or null if none is flowing.
    /// </summary>
    public GraphWave? Wave { get; private set; }

    /// <summary>The number of rounds that the current job has computed again.</summary>
    public int RepeatedRounds => _repeatedRounds.Count;

    /// <summary>The first rebuilt rank that differs from the lost one, if any.</summary>
    public Violation? ChangedRankViolation { get; private set; }

    public bool IsBusy(SparkWorker worker) => _sessionByRunningAttempt.ContainsValue(worker.Session);

    /// <summary>Follows one record of the trace.</summary>
    /// <returns>A sentence if ranks were lost or rebuilt.</returns>
    public string? Follow(TraceRecord record)
    {
        switch (record)
        {
            case { Kind: TraceKind.Delivered, Message: LaunchTask task } when !_reportedAttempts.Contains(task.Attempt):
                OnLaunchTask(task);
                return null;
            case { Kind: TraceKind.Sent, Message: Report report } when !_reportedAttempts.Contains(report.Attempt):
                _reportedAttempts.Add(report.Attempt);
                _sessionByRunningAttempt.Remove(report.Attempt);
                return report is TaskFinished finished ? OnTaskFinished(record.Node, finished) : null;
            case { Kind: TraceKind.Fault } or { Kind: TraceKind.Delivered, Message: StartOver }:
                return MarkLostRanks(record.Node);
            default:
                return null;
        }
    }

    /// <summary>Catches up with the program when one of its jobs is over.</summary>
    public void EndJob()
    {
        Wave = null;
        _repeatedRounds.Clear();
        SetCachedPartitions(CachedPartitions.RemoveAll(ranks => ranks.Round < program.LineageStartRound));
    }

    /// <summary>Starts a wave in the picture if the task receives shares of rank.</summary>
    private void OnLaunchTask(LaunchTask task)
    {
        _sessionByRunningAttempt[task.Attempt] = task.Session;

        // Two kinds of data are shuffled: shares of rank, and the table of links. The table comes
        // straight from a source, which has no dependencies.
        var shares = task.Inputs.Shuffles.FirstOrDefault(input => input.Shuffle.Parent.Dependencies.Count > 0);
        if (shares is null) return;

        var name = $"{task.Job}.{task.Stage}";
        if (name == Wave?.Name) return;
        var duration = RankProgram.TimePerPage * (1 + RankProgram.PagesOf(shares.Partition).Count());
        Wave = new(name, LostPages.IsEmpty ? SmallWeb.Pages : LostPages, duration);
    }

    private string? OnTaskFinished(NodeId worker, TaskFinished report)
    {
        var pagesLostBefore = LostPages;
        string? sentence = null;
        foreach (var (dataset, partition, isCached) in report.CacheChanges)
        {
            if (!isCached || program.RoundOf(dataset) is not { } round) continue;

            var oldCopies = CachedPartitions.Where(copy => copy.Round == round && copy.Partition == partition).ToList();
            var isRebuilt = oldCopies.Count > 0;
            var newCopy = new CachedRanks(worker, report.Launch.Session, round, partition) { IsRebuilt = isRebuilt };
            var replacedCopies = oldCopies.Where(copy => copy.Worker == worker);
            SetCachedPartitions(CachedPartitions.RemoveRange(replacedCopies).Add(newCopy));
            if (!isRebuilt || round > program.Round) continue;

            CheckRebuiltRanks(run.Process<SparkWorker>(worker).Cache.Peek(dataset, partition), round);
            if (round > program.LineageStartRound) _repeatedRounds.Add(round);
            else if (round < program.Round && !pagesLostBefore.IsEmpty) sentence = DescribeRebuild(worker, round);
        }

        var recoveredPages = pagesLostBefore.Except(LostPages).ToList();
        if (recoveredPages.Count == 0) return sentence;

        var recoveredRanks = recoveredPages.Select(page => $"{page} {program.Latest[page]:0.00}");
        return $"{worker} has **the same ranks as before**: {Words.List(recoveredRanks)}.";
    }

    private static string DescribeRebuild(NodeId worker, int round) => round == 0
        ? $"{worker} follows the **lineage**: it computes the lost partition again, round by round."
        : $"{worker} reads round {round} from the **checkpoint**, and repeats only the rounds after it.";

    private void CheckRebuiltRanks(Block block, int round)
    {
        foreach (var (page, rank) in ((Block<(string, double)>)block).Records)
        {
            var oldRank = program.Rounds[round].Ranks[page];
            if (oldRank != rank)
                ChangedRankViolation ??=
                    new(SparkProperties.Immutability, $"{page} had rank {oldRank}, and has {rank} now.");
        }
    }

    private string? MarkLostRanks(NodeId worker)
    {
        if (!CachedPartitions.Any(IsNewlyLost)) return null;

        var pagesLostBefore = LostPages;
        SetCachedPartitions(
            [.. CachedPartitions.Select(ranks => IsNewlyLost(ranks) ? ranks with { IsLost = true } : ranks)]);
        Wave = null;

        var newlyLostPages = LostPages.Except(pagesLostBefore).ToList();
        if (newlyLostPages.Count == 0) return null;
        return $"{worker} has lost its memory, and with it **the ranks of {Words.List(newlyLostPages)}**.";
    }

    private bool IsNewlyLost(CachedRanks ranks)
    {
        if (ranks.IsLost) return false;
        return run[ranks.Worker].Process is not SparkWorker worker || worker.Session != ranks.Session;
    }

    private void SetCachedPartitions(ImmutableArray<CachedRanks> partitions)
    {
        CachedPartitions = partitions;
        LostPages = partitions.Any(ranks => ranks.IsLost) ? [.. FindLostPages()] : [];

        IEnumerable<string> FindLostPages() => partitions
            .Where(ranks => ranks.Round == program.Round)
            .GroupBy(ranks => ranks.Partition)
            .Where(copies => copies.All(ranks => ranks.IsLost))
            .SelectMany(copies => RankProgram.PagesOf(copies.Key));
    }
}
