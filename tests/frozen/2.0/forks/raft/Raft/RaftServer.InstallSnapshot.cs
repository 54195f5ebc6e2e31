using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>Snapshots, and the InstallSnapshot RPC (§7). A snapshot travels in one piece.</summary>
/// <remarks>
/// The service hands Raft its state as of some applied entry, and Raft discards the log up to
/// there. If a follower needs a discarded entry, the leader sends the snapshot instead.
/// </remarks>
public sealed partial class RaftServer
{
    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The index is not applied yet.</exception>
    public override void Snapshot(long index, string state)
    {
        if (index > LastApplied)
            throw new ArgumentException(
                $"{Self} has applied entries up to {LastApplied} only; a snapshot up to {index} is too far ahead.");
        if (index <= Log.SnapshotIndex) return;
        CompactLog(index, Log.TermAt(index)!.Value, state, ConfigurationAt(index));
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
        if (request.Term < CurrentTerm)
        {
            from.Reply(new InstallSnapshotReply(CurrentTerm, LastIncludedIndex: 0));
            return;
        }

        FollowLeader(request.Term, request.LeaderId);
        if (!Rules.IgnoreOldSnapshots || request.LastIncludedIndex > CommitIndex)
        {
            if (HasAllRules) Assert(request.LastIncludedIndex > LastApplied);
            CompactLog(request.LastIncludedIndex, request.LastIncludedTerm, request.Data, request.Configuration);
            LastApplied = request.LastIncludedIndex;
            CommitIndex = request.LastIncludedIndex;
            AdoptConfiguration(FindLatestConfiguration());
            Note(new SnapshotInstalled(request.LastIncludedIndex));
            ApplySnapshot(request.LastIncludedIndex, request.Data);
        }

        from.Reply(new InstallSnapshotReply(CurrentTerm, request.LastIncludedIndex, request.Round));
    }

    private void Receive(InstallSnapshotReply reply, NodeId from)
    {
        AdoptTermIfLater(reply.Term);
        if (Role != Role.Leader || FollowerOf(from) is not { } follower) return;
        if (Rules.IgnoreOldReplies && reply.Term != CurrentTerm) return;
        RecordReply(follower, reply.Round);
        AdvanceMatchIndex(follower, reply.LastIncludedIndex);
    }

    private void CompactLog(long index, long term, string state, string configuration)
    {
        Log.DiscardTo(index, term);
        _snapshot = state;
        _snapshotConfiguration = configuration;
        _disk.Replace(
            new RaftState(CurrentTerm, VotedFor, Log, _snapshot, _snapshotConfiguration), Rules.PersistSnapshotWithLog);
    }

    /// <summary>
    /// The group as of that index: from the log, or else from the snapshot, or else the initial
    /// one.
    /// </summary>
    private string ConfigurationAt(long index)
    {
        for (; index >= Log.FirstIndex; index--)
        {
            if (Log[index].Kind == EntryKind.Configuration) return Log[index].Command;
        }

        return _snapshotConfiguration.Length > 0 ? _snapshotConfiguration : _initialConfiguration.ToString();
    }
}
