using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.KeyValue;

/// <summary>Lecture 7's second stage: to their clients, three servers look like one (§8).</summary>
public sealed class KeyValueStage() : SystemStage<KeyValueCluster, KeyValueRules>(KeyValueRules.Table)
{
    private static readonly KeyValueOptions Timing = new()
    {
        RetryAfter = 600.Milliseconds(),
        Raft = new()
        {
            HeartbeatInterval = 150.Milliseconds(),
            ElectionTimeoutMin = 350.Milliseconds(),
            ElectionTimeoutMax = 550.Milliseconds(),
            TellCommitsAtOnce = true,
            Rules = RaftRules.Paper,
        },
    };

    private readonly AppendedLetters _letters = new();
    private RequestBars _bars = null!;
    private KeyValueStagePicture _picture = null!;

    private KeyValueCaptions Captions => field ??= new(Cluster, DisabledRule);

    protected internal override string Title => "Is it safe to ask again?";

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    protected internal override string FreePlayPrompt =>
        "Append letters to x and read it, while you crash servers and lose messages. Can you get a wrong answer?";

    protected internal override string Introduction =>
        "Three Raft servers store a text, x. To their clients, they should look like one machine that never fails.";

    protected internal override IEnumerable<StageScenario> Scenarios => [KeyValueStageScenarios.LostAnswer];

    protected internal override Scoreboard Score => _picture.DrawScore(Violation);

    protected internal override StageView Picture => _picture.Draw();

    protected internal override string VisibleMachines => "c1 c2 s1 s2 s3";

    /// <summary>Commas separate groups. All machines of a group are linked to each other.</summary>
    protected internal override string LinkedGroups => "s1 s2 s3, c1 s1, c2 s1";

