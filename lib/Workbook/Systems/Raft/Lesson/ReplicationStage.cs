using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Raft;

/// <summary>
/// The common part of the stages of lectures 6 to 8: a leader copies entries to its followers.
/// Unless a stage says otherwise, there are three servers, and the commands are letters.
/// </summary>
public abstract class ReplicationStage : SystemStage<RaftCluster, RaftRules>
{
    private readonly Dictionary<(long Index, long Term), string> _commands = [];

    private protected ReplicationStage()
        : base(RaftRules.Table)
    {
    }

    protected internal override string VisibleMachines => "s1 s2 s3";

    /// <summary>Each of these machines has a link to every other.</summary>
    protected internal override string LinkedGroups => "s1 s2 s3";

    protected internal override TimeSpan VirtualTimePerSecond => 100.Milliseconds();

    protected internal override IEnumerable<ClientOperation> Buttons =>
        Cluster.Servers.SelectMany<NodeId, ClientOperation>(server =>
        [
            new(server, "add entry", _ => Task.FromResult(AddEntry(Cluster[server]))),
            new(server, "time out", _ => Task.FromResult(ForceTimeout(Cluster[server]))),
        ]);

    /// <summary>Slow enough that a reader can make several moves within one timeout.</summary>
    private protected static RaftOptions Timing { get; } = new()
    {
        HeartbeatInterval = 150.Milliseconds(),
        ElectionTimeoutMin = 400.Milliseconds(),
        ElectionTimeoutMax = 600.Milliseconds(),
    };

    private protected virtual bool StartsWithLeader => true;

    private protected ReplicationCaptions Captions { get; private set; } = null!;

    internal int Majority => Cluster.Servers.Count / 2 + 1;

    /// <summary>Figure 2 alone, without the additions of §6 and §8.</summary>
    protected sealed override RaftCluster Boot(Schedule schedule, RaftRules rules)
    {
        var cluster = CreateCluster(schedule, rules.AsInFigure2());
        foreach (var node in cluster.Run.Nodes) node.Disk.CrashLoss = CrashLoss.All;
        foreach (var (place, entry) in cluster.Up.SelectMany(server => server.Log.Entries.Index()))
            _commands[(place + 1, entry.Term)] = entry.Command;
        Captions = new(this, cluster, OnlyFirstTime);
        return cluster;
    }

