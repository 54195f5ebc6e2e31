using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>Judges a leader from outside, because it may not know that it is cut off.</summary>
internal static class Leadership
{
    /// <summary>
    /// Whether a majority of its present group follows this server now, and the server is not about
    /// to step down. A single machine leads while it runs.
    /// </summary>
    public static bool IsEstablished(Simulation run, NodeId server)
    {
        if (run[server] is not { IsPaused: false, Process: Replica replica }) return false;
        if (replica.Raft is not RaftServer leader) return true;
        if (leader.Role != Role.Leader || leader.IsResigning) return false;

        List<NodeId> supporters = [server];
        foreach (var follower in leader.Followers.Where(follower => run.CanTalk(server, follower.Id)))
        {
            var other = (RaftServer)run.Process<Replica>(follower.Id).Raft;

            // Its reply to the next heartbeat will depose the leader.
            if (other.CurrentTerm > leader.CurrentTerm) return false;
            if (other.LeaderId == server && follower.AnsweredRound > 0) supporters.Add(follower.Id);
        }

        return leader.Configuration.HasMajority(supporters.Contains);
    }
}
