using Workbook.Clusters;
using Workbook.Draw;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Limits;

/// <summary>
/// The proof of the CAP theorem (Gilbert and Lynch, Theorem 1), played on the Raft store. A second
/// store runs beside the reader's, with the same seed and all the same moves but c1's writes.
/// </summary>
public sealed class CapStage() : SystemStage<KeyValueCluster, KeyValueRules>(KeyValueRules.Table)
{
    private const string ConfirmGetsRule = nameof(KeyValueRules.ConfirmGets);
    private const string Split = "you split the network";
    private const string Heal = "you heal the network";

    /// <summary>
    /// Longer than an election and a retry take together. A client waits so long only if a fault
    /// lasts.
    /// </summary>
    private static readonly TimeSpan LongWait = 1.Seconds();

    private CapWorld _world = null!;
    private CapWorld _twin = null!;
    private PictureState _drawnState;
    private StageView? _picture;

    protected internal override string Title => "Answer, or wait?";

    protected internal override string FreePlayPrompt =>
        "Split the network or cut single links, and let the clients work. Can every client get a right answer?";

    protected internal override string Introduction =>
        "Three Raft servers store x. World 2 gets all your moves, except that c1 never writes there.";

    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("A read behind the cut",
            new("One store, in two worlds.",
                "Three servers store x = 0. Their leader, s1, answers reads from its own copy. The **two worlds** "
                + "will differ in one thing only: Alice changes x in the first, and not in the second.")
            {
                Script = $"seed 3; without {ConfirmGetsRule}",
            },
            new("s1 and Bob are cut off.",
                "This is a **partition**: all machines run, but no message crosses the sea. The other two servers "
                + "are a majority, so they have elected a new leader. s1 only hears silence.")
            {
                ButtonLabel = "Split the network", EquivalentPictureMove = Split,
                Script = $"1ms {Split}", Until = 400.Milliseconds(),
            },
            new("In world 1, x is now 1.",
                "The new leader has told Alice “done”. The left shores now differ. But compare the right shores: "
                + "s1 has seen exactly the same in both worlds.")
            {
                ButtonLabel = "Let Alice write", EquivalentPictureMove = "c1 put x",
                Script = "410ms c1 put x", Until = 850.Milliseconds(),
            },
            new("Bob reads an old value.",
                "s1 sees the same in both worlds, so it gives the same answer. That answer is right in world 2, "
                + "and wrong in world 1. No cleverer program on s1 could tell the two apart.")
            {
                ButtonLabel = "Let Bob read", EquivalentPictureMove = "c2 get x",
                Script = "860ms c2 get x", Until = 900.Milliseconds(),
                Guess = new(
                    "Bob asks s1 for x, in both worlds. Where does he get the right answer?",
                    ["In both worlds", "Only in world 1", "Only in world 2"], "Only in world 2"),
            },
            new("Now Bob gets no answer at all.",
                "The rule: a leader asks a majority before it answers. Now no answer is wrong, but Bob waits in both "
                + "worlds. A cut-off server can be right, or answer. That is the **CAP theorem**.")
            {
                ButtonLabel = "Try it with a rule",
                Script = $"seed 3; 1ms {Split}; 410ms c1 put x; 860ms c2 get x",
                SkipTo = 850.Milliseconds(),
                Until = 1500.Milliseconds(),
            },
            new("Only the network can end the wait.",
                "Messages cross again, so the two worlds no longer look the same. Bob gets the right answer in each: "
                + "the new x in world 1, and the old x in world 2.")
            {
                ButtonLabel = "Heal the network", EquivalentPictureMove = Heal,
                Script = $"1510ms {Heal}", Until = 1950.Milliseconds(),
            }),
    ];

    protected internal override Scoreboard Score => new(
        "No client reads an old value.",
        Violation is null,
        ($"{Cluster.Clients.Count(_world.IsWaiting)}", "waiting"),
        (Violation is null ? "0" : "1", "wrong"));

    protected internal override StageView Picture => _picture!;

    protected internal override StageView Controls => _world.HasCuts
        ? new ButtonView("Heal the network") { Move = Heal }
        : new ButtonView("Split the network") { Move = Split };

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    protected internal override string VisibleMachines => "c1 c2 s1 s2 s3";

    protected internal override string LinkedGroups => "s1 s2 s3, c1 s2, c1 s3, c2 s1";

    protected internal override TimeSpan VirtualTimePerSecond => 120.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(ConfirmGetsRule);

    protected internal override IEnumerable<ClientOperation> Buttons => _world.Buttons;

    protected internal override IEnumerable<ClientOperation> PictureMoves => _world.Moves;

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a client wait for a second at a live server", () => Cluster.Clients.Any(IsWaitingAtLiveServer))
        {
            Hint = "Crash no server. Which side of a partition has no majority?",
            Lesson = "The client reaches a healthy server, and still gets no answer. So Raft is not available in "
                + "the sense of CAP, even though its majority goes on working.",
            SolutionScript = $"""
                seed 3 until 1.5s
                1ms {Split} — Cut off s1 together with c2.
                10ms c2 get x — c2 can still reach s1. Will an answer come?
                """,
        },
        new("let a read wait, and then return a newer value", HasSlowReadSeenNewerValue)
        {
            Hint = "Begin the read behind the cut. What can happen on the other side while it waits?",
            Lesson = "The read returns a value that was written after it began. That is linearizable, because the two "
                + "requests overlap. The store has paid for the right answer with time.",
            SolutionScript = $"""
                seed 3 until 1.6s
                1ms {Split} — Cut off s1 together with c2.
                10ms c2 get x — This read has to wait.
                20ms c1 put x — The majority will elect a leader, and store the write.
                900ms {Heal} — Now let c2 reach the new leader.
                """,
        },
        new("make both clients wait, with all servers up", () => Cluster.Clients.All(IsWaitingAtLiveServer))
        {
            Hint = "A partition can have more than two sides.",
            Lesson = "No side has a majority, so nobody gets an answer. A store that must be right can't even promise "
                + "to serve one side. A store that may be wrong could serve all three.",
            SolutionScript = $"""
                seed 3 until 1.5s
                1ms {Split} — Cut off s1 together with c2.
                2ms cut s2 s3 — Now split the majority, too.
                10ms c1 put x — c1 still reaches two servers.
                20ms c2 get x — c2 still reaches one.
                """,
        },
        new("make c2 read an old value", () => BreaksWithout(ConfirmGetsRule))
        {
            Hint = "It takes the three moves of the proof. Wait until the write is done before you read.",
            Lesson = "You have played the proof of the CAP theorem: split, write on one side, and read on the other. "
                + "It works against every store that answers on both sides.",
            SolutionScript = $"""
                seed 3 until 1s; without {ConfirmGetsRule}
                1ms {Split} — Cut off s1 together with c2.
                410ms c1 put x — The others have a new leader. Write there.
                860ms c2 get x — The write is done, and s1 has not heard of it.
                """,
            HowRulePrevents = ExplainBlockedRead,
        },
    ];

    protected internal override string NameOfRule(string rule) => "Ask a majority before each read";

    protected override KeyValueCluster Boot(Schedule schedule, KeyValueRules rules)
    {
        _world = new(schedule, rules);
        _twin = new(schedule, rules);
        _world.Run.BeforeFault += RepeatMoveInTwin;
        _world.Run.AfterEach += AdvanceTwinAndRedraw;
        AdvanceTwinAndRedraw();
        return _world.Store;
    }

    protected internal override Violation? Judge() => _world.X.RewordStaleRead(base.Judge());

    protected internal override MachineAppearance AppearanceOf(Process process) =>
        new("", _world.EmphasisOf(process.Self));

    protected internal override string? LabelOf(Message message) => message switch
    {
        KeyValueReply { Err: Err.WrongLeader } => "not me",
        AppendEntriesReply or RequestVoteReply => null,
        _ => RisingValue.LabelOf(message) ?? "",
    };

    protected internal override string? Explain(TraceRecord record) => record switch
    {
        { Event: LinkCut } when _world.IsWitnessAlone && Run[CapWorld.Witness].IsUp =>
            OnlyFirstTime("s1 can no longer reach another server. Nobody tells it so."),
        { Event: NetworkHealed } => "The network is whole again.",
        { Event: LeaderOfTerm } => $"{record.Node} is elected leader by a majority.",
        _ when IsGetAtLoneLeader(record) => DisabledRule == ConfirmGetsRule
            ? $"{record.Node} answers from its own copy, without asking anybody."
            : $"{record.Node} asks the others whether it still leads. No answer can come, so {record.Peer} waits.",
        _ => null,
    };

    private string? ExplainBlockedRead(TraceRecord record)
    {
        if (!IsGetAtLoneLeader(record)) return null;

        var localValue = RisingValue.ParseValue(_world.ValueAt(record.Node));
        if (localValue >= _world.X.HighestWritten) return null;
        return $"{record.Node} has an old x, but it may not answer until it hears from a majority.";
    }

    private bool HasSlowReadSeenNewerValue() =>
        _world.LastRead is { } read && read.Value > read.ValueAtStart && read.Latency > LongWait / 2;

    private bool IsGetAtLoneLeader(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: Get }
        && _world.IsLeader(record.Node) && _world.IsAlone(record.Node);

    private bool IsWaitingAtLiveServer(NodeId client) => _world.WaitTimeOf(client) >= LongWait
        && Cluster.Servers.All(server => Run[server].IsUp)
        && Cluster.Servers.Any(server => Run.Network.Connects(client, server));

    private void RepeatMoveInTwin(PlannedFault move)
    {
        var isWrite = move is PlannedOperation operation && operation.Client == CapWorld.Writer;
        if (!isWrite) _twin.Run.Plan(move);
    }

    /// <summary>Lets the twin catch up, and draws the two worlds if they have changed.</summary>
    private void AdvanceTwinAndRedraw()
    {
        _twin.Run.RunFor(_world.Run.Now - _twin.Run.Now);
        var state = new PictureState(_world.State, _twin.State, _world.WitnessView.DiffersFrom(_twin.WitnessView));
        if (_picture is not null && state == _drawnState) return;

        _drawnState = state;
        _picture = CapStagePicture.Draw(state.World, state.Twin, state.DoViewsDiffer);
    }

    private readonly record struct PictureState(WorldState World, WorldState Twin, bool DoViewsDiffer);
}
