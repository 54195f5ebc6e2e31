using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The failures that a Raft group tolerates, for every system that has such groups.
/// </summary>
internal static class RaftTolerance
{
    /// <summary>
    /// A minority may fail (§2). The servers may disagree about the group's members, so that must
    /// hold for the group of each. While the group is joint, we demand nothing.
    /// </summary>
    public static IEnumerable<Tolerance> Of(Simulation run, IEnumerable<NodeId> servers) =>
        from server in servers
        let raft = (run[server].Process as Replica)?.Raft as RaftServer
        where raft is not null
        let members = raft.Configuration.Servers
        select raft.Configuration.IsJoint
            ? new Tolerance(members, Count: 0)
            : Tolerance.Minority(members, ListFaults(raft.Rules));

    /// <summary>
    /// Under Figure 2 alone, a deaf leader never steps down, and a deaf follower deposes every
    /// leader.
    /// </summary>
    private static MachineFaults ListFaults(RaftRules rules) =>
        rules is { CheckQuorum: true, DenyVotesWhileLeaderIsHeard: true }
            ? MachineFaults.Any
            : MachineFaults.Dead | MachineFaults.CutOff;
}
