using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Raft;

/// <summary>Lecture 5's stage: five servers elect a leader (§5.2).</summary>
public sealed class ElectionStage() : SystemStage<RaftCluster, RaftRules>(RaftRules.Table)
{
    internal const int Majority = 3;

    private const string FirstLeader = "1ms s3 time out";
    private const string Crash = "50ms crash s3";

    /// <summary>The five servers, in a ring.</summary>
    private static readonly StageView Servers = StackView.Column(
        StackView.Row(DrawServer("s1", Side.Above)),
        StackView.Row(DrawServer("s5", Side.Above), StackView.Row(), DrawServer("s2", Side.Above)),
        StackView.Row(DrawServer("s4", Side.Below), DrawServer("s3", Side.Below)));

    private ElectionCaptions Captions => field ??= new(Cluster);

    private BallotBoxes Boxes => field ??= new(Cluster);

    /// <summary>Whether three terms in a row were split without the reader's help.</summary>
    private bool IsStuck => Captions.SplitVotes >= 3;

    protected internal override string Title => "Who leads?";

    protected internal override string FreePlayPrompt =>
        "Click a server to crash it, a link to cut it, or a message to catch it. Can the others still find a leader?";

    protected internal override string Introduction =>
        "Five servers have just started, and nobody leads. Each ring shows how long its server will wait for a leader.";

    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("The leader crashes",
            new("Five servers have elected s3.",
                "One server, the **leader**, decides for all. Each election has a number, its **term**. "
                + "A server has one vote per term, and the winner needs three of the five votes: a **majority**.")
            {
                Script = $"seed 4; without RandomizedTimeouts; {FirstLeader}", Until = 45.Milliseconds(),
            },
            new("Nobody wins term 2.",
                "A server that hears from no leader for 150 ms **times out**. It starts the next term, votes for "
                + "itself, and asks the others. But all four did that at once. This is a **split vote**.")
            {
                ButtonLabel =
                    "Crash s3", EquivalentPictureMove = "crash s3", Script = Crash, Until = 210.Milliseconds(),
            },
            new("Nobody ever wins.",
                "After each split vote, all four wait the same 150 ms, so they collide again. A majority is alive "
                + "and connected. Yet the group has no leader, and can do no work.")
            {
                ButtonLabel = "Let them try again", Until = 510.Milliseconds(),
                Guess = new("Each of the four has restarted its wait of 150 ms. When will one of them win?",
                    ["In the next term", "After a few terms", "Never"], "Never"),
            },
            new("Now each waits for a random time.",
                "We start again, and s3 leads. Each server draws its timeout by chance, between 150 and 300 ms. "
                + "Its ring shows how much is left. Every message from the leader restarts the wait.")
            {
                ButtonLabel = "Use random timeouts", Script = $"seed 4; {FirstLeader}", Until = 45.Milliseconds(),
            },
            new("s4 wakes first, and wins.",
                "The others were still waiting, so their votes were free. A split vote can still happen, but then "
                + "everybody draws a new timeout. Chance breaks the tie, and no server has to be special.")
            {
                ButtonLabel =
                    "Crash s3 again", EquivalentPictureMove = "crash s3", Script = Crash, Until = 400.Milliseconds(),
            }),
    ];

    protected internal override Scoreboard Score => new(
        "A majority soon elects a leader, never two in a term.",
        Violation is null && !IsStuck,
        ($"{Boxes.WinnerCount}",
            Boxes.WinnerCount == 1 ? $"winner in term {Boxes.Term}" : $"winners in term {Boxes.Term}"));

    protected internal override StageView Picture =>
        StackView.Row(Servers, Boxes.Draw(IsStuck)) with { TurnsOnPhone = true };

    protected internal override string VisibleMachines => "s1 s5 s2 s4 s3";

    /// <summary>Each of these machines has a link to every other.</summary>
    protected internal override string LinkedGroups => "s1 s2 s3 s4 s5";

    protected internal override TimeSpan VirtualTimePerSecond => 60.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(RaftRules.OneVotePerTerm),
        nameof(RaftRules.RandomizedTimeouts),
        nameof(RaftRules.PersistVote),
        nameof(RaftRules.ResetTimerSparingly));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        Cluster.Servers.Select(server => new ClientOperation(server, "time out", _ =>
        {
            var isLeader = Cluster[server].Role == Role.Leader;
            Cluster[server].StartElection();
            return Task.FromResult(isLeader ? "a leader has no timeout" : "");
        }));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make it impossible to elect anybody", () => Captions.HopelessElections >= 2)
        {
            Hint = "How many votes does a leader need? Do the votes of crashed servers count towards the five?",
            Lesson = "No server can reach a majority, so the group stands still. "
                + "Raft prefers that to split brain: five servers survive two failures, but not three.",
            SolutionScript = """
                seed 4 until 0.8s
                1ms crash s1 — Four servers can still elect a leader.
                2ms crash s2 — So can three.
                3ms crash s3 — But can two?
                """,
        },
        new("make two servers believe that they lead", () => Cluster.Up.Count(IsLeader) > 1)
        {
            Hint = "How does a leader find out that it has been replaced?",
            Lesson =
                "The old leader has not heard of the new term. It does no harm, because it can't reach a majority. "
                + "Reconnect it, and it steps down.",
            SolutionScript = """
                seed 4; 1ms s3 time out
                50ms isolate s3 — To the others, a leader that is cut off looks just like a dead one.
                """,
        },
        new("keep the leader changing, with one cut link", () => Captions.Takeovers >= 3)
        {
            Hint = "Crash nobody, and press no “time out”. Which link's silence makes a server suspicious?",
            Lesson = "Two servers can't hear each other, so each times out while the other leads. Its later term then "
                + "deposes a healthy leader. The paper's §6 has a fix: refuse to vote while you hear a leader.",
            SolutionScript = """
                seed 4 until 1.6s; 1ms s3 time out
                50ms cut s1 s3 — s1 will miss its leader, but can still reach the voters.
                """,
        },
        new("get two leaders into one term", () => Violation?.Property == RaftProperties.ElectionSafety)
        {
            Hint = "A candidate asks for the term after the last one that it knows. What if it has a rival?",
            Lesson =
                "That is split brain. Real Raft lets each server vote once per term, and a leader needs a majority. "
                + "Two majorities always share a server, and that server votes for only one of the two.",
            SolutionScript = """
                seed 4; without OneVotePerTerm
                1ms s1 time out — Let s1 ask for votes in term 1.
                1.1ms s3 time out — Let s3 do the same, before it hears from s1.
                """,
            HowRulePrevents = ExplainRefusal,
        },
    ];

    /// <summary>The election of Figure 2 alone: the additions of §6 and §8 come later.</summary>
    protected override RaftCluster Boot(Schedule schedule, RaftRules rules) => new(
        servers: 5,
        schedule,
        rules.AsInFigure2(),
        new RaftOptions { HeartbeatInterval = 70.Milliseconds() },
        new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) });

    protected internal override string NameOfRule(string rule) => RuleNames.Of(rule);

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        var server = Cluster[process.Self];
        return ReplicationStage.DrawRole(server) with { Hue = Boxes.HueOf(server.Self) };
    }

    /// <summary>An empty label draws a message as a small dot, and null hides it.</summary>
    protected internal override string? LabelOf(Message message) => message switch
    {
        RequestVote => "vote for me?",
        RequestVoteReply reply => reply.VoteGranted ? "yes" : "no",
        AppendEntriesReply reply => reply.Success ? null : $"it is term {reply.Term}",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        // Some records, such as a partition, belong to no machine.
        if (record.Node.Name is null || !Run[record.Node].IsUp) return null;
        Boxes.Observe(Cluster[record.Node]);
        return Captions.Explain(record);
    }

    private static MachineView DrawServer(string name, Side labelSide) => new(name, labelSide) { Size = 54 };

    private static bool IsLeader(RaftServer server) => server.Role == Role.Leader;

    /// <summary>Explains a refusal by a server that has voted for a third server.</summary>
    private string? ExplainRefusal(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: RequestVote request }) return null;
        var voter = Cluster[record.Node];
        if (voter.CurrentTerm != request.Term || voter.VotedFor is not { } vote) return null;
        if (vote == request.CandidateId || vote == voter.Self) return null;
        return $"{voter.Self} says no to {record.Peer}, because it has voted for {vote} in this term. "
            + "Five servers have five votes, and two leaders would need six.";
    }
}
