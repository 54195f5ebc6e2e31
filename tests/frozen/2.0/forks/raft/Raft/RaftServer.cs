using System.Text;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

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
/// A Raft server, as in Figure 2 of the extended paper (Ongaro and Ousterhout, 2014). The class has
/// one part per box in the figure. This part holds the state and the rules for servers; the others
/// are named after the messages that they handle.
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

    /// <summary>The group, as long as neither the log nor the snapshot names one.</summary>
    private readonly RaftConfiguration _initialConfiguration;

    private readonly RaftState? _firstBootState;

    /// <summary>
    /// Empty unless this server leads. A leader has one record per other member, and one per server
    /// that it is adding.
    /// </summary>
    private readonly OrderedDictionary<NodeId, Follower> _followers = [];

    private RaftDisk _disk = null!;
    private TimeSpan _electionTimeout;
    private TimerHandle? _electionAlarm;
    private Instant _electionTimerSince;

    /// <summary>
    /// When a leader was last heard; null means never. A server that reboots in a term above 0
    /// assumes that it has just heard one.
    /// </summary>
    private Instant? _leaderHeardAt;

    /// <summary>The service's state at <c>Log.SnapshotIndex</c>; null while that is 0.</summary>
    private string? _snapshot;

    /// <summary>The group as of the snapshot; empty without a snapshot.</summary>
    private string _snapshotConfiguration = "";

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
        HasAllRules = Rules == RaftRules.All || Rules == RaftRules.Paper;
    }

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

    /// <summary>
    /// A leader's records of the other servers; empty on followers and candidates.
    /// </summary>
    public IReadOnlyList<Follower> Followers => _followers.Values;

    /// <summary>
    /// A polynomial hash of every <see cref="Follower.MatchIndex"/>, so that a checker notices
    /// changes cheaply. Its factor is just a large prime.
    /// </summary>
    internal long MatchIndexHash
    {
        get
        {
            var hash = 0L;
            foreach (var follower in _followers.Values) hash = hash * 1_000_003 + follower.MatchIndex;
            return hash;
        }
    }

    /// <summary>
    /// The group, as the latest configuration in its log says, committed or not (§6).
    /// </summary>
    public RaftConfiguration Configuration { get; private set; } = RaftConfiguration.Of([]);

    /// <inheritdoc/>
    public override long LogBytes => _disk.LogBytes;

    /// <inheritdoc/>
    public override long SnapshotBytes => _snapshot is null ? 0 : Encoding.UTF8.GetByteCount(_snapshot);

    internal RaftRules Rules => _options.Rules;

    /// <summary>Whether all of the paper's rules are on. The assertions hold only then.</summary>
    internal bool HasAllRules { get; }

    /// <inheritdoc/>
    public override (long Term, bool IsLeader) GetState() => (CurrentTerm, Role == Role.Leader);

    /// <inheritdoc/>
    public override (long Index, long Term, bool IsLeader) Start(string command)
    {
        if (Role != Role.Leader || _transferTarget is not null) return (Index: 0, CurrentTerm, IsLeader: false);
        AppendAsLeader(new LogEntry(CurrentTerm, command));
        return (Log.LastIndex, CurrentTerm, IsLeader: true);
    }

    /// <summary><c>s3, leader of term 2</c></summary>
    public override string ToString() => $"{Self}, {RoleEvent}";

    /// <inheritdoc/>
    protected override void Start()
    {
        _disk = new RaftDisk(Disk, Halt);
        var state = _disk.Read();
        if (_firstBootState is not null && state is { CurrentTerm: 0, Log.LastIndex: 0 })
        {
            _disk.Replace(_firstBootState, inOneStep: true);
            state = _disk.Read();
        }

        CurrentTerm = state.CurrentTerm;
        VotedFor = state.VotedFor;
        Log = state.Log;
        _snapshot = state.Snapshot;
        _snapshotConfiguration = state.SnapshotConfiguration;

        // Only the snapshot is known to be committed. A leader will announce the rest.
        LastApplied = Log.SnapshotIndex;
        CommitIndex = Log.SnapshotIndex;
        Configuration = FindLatestConfiguration();
        if (_snapshot is not null) ApplySnapshot(Log.SnapshotIndex, _snapshot);

        // Just before the crash, this server may have answered a leader whose lease depends on it.
        _leaderHeardAt = CurrentTerm > 0 ? Now : null;
        BecomeFollower(CurrentTerm);
        RestartElectionTimer();
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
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
            case TimeoutNow request:
                Receive(request);
                break;
        }
    }

    private RoleChange RoleEvent => Role switch
    {
        Role.Follower => new FollowerOfTerm(CurrentTerm),
        Role.Candidate => new CandidateOfTerm(CurrentTerm),
        _ => new LeaderOfTerm(CurrentTerm),
    };

    /// <summary>
    /// A message of a later term makes a server of any role a follower of that term (§5.1).
    /// </summary>
    private void AdoptTermIfLater(long term)
    {
        if (term > CurrentTerm) BecomeFollower(term);
    }

    /// <summary>
    /// Makes this server a follower of that term. A leader steps down here: when it sees a later
    /// term (§5.1), when it has committed its own removal from the group (§6), or when no majority
    /// answers it.
    /// </summary>
    private void BecomeFollower(long term)
    {
        if (HasAllRules) Assert(term >= CurrentTerm);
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
        EndLeadership();
        if (hasChanged) RecordEvent(RoleEvent);
    }

    private void PersistVote()
    {
        _disk.AppendVote(CurrentTerm, VotedFor);
        if (Rules.PersistVote) _disk.Flush();
    }

    /// <summary>
    /// Applies entries until lastApplied reaches commitIndex (Figure 2, rules for all servers).
    /// </summary>
    private void ApplyCommitted()
    {
        if (HasAllRules) Assert(LastApplied <= CommitIndex && CommitIndex <= Log.LastIndex);
        while (LastApplied < CommitIndex)
        {
            LastApplied++;
            var entry = Log[LastApplied];
            if (entry.Kind == EntryKind.Command) Apply(LastApplied, entry.Command);
        }

        AnswerReads();
    }

    /// <summary>The start and the length of the current election timeout.</summary>
    internal (Instant Since, TimeSpan Length) ElectionTimer => (_electionTimerSince, _electionTimeout);

    private void RestartElectionTimer()
    {
        _electionTimerSince = Now;
        _electionTimeout = Rules.RandomizedTimeouts
            ? Random.Next(_options.ElectionTimeoutMin, _options.ElectionTimeoutMax)
            : _options.ElectionTimeoutMin;
        if (_electionAlarm is null) _electionAlarm = After(_electionTimeout, OnElectionTimeout);
        else _electionAlarm.Restart(_electionTimeout);
    }

    private void OnElectionTimeout()
    {
        RestartElectionTimer();

        // A server outside the group starts no election, but must stop naming its old leader.
        if (Role != Role.Leader) LeaderId = null;
        if (Role != Role.Leader && CanStartElection())
        {
            Note(new ElectionTimedOut());
            StartElection();
        }
    }

    private RaftConfiguration FindLatestConfiguration()
    {
        for (var index = Log.LastIndex; index >= Log.FirstIndex; index--)
        {
            if (Log[index].Kind == EntryKind.Configuration) return RaftConfiguration.Parse(Log[index].Command);
        }

        return _snapshotConfiguration.Length > 0
            ? RaftConfiguration.Parse(_snapshotConfiguration)
            : _initialConfiguration;
    }
}
