using Workbook.Draw;
using Workbook.Paxos;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Limits;

/// <summary>The reader delays messages to keep single-decree Paxos from choosing a value.</summary>
public sealed class PaxosAdversaryStage() : AdversaryStage<PaxosCluster, PaxosRules>(PaxosRules.Table)
{
    private const int NumbersShown = 4;

    private readonly List<(long Number, NodeId Proposer)> _attempts = [(1, "p1")];

    protected internal override string Title => "Can you stop Paxos?";

    protected internal override string FreePlayPrompt =>
        "You are the network. Hold messages and release them later. How many proposal numbers can you spoil?";

    protected internal override string Introduction =>
        "p1 wants Alice, and p2 will soon want Bob. You may delay any message, but you must deliver each one.";

    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("Alice or Bob, forever",
            new("Alice is about to be chosen.",
                "p1 has its promises, and asks the acceptors to accept Alice. If two of them do, she is chosen. "
                + "Until then, **both outcomes are possible**, because p2 wants Bob.")
            {
                Script = "seed 1", Until = 50.Milliseconds(),
            },
            new("The acceptors promise a higher number.",
                "p2 has asked for promises, and the acceptors must give them. For all they know, p1 has crashed. The "
                + "messages in your hand are now out of date.")
            {
                Button = "Hold the messages", Move = HoldAll, Script = $"51ms {HoldAll}", Until = 175.Milliseconds(),
            },
            new("Now Bob is about to be chosen.",
                "The acceptors have refused number 1. You have delivered all its messages, and both outcomes are "
                + "still possible. This is the position from which you started.")
            {
                Button = "Release them", Move = ReleaseAll, Script = $"176ms {ReleaseAll}", Until = 200.Milliseconds(),
            },
            new("Nothing is ever chosen.",
                "A script repeats your two moves. The proposers wait for random times, but that doesn’t help: the "
                + "script simply waits with them.")
            {
                Button = "Let a script go on", Move = StartScript, Script = $"201ms {StartScript}",
                Until = 1500.Milliseconds(), Seconds = 10,
            },
            new("A value is chosen at once.",
                "One undisturbed attempt is enough. Paxos and Raft are different protocols, but the same trick "
                + "stops both. FLP says that some such trick stops every deterministic protocol that tolerates "
                + "a crash.")
            {
                Button = "Stop the script", Move = StopScript, Script = $"1501ms {StopScript}",
                Until = 1750.Milliseconds(),
            }),
    ];

    protected internal override Scoreboard Score => ScoreOf("At most one value is chosen.", "attempts");

    protected internal override string VisibleMachines => "p1 p2 a1 a2 a3";

    protected internal override string Links => "p1 a1, p1 a2, p1 a3, p2 a1, p2 a2, p2 a3";

    protected internal override TimeSpan Pace => 60.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        Only(nameof(PaxosRules.KeepPromise));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("get Bob chosen", () => IsByHand && Cluster.Chosen == Bob)
        {
            Hint = "p1 has a head start. Which of its messages must not arrive before p2's?",
            Lesson = "The machines and their wishes were the same, and only the timing has changed the outcome. A "
                + "state from which both outcomes can be reached is called bivalent.",
            Solution = $"""
                seed 1 until 0.3s
                50ms {HoldAll} — These messages would choose Alice.
                """,
            Missed = () => Disqualified ?? (Cluster.Chosen == Alice ? "Alice is chosen, and that is final." : null),
        },
        new("get Bob chosen after an acceptor has accepted Alice", () => IsByHand && Cluster.Chosen == Bob
            && Observer.Proposed.Any(proposal => proposal.Value == Alice && Observer.AcceptorsOf(proposal).Count > 0))
        {
            Hint = "Let only one acceptor accept Alice. Then p2 must not hear from that one.",
            Lesson = "One acceptance decides nothing, so the state was still bivalent. The second one would have "
                + "decided. FLP's adversary looks for exactly that step, and lets something else happen first.",
            Solution = """
                seed 1 until 0.3s
                50ms hold message 2 from p1 to a2 — a1 may accept Alice, but a2 must not.
                51ms hold message 2 from p1 to a3 — Nor must a3.
                180ms hold message 1 from a1 to p2 — This promise would tell p2 of Alice.
                """,
            Missed = () => Disqualified ?? (Cluster.Chosen == Alice ? "Alice is chosen, and that is final." : null),
        },
        new("spoil five attempts before a value is chosen", () => IsByHand && Spoiled.Count >= 5)
        {
            Hint = "Hold each “accept”, and release it when it turns gray. Pause if you need time.",
            Lesson = "You could go on forever. Each failed attempt makes a proposer start another, and that one gives "
                + "you the higher promises that you need.",
            Solution = $"""
                seed 1 until 1.5s
                50ms {HoldAll} — These messages would choose Alice.
                175ms {ReleaseAll} — The acceptors have promised number 2, so they will refuse.
                200ms {HoldAll} — These would choose Bob.
                497ms {ReleaseAll} — They have turned gray.
                522ms {HoldAll} — Hold the third attempt.
                782ms {ReleaseAll} — Release it.
                807ms {HoldAll} — Hold the fourth.
                1069ms {ReleaseAll} — Release it.
                1094ms {HoldAll} — Hold the fifth.
                1431ms {ReleaseAll} — Release it.
                """,
            Missed = () => Disqualified ?? (Cluster.Chosen is { } value ? $"{value} has been chosen." : null),
        },
        new("get both values chosen", () => IsByHand && Broken?.Property == PaxosProperties.Agreement)
        {
            Hint = "Let p2 collect its promises before any acceptor hears of Alice. Then deliver everything.",
            Lesson = "Without the rule, delays alone break safety. With it, the acceptors refuse the late messages, "
                + "and your delay costs only time.",
            Solution = $"""
                seed 1 until 0.3s; without {nameof(PaxosRules.KeepPromise)}
                50ms {HoldAll} — Keep Alice from the acceptors for now.
                176ms {ReleaseAll} — They have told p2 that they know of no value. Now bring them Alice.
                """,
            Stopped = record => IsLateAccept(record)
                ? $"{record.Node} refuses the late message, because it has promised a higher number."
                : null,
            Missed = () => Disqualified,
        },
    ];

    private protected override StageView Places { get; } = StackView.Column(
        StackView.Row(Machine("p1", Side.Above), Machine("p2", Side.Above)),
        new GapView(),
        new GapView(),
        StackView.Row(Machine("a1", Side.Below), Machine("a2", Side.Below), Machine("a3", Side.Below)));

    private protected override StageView Rounds => StackView.Row(
        Enumerable.Range(Math.Max(0, _attempts.Count - NumbersShown), NumbersShown).Select(Try));

    private protected override (Func<HeldMessage, bool>, string) Strategy => (
        Strategies.AgainstPaxos(Cluster),
        "The script holds each “accept” until its acceptor has promised a higher number.");

    private static string Alice => PaxosCluster.DefaultValues[0];

    private static string Bob => PaxosCluster.DefaultValues[1];

    private PaxosObserver Observer => Cluster.Observer;

    protected internal override string NameOfRule(string rule) => "An acceptor keeps its promise";

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        PaxosAcceptor { Accepted: { } accepted } =>
            new($"has {accepted.Value}", Emphasis.Active, HueOf(accepted.Number)),
        PaxosAcceptor { Promised: > 0 } acceptor => new($"promised {acceptor.Promised}"),
        PaxosProposer { Learned: { } value } => new($"learned {value}"),
        PaxosProposer { OwnValue: { } wish } proposer =>
            new($"wants {wish}", Emphasis.Candidate, HueOf(proposer.Number)),
        _ => new(""),
    };

    protected internal override string? Label(Message message) =>
        $"{message.GetType().Name.ToLowerInvariant()} {NumberOf(message)}";

    protected internal override string? Explain(TraceRecord record)
    {
        if (record is { Kind: TraceKind.Sent, Message: Prepare prepare }
            && !_attempts.Contains((prepare.Number, record.Node)))
        {
            _attempts.Add((prepare.Number, record.Node));
            return $"{record.Node} knows of no chosen value, so it tries number {prepare.Number}.";
        }

        if (record.Kind != TraceKind.Delivered) return null;
        if (Observer.Chosen is [.., var chosen])
            return Once($"Two of three acceptors have accepted {chosen.Value}: a decision.");
        var spoiled = _attempts.Where(IsSpoiled).Select(attempt => attempt.Number).Where(Spoiled.Add).ToList();
        return spoiled is [.., var last]
            ? $"Number {last} is spoiled: its messages have arrived, and nothing is chosen."
            : null;
    }

    /// <summary>The waits do not grow, so the game keeps its speed.</summary>
    private protected override PaxosCluster Begin(Schedule schedule, PaxosRules rules)
    {
        var wait = 150.Milliseconds();
        var paxos = new PaxosCluster(
            3, 2, schedule, rules,
            new PaxosOptions { Timeout = 400.Milliseconds(), BackOff = 2 * wait, MaxBackoff = 2 * wait },
            new NetworkOptions { Delay = Delay.Constant(20.Milliseconds()) });
        paxos.Run.View = paxos.Run.View with { Colors = [], ColorBy = message => HueOf(NumberOf(message)) };
        paxos.Run.At(wait, () => paxos.Invoke<PaxosProposer>("p2", proposer => proposer.Propose(Bob)));
        return paxos.Invoke<PaxosProposer>("p1", proposer => proposer.Propose(Alice));
    }

    private protected override Hue HueOf(HeldMessage sent)
    {
        var number = NumberOf(sent.Message);
        var receiver = Run[sent.To].Process;
        var isOutOfDate = receiver is PaxosAcceptor acceptor ? acceptor.Promised > number
            : receiver is not PaxosProposer proposer || proposer.Number > number;
        return isOutOfDate || sent.Message is Refused ? Hue.Gray : HueOf(number);
    }

    /// <summary>p1 has the odd numbers, and p2 the even ones.</summary>
    private static int HueOf(long number) => (int)((number + 1) % 2);

    private static MachineView Machine(string name, Side words) => new(name, words) { Size = 48, IsQuiet = true };

    private static long NumberOf(Message message) => message switch
    {
        Prepare prepare => prepare.Number,
        Promise promise => promise.Number,
        Accept accept => accept.Proposal.Number,
        Accepted accepted => accepted.Proposal.Number,
        _ => ((Refused)message).Number,
    };

    private bool IsLateAccept(TraceRecord record) => record is { Kind: TraceKind.Delivered, Message: Accept accept }
        && Run[record.Node].Process is PaxosAcceptor acceptor && acceptor.Promised > accept.Proposal.Number;

    /// <summary>
    /// An attempt is over when no message that could still let it succeed is left.
    /// </summary>
    private bool IsSpoiled((long Number, NodeId Proposer) attempt) =>
        !Outstanding.Any(message => NumberOf(message) == attempt.Number && message is Prepare or Promise or Accept);

    private TileView Try(int place)
    {
        if (place >= _attempts.Count) return new("") { Note = "not begun", Hue = Hue.Gray, IsHatched = true };
        var number = _attempts[place].Number;
        var tile = new TileView($"no. {number}") { Key = $"try {place}", Hue = HueOf(number) };
        if (Observer.Chosen.FirstOrDefault(chosen => chosen.Number == number) is { } won)
        {
            var note = won == Observer.Chosen.First(first => first.Value == won.Value) ? "is chosen" : "once more";
            tile = tile with { Text = won.Value, Note = note, Hue = PaxosGrid.HueOf(won.Value) };
            return tile with { Finality = Finality.Final, IsRinged = Broken is not null };
        }

        return Spoiled.Contains(number) ? AsSpoiled(tile)
            : Observer.Chosen is [] ? tile with { Note = "open", Finality = Finality.Tentative }
            : tile with { Note = "too late", Hue = Hue.Gray };
    }
}
