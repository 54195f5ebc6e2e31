using Workbook.Draw;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The common part of the stages of lectures 6 to 8: three servers whose log entries are letters.
/// </summary>
public abstract class ThreeServerStage : SystemStage<RaftCluster, RaftRules>
{
    private readonly Dictionary<(long Index, long Term), string> _letters = [];
    private readonly Dictionary<NodeId, Remembered> _before = [];

    private protected ThreeServerStage()
        : base(RaftRules.Table)
    {
    }

    /// <summary>A server as it was before its latest event.</summary>
    private sealed record Remembered(
        RaftServer Server, Role Role, long Term, NodeId? Vote, LogEntry[] Log, long Commit);

    protected internal override string Layout => "s1 / s2 . s3";

    protected internal override string Cables => "s1 s2 s3";

    protected internal override TimeSpan Pace => 100.Milliseconds();

    protected internal override IEnumerable<ClientOperation> Buttons =>
        Cluster.Servers.SelectMany<NodeId, ClientOperation>(server =>
        [
            new(server, "add entry", _ => Task.FromResult(AddEntry(Cluster[server]))),
            new(server, "time out", _ => Task.FromResult(TimeOut(Cluster[server]))),
        ]);

    /// <summary>Slow enough that a reader can make several moves within one timeout.</summary>
    private protected static RaftOptions Timing { get; } = new()
    {
        HeartbeatInterval = 150.Milliseconds(),
        ElectionTimeoutMin = 400.Milliseconds(),
        ElectionTimeoutMax = 600.Milliseconds(),
    };

    private protected virtual bool StartsWithLeader => true;

    /// <summary>Whether a running server has erased an entry from its log.</summary>
    private protected bool HasErased { get; private set; }

