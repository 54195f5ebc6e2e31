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
    public override DynamoCluster Quiesce()
    {
        base.Quiesce();
        return Run.IsTruncated ? this : Settle();
    }

    /// <summary>Waits for the nodes that are up to agree, and repairs nothing.</summary>
    internal DynamoCluster Settle()
    {
        Run.Eventually(DynamoProperties.OneRing, UnknownChange, 40 * Options.GossipEvery).RunToDeadlines();
        var round = Options.CompareEvery + Options.HandOffEvery + Options.Timeout;
        Run.Eventually(DynamoProperties.Convergence, Disagreement, 2 * _servers.Count * round).RunToDeadlines();
        return this;
    }

    /// <summary>The acknowledged puts of which no node has a version or a descendant.</summary>
    internal IEnumerable<PutLedger.Entry> LostPuts() =>
        Ledger.Missing(_servers.SelectMany(CopiesAt).SelectMany(copy => copy.Siblings.Versions));

    /// <summary>A wrong answer, a lost write or a wrong copy; null if there is none.</summary>
    internal Violation? Harm() =>
        Ledger.WrongCart is var (client, wrong) ? DynamoProperties.WrongCart(client, wrong)
        : LostPuts().FirstOrDefault() is { } lost ? DynamoProperties.Lost(lost)
        : Ledger.WrongAnswer ?? FindWrongCopy();

    /// <summary>
    /// Harm that clients can see is reported before a violation inside the nodes.
    /// </summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played) =>
        Ledger.WrongCart is null && LostPuts().FirstOrDefault() is { } lost
            ? played.WithViolation(Harm()).ShownBy(trace => DynamoProperties.Loss(trace, lost.Put))
            : played.WithViolation(Harm());

    private IEnumerable<DynamoServer> Running() => _servers.Select(node => Run[node].Process).OfType<DynamoServer>();

    private Violation? FindWrongCopy() => _servers
        .SelectMany(CopiesAt, (node, copy) => Ledger.CheckVersions(node, copy.Key, copy.Siblings))
        .FirstOrDefault(wrong => wrong is not null);

    private string? UnknownChange() => Running().Where(server => server.ChangesKnown < _changes.Count)
        .Select(server => $"{server.Self} believes that the ring has only {string.Join(" ", server.Ring.Nodes)}")
        .FirstOrDefault();

    private string? Disagreement()
    {
        foreach (var key in Running().SelectMany(server => server.Copies).Select(copy => copy.Key).Distinct())
        {
            var names = ReplicasOf(key);
            if (Running().Where(server => names.Contains(server.Self)).ToList() is not [var first, ..] replicas)
                continue;
            if (replicas.Find(replica => replica[key] != first[key]) is { } other)
                return $"{first.Self} and {other.Self} still have different versions of {key}";
            if (Ledger.Missing(first[key].Versions).FirstOrDefault(entry => entry.Put.Key == key) is { } missing)
                return $"No replica of {key} has got {missing.Client}'s write";
        }

        return (from server in Running()
                from copy in server.Copies
                where copy.Hints.Any(replica => Run[replica].IsUp)
                select $"{server.Self} still holds {copy.Key} for {copy.Hints[0]}").FirstOrDefault();
    }
}
