using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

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
        },
    };

    private readonly AppendedLetters _letters = new();

    private KeyValueStageExplanation Explanation => field ??= new(Cluster, Without);

    protected internal override string Title => "Does a retry count twice?";

    protected internal override string Invitation =>
        "Append letters to x and read it, while you crash servers and lose messages. Can you get a wrong answer?";

    protected internal override string Introduction =>
        "Three Raft servers store a text, x. To their clients, they should look like one machine that never fails.";

    protected internal override string Opening => """
        seed 1 until 0.85s
        1ms c1 append
        80ms crash s1 — c1 was told that B is done. Now crash the server that said so.
        90ms c2 get x — c2 knows nothing of B, or of the crash. What will it read?
        """;

    protected internal override string Layout => "c1 c2 / s1 / s2 . s3";

    protected internal override string Cables => "s1 s2 s3, c1 s1, c2 s1";

    protected internal override TimeSpan Pace => 100.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(KeyValueRules.DuplicateTable),
        nameof(KeyValueRules.SameSequenceOnRetry),
        nameof(KeyValueRules.ConfirmGets),
        nameof(KeyValueRules.ReplyAfterCommit));

    protected internal override IEnumerable<ClientOperation> Buttons => Cluster.Clients.SelectMany(_letters.Buttons);

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("get an answer that is out of date, and yet correct", () => _letters.IsOvertaken && Broken is null)
        {
            Hint = "Let c1 get x, and hold the answer. Let c2 append. When that is done, release the answer.",
            Lesson = "The get began before the append was done, so it may count as the earlier one. Each request "
                + "must seem to happen at one moment between its call and its answer. This is linearizability.",
            Solution = """
                seed 1 until 0.2s
                1ms c1 get x — c1 asks first.
                36ms hold message 2 from s1 to c1 — Its answer is slow.
                50ms c2 append — Meanwhile, x changes.
                120ms release message 2 from s1 to c1 — B is done. Is “A” a wrong answer now?
                """,
        },
        new("make one append happen twice", () => Broken?.Property == StoreJudge.ExactlyOnce)
        {
            Hint = "Append, and lose the answer “done”. Then wait until the client asks again.",
            Lesson = "A client can't tell a lost request from a lost answer, so it must ask again. Real servers "
                + "keep a duplicate table with each client's last request number and answer.",
            Solution = """
                seed 1 until 0.8s; without DuplicateTable
                1ms c1 append — Append one B.
                36ms lose message 2 from s1 to c1 — The append is done, but c1 will not hear that.
                """,
            Stopped = record => record.Message is Append append && Explanation.IsDuplicate(record)
                ? $"{record.Node} finds request #{append.Sequence} in its duplicate table, and only repeats the answer."
                : null,
        },
        new("make an old leader answer with an old value", () => IsMissedWithout(nameof(KeyValueRules.ConfirmGets)))
        {
            Hint = "Cut s1's cables to s2 and s3. Let c2 append, and wait until that is done. Then let c1 get x.",
            Lesson = "This is a stale read, which a single machine could never give. A leader can't know that it still "
                + "leads without asking a majority. That is why even a get goes through the log.",
            Solution = """
                seed 1 until 0.85s; without ConfirmGets
                1ms cut s1 s2 — Separate the leader from the other servers.
                2ms cut s1 s3 — The clients can still reach it.
                10ms c2 append — c2 will give up on s1, and find the new leader.
                750ms c1 get x — B is done, but c1 and s1 both believe that s1 leads.
                """,
            Stopped = record => record.Message is Get && Explanation.IsAtLoneLeader(record)
                && _letters.Lacking(Explanation.X(record.Node)) != ""
                    ? $"{record.Node} has an old x, but it may not answer until a majority has stored the get."
                    : null,
        },
        new("lose an append that was “done”", () => IsMissedWithout(nameof(KeyValueRules.ReplyAfterCommit)))
        {
            Hint = "Cut s1's cables to s2 and s3, and append. If the client hears “done”, get x and wait.",
            Lesson = "Only the old leader had the append, and the others went on without it. "
                + "A real server says “done” only after the commit, when every future leader is sure to have it.",
            Solution = """
                seed 1 until 0.85s; without ReplyAfterCommit
                1ms cut s1 s2 — Separate the leader from the other servers.
                2ms cut s1 s3 — The clients can still reach it.
                10ms c1 append — Only s1 will have B.
                60ms c2 get x — c1 has heard “done”. Will c2 find B?
                """,
            Stopped = record => record.Message is Append && Explanation.IsAtLoneLeader(record)
                ? $"{record.Node} does not say “done” until a majority has stored the append."
                : null,
        },
    ];

    /// <summary>Both clients make one request, so that they know the leader.</summary>
    protected override KeyValueCluster Boot(Schedule schedule, KeyValueRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) };
        var cluster = new KeyValueCluster(3, 2, schedule, Timing, rules, network);
        cluster.Raft.Stand("s1").RunUntilLeader();
        cluster.Put(AppendedLetters.Key, AppendedLetters.First).Get(AppendedLetters.Key, "c2");

        // The stage starts at a fixed time, so a rule that is off does not shift the heartbeats.
        var rest = 210.Milliseconds() - cluster.Run.Now.SinceStart;
        return rest > TimeSpan.Zero ? cluster.RunFor(rest) : cluster;
    }

    protected internal override Violation? Judge() => _letters.Missed ?? base.Judge();

    protected internal override MachineLook Look(Process process)
    {
        if (process is StoreClient client) return new("client", client.IsWaiting ? Emphasis.Active : Emphasis.None);
        var raft = Cluster.Raft[process.Self];
        MachineLook look = raft.Role switch
        {
            Role.Leader => new("leader", Emphasis.Leader, (int)raft.CurrentTerm),
            Role.Candidate => new("candidate", Emphasis.Candidate, (int)raft.CurrentTerm),
            _ => new("follower"),
        };
        return (look with { Countdown = raft.Role == Role.Leader ? null : raft.ElectionTimer })
            .With("x", [new(Explanation.X(process.Self) ?? "empty", 0), .. Pending(raft)])
            .With("done", AppendedLetters.Chips(Cluster[process.Self].Sessions));
    }

    protected internal override string? Label(Message message) => message switch
    {
        KeyValueRequest or KeyValueReply => AppendedLetters.Label(message),
        AppendEntries { Entries: [{ Kind: EntryKind.NoOp }] } => "I lead now",
        AppendEntries { Entries: [_, ..] } => "copy",
        AppendEntriesReply reply => reply.MatchIndex > reply.PrevLogIndex ? "ok" : null,
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (record.Node.Name is not null && Run[record.Node].Process is Replica)
            Broken ??= _letters.Doubled(record.Node, Explanation.X(record.Node));
        return Explanation.Explain(record);
    }

    /// <summary>The requests that are in a server's log, and that it has not executed.</summary>
    private static IEnumerable<Chip> Pending(RaftServer raft) => raft.Log.Entries.Skip((int)raft.LastApplied)
        .Where(entry => entry.Kind == EntryKind.Command)
        .Select(entry => RecordText.Parse<KeyValueRequest>(entry.Command))
        .Select(request => request switch { Append append => $"+{append.Value}", Get => "get", _ => "put" })
        .Select(text => new Chip(text, IsTentative: true));

    private bool IsMissedWithout(string rule) => _letters.Missed is not null && Without == rule;
}
