using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Raft;

/// <summary>
/// The Raft scenarios of lecture 7: a leader copies, commits and repairs logs (§5.3, §5.4). The
/// input <c>start</c> chooses the servers that a run begins with: <c>set start figure-7</c> boots
/// the seven of that figure, and <c>set start term-2</c> begins where Figure 8 does.
/// </summary>
public sealed class LogStage : ReplicationStage
{
    /// <summary>So slow that no server times out by itself while a scenario is told.</summary>
    private static readonly RaftOptions SlowTiming = new()
    {
        HeartbeatInterval = 200.Milliseconds(),
        ElectionTimeoutMin = 1000.Milliseconds(),
        ElectionTimeoutMax = 1500.Milliseconds(),
    };

    /// <summary>All messages take equally long, so that a scenario needs no lucky seed.</summary>
    private static readonly NetworkOptions SteadyNetwork = new() { Delay = Delay.Constant(10.Milliseconds()) };

    /// <summary>The entries that have been in a majority of the logs at once.</summary>
    private readonly HashSet<LogEntry> _majorityEntries = [];

    /// <summary>
    /// Whether a leader has had an uncommitted entry while it reached no majority.
    /// </summary>
    private bool _isStuck;

    /// <summary>Whether the logs have held three different entries at one index.</summary>
    private bool _hasThreeRivals;

    protected internal override string Title => "When is an entry safe?";

    protected internal override string FreePlayPrompt =>
        "Press “add entry” on the leader. Click a server to crash it, a link to cut it, or a message to catch it. "
        + "The scissors cut a server off.";

    protected internal override string Introduction =>
        "Each row is one server's log. An entry holds a command, and the term of the leader that added it.";

    protected internal override IEnumerable<StageScenario> Scenarios => LogStageScenarios.All;

    protected internal override string VisibleMachines => string.Join(' ', Cluster.Servers);

    protected internal override string LinkedGroups => string.Join(' ', Cluster.Servers);

    protected internal override TimeSpan VirtualTimePerSecond => 250.Milliseconds();

    protected internal override StageView Picture => Logs.GetPicture(Violation is not null);

    protected internal override Scoreboard Score
    {
        get
        {
            var committed = ($"{Cluster.Safety.HighestCommitIndex}", "committed");
            var lostCount = Logs.FindLostEntries(Violation is not null).Count;
            return Violation is not null && lostCount == 0
                ? new(Violation.Property.Definition, Holds: false)
                : new("A committed entry is never lost.", lostCount == 0, committed, ($"{lostCount}", "lost"));
        }
    }

    /// <summary>
    /// The usual buttons move into the picture, where each server's row shows the one that fits its
    /// role.
    /// </summary>
    protected internal override IEnumerable<ClientOperation> PictureMoves => base.Buttons;

