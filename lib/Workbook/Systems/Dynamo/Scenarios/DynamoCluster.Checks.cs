using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Dynamo;

// The properties, watched from outside the nodes.
public sealed partial class DynamoCluster
{
    /// <summary>
    /// Repairs everything and waits. All clients must get their answers, all nodes must learn the
    /// same ring, and the replicas of each key must end with the same versions and every write.
    /// </summary>
    /// <inheritdoc/>
    public override DynamoCluster Quiesce()
    {
        base.Quiesce();
        return Run.IsTruncated ? this : AwaitConvergence().JudgeRun();
    }

    /// <summary>
    /// A node compares keys with one peer per round. A wait lets it meet every peer twice.
    /// </summary>
    protected override TimeSpan LivenessTimeout
    {
        get
        {
            var repairRound = Options.CompareEvery + Options.HandOffEvery + Options.Timeout;
            return new[] { base.LivenessTimeout, 2 * _servers.Count * repairRound }.Max();
        }
    }

    /// <summary>Waits for the nodes that are up to agree, and repairs nothing.</summary>
    internal DynamoCluster AwaitConvergence()
    {
        // Gossip picks its peers at random, so it gets a generous number of rounds.
        var gossipTimeout = 40 * Options.GossipEvery;
        Run.Eventually(DynamoProperties.OneRing, DescribeOutdatedRing, gossipTimeout).RunToDeadlines();

        AwaitAnswers(DynamoProperties.Convergence, DescribeDisagreement);
        return this;
    }

    /// <summary>The acknowledged puts of which no node has a version or a descendant.</summary>
    internal IEnumerable<PutLedger.Entry> FindLostPuts() =>
        Ledger.FindMissingPuts(_servers.SelectMany(CopiesAt).SelectMany(copy => copy.Siblings.Versions));

    /// <summary>A wrong answer, a lost write or a wrong copy; null if there is none.</summary>
    internal Violation? FindViolation()
    {
        if (Ledger.WrongCart is { } read) return DynamoProperties.ReportWrongCart(read.Client, read.Wrong);
        if (FindLostPuts().FirstOrDefault() is { } lostEntry) return DynamoProperties.ReportLostPut(lostEntry);
        return Ledger.WrongAnswer ?? FindWrongCopy();
    }

    /// <summary>
    /// Harm that clients can see is reported before a violation inside the nodes.
    /// </summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played)
    {
        var judgedRun = played.WithViolation(FindViolation());
        if (Ledger.WrongCart is null && FindLostPuts().FirstOrDefault() is { } lostEntry)
            return judgedRun.WithExplanation(trace => DynamoProperties.ExplainLoss(trace, lostEntry.Put));
        return judgedRun;
    }

    private IEnumerable<DynamoServer> ListRunningServers() =>
        _servers.Select(node => Run[node].Process).OfType<DynamoServer>();

    private Violation? FindWrongCopy() => _servers
        .SelectMany(CopiesAt, (node, copy) => Ledger.CheckVersions(node, copy.Key, copy.Siblings))
        .FirstOrDefault(violation => violation is not null);

    private string? DescribeOutdatedRing()
    {
        var outdatedServer = ListRunningServers().FirstOrDefault(server => server.KnownChangeCount < _changes.Count);
        if (outdatedServer is null) return null;
        return $"{outdatedServer.Self} believes that the ring has only {string.Join(" ", outdatedServer.Ring.Nodes)}";
    }

    private string? DescribeDisagreement()
    {
        var keys = ListRunningServers().SelectMany(server => server.Copies).Select(copy => copy.Key).Distinct();
        foreach (var key in keys)
        {
            var names = ReplicasOf(key);
            var replicas = ListRunningServers().Where(server => names.Contains(server.Self)).ToList();
            if (replicas.Count == 0) continue;

            var first = replicas[0];
            if (replicas.Find(replica => replica[key] != first[key]) is { } other)
                return $"{first.Self} and {other.Self} still have different versions of {key}";

            if (Ledger.FindMissingPuts(first[key].Versions, key).FirstOrDefault() is { } missing)
                return $"No replica of {key} has got {missing.Client}'s write";
        }

        var pendingHandoffs =
            from server in ListRunningServers()
            from copy in server.Copies
            where copy.Hints.Any(replica => Run[replica].IsUp)
            select $"{server.Self} still holds {copy.Key} for {copy.Hints[0]}";
        return pendingHandoffs.FirstOrDefault();
    }
}
