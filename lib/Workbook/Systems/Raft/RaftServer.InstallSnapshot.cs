using System.Text;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>Snapshots, and the InstallSnapshot RPC (§7, Figure 13).</summary>
/// <remarks>
/// The service hands Raft its state as of some applied entry, and Raft discards the log up to
/// there. If a follower needs a discarded entry, the leader sends the snapshot instead.
/// </remarks>
public sealed partial class RaftServer
{
    /// <summary>The service's state at <c>Log.SnapshotIndex</c>; null while that is 0.</summary>
    private string? _snapshot;

    /// <summary>The group as of the snapshot; empty without a snapshot.</summary>
    private string _snapshotConfiguration = "";

    /// <inheritdoc/>
    public override long SnapshotBytes => _snapshot is null ? 0 : Encoding.UTF8.GetByteCount(_snapshot);

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The index is not applied yet.</exception>
    public override void Snapshot(long index, string state)
    {
        if (index > LastApplied)
            throw new ArgumentException(
                $"{Self} has applied entries up to {LastApplied} only; a snapshot up to {index} is too far ahead.");
        if (index <= Log.SnapshotIndex) return;
        CompactLog(index, Log.TermAt(index)!.Value, state, ConfigurationAt(index).ToString());
        Note(new SnapshotTaken(index));
    }

    private void SendSnapshot(Follower follower)
    {
        Send(follower.Id, new InstallSnapshot(
            CurrentTerm, Self, Log.SnapshotIndex, Log.SnapshotTerm, _snapshotConfiguration, _snapshot ?? "", _round));
        follower.IsProbing = true;
    }

    private void Receive(InstallSnapshot request, Sender from)
    {
        // 1. Refuse a leader of an earlier term.
        if (request.Term < CurrentTerm)
        {
            from.Reply(new InstallSnapshotReply(CurrentTerm, LastIncludedIndex: 0));
            return;
        }

        FollowLeader(request.Term, request.LeaderId);

        // Steps 2 to 4 collect the chunks, but our snapshot comes in one piece.
        if (IsNewSnapshot(request))
        {
            // 5. to 7. Save the snapshot, and discard the log. If the log has the snapshot's last
            // entry, the entries after that one stay.
            AssertInvariant(request.LastIncludedIndex > LastApplied);
            CompactLog(request.LastIncludedIndex, request.LastIncludedTerm, request.Data, request.Configuration);
            Note(new SnapshotInstalled(request.LastIncludedIndex));

            // 8. Reset the state machine from the snapshot, and load its configuration.
            ResetStateMachine();
        }

        from.Reply(new InstallSnapshotReply(CurrentTerm, request.LastIncludedIndex, request.Round));
    }

    private bool IsNewSnapshot(InstallSnapshot request)
    {
        if (!Rules.IgnoreOldSnapshots) return true;
        return request.LastIncludedIndex > CommitIndex;
    }

    private void CompactLog(long index, long term, string state, string configuration)
    {
        Log.DiscardTo(index, term);
        _snapshot = state;
        _snapshotConfiguration = configuration;
        _disk.Replace(
            new RaftState(CurrentTerm, VotedFor, Log, _snapshot, _snapshotConfiguration), Rules.PersistSnapshotWithLog);
    }

    /// <summary>Only the snapshot is known to be committed. A leader announces the rest.</summary>
    private void ResetStateMachine()
    {
        LastApplied = Log.SnapshotIndex;
        CommitIndex = Log.SnapshotIndex;
        AdoptConfiguration(ConfigurationAt(Log.LastIndex));
        if (_snapshot is not null) ApplySnapshot(Log.SnapshotIndex, _snapshot);
    }

    private void Receive(InstallSnapshotReply reply, NodeId from)
    {
        AdoptTermIfLater(reply.Term);
        if (Role != Role.Leader || FollowerOf(from) is not { } follower) return;
        if (Rules.IgnoreOldReplies && reply.Term != CurrentTerm) return;
        RecordAnsweredRound(follower, reply.Round);
        AdvanceMatchIndex(follower, reply.LastIncludedIndex);
    }
}
