using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// Watches the requests of labs 3 and 4 while a minority of each group is silent. It finds the
/// callers that keep asking a silent server, and never get as far as its group's leader.
/// </summary>
internal sealed class SilentServers(ClerkHarness harness)
{
    /// <summary>A caller that picks servers at random repeats itself, but not so often.</summary>
    private const int MaxRepeats = 20;

    private readonly Dictionary<(NodeId Caller, int Group), List<NodeId>> _askedServers = [];

    public void OnSend(Delivery delivery)
    {
        if (harness.Minority.Count == 0 || delivery.IsAnswer || delivery.Message is RaftMessage) return;

        var caller = delivery.From.Id;
        var server = delivery.To.Id;
        if (!harness.Servers.Contains(server) || harness.Minority.Contains(caller)) return;

        var group = harness.GroupOf(server);
        if (harness.Servers.Contains(caller) && harness.GroupOf(caller) == group) return;
        _askedServers.TryAdd((caller, group), []);
        _askedServers[(caller, group)].Add(server);
    }

    /// <summary>Each such caller, with the silent server and a sentence about them.</summary>
    public IEnumerable<(NodeId Caller, NodeId Server, string Fact)> FindStuckCallers()
    {
        foreach (var ((caller, group), servers) in _askedServers)
        {
            var members = harness.ConnectedServers.Where(server => harness.GroupOf(server) == group);
            var leader = harness.FindLatestLeader(members);
            if (!harness.GetState(leader).IsLeader) continue;

            var repeats = servers.Skip(servers.LastIndexOf(leader) + 1).Where(harness.Minority.Contains).ToList();
            if (repeats.Count <= MaxRepeats) continue;

            var silent = repeats[^1];
            yield return (caller, silent, $"{caller} has asked {silent} {repeats.Count(server => server == silent)} "
                + $"times without an answer, and has not tried {leader}, which leads");
        }
    }
}
