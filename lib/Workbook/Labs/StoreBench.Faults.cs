using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Servers that cannot reach each other, while clerks still reach them all.</summary>
public sealed partial class StoreBench
{
    /// <summary>
    /// Divides the servers into these and the others, in place of any earlier division.
    /// </summary>
    public void Partition(params IReadOnlyList<NodeId> chosen)
    {
        NodeId[] other = [.. Servers.Except(chosen)];
        var sides = string.Join(
            " | ", new[] { chosen, other }.Where(side => side.Count > 0).Select(side => string.Join(" ", side)));
        if (!Step($"partition {sides}")) return;
        if (chosen.Count > 0 && other.Length > 0) Came("a partition");
        foreach (var from in Servers)
        {
            foreach (var to in Servers.Where(to => to != from))
                Link(from, to, chosen.Contains(from) == chosen.Contains(to));
        }
    }

    /// <summary>A majority without the leader, and the leader with the rest.</summary>
    public (IReadOnlyList<NodeId> Majority, IReadOnlyList<NodeId> Minority) MakePartition()
    {
        var leader = Leader();
        NodeId[] majority = [.. Servers.Where(server => server != leader).Take(Servers.Count / 2 + 1)];
        return (majority, [.. Servers.Except(majority)]);
    }

    /// <summary>All servers reach each other.</summary>
    public void ConnectAll() => Partition([.. Servers]);

    /// <summary>Stops all servers, and boots them again after a while.</summary>
    public async Task RestartAll()
    {
        Crash(Servers);
        await Sleep(ElectionTimeout);
        Restart(Servers.Where(server => !Run[server].IsUp));
        ConnectAll();
    }

    private void Link(NodeId node, NodeId other, bool isWhole)
    {
        if (isWhole)
        {
            Run.Network.Mend(node, other);
            Run.Network.Mend(other, node);
        }
        else
        {
            Run.Network.Cut(node, other);
            Run.Network.Cut(other, node);
        }
    }
}
