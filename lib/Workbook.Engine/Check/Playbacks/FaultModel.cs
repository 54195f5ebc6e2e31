using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Checks whether the faults that a viewer adds by hand, the moves, are of the kinds that the run's
/// <see cref="Swarm"/>s allow. It judges at the end of the run, because a script may plan a swarm
/// after a move.
/// </summary>
internal sealed class FaultModel(Simulation run)
{
    private const FaultKinds LossKinds = FaultKinds.Losses | FaultKinds.Cuts;

    private readonly List<(PlannedFault Move, NodeId[] DownNodes)> _moves = [];

    /// <summary>Notes a move that has just taken effect.</summary>
    public void AddMove(PlannedFault move)
    {
        NodeId[] downNodes = [.. run.Nodes.Where(node => !node.IsUp).Select(node => node.Id)];
        _moves.Add((move, downNodes));
    }

    /// <summary>The moves that no swarm allows. A run without a swarm allows every move.</summary>
    public List<PlannedFault> ListExcessMoves()
    {
        if (run.Swarms.Count == 0) return [];

        List<PlannedFault> excessMoves = [];
        foreach (var (move, downNodes) in _moves)
        {
            if (!run.Swarms.Exists(swarm => IsAllowed(swarm, move, downNodes))) excessMoves.Add(move);
        }

        return excessMoves;
    }

    private bool IsAllowed(Swarm swarm, PlannedFault move, NodeId[] downNodes)
    {
        var maxDown = swarm.MaxDown ?? int.MaxValue;
        return move switch
        {
            CrashFault crash => CanCrash(crash.Node) && downNodes.Count(CanCrash) <= maxDown,
            RestartFault restart => CanCrash(restart.Node) && swarm.Restarts,
            LinkFault { IsCut: true, Other: { } other } link => CanHitLink(LossKinds, link.Node, other),
            LinkFault { IsCut: true } link => CanIsolate(link.Node),
            LostMessageFault loss => CanHitLink(LossKinds | FaultKinds.Partitions, loss.From, loss.To),
            HeldMessageFault { IsHeld: true } hold => CanDelay(hold.From, hold.To),
            _ => true,
        };

        bool CanCrash(NodeId node) =>
            swarm.Kinds.HasFlag(FaultKinds.Crashes) && (swarm.Crashing is null || swarm.Crashing.Contains(node));

        bool CanIsolate(NodeId node) => CanHitLink(FaultKinds.Partitions, node, node)
            || run.Nodes.All(other => CanHitLink(LossKinds, node, other.Id));

        bool CanDelay(NodeId from, NodeId to) =>
            !swarm.Synchronous.Contains(to) && CanHitLink(FaultKinds.Holds | FaultKinds.Stragglers, from, to);

        bool CanHitLink(FaultKinds kinds, NodeId from, NodeId to) =>
            (swarm.Kinds & kinds) != 0 && swarm.AllowsFaultBetween(from, to);
    }
}
