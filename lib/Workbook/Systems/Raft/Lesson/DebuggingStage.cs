using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Raft;

/// <summary>
/// Lecture 6's stage: the reader hunts bugs that most runs never show. The input <c>set cause
/// hidden</c> keeps the picture from pointing at the bug.
/// </summary>
public sealed class DebuggingStage : ReplicationStage
{
    private const string Election = "1ms crash s3; 3ms s1 time out";
    private const string Reboot = "60ms crash s2; 70ms restart s2";
    private const string Rival = "80ms restart s3; 90ms s3 time out";

    /// <summary>Each machine's latest process.</summary>
    private readonly Dictionary<NodeId, RaftServer> _latestProcesses = [];

    /// <summary>For each machine that has rebooted, the process before the latest one.</summary>
    private readonly Dictionary<NodeId, RaftServer> _crashedProcesses = [];
    private DebuggingStagePicture _picture = null!;

    protected internal override string Title => "Where is the bug?";

    protected internal override string FreePlayPrompt =>
        "Switch a rule off to plant a bug. Then crash servers and cut links, until the bug shows.";

    protected internal override string Introduction => DisabledRule == ""
        ? "Three Raft servers have just started. A checker tests Raft's properties after every event."
        : $"These three Raft servers have a bug. They ignore the rule “{NameOfRule(DisabledRule)}”.";

    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("A bug that hides",
            new("This Raft hides a bug.",
                "Under each server is its memory, and below that is the run so far. While s3 was down, s1 won term 1 "
                + "with s2's vote and its own. A test would pass.")
            {
                Script = $"seed 1; without PersistVote; set cause hidden; {Election}", Until = 50.Milliseconds(),
            },
            new("The test still passes.",
                "s2 is back, and s1 is still the only leader. Most runs end like this. But s3 has missed the "
                + "election, and will soon start term 1 on its own.")
            {
                ButtonLabel = "Crash and restart s2", EquivalentPictureMove = "crash s2",
                Script = Reboot, Until = 75.Milliseconds(),
            },
            new("Term 1 has two leaders.",
                "s2 has voted twice. But that is only the **symptom**: the mistake came earlier. On real machines, "
                + "you might wait weeks for this bad luck to return.")
            {
                ButtonLabel =
                    "Restart s3", EquivalentPictureMove = "restart s3", Script = Rival, Until = 120.Milliseconds(),
                Guess = new("s3 will ask for votes in term 1. Look at the memories: who says yes?",
                    ["Nobody", "Only s2", "s1 and s2"], "Only s2"),
            },
            new("Here is the cause.",
                "In a simulator, one number, the **seed**, decides every delay. So we play the very same run again, "
                + "and stop it earlier. s2 wakes up without its vote, which was only in memory.")
            {
                ButtonLabel = "Repeat the same run",
                Script = $"seed 1; without PersistVote; {Election}; {Reboot}",
                Until = 75.Milliseconds(),
            },
            new("The same bad luck does no harm.",
                "Now a server writes its vote to disk. s2 reads it back, and refuses s3. The seed and the crashes are "
                + "the same, so we know that the fix works on the very run that failed.")
            {
                ButtonLabel = "Fix the bug, and repeat",
                Script = $"seed 1; {Election}; {Reboot}; {Rival}",
                Until = 120.Milliseconds(),
            }),
    ];

    protected internal override Scoreboard Score
    {
        get
        {
            if (Violation is not null && Violation.Property != RaftProperties.ElectionSafety)
                return new(Violation.Property.Definition, Holds: false);

            var latestTerm = Cluster.Up.Select(server => server.CurrentTerm).DefaultIfEmpty().Max();
            var term = Cluster.Leader?.CurrentTerm ?? Math.Max(1, latestTerm);
            var leaderCount = CountLeaders(term);
            var noun = leaderCount == 1 ? "leader" : "leaders";
            return new(
                "A term has at most one leader.", Violation is null, ($"{leaderCount}", $"{noun} in term {term}"));
        }
    }

    protected internal override StageView Picture => _picture.GetPicture(Violation is not null);

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        PickRules(nameof(RaftRules.PersistVote), nameof(RaftRules.PersistLog), nameof(RaftRules.ConsistencyCheck));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a server execute an entry twice", () => Cluster.Up.Any(HasReplayed))
        {
            Hint = "What does a server keep on its disk, and what only in its memory?",
            Lesson = "This looks like a bug, but it isn't. The crash also wiped out the entry's effect, so the server "
                + "rebuilds its state from the log. Before you hunt a bug, write down exactly what must hold.",
            SolutionScript = """
                seed 1 until 0.4s; 1ms s1 time out; 50ms s1 add entry
                200ms crash s2 — s2 has executed A.
                220ms restart s2 — Its log is on disk, but its memory is gone.
                """,
        },
        new(
            "make a copy of a committed entry vanish",
            () => Violation is not null && DisabledRule == nameof(RaftRules.PersistLog))
        {
            Hint = "A follower says “stored”. What could show that it has spoken too soon?",
            Lesson = "A real follower writes to disk before it answers. Note that no client has seen anything wrong "
                + "yet. A check after every event stops the run at the cause, long before the symptom.",
            SolutionScript = """
                seed 1 until 0.2s; without PersistLog; 1ms s1 time out
                50ms s1 add entry — Without a crash, this bug never shows.
                90ms crash s2 — s2 has said “stored”.
                110ms restart s2 — Was that true?
                """,
            HowRulePrevents = ExplainSurvivingLog,
        },
        new(
            "make two logs differ unnoticed",
            () => Violation is not null && DisabledRule == nameof(RaftRules.ConsistencyCheck))
        {
            Hint = "Two leaders must each put an entry at the same index. What happens when they meet?",
            Lesson = "A real follower checks that it has the entry after which a message continues. Without that, "
                + "all goes well until two logs differ. Below, a search finds such a run and shrinks it for you.",
            SolutionScript = """
                seed 1 until 0.35s; without ConsistencyCheck; 1ms s1 time out
                50ms isolate s1 — This bug shows only when logs differ.
                60ms s1 add entry — Only s1 will have this entry.
                70ms s2 time out — The other two need a new leader.
                120ms s2 add entry — This entry takes the same place in the log.
                160ms reconnect s1 — s2's next heartbeat says that entry 1 is committed.
                """,
            HowRulePrevents = ExplainConsistencyCheck,
        },
    ];

    private protected override bool StartsWithLeader => false;

    protected internal override string? Explain(TraceRecord record)
    {
        if (ServerOf(record) is not { } server) return null;
        if (_latestProcesses.TryGetValue(server.Self, out var earlier) && earlier != server)
            _crashedProcesses[server.Self] = earlier;
        _latestProcesses[server.Self] = server;
        if (base.Explain(record) is { } sentence) return sentence;
        if (HasReplayed(server)) return OnlyFirstTime($"{server.Self} executes its log again, from the first entry.");

        var haveAllExecuted = Cluster.Up.Count(other => other.LastApplied > 0) == 3;
        var isBugHidden = DisabledRule != "" && Violation is null && haveAllExecuted;
        return isBugHidden
            ? OnlyFirstTime("All three have executed an entry. A test would pass now, yet the bug is still there.")
            : null;
    }

    private protected override RaftCluster CreateCluster(Schedule schedule, RaftRules rules)
    {
        var cluster = base.CreateCluster(schedule, rules);
        _picture = new(cluster, showsCause: ReadInput("cause", "shown") != "hidden");
        return cluster;
    }

    /// <summary>
    /// The checker records only a term's first leader. The caller has ruled out other violations,
    /// so a broken run means that there is a second one.
    /// </summary>
    private int CountLeaders(long term)
    {
        if (Violation is not null) return 2;
        return Cluster.Safety.LeaderByTerm.ContainsKey(term) ? 1 : 0;
    }

    private string? ExplainSurvivingLog(TraceRecord record)
    {
        if (ServerOf(record) is not { Log.LastIndex: > 0 } server) return null;
        if (!_crashedProcesses.TryGetValue(server.Self, out var beforeCrash)) return null;
        if (!beforeCrash.Log.Entries.SequenceEqual(server.Log.Entries)) return null;
        return $"{server.Self} still has {NameCommands(server.Log.Entries)}: it wrote to disk before replying.";
    }

    private string? ExplainConsistencyCheck(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: AppendEntries request }) return null;
        if (ServerOf(record) is not { } server || server.CurrentTerm != request.Term) return null;
        if (server.Log.TermAt(request.PrevLogIndex) is not { } term || term == request.PrevLogTerm) return null;
        return $"{server.Self} refuses, because its entry {request.PrevLogIndex} is from term {term}, "
            + $"and the leader's is from term {request.PrevLogTerm}.";
    }

    private bool HasReplayed(RaftServer server) =>
        server.LastApplied > 0 && _crashedProcesses.GetValueOrDefault(server.Self)?.LastApplied > 0;
}
