using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// A server takes a role in a term (Figure 4). Your own Raft may say so, too:
/// <c>RecordEvent(new LeaderOfTerm(3))</c>. Pictures then give its line the color of that term.
/// </summary>
public abstract record RoleChange(long Term) : TraceEvent;

/// <summary>A server becomes a follower, or follows in a later term.</summary>
public sealed record FollowerOfTerm(long Term) : RoleChange(Term)
{
    /// <inheritdoc/>
    public override string Text => $"follower of term {Term}";
}

/// <summary>A server starts an election, and votes for itself.</summary>
public sealed record CandidateOfTerm(long Term) : RoleChange(Term)
{
    /// <inheritdoc/>
    public override string Text => $"candidate of term {Term}";
}

/// <summary>A server wins an election.</summary>
public sealed record LeaderOfTerm(long Term) : RoleChange(Term)
{
    /// <inheritdoc/>
    public override string Text => $"leader of term {Term}";
}

/// <summary>A server has heard from no leader for a whole election timeout (§5.2).</summary>
internal sealed record ElectionTimedOut : TraceEvent
{
    public override string Text => "election timeout";
}

/// <summary>No majority has answered a leader for a whole election timeout.</summary>
internal sealed record QuorumLost : TraceEvent
{
    public override string Text => "hears no majority";
}

/// <summary>A snapshot replaces a server's log up to that index (§7).</summary>
internal abstract record LogCompacted(long Index) : TraceEvent;

/// <summary>The snapshot comes from the server's own service.</summary>
internal sealed record SnapshotTaken(long Index) : LogCompacted(Index)
{
    public override string Text => $"snapshot up to {Index}";
}

/// <summary>The snapshot comes from the leader.</summary>
internal sealed record SnapshotInstalled(long Index) : LogCompacted(Index)
{
    public override string Text => $"installed snapshot up to {Index}";
}

/// <summary>A server halts, because its disk is full or failing.</summary>
internal sealed record DiskRefusedWrite(string Why) : NodeHalted(Why);

/// <summary>A server halts, because a record in its journal has a wrong checksum.</summary>
internal sealed record JournalDamaged(int At) : NodeHalted($"the journal is damaged at byte {At}");
