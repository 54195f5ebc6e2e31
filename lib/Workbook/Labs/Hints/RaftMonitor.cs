using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// Holds a reader's Raft to Figure 2. It works out from a server's own messages what that server
/// must know, and compares that with what the server does next. This part follows the events; the
/// others check elections, logs and commits.
/// </summary>
internal sealed partial class RaftMonitor(RaftHarness harness) : RuleMonitor(harness.Run)
{
    /// <summary>The failures in which servers leave something undone.</summary>
    private static readonly string[] Stuck = ["No leader", "No agreement", "120 s"];

    private readonly Dictionary<NodeId, Server> _servers = harness.Servers.ToDictionary(id => id, id => new Server(id));
    private readonly List<Server> _touched = [];

    /// <summary>The request that each reply answers, by the reply's number.</summary>
    private readonly Dictionary<long, RaftMessage> _answered = [];

    private (NodeId From, NodeId To, RaftMessage? Message)? _arrived;
    private RaftMessage? _reply;

    protected override IReadOnlyList<string> Watched =>
        ["IgnoreOldVotes", "CountVotesAnew", "KeepVoteForTerm", "PersistVote", .. _knowsLogs ? LogRules : []];

    private int Majority => (_servers.Count / 2) + 1;

    public void Booted(NodeId id)
    {
        var server = Touch(id);
        (server.Life, server.IsBooting, server.Leads, server.Office) = (server.Life + 1, true, false, null);
        (server.Applied, server.Restored, server.Reminders) = (0, 0, 0);
        server.IsTrimmed = null;
    }

    /// <summary>
    /// The other rules are about how entries are numbered and stored. In a run that passes, their
    /// breach more likely means that the monitor has misread the server's fields.
    /// </summary>
    protected override bool IsCertain(string rule) => rule is "WinByMajority" or "StepDown" or "OneVotePerTerm"
        or "RefuseOldTerms" or "ElectionRestriction" or "PersistVote" or "PersistLog" or "ConsistencyCheck"
        or "TruncateOnlyOnConflict" or "CommitOnlyOwnTerm" or "CommitByMajority" or "CommitOnlyCheckedEntries"
        or "SkipEntriesInSnapshot" or "KeepLogAfterSnapshot" or "RememberLastIncluded" or "SendSnapshotAtBorder"
        or "ResetLeaderState";

    protected override string[] RulesBehind(string kind) => kind switch
    {
        "Back in time" => ["IgnoreOldSnapshots"],
        "Late votes are counted" => ["IgnoreOldVotes", "WinByMajority"],
        "Votes add up" => ["CountVotesAnew", "WinByMajority"],
        "No timer runs out" => ["ResetTimerSparingly", "RefuseOldTerms", "NewTermPerElection", "OneVotePerTerm"],
        "Impossible index" or "Applied twice" or "Out of order" =>
            ["ApplyInOrder", "CountFromOne", "CountFromSnapshot", "KeepSnapshotWithState", "LeaveOutNoOp"],
        _ => [],
    };

    protected override void OnArrival(Delivery delivery)
    {
        var (server, sender) = (Touch(delivery.To.Id), delivery.From.Id);
        var message = OwnRecords.Message(delivery.Message);
        (_arrived, server.StartBefore) = ((sender, server.Id, message), server.Start);
        if (!_answered.TryGetValue(delivery.MessageId, out var request)) return;
        if (message is RequestVoteReply vote) CountVote(server, sender, request.Term, vote);
        else CountCopies(server, sender, request, message!);
    }

    protected override void OnSend(Delivery delivery)
    {
        var server = Touch(delivery.From.Id);
        var message = OwnRecords.Message(delivery.Message);
        switch (message)
        {
            case RequestVote { IsPreVote: true } or RequestVoteReply { IsPreVote: true }:
                return;
            case RequestVote request:
                Campaigns(server, request);
                break;
            case AppendEntries { Entries: not null } or InstallSnapshot:
                Leads(server, message.Term);
                server.Office?.SentAt[delivery.To.Id] = Run.Now;
                Replicates(server, message);
                break;
            case not null when IsReplyToArrival(delivery, message):
                (_reply, _answered[delivery.MessageId]) = (message, _arrived!.Value.Message!);
                break;
            case null:
                GiveUp(OwnRecords.Unreadable(
                    delivery.Message, _arrived?.From == delivery.To.Id ? _arrived?.Message : null));
                return;
            default:
                GiveUp(message is AppendEntries
                    ? $"{server} sends an AppendEntries whose Entries are null"
                    : $"{server} sends {delivery.Message.GetType().Name}, but not at once in reply to a request");
                return;
        }

        server.SpokenTerm = Math.Max(server.SpokenTerm, message.Term);
    }

