using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Compares a viewer's moves with the faults that a run's swarms may draw. It judges at the end,
/// because a script may plan a swarm after a move.
/// </summary>
internal sealed class FaultModel(Simulation run)
{
    private const FaultKinds Lossy = FaultKinds.Losses | FaultKinds.Cuts;

    private readonly List<(PlannedFault Move, NodeId[] Down)> _moves = [];

    /// <summary>Notes a move that has just taken effect.</summary>
    public void AddMove(PlannedFault move) =>
        _moves.Add((move, [.. run.Nodes.Where(node => !node.IsUp).Select(node => node.Id)]));

    public List<PlannedFault> ListExcessMoves() =>
    [
        .. from made in _moves
           where run.Swarms.Count > 0 && !run.Swarms.Exists(swarm => Allows(swarm, made.Move, made.Down))
           select made.Move,
    ];

    private bool Allows(Swarm swarm, PlannedFault move, NodeId[] down)
    {
        return move switch
        {
            CrashFault crash => Crashes(crash.Node) && down.Count(Crashes) <= (swarm.MaxDown ?? int.MaxValue),
            RestartFault restart => Crashes(restart.Node) && swarm.Restarts,
            LinkFault { IsCut: true, Other: { } other } link => Hits(Lossy, link.Node, other),
            LinkFault { IsCut: true } link => Hits(FaultKinds.Partitions, link.Node, link.Node)
                || run.Nodes.All(other => Hits(Lossy, link.Node, other.Id)),
            LostMessageFault lost => Hits(Lossy | FaultKinds.Partitions, lost.From, lost.To),
            HeldMessageFault { IsHeld: true } held => !swarm.Synchronous.Contains(held.To)
                && Hits(FaultKinds.Holds | FaultKinds.Stragglers, held.From, held.To),
            _ => true,
        };

        bool Crashes(NodeId node) => swarm.Kinds.HasFlag(FaultKinds.Crashes) && swarm.Crashing?.Contains(node) != false;

        bool Hits(FaultKinds kinds, NodeId from, NodeId to) => (swarm.Kinds & kinds) != 0 && swarm.Covers(from, to);
    }
}
