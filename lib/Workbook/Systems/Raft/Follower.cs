using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// A leader's record of one other server: Figure 2's <c>nextIndex</c> and <c>matchIndex</c>, and
/// the state that reads need.
/// </summary>
public sealed class Follower(NodeId id)
{
    /// <summary>The server.</summary>
    public NodeId Id { get; } = id;

    /// <summary>
    /// The index of the next entry to send; runs ahead of replies while all goes well.
    /// </summary>
    public long NextIndex { get; internal set; }

    /// <summary>The highest index known to be replicated there.</summary>
    public long MatchIndex { get; internal set; }

    /// <summary>The latest broadcast that it has answered in this term.</summary>
    public long AnsweredRound { get; internal set; }

    /// <summary>
    /// The broadcast with which this leader began to add the server; 0 if it was a member already.
    /// Replies to earlier rounds are from an earlier membership, whose log may have been wiped.
    /// </summary>
    internal long FirstRound { get; init; }

    /// <summary>The time of its latest reply; at first, when the leader began to send.</summary>
    internal Instant HeardAt { get; set; }

    /// <summary>
    /// Whether the follower has refused entries. The leader then sends nothing ahead until it knows
    /// where the logs match.
    /// </summary>
    internal bool IsProbed { get; set; }

    /// <summary><c>s2 next 7 match 6</c></summary>
    public override string ToString() => $"{Id} next {NextIndex} match {MatchIndex}";
}
