using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>A server's current role (Figure 4).</summary>
public enum Role
{
    /// <summary>Answers leaders and candidates.</summary>
    Follower,

    /// <summary>Asks the other servers for their votes.</summary>
    Candidate,

    /// <summary>The leader accepts commands and replicates them.</summary>
    Leader,
}

/// <summary>
/// A Raft server, as in Figure 2 of the extended paper (Ongaro and Ousterhout, 2014). This part
/// holds the state, and the rules for all servers and for followers. The rules for candidates are
/// with RequestVote, and those for leaders are with AppendEntries.
/// </summary>
/// <remarks>
/// Time is divided into terms, and each term has at most one leader. The leader appends commands to
/// its log and copies them to the followers. Every server applies the committed entries in log
/// order. The invariants of the fields below hold between two events, while all rules are on. The
/// most important one is <c>Log.SnapshotIndex ≤ LastApplied ≤ CommitIndex ≤ Log.LastIndex</c>.
/// </remarks>
public sealed partial class RaftServer : RaftPeer
{
    private readonly RaftOptions _options;
    private readonly RaftState? _firstBootState;
    private RaftDisk _disk = null!;
    private TimerHandle? _electionAlarm;

    /// <summary>A server that has not booted yet.</summary>
    /// <param name="servers">
    /// The initial group; empty for a server that will be added to a running group.
    /// </param>
    /// <param name="options">Timing and rules.</param>
    /// <param name="firstBoot">
    /// The contents of its disk at the first boot, for scenarios that begin in the middle of a
    /// story.
    /// </param>
    public RaftServer(IEnumerable<NodeId> servers, RaftOptions? options = null, RaftState? firstBoot = null)
    {
        _options = (options ?? new RaftOptions()).Validate();
        _initialConfiguration = RaftConfiguration.Of(servers);
        _firstBootState = firstBoot;
    }

    // Persistent state on all servers

    /// <summary>
    /// The latest term that this server has seen. It never decreases, and no entry of the log has a
    /// later term. It is on disk before the server acts in that term.
    /// </summary>
    public long CurrentTerm { get; private set; }

    /// <summary>
    /// The candidate that has this server's vote in the current term, or null. Once set, it stays
    /// until the term ends. It is on disk before the vote is sent.
    /// </summary>
    public NodeId? VotedFor { get; private set; }

    /// <summary>
    /// The server's log. An entry is on disk before the server acknowledges it. A leader never
    /// overwrites its own entries, and no server overwrites a committed one.
    /// </summary>
    public RaftLog Log { get; private set; } = new();

    // Volatile state on all servers

    /// <summary>
    /// The highest index known to be committed; at most <c>Log.LastIndex</c>. It only grows, until
    /// a reboot sets it back to the snapshot's index.
    /// </summary>
    public long CommitIndex { get; private set; }

    /// <summary>
    /// The highest index that has been applied; at least <c>Log.SnapshotIndex</c>, and at most
    /// <c>CommitIndex</c>.
    /// </summary>
    public long LastApplied { get; private set; }

    /// <summary>
    /// The server's current role. A candidate or leader has voted for itself in the current term.
    /// </summary>
    public Role Role { get; private set; }

    /// <summary>The leader of the current term; null if this server does not know it.</summary>
    public NodeId? LeaderId { get; private set; }

    // Volatile state on leaders

    /// <summary>
    /// The <c>nextIndex</c> and <c>matchIndex</c> of each other member, and of each server that is
    /// being added; empty unless this server leads.
    /// </summary>
    public IReadOnlyList<Follower> Followers => _followers.Values;

    private readonly OrderedDictionary<NodeId, Follower> _followers = [];

    // Rules for all servers

    /// <summary>Applies entries until lastApplied reaches commitIndex (§5.3).</summary>
    private void ApplyCommitted()
    {
        AssertInvariant(LastDeliveredIndex <= LastApplied);
        AssertInvariant(LastApplied <= CommitIndex && CommitIndex <= Log.LastIndex);
        while (LastApplied < CommitIndex)
        {
            LastApplied++;
            var entry = Log[LastApplied];
            if (entry.Kind == EntryKind.Command) Apply(LastApplied, entry.Command);
        }

        AnswerReads();
    }