    /// <summary>Figure 2 alone, without the additions of §6 and §8.</summary>
    protected override RaftCluster Boot(Schedule schedule, RaftRules rules)
    {
        var cluster = new RaftCluster(
            3,
            schedule,
            rules with { DenyVotesWhileLeaderIsHeard = false, NoOpAtTermStart = false },
            Timing,
            new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) });
        foreach (var node in cluster.Run.Nodes) node.Disk.CrashLoss = CrashLoss.All;
        if (StartsWithLeader) cluster.Stand("s1").RunFor(50.Milliseconds());
        foreach (var server in cluster.Up) Remember(server);
        return cluster;
    }

    protected internal override MachineLook Look(Process process)
    {
        var server = Cluster[process.Self];
        var term = (int)server.CurrentTerm;
        MachineLook look = server.Role switch
        {
            Role.Leader => new($"leads term {term}", Emphasis.Leader, term),
            Role.Candidate => new($"wants term {term}", Emphasis.Active, term) { Countdown = server.ElectionTimer },
            _ => new($"term {term}") { Countdown = server.ElectionTimer },
        };
        return look.With("log", server.Log.Entries.Select(
            (entry, place) => new Chip(entry.Command, (int)entry.Term, place >= server.CommitIndex)));
    }

    protected internal override string? Label(Message message) => message switch
    {
        RequestVote => "vote for me?",
        RequestVoteReply reply => reply.VoteGranted ? "yes" : "no",
        AppendEntries { Entries: [] } => "",
        AppendEntries { PrevLogIndex: 0 } request => $"store {Letters(request.Entries)}",
        AppendEntries request => $"{Letters(request.Entries)} after {Previous(request)}",
        AppendEntriesReply { Success: false } => "refused",
        AppendEntriesReply reply when reply.MatchIndex > reply.PrevLogIndex => "stored",
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (ServerOf(record) is not { } server) return null;
        var before = _before[server.Self];
        Remember(server);
        if (Broken is null || Broken.Guarantee == RaftGuarantees.MatchIndex) Broken = Miscount() ?? Broken;
        if (Broken is not null) Broken = Broken with { Sentence = Harm(server) ?? Broken.Sentence };
        if (before.Server != server) return Reboot(server, before);
        return NewLog(server, before) ?? NewRole(server, before)
            ?? Once(Answer(server, record)) ?? Commit(server, before, record);
    }

    private protected static string Letters(IEnumerable<LogEntry> entries) =>
        entries.Select(entry => entry.Command).ToList() switch
        {
            [var first, _, _, .., var last] => $"{first} to {last}",
            var few => Words.List(few),
        };

    private protected RaftServer? ServerOf(TraceRecord record) => record.Node.Name is null ? null : IfUp(record.Node);

    private protected RaftServer? IfUp(NodeId server) => Run[server].IsUp ? Cluster[server] : null;

    private protected bool IsAlone(RaftServer server) =>
        !Cluster.Up.Any(other => other != server && Run.Network.Connects(server.Self, other.Self));

    /// <summary>The server that has just refused a candidate because of its log, if any.</summary>
    private protected RaftServer? BetterVoter(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: RequestVote request }
        && ServerOf(record) is { VotedFor: null } voter
        && voter.CurrentTerm == request.Term ? voter : null;

    private static string TimeOut(RaftServer server)
    {
        if (server.Role == Role.Leader) return "a leader has no timeout";
        server.StandForElection();
        return "";
    }

    private static string Reboot(RaftServer server, Remembered before)
    {
        if (before.Log.Except(server.Log.Entries).ToList() is [_, ..] lost)
            return $"{server.Self} boots without {Letters(lost)}, which never reached its disk.";
        return before.Vote is { } vote && (server.CurrentTerm, server.VotedFor) != (before.Term, vote)
            ? $"{server.Self} boots, and has forgotten that it voted for {vote} in term {before.Term}."
            : $"{server.Self} boots and reads its term, vote and log from its disk."
                + (before.Commit > 0 ? " It no longer knows which entries are committed." : "");
    }

    private string AddEntry(RaftServer server)
    {
        if (server.Role != Role.Leader) return "only a leader may";

        // A2 follows Z, because the sentences tell entries apart by their letters.
        var letter = $"{(char)('A' + _letters.Count % 26)}{(_letters.Count < 26 ? "" : _letters.Count / 26 + 1)}";
        server.Start(_letters[(server.Log.LastIndex + 1, server.CurrentTerm)] = letter);
        return "";
    }

    private void Remember(RaftServer server) => _before[server.Self] =
        new(server, server.Role, server.CurrentTerm, server.VotedFor, [.. server.Log.Entries], server.CommitIndex);

    private string Previous(AppendEntries request) => _letters[(request.PrevLogIndex, request.PrevLogTerm)];

    private string? NewLog(RaftServer server, Remembered before)
    {
        var name = server.Self;
        var added = server.Log.Entries.Except(before.Log).ToList();
        if (before.Log.Except(server.Log.Entries).ToList() is [_, ..] erased)
        {
            HasErased = true;
            return added is []
                ? $"{name} cuts its log off where the message ends, and so erases {Letters(erased)}."
                : $"{name} erases {Letters(erased)} and stores {Letters(added)} instead: the leader's log wins.";
        }

        if (added is []) return null;
        if (server.Role == Role.Leader)
        {
            return IsAlone(server)
                ? $"{name} adds {Letters(added)} to its log, but can't reach anybody. One copy is not enough to commit."
                : null;
        }

        return server.CommitIndex > before.Log.Length
            ? $"{name} catches up: it now has {Letters(added)}."
            : Once("The leader sends out copies of each new entry. An entry is dashed until it is known to be safe.");
    }

    private string? NewRole(RaftServer server, Remembered before)
    {
        var (name, term) = (server.Self, server.CurrentTerm);
        return server.Role switch
        {
            Role.Leader when before.Role != Role.Leader => $"{name} has two of three votes, so it leads term {term}.",
            Role.Follower when before.Role == Role.Leader => $"{name} hears of the later term {term}, and steps down.",
            Role.Candidate when term != before.Term && Cluster.Safety.Leaders.Count > 0 => IsAlone(server)
                ? Once($"{name} times out and asks for votes, but it can't reach anybody.")
                : $"{name} times out and asks for votes in term {term}.",
            _ => null,
        };
    }

    private string? Commit(RaftServer server, Remembered before, TraceRecord record)
    {
        if (server.CommitIndex <= before.Commit) return null;
        var letters = Letters(server.Log.Entries.Take((int)before.Commit..(int)server.CommitIndex));
        if (server.Role == Role.Leader)
        {
            return $"{server.Self} counts two copies of {letters}, a majority, and commits."
                + Once(" A committed entry is executed, and must never be lost.");
        }

        return record.Message is AppendEntries { Entries: [] }
            ? Once("The leader's heartbeat says what is committed, so a follower can execute it, too.")
            : null;
    }

    private string? Answer(RaftServer server, TraceRecord record)
    {
        if (record.Kind != TraceKind.Delivered) return null;
        var (name, log) = (server.Self, server.Log);
        return record.Message switch
        {
            RequestVote when BetterVoter(record) is not null =>
                $"{name} refuses to vote for {record.Peer}, because its own log is more up to date.",
            AppendEntries request when request.Term != server.CurrentTerm => null,
            AppendEntries request when log.TermAt(request.PrevLogIndex) != request.PrevLogTerm =>
                Without == nameof(RaftRules.ConsistencyCheck) && log.Has(request.PrevLogIndex)
                    ? $"{name} does not notice that its log differs from the leader's."
                    : $"Each message names the entry that it follows, here {Previous(request)}. {name} lacks that "
                        + "entry and refuses, so the leader must go back and send what is missing.",
            AppendEntriesReply { Success: true, MatchIndex: var index } reply
                when server.GetState() == (reply.Term, true) && index > Cluster.Safety.Committed && log.Has(index) =>
                $"A majority has {log[index].Command}, but that entry is from an earlier term. "
                    + $"{name} commits it only together with an entry of its own term.",
            _ => null,
        };
    }

    /// <summary>Finds a leader that counts a copy which does not exist.</summary>
    private Violation? Miscount()
    {
        if (Cluster.Leader is not { } leader) return null;
        foreach (var follower in leader.Followers)
        {
            var server = _before[follower.Id].Server;
            if (server.CurrentTerm > leader.CurrentTerm || server.Log.LastIndex >= follower.MatchIndex) continue;
            var letter = leader.Log[follower.MatchIndex].Command;
            return new(RaftGuarantees.MatchIndex,
                $"{leader.Self} relies on {follower.Id}'s copy of {letter}, but there is none.");
        }

        return null;
    }

    /// <summary>Says in the stage's letters what has happened to a committed entry.</summary>
    private string? Harm(RaftServer server)
    {
        var index = 1L;
        while (server.Log.Has(index) && server.Log[index] == Cluster.Safety.CommittedAt(index)) index++;
        if (Cluster.Safety.CommittedAt(index) is not { Command: var letter }) return null;
        if (server.Role == Role.Leader && Broken?.Property == "Leader Completeness")
            return $"{letter} was committed, but the new leader {server.Self} does not have it, and can overwrite it.";
        if (index > server.CommitIndex) return null;
        return server.Log.Has(index)
            ? $"{server.Self} executes {server.Log[index].Command} as entry {index}, where others executed {letter}."
            : $"{server.Self} has erased {letter}, which was committed.";
    }
}