    protected internal override IEnumerable<ClientOperation> Buttons => [];

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(RaftRules.ElectionRestriction),
        nameof(RaftRules.CommitOnlyOwnTerm),
        nameof(RaftRules.ConsistencyCheck),
        nameof(RaftRules.PersistLog));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("give a leader an entry that it can't commit", () => _isStuck)
        {
            Hint = "How many copies does an entry need? A leader does not notice when the others are gone.",
            Lesson = "The entry stays dashed: nobody executes it, and no client hears “done”. "
                + "An entry in the leader's log is only a proposal until a majority has stored it.",
            SolutionScript = """
                seed 1 until 0.2s
                1ms isolate s1 — s1 will not notice that it is cut off.
                10ms s1 add entry — So it still accepts entries.
                """,
        },
        new("put three different entries at one index", () => _hasThreeRivals)
        {
            Hint = "Only a leader makes entries, and a leader overwrites every rival entry that it can reach.",
            Lesson = "Three leaders each used the same index, and none of them reached a majority. "
                + "At most one of these entries will be committed. Heal all faults, and see which one.",
            SolutionScript = """
                seed 1 until 0.2s
                1ms isolate s1 — The first entry must stay on s1.
                10ms s1 add entry — This is the entry of term 1.
                20ms s2 time out — The other four elect a new leader.
                65ms isolate s2 — Its entry must not spread either.
                70ms s2 add entry — This is the entry of term 2.
                85ms s3 time out — Three servers are still a majority.
                130ms s3 add entry — s3 has seen neither entry, so it uses the same index.
                """,
        },
        new("elect a leader that lacks a committed entry", () => IsEntryLost)
        {
            Hint = "An entry can be committed while a server misses it. What if that server wants to lead?",
            Lesson = "Real Raft has the election restriction: nobody votes for a log that is less up to date than its "
                + "own. A committed entry is on a majority, so every winner needs the vote of a server that has it.",
            SolutionScript = """
                seed 1 until 0.2s; without ElectionRestriction
                1ms cut s1 s5 — Keep the next entry away from s5.
                10ms s1 add entry — The other four are enough to commit it.
                60ms s5 time out — Will they vote for a server with a shorter log?
                """,
            HowRulePrevents = record => FindRefusingVoter(record) is { } voter
                && Logs.FindMissingEntries(record.Peer).Any()
                ? $"{voter.Self} compares the logs before it votes. {record.Peer}'s is behind, so the answer is no."
                : null,
        },
        new(
            "lose a committed entry although voters compare logs",
            () => IsEntryLost && DisabledRule != nameof(RaftRules.ElectionRestriction))
        {
            Hint = "s1 has x=2 from term 1, and the crashed s5 has x=3 from term 2. Which of the two would voters "
                + "prefer? Get the other one committed first.",
            Lesson = "This is the paper's Figure 8. Voters prefer the log that ends in the later term, so a majority "
                + "of copies does not protect an old entry. A real leader counts only entries of its own term.",
            SolutionScript = """
                seed 1 until 0.45s; without CommitOnlyOwnTerm
                1ms isolate s1; 2ms s1 add entry; 3ms s5 time out; 45ms isolate s5; 46ms s5 add entry
                60ms crash s5; 61ms reconnect s5; 62ms reconnect s1
                180ms s1 time out — s1 has x=2 from term 1, and the crashed s5 has x=3 from term 2. Let s1 lead again.
                250ms crash s1 — x=2 is on four of five servers. Is it safe?
                260ms restart s5 — s5's log ends in a later term than the others.
                270ms s5 time out — s5 tries term 3, but the others have already voted in that term.
                310ms s5 time out — In term 4, they are free to vote.
                """,
            HowRulePrevents = ExplainHarmlessLoss,
        },
    ];

    private LogStagePicture Logs => field ??= new(Cluster, Captions);

    private bool IsEntryLost => Violation?.Property == RaftProperties.LeaderCompleteness;

    protected internal override string? LabelOf(Message message) =>
        message is AppendEntries { Entries: [_, ..] entries } ? NameCommands(entries) : base.LabelOf(message);

    protected internal override string? Explain(TraceRecord record)
    {
        var sentence = base.Explain(record);
        Logs.Observe(record);
        switch (record.Kind, record.Message)
        {
            case (TraceKind.Delivered, AppendEntries request):
                foreach (var (offset, entry) in request.Entries.Index())
                {
                    var index = request.PrevLogIndex + 1 + offset;
                    if (Logs.CountCopies(index, entry) >= Majority) _majorityEntries.Add(entry);
                }

                break;
            case (TraceKind.Sent, AppendEntries request):
                var leader = Cluster[record.Node];
                var isHeartbeat = request.Entries is [];
                _isStuck |= isHeartbeat && leader.Log.LastIndex > leader.CommitIndex && LacksMajority(leader);
                _hasThreeRivals |= Logs.EntriesAt(leader.Log.LastIndex).Count() >= 3;
                break;
        }

        // The checker objects as soon as the wrong server wins. The run goes on until its messages
        // have arrived, so that the reader sees the damage.
        if (Cluster.Safety.Violation is { } violation && Run.ListInFlight() is [])
            Violation = NameLostCommand(violation);
        return sentence;
    }

    private protected override string CommandAfter(int earlierCount) => $"x={earlierCount + 1}";

    private protected override RaftCluster CreateCluster(Schedule schedule, RaftRules rules)
    {
        var options = SlowTiming with { Rules = rules };
        var cluster = ReadInput("start", "term-1") switch
        {
            "term-1" => BootWithEntryFrom("s1"),
            "term-2" => BootWithEntryFrom("s2").StartElection("s1").RunFor(50.Milliseconds()),
            "figure-7" => BootWithLogs(Figure7Logs, term: 7),
            "three-crashes" => BootWithLogs(["3", "3 3 4", "3 3 5"], term: 5),
            "term-8" => BootWithLogs(["5 6 7", "5 8", "5 8"], term: 8),
            _ => throw new FormatException(
                "This stage has no such start: choose from term-1, term-2, term-8, three-crashes and figure-7."),
        };
        cluster.StopsWhenBroken = false;
        return cluster;

        RaftCluster BootWithLogs(IEnumerable<string> logs, long term) =>
            RaftCluster.WithDisks(CreateDisks(logs, term), schedule, options, SteadyNetwork);

        RaftCluster BootWithEntryFrom(NodeId leader) => new RaftCluster(5, schedule, rules, options, SteadyNetwork)
            .StartElection(leader).RunFor(40.Milliseconds()).Start(CommandAfter(0)).RunFor(30.Milliseconds());
    }

    /// <summary>The logs of Figure 7: the leader on top, then the followers a to f.</summary>
    internal static IReadOnlyList<string> Figure7Logs { get; } =
    [
        "1 1 1 4 4 5 5 6 6 6", "1 1 1 4 4 5 5 6 6", "1 1 1 4", "1 1 1 4 4 5 5 6 6 6 6", "1 1 1 4 4 5 5 6 6 6 7 7",
        "1 1 1 4 4 4 4", "1 1 1 2 2 2 3 3 3 3 3",
    ];

    /// <summary>
    /// Each log is given as the terms of its entries. The entries get the commands x=1, x=2 and so
    /// on, ordered by term and then by index, which is the order in which leaders made them.
    /// </summary>
    private IEnumerable<RaftState> CreateDisks(IEnumerable<string> terms, long currentTerm)
    {
        var logs = terms.Select(ParseLog).ToList();
        var entriesByAge = logs.SelectMany(log => log).Distinct().Order().ToList();
        foreach (var entries in logs)
        {
            var log = new RaftLog();
            foreach (var entry in entries)
            {
                var command = CommandAfter(entriesByAge.IndexOf(entry));
                log.Append(new LogEntry(entry.Term, command));
            }

            yield return new RaftState(currentTerm, VotedFor: null, log);
        }

        static List<(long Term, int Place)> ParseLog(string log) =>
            [.. log.Split(' ').Select((term, place) => (long.Parse(term), place))];
    }

    private string? ExplainHarmlessLoss(TraceRecord record)
    {
        if (record.Event is not LeaderOfTerm || Cluster.Safety.Violation is not null) return null;
        var lostEntry = _majorityEntries.Except(Cluster[record.Node].Log.Entries).FirstOrDefault();
        if (lostEntry is null) return null;
        return $"{record.Node} leads without {lostEntry.Command}, which a majority had. But no property is broken: "
            + "the entry was from an earlier term, so its copies did not count as a commit.";
    }

    /// <summary>Names the lost entry by its command, as the picture does.</summary>
    private Violation NameLostCommand(Violation violation) =>
        Logs.FindLostEntries(isOver: true) is [var entry, ..]
            ? violation with { Message = $"{entry.Command} was committed, but {Logs.Winner} was elected without it." }
            : violation;
}