    /// <summary>
    /// A message of a later term makes a server of any role a follower of that term (§5.1).
    /// </summary>
    private void AdoptTermIfLater(long term)
    {
        if (term > CurrentTerm) BecomeFollower(term);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        // Stickiness, pre-vote and transfer may take a message before Figure 2 sees it.
        if (TryHandleExtension(message, from)) return;
        switch (message)
        {
            case RequestVote request:
                Receive(request, from);
                break;
            case RequestVoteReply reply:
                Receive(reply, from.Node);
                break;
            case AppendEntries request:
                Receive(request, from);
                break;
            case AppendEntriesReply reply:
                Receive(reply, from.Node);
                break;
            case InstallSnapshot request:
                Receive(request, from);
                break;
            case InstallSnapshotReply reply:
                Receive(reply, from.Node);
                break;
        }
    }

    /// <summary>
    /// Makes this server a follower of that term. A leader steps down here: when it sees a later
    /// term (§5.1), when it has committed its own removal from the group (§6), or when no majority
    /// answers it.
    /// </summary>
    private void BecomeFollower(long term)
    {
        AssertInvariant(term >= CurrentTerm);
        var hasChanged = term != CurrentTerm || Role != Role.Follower;
        if (term != CurrentTerm)
        {
            CurrentTerm = term;
            VotedFor = null;
            LeaderId = null;
            PersistVote();
        }

        Role = Role.Follower;
        _followers.Clear();
        CancelLeaderExtensions();
        if (hasChanged) RecordEvent(RoleEvent);
    }

    // Rules for followers

    /// <summary>
    /// Starts an election, because this server has neither heard from a leader nor granted a vote
    /// for a whole timeout (§5.2). A candidate whose election has no winner does the same.
    /// </summary>
    private void OnElectionTimeout()
    {
        RestartElectionTimer();
        if (Role == Role.Leader) return;
        LeaderId = null;
        if (!CanStartElection()) return;
        Note(new ElectionTimedOut());
        StartElection();
    }

    private void RestartElectionTimer()
    {
        var timeout = Rules.RandomizedTimeouts
            ? Random.Next(_options.ElectionTimeoutMin, _options.ElectionTimeoutMax)
            : _options.ElectionTimeoutMin;
        if (_electionAlarm is null) _electionAlarm = After(timeout, OnElectionTimeout);
        else _electionAlarm.Restart(timeout);
        ElectionTimer = (Now, timeout);
    }

    // Stable storage

    /// <summary>Boots as a follower, with the persistent state that is on the disk.</summary>
    protected override void Start()
    {
        _disk = new RaftDisk(Disk, Halt);
        var state = _disk.ReadOrCreate(_firstBootState);
        CurrentTerm = state.CurrentTerm;
        VotedFor = state.VotedFor;
        Log = state.Log;
        _snapshot = state.Snapshot;
        _snapshotConfiguration = state.SnapshotConfiguration;
        ResetStateMachine();

        // Just before the crash, this server may have answered a leader whose lease depends on it.
        _leaderHeardAt = CurrentTerm > 0 ? Now : null;
        BecomeFollower(CurrentTerm);
        RestartElectionTimer();
    }

    private void PersistVote()
    {
        _disk.AppendVote(CurrentTerm, VotedFor);
        if (Rules.PersistVote) _disk.Flush();
    }

    private void PersistLog()
    {
        if (Rules.PersistLog) _disk.FlushLog();
    }

    // For the service above, and for pictures

    /// <inheritdoc/>
    public override (long Term, bool IsLeader) GetState() => (CurrentTerm, Role == Role.Leader);

    /// <inheritdoc/>
    public override long LogBytes => _disk.LogBytes;

    /// <summary><c>s3, leader of term 2</c></summary>
    public override string ToString() => $"{Self}, {RoleEvent}";

    /// <summary>The start and the length of the current election timeout.</summary>
    internal (Instant Since, TimeSpan Length) ElectionTimer { get; private set; }

    internal RaftRules Rules => _options.Rules;

    /// <inheritdoc/>
    protected override bool AreAllRulesOn => Rules.IsPaperOrAll();

    private RoleChange RoleEvent => Role switch
    {
        Role.Follower => new FollowerOfTerm(CurrentTerm),
        Role.Candidate => new CandidateOfTerm(CurrentTerm),
        _ => new LeaderOfTerm(CurrentTerm),
    };
}
