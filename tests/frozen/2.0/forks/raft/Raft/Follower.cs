using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// A leader's record of one other server: Figure 2's <c>nextIndex</c> and <c>matchIndex</c>, and
/// the state that reads need.
/// </summary>
public sealed class Follower(NodeId id)
{
    /// <summary>The server.</summary>
    public NodeId Id { get; } = id;

    /// <summary>
    /// The index of the next entry to send. It runs ahead of the replies, and a refusal moves it
    /// back. Always <c>MatchIndex &lt; NextIndex ≤ LastIndex + 1</c> of the leader's log.
    /// </summary>
    public long NextIndex { get; internal set; }

    /// <summary>
    /// The follower has confirmed in this term that its log equals the leader's up to this index.
    /// It starts at 0, and never decreases.
    /// </summary>
    public long MatchIndex { get; internal set; }

    /// <summary>
    /// The latest broadcast that it has answered in this term. It never decreases.
    /// </summary>
    public long AnsweredRound { get; internal set; }

    /// <summary>
    /// The leader's last index when this server first answered; null until then. A newcomer has
    /// caught up once it has the log up to here.
    /// </summary>
    internal long? CatchUpIndex { get; set; }

    /// <summary>The time of its latest reply, or else the time when this record was made.</summary>
    internal Instant HeardAt { get; set; }

    /// <summary>
    /// Whether the leader is searching for the index at which the logs match, after a refusal or a
    /// snapshot. Meanwhile, sending does not advance <c>NextIndex</c>.
    /// </summary>
    internal bool IsProbing { get; set; }

    /// <summary><c>s2 next 7 match 6</c></summary>
    public override string ToString() => $"{Id} next {NextIndex} match {MatchIndex}";
}
