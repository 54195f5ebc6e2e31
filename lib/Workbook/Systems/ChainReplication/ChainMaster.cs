using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>The master of a chain.</summary>
/// <param name="initial">The chain that the service begins with.</param>
/// <param name="clients">The clients, which also hear of each change.</param>
/// <param name="options">The timeouts and intervals.</param>
public sealed class ChainMaster(Configuration initial, IReadOnlyList<NodeId> clients, ChainOptions options)
    : ConfigurationMaster(initial, clients, options)
{
    /// <summary>
    /// Closes each gap as in Figure 3. The master first tells the server after the gap, which
    /// reports its last update. Then it tells the server before the gap, which resends the rest. In
    /// the other order, the updates would be dropped, because they come from an unknown
    /// predecessor.
    /// </summary>
    /// <remarks>
    /// The change is final before any server hears of it. A server that hears it may be the new
    /// tail, and acknowledges updates that the old tail lacks. So the old tail must not return.
    /// </remarks>
    protected override async Task<Configuration?> PrepareServers(Configuration next)
    {
        CommitConfiguration(next);
        for (var index = next.Servers.Count - 1; index > 0; index--)
        {
            var predecessor = next.Servers[index - 1];
            var successor = next.Servers[index];
            if (Configuration.SuccessorOf(predecessor) == successor) continue;
            var lastReceived = await Call(successor, new NewPredecessor(next), Options.FailureTimeout);

            // Without an answer the master reports update 0, so the predecessor resends all it has.
            Send(predecessor, new NewSuccessor(next, lastReceived?.Sequence ?? 0));
        }

        return next;
    }
}
