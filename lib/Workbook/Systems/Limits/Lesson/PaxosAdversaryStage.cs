using Workbook.Draw;
using Workbook.Paxos;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Limits;

/// <summary>The reader delays messages to keep single-decree Paxos from choosing a value.</summary>
public sealed class PaxosAdversaryStage() : AdversaryStage<PaxosCluster, PaxosRules>(PaxosRules.Table)
{
    private const int VisibleAttemptCount = 4;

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
                ButtonLabel = "Hold the messages", EquivalentPictureMove = HoldAll,
                Script = $"51ms {HoldAll}", Until = 175.Milliseconds(),
            },
            new("Now Bob is about to be chosen.",
                "The acceptors have refused number 1. You have delivered all its messages, and both outcomes are "
                + "still possible. This is the position from which you started.")
            {
                ButtonLabel = "Release them", EquivalentPictureMove = ReleaseAll,
                Script = $"176ms {ReleaseAll}", Until = 200.Milliseconds(),
            },
            new("Nothing is ever chosen.",
                "A script repeats your two moves. The proposers wait for random times, but that doesn’t help: the "
                + "script simply waits with them.")
            {
                ButtonLabel =
                    "Let a script go on", EquivalentPictureMove = StartScript, Script = $"201ms {StartScript}",
                Until = 1500.Milliseconds(), MaxPlaybackSeconds = 10,
            },
            new("A value is chosen at once.",
                "One undisturbed attempt is enough. Paxos and Raft are different protocols, but the same trick "
                + "stops both. FLP says that some such trick stops every deterministic protocol that tolerates "
                + "a crash.")
            {
                ButtonLabel = "Stop the script", EquivalentPictureMove = StopScript, Script = $"1501ms {StopScript}",
                Until = 1750.Milliseconds(),
            }),
    ];

    protected internal override Scoreboard Score => CreateScoreboard("At most one value is chosen.", "attempt");

    protected internal override string VisibleMachines => "p1 p2 a1 a2 a3";

    protected internal override string LinkedGroups => "p1 a1, p1 a2, p1 a3, p2 a1, p2 a2, p2 a3";

    protected internal override TimeSpan VirtualTimePerSecond => 60.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        PickRules(nameof(PaxosRules.KeepPromise));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("get Bob chosen", () => IsPlayedByHand && Cluster.Chosen == Bob)
        {
            Hint = "p1 has a head start. Which of its messages must not arrive before p2's?",
            Lesson = "The machines and their wishes were the same, and only the timing has changed the outcome. A "
                + "state from which both outcomes can be reached is called bivalent.",
            SolutionScript = $"""
                seed 1 until 0.3s
                50ms {HoldAll} — These messages would choose Alice.
                """,
            WhyTooLate = () => Disqualification ?? ExplainIfAliceIsChosen(),
        },
        new("get Bob chosen after an acceptor has accepted Alice",
            () => IsPlayedByHand && Cluster.Chosen == Bob && WasAccepted(Alice))
        {
            Hint = "Let only one acceptor accept Alice. Then p2 must not hear from that one.",
            Lesson = "One acceptance decides nothing, so the state was still bivalent. The second one would have "
                + "decided. FLP's adversary looks for exactly that step, and lets something else happen first.",
            SolutionScript = """
                seed 1 until 0.3s
                50ms hold message 2 from p1 to a2 — a1 may accept Alice, but a2 must not.
                51ms hold message 2 from p1 to a3 — Nor must a3.
                180ms hold message 1 from a1 to p2 — This promise would tell p2 of Alice.
                """,
            WhyTooLate = () => Disqualification ?? ExplainIfAliceIsChosen(),
        },
        new("spoil five attempts before a value is chosen", () => IsPlayedByHand && SpoiledRounds.Count >= 5)
        {
            Hint = "Hold each “accept”, and release it when it turns gray. Pause if you need time.",
            Lesson = "You could go on forever. Each failed attempt makes a proposer start another, and that one gives "
                + "you the higher promises that you need.",
            SolutionScript = $"""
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
            WhyTooLate = () => Disqualification ?? ExplainIfAnyValueIsChosen(),
        },
        new("get both values chosen", () => IsPlayedByHand && Violation?.Property == PaxosProperties.Agreement)
        {
            Hint = "Let p2 collect its promises before any acceptor hears of Alice. Then deliver everything.",
            Lesson = "Without the rule, delays alone break safety. With it, the acceptors refuse the late messages, "
                + "and your delay costs only time.",
            SolutionScript = $"""
                seed 1 until 0.3s; without {nameof(PaxosRules.KeepPromise)}
                50ms {HoldAll} — Keep Alice from the acceptors for now.
                176ms {ReleaseAll} — They have told p2 that they know of no value. Now bring them Alice.
                """,
            HowRulePrevents = record => IsLateAccept(record)
                ? $"{record.Node} refuses the late message, because it has promised a higher number."
                : null,
            WhyTooLate = () => Disqualification,
        },
    ];

    private protected override StageView MachinesView { get; } = StackView.Column(
        StackView.Row(DrawMachine("p1", Side.Above), DrawMachine("p2", Side.Above)),
        new GapView(),
        new GapView(),
        StackView.Row(DrawMachine("a1", Side.Below), DrawMachine("a2", Side.Below), DrawMachine("a3", Side.Below)));

    private protected override StageView RoundsView
    {
        get
        {
            var firstIndex = Math.Max(0, _attempts.Count - VisibleAttemptCount);
            return StackView.Row(Enumerable.Range(firstIndex, VisibleAttemptCount).Select(DrawAttempt));
        }
    }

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
        PaxosProposer { LearnedValue: { } value } => new($"learned {value}"),
        PaxosProposer { OwnValue: { } ownValue } proposer =>
            new($"wants {ownValue}", Emphasis.Candidate, HueOf(proposer.ProposalNumber)),
        _ => new(""),
    };

    protected internal override string? LabelOf(Message message) =>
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
        if (Observer.ChosenProposals is [.., var proposal])
            return OnlyFirstTime($"Two of three acceptors have accepted {proposal.Value}: a decision.");

        string? explanation = null;
        foreach (var (number, _) in _attempts)
        {
            if (SpoiledRounds.Contains(number) || CanStillSucceed(number)) continue;
            SpoiledRounds.Add(number);
            explanation = $"Number {number} is spoiled: its messages have arrived, and nothing is chosen.";
        }

        return explanation;
    }

    /// <summary>
    /// Boots proposers whose back-off does not grow, so that the game never slows down.
    /// </summary>
    private protected override PaxosCluster BootCluster(Schedule schedule, PaxosRules rules)
    {
        var headStart = 150.Milliseconds();
        var paxos = new PaxosCluster(
            acceptors: 3, proposers: 2, schedule, rules,
            new PaxosOptions { Timeout = 400.Milliseconds(), BackOff = 2 * headStart, MaxBackoff = 2 * headStart },
            new NetworkOptions { Delay = Delay.Constant(20.Milliseconds()) });
        paxos.Run.View = paxos.Run.View with { Colors = [], ColorBy = message => HueOf(NumberOf(message)) };
        paxos.Run.At(headStart, () => paxos.Invoke<PaxosProposer>("p2", proposer => proposer.Propose(Bob)));
        return paxos.Invoke<PaxosProposer>("p1", proposer => proposer.Propose(Alice));
    }

    private protected override Hue HueOf(HeldMessage sent)
    {
        var number = NumberOf(sent.Message);
        var isOutOfDate = Run[sent.To].Process switch
        {
            PaxosAcceptor acceptor => acceptor.Promised > number,
            PaxosProposer proposer => proposer.ProposalNumber > number,
            _ => true,
        };
        return isOutOfDate || sent.Message is Refused ? Hue.Gray : HueOf(number);
    }

    /// <summary>
    /// The color of a number's proposer: 0 for p1's odd numbers, and 1 for p2's even ones.
    /// </summary>
    private static int HueOf(long number) => (int)((number + 1) % 2);

    private static MachineView DrawMachine(string name, Side labelSide) =>
        new(name, labelSide) { Size = 48, IsQuiet = true };

    private static long NumberOf(Message message) => message switch
    {
        Prepare prepare => prepare.Number,
        Promise promise => promise.Number,
        Accept accept => accept.Proposal.Number,
        Accepted accepted => accepted.Proposal.Number,
        _ => ((Refused)message).Number,
    };

    private bool WasAccepted(string value) =>
        Observer.SentProposals.Any(proposal => proposal.Value == value && Observer.AcceptorsOf(proposal).Count > 0);

    private string? ExplainIfAliceIsChosen() => Cluster.Chosen == Alice ? "Alice is chosen, and that is final." : null;

    private string? ExplainIfAnyValueIsChosen() => Cluster.Chosen is { } value ? $"{value} has been chosen." : null;

    private bool IsLateAccept(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: Accept accept }
        && Run[record.Node].Process is PaxosAcceptor acceptor
        && acceptor.Promised > accept.Proposal.Number;

    /// <summary>
    /// An attempt is over when no message that could still let it succeed is left.
    /// </summary>
    private bool CanStillSucceed(long number) =>
        UndeliveredMessages.Any(message => NumberOf(message) == number && message is Prepare or Promise or Accept);

    private TileView DrawAttempt(int index)
    {
        if (index >= _attempts.Count) return new("") { Note = "not begun", Hue = Hue.Gray, IsHatched = true };
        var number = _attempts[index].Number;
        var tile = new TileView($"no. {number}") { Key = $"try {index}", Hue = HueOf(number) };
        var chosenProposal = Observer.ChosenProposals.FirstOrDefault(proposal => proposal.Number == number);
        if (chosenProposal is not null)
        {
            var firstChoice = Observer.ChosenProposals.First(proposal => proposal.Value == chosenProposal.Value);
            return tile with
            {
                Text = chosenProposal.Value,
                Note = chosenProposal == firstChoice ? "is chosen" : "once more",
                Hue = PaxosGrid.HueOf(chosenProposal.Value),
                Finality = Finality.Final,
                IsRinged = Violation is not null,
            };
        }

        if (SpoiledRounds.Contains(number)) return MarkSpoiled(tile);
        if (Observer.ChosenProposals.Count == 0) return tile with { Note = "open", Finality = Finality.Tentative };
        return tile with { Note = "too late", Hue = Hue.Gray };
    }
}