    protected override void OnEventEnd()
    {
        if (Run.LastRan is { } node) Touch(node.Id);
        if (_arrived is { } arrived) Handled(_servers[arrived.To], arrived.From, arrived.Message);
        foreach (var server in _touched.Where(server => Run[server.Id].IsUp).ToList())
        {
            var (term, isLeader) = harness.GetState(server.Id);
            if (server.IsBooting && term < server.SpokenTerm)
                Broke($"{server} restarts in term {term}, but it has sent messages in term {server.SpokenTerm}",
                    "PersistVote");
            if (!IsOver && server.Campaign?.Term > term)
                GiveUp($"{server} asks for votes in a term that it has not begun");
            if (isLeader) Leads(server, term);
            if (isLeader) LookForNoOp(server, term, []);
            (server.Term, server.Leads) = (term, isLeader);
            if (server.IsBooting) CheckLogAfterBoot(server);
            else if (server.HasTrimmed) CheckLogAfterSnapshot(server);
            CheckApplied(server);
            if (_knowsLogs && server.Start > 0)
                server.IsTrimmed ??= Lists(server).All(list => list.Count <= server.Last - server.Start + 1);
            server.IsBooting = server.HasTrimmed = false;
        }

        _touched.Clear();
        (_arrived, _reply) = (null, null);
    }

    private bool IsReplyToArrival(Delivery sent, RaftMessage reply) =>
        _reply is null && _arrived is { } arrived && (arrived.From, arrived.To) == (sent.To.Id, sent.From.Id)
        && (arrived.Message, reply) is (RequestVote, RequestVoteReply) or (AppendEntries, AppendEntriesReply)
            or (InstallSnapshot, InstallSnapshotReply);

    private void Handled(Server server, NodeId sender, RaftMessage? message)
    {
        if (message is RequestVote { IsPreVote: false } ballot && _reply is RequestVoteReply vote)
            Voted(server, sender, ballot, vote);
        if (message is not ((AppendEntries or InstallSnapshot) and var request)) return;
        if (request.Term >= server.Term)
        {
            (server.Heard, server.HasHeardSinceVote) = ((sender, request.Term, Run.Now), true);
            if (request is AppendEntries entries) Appended(server, entries, _reply as AppendEntriesReply);
            else Installed(server, (InstallSnapshot)request);
        }
        else if (_reply is AppendEntriesReply { Success: true })
        {
            Broke($"{server} is in term {server.Term}, but accepts {sender}'s AppendEntries of term {request.Term}",
                "RefuseOldTerms");
        }
        else if (_knowsLogs && !HasLog(server, server.Log))
        {
            Broke($"{server} is in term {server.Term}, but changes its log for a request of term {request.Term}",
                "RefuseOldTerms");
        }
    }

    private Server Touch(NodeId id)
    {
        var server = _servers[id];
        if (!_touched.Contains(server)) _touched.Add(server);
        return server;
    }

    /// <summary>What the monitor knows of one server.</summary>
    private sealed partial class Server(NodeId id)
    {
        public NodeId Id => id;

        /// <summary>The number of its boots.</summary>
        public int Life { get; set; }

        public bool IsBooting { get; set; }

        /// <summary>Its term before the present event.</summary>
        public long Term { get; set; }

        /// <summary>Whether it led before the present event.</summary>
        public bool Leads { get; set; }

        /// <summary>The latest term in its messages.</summary>
        public long SpokenTerm { get; set; }

        /// <summary>The last request that it got from a leader whose term was not over.</summary>
        public (NodeId Leader, long Term, Instant At)? Heard { get; set; }

        public override string ToString() => id.Name;
    }
}