    protected internal override TimeSpan VirtualTimePerSecond => 100.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(KeyValueRules.DuplicateTable),
        nameof(KeyValueRules.SameSequenceOnRetry),
        nameof(KeyValueRules.ConfirmGets),
        nameof(KeyValueRules.ReplyAfterCommit));

    protected internal override IEnumerable<ClientOperation> Buttons => _bars.Buttons;

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("get an answer that is out of date, and yet correct", () => _letters.HasOvertakenGet && Violation is null)
        {
            Hint = "Two bars that overlap may go in either order. A click on a message lets you hold it.",
            Lesson = "The get began before the append was done, so it may count as the earlier one. Each request "
                + "must seem to happen at one moment between its call and its answer. This is linearizability.",
            SolutionScript = """
                seed 1 until 0.2s
                1ms c1 get x — c1 asks first.
                36ms hold message 2 from s1 to c1 — Its answer is slow.
                50ms c2 append — Meanwhile, x changes.
                120ms release message 2 from s1 to c1 — B is done. Is “A” a wrong answer now?
                """,
            WhyTooLate = () => _bars.AreGetsOver && !_letters.HasOvertakenGet
                ? "The get has its answer, and x has not changed in the meantime."
                : null,
        },
        new("get one append into the log twice, with all rules on",
            () => DisabledRule == "" && _picture.HasSkippedAppend)
        {
            Hint = "The duplicate table knows only requests that were executed. What can keep the leader from that?",
            Lesson = "The retry came before the first copy was executed, so the table did not know it yet. That is "
                + "why servers also look in the table when they execute an entry. They all skip the second copy.",
            SolutionScript = """
                seed 1 until 2.2s
                1ms crash s2 — Take away one follower.
                2ms crash s3 — Now s1 can log requests, but it can't commit them.
                10ms c1 append — c1 will try all servers in turn, and come back to s1.
                1900ms restart s2 — B is in the log twice. Let s1 commit both copies.
                """,
        },
        new("make an old leader answer with an old value", () => IsStaleWithout(nameof(KeyValueRules.ConfirmGets)))
        {
            Hint = "Nobody tells a leader that it has been replaced. A client asks the server that answered it last.",
            Lesson = "This is a stale read, which a single machine could never give. A leader can't know that it still "
                + "leads without asking a majority. That is why even a get goes through the log.",
            SolutionScript = """
                seed 1 until 0.85s; without ConfirmGets
                1ms cut s1 s2 — Separate the leader from the other servers.
                2ms cut s1 s3 — The clients can still reach it.
                10ms c2 append — c2 will give up on s1, and find the new leader.
                750ms c1 get x — B is done, but c1 and s1 both believe that s1 leads.
                """,
            HowRulePrevents = ExplainBlockedGet,
        },
        new("lose an append that was “done”", () => IsStaleWithout(nameof(KeyValueRules.ReplyAfterCommit)))
        {
            Hint = "Without the rule, how many servers have an append when its client hears “done”?",
            Lesson = "Only the old leader had the append, and the others went on without it. "
                + "A real server says “done” only after the commit, when every future leader is sure to have it.",
            SolutionScript = """
                seed 1 until 0.85s; without ReplyAfterCommit
                1ms cut s1 s2 — Separate the leader from the other servers.
                2ms cut s1 s3 — The clients can still reach it.
                10ms c1 append — Only s1 will have B.
                60ms c2 get x — c1 has heard “done”. Will c2 find B?
                """,
            HowRulePrevents = record => record.Message is Append && Captions.IsAtLoneLeader(record)
                ? $"{record.Node} does not say “done” until a majority has stored the append."
                : null,
        },
    ];

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(KeyValueRules.DuplicateTable) => "Keep a duplicate table",
        nameof(KeyValueRules.SameSequenceOnRetry) => "A retry keeps its number",
        nameof(KeyValueRules.ConfirmGets) => "Gets go through the log",
        _ => "Answer only after the commit",
    };

    /// <summary>Both clients make one request, so that they know the leader.</summary>
    protected override KeyValueCluster Boot(Schedule schedule, KeyValueRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) };
        var cluster = new KeyValueCluster(servers: 3, clients: 2, schedule, Timing, rules, network);
        cluster.Raft.StartElection("s1").TryRunUntilLeader();
        cluster.Put(AppendedLetters.Key, AppendedLetters.FirstLetter).Get(AppendedLetters.Key, "c2");
        _bars = new(cluster.Clients, _letters);
        _picture = new(cluster, _bars, rules.DuplicateTable);

        // The stage starts at a fixed time, so a rule that is off does not shift the heartbeats.
        var timeToStart = 210.Milliseconds() - cluster.Run.Now.SinceStart;
        return timeToStart > TimeSpan.Zero ? cluster.RunFor(timeToStart) : cluster;
    }

    protected internal override Violation? Judge() => _letters.StaleRead ?? base.Judge();

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        if (process is StoreClient) return new("");
        var raft = Cluster.Raft[process.Self];
        MachineAppearance appearance = raft.Role switch
        {
            Role.Leader => new("leader", Emphasis.Leader, (int)raft.CurrentTerm),
            Role.Candidate => new("candidate", Emphasis.Candidate, (int)raft.CurrentTerm),
            _ => new("follower"),
        };
        return appearance with { Countdown = raft.Role == Role.Leader ? null : raft.ElectionTimer };
    }

    /// <summary>An empty label draws a message as a small dot, and null hides it.</summary>
    protected internal override string? LabelOf(Message message) => message switch
    {
        KeyValueRequest or KeyValueReply => AppendedLetters.LabelOf(message),
        AppendEntries { Entries: [{ Kind: EntryKind.NoOp }] } => "I lead now",
        AppendEntries { Entries.Count: > 0 } => "copy",
        // Only a reply that confirms new entries is drawn.
        AppendEntriesReply reply => reply.MatchIndex > reply.PrevLogIndex ? "ok" : null,
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        // Some records, such as a partition, belong to no machine.
        if (record.Node.Name is null) return null;
        UpdatePictureAndVerdict(record);
        return Captions.Explain(record);
    }

    /// <summary>A server whose x has a letter twice has executed an append twice.</summary>
    private void UpdatePictureAndVerdict(TraceRecord record)
    {
        _bars.Observe(record);
        if (Run[record.Node].Process is not Replica) return;

        _picture.Observe(record.Node);
        Violation ??= _letters.FindDoubledLetter(record.Node, Captions.GetX(record.Node));
    }

    private string? ExplainBlockedGet(TraceRecord record)
    {
        if (record.Message is not Get || !Captions.IsAtLoneLeader(record)) return null;
        var isStale = _letters.FindMissingLetters(Captions.GetX(record.Node)) != "";
        return isStale
            ? $"{record.Node} has an old x, but it may not answer until a majority has stored the get."
            : null;
    }

    private bool IsStaleWithout(string rule) => _letters.StaleRead is not null && DisabledRule == rule;
}
