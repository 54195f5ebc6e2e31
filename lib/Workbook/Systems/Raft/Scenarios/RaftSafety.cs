using Workbook.Sim;
using static Workbook.Raft.RaftProperties;

namespace Workbook.Raft;

/// <summary>
/// Checks Figure 3's five properties from outside, after every step of a run. It also checks two
/// invariants that reveal a mistake before it does harm. To stay cheap, it compares only the state
/// that has changed since the last check.
/// </summary>
public sealed class RaftSafety
{
    /// <summary>
    /// A log's <c>Rewrites</c> counts its truncations, and a new count makes us check the whole
    /// log. No log has this count, so it forces that check after a boot.
    /// </summary>
    private const int LogNotChecked = -1;

    private readonly IReadOnlyList<Node> _nodes;

    /// <summary>One state per node, in the order of the nodes.</summary>
    private readonly List<CheckedState> _states = [];

    private readonly Dictionary<NodeId, CheckedState> _stateById = [];
    private readonly Dictionary<long, NodeId> _leaderByTerm = [];

    /// <summary>Every entry that any log has held, as it was first seen.</summary>
    private readonly Dictionary<(long Index, long Term), (long PreviousTerm, LogEntry Entry)> _entries = [];

    /// <summary>
    /// Item i is the first commit of index i + 1; null if no log ever showed that entry.
    /// </summary>
    private readonly List<Commitment?> _commitments = [];

    /// <summary>
    /// Item i is the first entry that any server applied at index i + 1, if known.
    /// </summary>
    private readonly List<LogEntry?> _appliedEntries = [];

    /// <summary>
    /// Watches every node that is running a <see cref="RaftServer"/>. Nodes may be added to the
    /// list later.
    /// </summary>
    public RaftSafety(IReadOnlyList<Node> nodes) => _nodes = nodes;

    /// <summary>A server's state at the last check.</summary>
    private sealed class CheckedState
    {
        private Process? _process;

        /// <summary>The server that is up now; null when none is.</summary>
        public RaftServer? RunningServer;

        /// <summary>The server that was checked last, even if it has crashed since.</summary>
        public RaftServer? Server;

        public long Term;
        public Role Role;
        public long LastIndex;
        public int Rewrites;
        public long CommitIndex;
        public long LastApplied;
        public long MatchIndexHash;

        /// <summary>
        /// Finds the server that runs on the node, and returns whether its checked state has
        /// changed since the last check.
        /// </summary>
        public bool HasChanged(Node node)
        {
            if (!ReferenceEquals(_process, node.Process))
            {
                _process = node.Process;
                RunningServer = _process is Replica { Raft: RaftServer raft } ? raft : null;
            }

            return RunningServer is { } server && HasChanged(server);
        }

        private bool HasChanged(RaftServer server) =>
            !ReferenceEquals(Server, server)
            || Term != server.CurrentTerm
            || Role != server.Role
            || Rewrites != server.Log.Rewrites
            || LastIndex != server.Log.LastIndex
            || CommitIndex != server.CommitIndex
            || LastApplied != server.LastApplied
            || (Role == Role.Leader && MatchIndexHash != HashMatchIndexes(server));
    }

    /// <summary>
    /// The names of the properties, in the order of Figure 3; then the two of our own.
    /// </summary>
    public static IReadOnlyList<string> Properties { get; } =
    [
        ElectionSafety.Name, LeaderAppendOnly.Name, LogMatching.Name, LeaderCompleteness.Name, StateMachineSafety.Name,
        MatchIndex.Name, CommitIndex.Name,
    ];

    /// <summary>The property that was broken first, and how; null while all hold.</summary>
    public Violation? Violation { get; private set; }

    /// <summary>The leader of each term.</summary>
    public IReadOnlyDictionary<long, NodeId> LeaderByTerm => _leaderByTerm;

    /// <summary>The highest index that any server has considered committed.</summary>
    public long HighestCommitIndex => _commitments.Count;

    /// <summary>The entry that was committed at that index first; null if none is known.</summary>
    public LogEntry? CommittedAt(long index) => CommitmentAt(index)?.Entry;

    /// <summary>
    /// Checks all servers, and returns the violation; null while all properties hold.
    /// </summary>
    public Violation? Check()
    {
        // Most events change nothing that the properties depend on.
        if (!HasChanged()) return Violation;
        foreach (var state in _states)
        {
            if (state.RunningServer is not { } server) continue;
            if (!ReferenceEquals(state.Server, server)) ResetAfterBoot(state, server);
            if (state.Term != server.CurrentTerm || state.Role != server.Role) CheckRole(state, server);
            if (state.Rewrites != server.Log.Rewrites || state.LastIndex != server.Log.LastIndex)
                CheckLog(state, server);
            if (state.CommitIndex != server.CommitIndex) CheckCommitIndex(state, server);
            if (state.LastApplied != server.LastApplied) CheckAppliedEntries(state, server);
            if (server.Role == Role.Leader) CheckMatchIndexes(state, server);
        }

        return Violation;
    }

