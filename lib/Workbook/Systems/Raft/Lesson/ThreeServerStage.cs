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
    private ThreeServerStageExplanation _explanation = null!;

    private protected ThreeServerStage()
        : base(RaftRules.Table)
    {
    }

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
    private protected bool HasErased => _explanation.HasErased;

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
        _explanation = new(this, cluster, Once);
        return cluster;
    }

    protected internal override MachineLook Look(Process process)
    {
        var server = Cluster[process.Self];
        var term = (int)server.CurrentTerm;
        MachineLook look = server.Role switch
        {
            Role.Leader => new($"leads term {term}", Emphasis.Leader, term),
            Role.Candidate => new($"wants term {term}", Emphasis.Candidate, term) { Countdown = server.ElectionTimer },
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
        var sentence = _explanation.Explain(server, record);
        if (Broken is null || Broken.Property == RaftProperties.MatchIndex) Broken = Miscount() ?? Broken;
        if (Broken is not null) Broken = Broken with { Sentence = Harm(server) ?? Broken.Sentence };
        return sentence;
    }

    internal static string Letters(IEnumerable<LogEntry> entries) =>
        entries.Select(entry => entry.Command).ToList() switch
        {
            [var first, _, _, .., var last] => $"{first} to {last}",
            var few => Words.List(few),
        };

    private protected RaftServer? ServerOf(TraceRecord record) => record.Node.Name is null ? null : IfUp(record.Node);

    private protected RaftServer? IfUp(NodeId server) => Run[server].IsUp ? Cluster[server] : null;

    internal bool IsAlone(RaftServer server) =>
        !Cluster.Up.Any(other => other != server && Run.Network.Connects(server.Self, other.Self));

    /// <summary>The server that has just refused a candidate because of its log, if any.</summary>
    internal RaftServer? BetterVoter(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: RequestVote request }
        && ServerOf(record) is { VotedFor: null } voter
        && voter.CurrentTerm == request.Term ? voter : null;

    private static string TimeOut(RaftServer server)
    {
        if (server.Role == Role.Leader) return "a leader has no timeout";
        server.StandForElection();
        return "";
    }

    private string AddEntry(RaftServer server)
    {
        if (server.Role != Role.Leader) return "only a leader may";

        // A2 follows Z, because the sentences tell entries apart by their letters.
        var letter = $"{(char)('A' + _letters.Count % 26)}{(_letters.Count < 26 ? "" : _letters.Count / 26 + 1)}";
        server.Start(_letters[(server.Log.LastIndex + 1, server.CurrentTerm)] = letter);
        return "";
    }

    /// <summary>The letter of the entry that a message follows.</summary>
    internal string Previous(AppendEntries request) => _letters[(request.PrevLogIndex, request.PrevLogTerm)];

    /// <summary>Finds a leader that counts a copy which does not exist.</summary>
    private Violation? Miscount()
    {
        if (Cluster.Leader is not { } leader) return null;
        foreach (var follower in leader.Followers)
        {
            var server = _explanation.LastSeen(follower.Id);
            if (server.CurrentTerm > leader.CurrentTerm || server.Log.LastIndex >= follower.MatchIndex) continue;
            var letter = leader.Log[follower.MatchIndex].Command;
            return new(RaftProperties.MatchIndex,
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
        if (server.Role == Role.Leader && Broken?.Property == RaftProperties.LeaderCompleteness)
            return $"{letter} was committed, but the new leader {server.Self} does not have it, and can overwrite it.";
        if (index > server.CommitIndex) return null;
        return server.Log.Has(index)
            ? $"{server.Self} executes {server.Log[index].Command} as entry {index}, where others executed {letter}."
            : $"{server.Self} has erased {letter}, which was committed.";
    }
}
