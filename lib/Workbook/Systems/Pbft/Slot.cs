using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>A replica's log for one sequence number. Pictures draw it as a ballot sheet.</summary>
internal sealed class Slot
{
    /// <summary>The proposal that the replica has accepted last.</summary>
    public PrePrepare? PrePrepare { get; set; }

    /// <summary>Each backup's latest prepare. It may arrive before the proposal does.</summary>
    public Dictionary<NodeId, Prepare> Prepares { get; } = [];

    /// <summary>The certificate from the highest view in which the replica was prepared.</summary>
    public PreparedCertificate? PreparedCertificate { get; set; }

    /// <summary>Each replica's latest commit.</summary>
    public Dictionary<NodeId, Commit> Commits { get; } = [];

    /// <summary>The proof of the decision, for replicas that have missed it.</summary>
    public CommitCertificate? CommitCertificate { get; set; }

    /// <summary>The request that has this number for good.</summary>
    public Request? DecidedRequest { get; set; }

    /// <summary>Logs a prepare or a commit, unless its signer has voted in a later view.</summary>
    public void Add(Vote vote)
    {
        if (vote is Prepare prepare) Add(Prepares, prepare);
        if (vote is Commit commit) Add(Commits, commit);
    }

    private static void Add<T>(Dictionary<NodeId, T> votes, T vote) where T : Vote
    {
        if (!votes.TryGetValue(vote.Signer, out var loggedVote) || loggedVote.View <= vote.View)
            votes[vote.Signer] = vote;
    }
}