    private bool HasChanged()
    {
        var hasChanged = false;
        for (var index = 0; index < _nodes.Count; index++)
        {
            if (index == _states.Count)
            {
                var state = new CheckedState();
                _stateById[_nodes[index].Id] = state;
                _states.Add(state);
            }

            hasChanged |= _states[index].HasChanged(_nodes[index]);
        }

        return hasChanged;
    }

    private static void ResetAfterBoot(CheckedState state, RaftServer server)
    {
        state.Server = server;
        state.Term = server.CurrentTerm;
        state.Role = Role.Follower;
        state.LastIndex = server.Log.SnapshotIndex;
        state.Rewrites = LogNotChecked;
        state.CommitIndex = server.Log.SnapshotIndex;
        state.LastApplied = server.Log.SnapshotIndex;
    }

    private void CheckRole(CheckedState state, RaftServer server)
    {
        state.Term = server.CurrentTerm;
        state.Role = server.Role;
        if (server.Role != Role.Leader) return;

        _leaderByTerm.TryAdd(state.Term, server.Self);
        var firstLeader = _leaderByTerm[state.Term];
        if (firstLeader != server.Self)
            Report(ElectionSafety, $"{firstLeader} and {server.Self} both lead term {state.Term}.",
                Explainer.ExplainTwoLeaders(firstLeader, server.Self, state.Term));

        for (var index = 1L; index <= _commitments.Count; index++) CheckLeaderCompleteness(server, index);
        state.Rewrites = server.Log.Rewrites;
    }

    /// <summary>
    /// An entry committed in a term is in the log of the leaders of all later terms.
    /// </summary>
    private void CheckLeaderCompleteness(RaftServer leader, long index)
    {
        if (CommitmentAt(index) is not { } commit) return;
        if (commit.InTerm >= leader.CurrentTerm || index <= leader.Log.SnapshotIndex) return;
        if (leader.Log.Has(index) && leader.Log[index] == commit.Entry) return;
        Report(
            LeaderCompleteness,
            $"Entry {index} from term {commit.Entry.Term} is committed, but {leader.Self}, which leads term "
                + $"{leader.CurrentTerm}, does not have it and will overwrite it.",
            Explainer.ExplainLostEntry(leader, commit));
    }

    private void CheckLog(CheckedState state, RaftServer server)
    {
        var log = server.Log;
        var isRewritten = state.Rewrites != log.Rewrites;
        var hasLostEntries = isRewritten && state.Rewrites != LogNotChecked;
        if (hasLostEntries && state.Role == Role.Leader)
            Report(LeaderAppendOnly, $"{server.Self} leads term {server.CurrentTerm} and has shortened its log.", []);

        var firstUnchecked = isRewritten ? log.FirstIndex : Math.Max(state.LastIndex + 1, log.FirstIndex);
        for (var index = firstUnchecked; index <= log.LastIndex; index++) CheckLogMatching(server, index);
        if (hasLostEntries) CheckCommittedEntriesRemain(state, server);

        state.LastIndex = log.LastIndex;
        state.Rewrites = log.Rewrites;
    }

    /// <summary>
    /// If two logs have the same term at an index, they have the same entry there and the same term
    /// before it. By induction, all earlier entries are equal.
    /// </summary>
    private void CheckLogMatching(RaftServer server, long index)
    {
        var log = server.Log;
        var entry = server.Log[index];
        if (log.TermAt(index - 1) is not { } previousTerm) return;
        if (_entries.TryAdd((index, entry.Term), (previousTerm, entry))) return;
        var (knownPreviousTerm, knownEntry) = _entries[(index, entry.Term)];
        if (knownEntry == entry && knownPreviousTerm == previousTerm) return;
        var difference = knownEntry == entry ? "the entries before it differ" : "with different commands";
        Report(LogMatching, $"{server.Self} and another server have entry {index} from term {entry.Term}, "
            + $"but {difference}.", Explainer.ExplainWrongEntry(server, CommitmentAt(index - 1)));
    }

    /// <summary>An entry that a server considers committed stays in its log.</summary>
    private void CheckCommittedEntriesRemain(CheckedState state, RaftServer server)
    {
        for (var index = server.Log.FirstIndex; index <= Math.Min(state.CommitIndex, _commitments.Count); index++)
        {
            if (CommittedAt(index) is not { } entry) continue;
            if (server.Log.Has(index) && server.Log[index] == entry) continue;
            Report(CommitIndex, $"{server.Self} knew that entry {index} was committed, and has now deleted it.",
                Explainer.ExplainMissingCopy(server.Self, index));
        }
    }

    private void CheckCommitIndex(CheckedState state, RaftServer server)
    {
        if (server.CommitIndex < state.CommitIndex)
            Report(CommitIndex, $"{server.Self} had executed the log up to entry {state.CommitIndex}, and falls back "
                + $"to entry {server.CommitIndex}.", Explainer.ExplainMissingCopy(server.Self, state.CommitIndex));

        for (var index = Math.Min(state.CommitIndex, HighestCommitIndex) + 1; index <= server.CommitIndex; index++)
        {
            if (index > HighestCommitIndex)
                RecordCommit(server, index);
            else if (server.Log.Has(index) && CommittedAt(index) is { } knownEntry && knownEntry != server.Log[index])
                ReportDifferentEntry(server, index, knownEntry);
        }

        state.CommitIndex = server.CommitIndex;
    }

