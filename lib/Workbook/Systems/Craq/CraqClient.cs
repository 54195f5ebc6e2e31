using Workbook.ChainReplication;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>A client of a chain whose servers all answer queries.</summary>
/// <param name="master">The master, which knows the current chain.</param>
/// <param name="initialChain">The chain that the service begins with.</param>
/// <param name="options">The timeouts and intervals.</param>
public sealed class CraqClient(NodeId master, Configuration initialChain, CraqRules rules, ChainOptions options)
    : ConfiguredClient(master, initialChain, options)
{
    /// <summary>
    /// Asks one server once, and accepts a weaker consistency. The history leaves this read out,
    /// because it need not be linearizable.
    /// </summary>
    /// <returns>Null when no answer came in time.</returns>
    public Task<KeyValueReply?> WeakGet(string key, NodeId server, Consistency consistency, TimeSpan atMost)
    {
        if (consistency.Versions < 0 || consistency.Age < TimeSpan.Zero)
            throw new ArgumentException("No version meets a negative bound: give Versions and Age of 0 or more.");
        return Call(server, new WeakGet(CheckText(key), consistency), atMost);
    }

    /// <inheritdoc/>
    protected override NodeId PickServer(KeyValueRequest request)
    {
        if (request is not Clusters.Get) return Configuration.Head;
        if (!rules.ReadAnywhere) return Configuration.Tail;
        return PickNearestOrRandomServer();
    }
}