    /// <summary>The servers, as they are when the stage begins.</summary>
    private protected virtual RaftCluster CreateCluster(Schedule schedule, RaftRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) };
        var cluster = new RaftCluster(servers: 3, schedule, rules, Timing, network);
        return StartsWithLeader ? cluster.StartElection("s1").RunFor(50.Milliseconds()) : cluster;
    }

    /// <summary>
    /// The next command, given the number of earlier ones: A to Z, then A2 to Z2, and so on. No
    /// command may come twice, because the captions tell entries apart by their commands.
    /// </summary>
    internal static string LetterAfter(int earlierCount)
    {
        const int alphabetSize = 26;
        var letter = (char)('A' + earlierCount % alphabetSize);
        var pass = earlierCount / alphabetSize + 1;
        return pass == 1 ? $"{letter}" : $"{letter}{pass}";
    }

    /// <inheritdoc cref="LetterAfter"/>
    private protected virtual string CommandAfter(int earlierCount) => LetterAfter(earlierCount);

    protected internal override string NameOfRule(string rule) => RuleNames.Of(rule);

    protected internal override MachineAppearance AppearanceOf(Process process) => DrawRole(Cluster[process.Self]);

    /// <summary>An empty label draws a message as a small dot, and null hides it.</summary>
    protected internal override string? LabelOf(Message message) => message switch
    {
        RequestVote => "vote for me?",
        RequestVoteReply reply => reply.VoteGranted ? "yes" : "no",
        AppendEntries { Entries: [] } => "",
        AppendEntries { PrevLogIndex: 0 } request => $"store {NameCommands(request.Entries)}",
        AppendEntries request => $"{NameCommands(request.Entries)} after {CommandBefore(request)}",
        AppendEntriesReply { Success: false } => "refused",
        AppendEntriesReply reply when reply.MatchIndex > reply.PrevLogIndex => "stored",
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (ServerOf(record) is not { } server) return null;
        var sentence = Captions.Explain(server, record);

        // The checker's sentences name entries by index. Ours name their commands, as the picture
        // does, so we prefer them.
        if (Violation is null || Violation.Property == RaftProperties.MatchIndex)
            Violation = FindMiscountedCopy() ?? Violation;
        if (Violation is not null) Violation = Violation with { Message = DescribeHarm(server) ?? Violation.Message };
        return sentence;
    }

    internal static string NameCommands(IEnumerable<LogEntry> entries)
    {
        var commands = entries.Select(entry => entry.Command).ToList();
        return commands.Count > 3 ? $"{commands[0]} to {commands[^1]}" : Words.List(commands);
    }

    internal static MachineAppearance DrawRole(RaftServer server)
    {
        var term = (int)server.CurrentTerm;
        return server.Role switch
        {
            Role.Leader => new($"leads term {term}", Emphasis.Leader, term),
            Role.Candidate => new($"wants term {term}", Emphasis.Candidate, term) { Countdown = server.ElectionTimer },
            _ => new($"term {term}") { Countdown = server.ElectionTimer },
        };
    }

    /// <summary>
    /// The record's server; null if it is down, or the record belongs to no machine.
    /// </summary>
    private protected RaftServer? ServerOf(TraceRecord record) =>
        record.Node.Name is null ? null : FindRunningServer(record.Node);

    private protected RaftServer? FindRunningServer(NodeId server) => Run[server].IsUp ? Cluster[server] : null;

    /// <summary>Whether a server reaches too few running servers to win or to commit.</summary>
    internal bool LacksMajority(RaftServer server) =>
        Cluster.Up.Count(other => other == server || Run.Network.Connects(server.Self, other.Self)) < Majority;

    /// <summary>The server that has just refused a candidate because of its log, if any.</summary>
    internal RaftServer? FindRefusingVoter(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: RequestVote request }) return null;

        // If the vote of the candidate's term is still free, only its log can be the reason.
        if (ServerOf(record) is not { VotedFor: null } voter) return null;
        return voter.CurrentTerm == request.Term ? voter : null;
    }

    private static string ForceTimeout(RaftServer server)
    {
        if (server.Role == Role.Leader) return "a leader has no timeout";
        server.StartElection();
        return "";
    }

    private string AddEntry(RaftServer server)
    {
        if (server.Role != Role.Leader) return "only a leader may";
        var command = CommandAfter(_commands.Count);
        _commands[(server.Log.LastIndex + 1, server.CurrentTerm)] = command;
        server.Start(command);
        return "";
    }

    /// <summary>The command of the entry that a message follows.</summary>
    internal string CommandBefore(AppendEntries request) => _commands[(request.PrevLogIndex, request.PrevLogTerm)];

    /// <summary>Finds a leader that counts a copy which does not exist.</summary>
    private Violation? FindMiscountedCopy()
    {
        if (Cluster.Leader is not { } leader) return null;
        foreach (var follower in leader.Followers)
        {
            var server = Captions.LastProcessOf(follower.Id);
            if (server.CurrentTerm > leader.CurrentTerm || server.Log.LastIndex >= follower.MatchIndex) continue;
            var command = leader.Log[follower.MatchIndex].Command;
            return new(RaftProperties.MatchIndex,
                $"{leader.Self} relies on {follower.Id}'s copy of {command}, but there is none.");
        }

        return null;
    }

    /// <summary>
    /// Finds the first committed entry that the server lacks, and says what harm that does.
    /// </summary>
    private string? DescribeHarm(RaftServer server)
    {
        var index = 1L;
        while (server.Log.Has(index) && server.Log[index] == Cluster.Safety.CommittedAt(index)) index++;
        if (Cluster.Safety.CommittedAt(index) is not { Command: var command }) return null;
        if (server.Role == Role.Leader && Violation?.Property == RaftProperties.LeaderCompleteness)
            return $"{command} was committed, but the new leader {server.Self} does not have it, and can overwrite it.";
        if (index > server.CommitIndex) return null;
        return server.Log.Has(index)
            ? $"{server.Self} executes {server.Log[index].Command} as entry {index}, where others executed {command}."
            : $"{server.Self} has erased {command}, which was committed.";
    }
}