    private void RecordCommit(RaftServer server, long index)
    {
        _commitments.Add(EntryAt(server.Log, index) is { } entry
            ? new(index, entry, server.Self, server.CurrentTerm, _nodes[0].Simulation.Now)
            : null);
        foreach (var state in _states)
        {
            if (state.RunningServer is { Role: Role.Leader } leader) CheckLeaderCompleteness(leader, index);
        }
    }

    /// <summary>
    /// The entry at an index, even if a snapshot has replaced it in the very step that committed
    /// it. We then walk back from the snapshot's last entry, through the entries that earlier
    /// checks have seen. Null means that no check has seen it: a group of one can append, commit
    /// and discard an entry in a single step.
    /// </summary>
    private LogEntry? EntryAt(RaftLog log, long index)
    {
        if (log.Has(index)) return log[index];
        var place = (Index: log.SnapshotIndex, Term: log.SnapshotTerm);
        while (_entries.TryGetValue(place, out var knownEntry))
        {
            if (place.Index == index) return knownEntry.Entry;
            place = (place.Index - 1, knownEntry.PreviousTerm);
        }

        return null;
    }

    private void CheckAppliedEntries(CheckedState state, RaftServer server)
    {
        if (server.LastApplied < state.LastApplied)
            Report(StateMachineSafety, $"{server.Self} will execute entry {state.LastApplied} a second time.", []);

        for (var index = state.LastApplied + 1; index <= server.LastApplied; index++)
        {
            if (!server.Log.Has(index)) continue;
            while (_appliedEntries.Count < index) _appliedEntries.Add(null);
            var knownEntry = _appliedEntries[(int)index - 1] ?? server.Log[index];
            _appliedEntries[(int)index - 1] = knownEntry;
            if (knownEntry != server.Log[index]) ReportDifferentEntry(server, index, knownEntry);
        }

        state.LastApplied = server.LastApplied;
    }

    /// <summary>A polynomial hash, to notice changes cheaply. Its factor is just a prime.</summary>
    private static long HashMatchIndexes(RaftServer leader)
    {
        var followers = leader.Followers;
        var hash = 0L;
        for (var index = 0; index < followers.Count; index++) hash = hash * 1_000_003 + followers[index].MatchIndex;
        return hash;
    }

    /// <summary>A leader never counts a copy that a follower does not have.</summary>
    private void CheckMatchIndexes(CheckedState leaderState, RaftServer leader)
    {
        // If the leader's counts are unchanged, the follower is to blame, and the headline says so.
        var hash = HashMatchIndexes(leader);
        var hasMatchIndexChanged = leaderState.MatchIndexHash != hash;
        leaderState.MatchIndexHash = hash;
        foreach (var follower in leader.Followers)
        {
            _stateById.TryGetValue(follower.Id, out var state);
            var server = state?.RunningServer ?? state?.Server;
            if (follower.MatchIndex == 0 || server is null) continue;

            // We can't compare a copy that a later leader may have changed, or that a snapshot has
            // replaced.
            if (server.CurrentTerm > leader.CurrentTerm) continue;
            if (!leader.Log.Has(follower.MatchIndex) || follower.MatchIndex <= server.Log.SnapshotIndex) continue;

            if (server.Log.TermAt(follower.MatchIndex) == leader.Log.TermAt(follower.MatchIndex)) continue;
            Report(
                MatchIndex,
                $"{leader.Self} relies on {follower.Id}'s copy of entry {follower.MatchIndex}, "
                    + $"but {follower.Id}'s log {DescribeMismatch(server.Log, follower.MatchIndex)}.",
                Explainer.ExplainMissingCopy(follower.Id, follower.MatchIndex),
                hasMatchIndexChanged ? null : $"{follower.Id} loses an entry that it had confirmed");
        }
    }

    private static string DescribeMismatch(RaftLog log, long index)
    {
        if (log.LastIndex == 0) return "is empty";
        return log.Has(index) ? "has another entry there" : $"ends at entry {log.LastIndex}";
    }

    private RaftExplanation Explainer => new(_nodes[0].Simulation);

    private Commitment? CommitmentAt(long index) =>
        index >= 1 && index <= _commitments.Count ? _commitments[(int)index - 1] : null;

    private void ReportDifferentEntry(RaftServer server, long index, LogEntry knownEntry) => Report(
        StateMachineSafety,
        $"At index {index}, {server.Self} executes an entry from term {server.Log[index].Term}, "
            + $"but another server has executed one from term {knownEntry.Term}.",
        Explainer.ExplainWrongEntry(server, CommitmentAt(index)));

    private void Report(
        Property property, string sentence, IEnumerable<Explanation?> explanations, string? headline = null) =>
        Violation ??= new(property, sentence)
        {
            Headline = headline ?? property.Headline,
            Explains = Explanation.ToCaptions(explanations),
        };
}
