using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>Tells a cluster which machines can talk. No machine can know that itself.</summary>
internal static class Reachability
{
    /// <summary>Whether both machines run now, and messages can pass in both directions.</summary>
    public static bool CanTalk(this Simulation run, NodeId node, NodeId other)
    {
        if (!IsRunning(run[node]) || !IsRunning(run[other])) return false;
        if (node == other) return true;

        var network = run.Network;
        return network.Options.Loss < 1 && network.Connects(node, other) && network.Connects(other, node);
    }

    private static bool IsRunning(Node node) => node.IsUp && !node.IsPaused;
}
