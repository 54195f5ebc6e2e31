using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Paxos;

/// <summary>
/// The stage of Paxos: Alice and Bob want the last seat, and three acceptors decide.
/// </summary>
public sealed class PaxosStage() : SystemStage<PaxosCluster, PaxosRules>(PaxosRules.Table)
{
    private const int RequiredRefusalCount = 4;
    private const int Majority = 2;

    private readonly HashSet<(long Number, NodeId Acceptor)> _refusals = [];
    private readonly Dictionary<NodeId, long> _promisedAtRestart = [];
    private readonly HashSet<Proposal> _announcedChoices = [];
    private PaxosGrid _grid = null!;

    protected internal override string Title => "Who gets the last seat?";

    protected internal override string FreePlayPrompt =>
        "Book the seat for Alice or Bob. Click a message to hold or lose it, a link to cut it, or a machine to crash it.";

    protected internal override string Introduction =>
        "p1 books for Alice, and p2 for Bob. The seat is sold once two of the three acceptors accept one proposal.";

    protected internal override IEnumerable<StageScenario> Scenarios => PaxosStageScenarios.All;

    protected internal override Scoreboard Score =>
        new("The seat is sold only once.", Violation is null, DescribeWhoKnows(), ($"{ChosenValueCount}", "chosen"));

    protected internal override StageView Picture => StackView.Row(ProposerColumn, Grid);

    protected internal override string VisibleMachines => "p1 p2 a1 a2 a3";

    protected internal override string LinkedGroups => "p1 a1, p1 a2, p1 a3, p2 a1, p2 a2, p2 a3";

    protected internal override TimeSpan VirtualTimePerSecond => 30.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(PaxosRules.AdoptAcceptedValue),
        nameof(PaxosRules.KeepPromise),
        nameof(PaxosRules.RaisePromiseOnAccept),
        nameof(PaxosRules.PersistPromise),
        nameof(PaxosRules.PersistAccepted));

    /// <summary>
    /// Booking counts as a read, because proposing is the only way to learn the chosen value.
    /// </summary>
    protected internal override IEnumerable<ClientOperation> Buttons =>
        Cluster.Proposers.Select(name => new ClientOperation(name, "book", BookSeat) { IsRead = true });

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("get a value chosen that no proposer knows", () => Observer.ChosenProposals.Count > 0 && !CanAnybodyLearn())
        {
            Hint = "A value is chosen as soon as two acceptors accept it. Who has to be alive for that?",
            Lesson = "The seat is sold, and no machine knows it: each acceptor sees only its own cell. The next "
                + "proposer will hear of the value in phase 1, and finish the job.",
            SolutionScript = """
                seed 1
                1ms p1 book — p1 collects promises, and then sends its proposal.
                25ms crash p1 — The proposal is on its way, and no longer needs p1.
                """,
            WhyTooLate = () =>
                InformedProposers.Any() ? "A proposer has heard from a majority, and knows the value." : null,
        },
        new("let an acceptor accept Alice, and Bob still win", () => Cluster.Chosen == "Bob" && WasAccepted("Alice"))
        {
            Hint = "Only one acceptor may accept Alice. And p2 must not hear from that one.",
            Lesson = "Accepted is not chosen. p2's majority had accepted nothing, and had promised to refuse number 1. "
                + "So Alice could never be chosen under that number, and p2 was free.",
            SolutionScript = """
                seed 1
                1ms p1 book — p1 collects promises for number 1.
                15ms cut p1 a2 — The promises are on their way, but the proposal won't reach a2.
                16ms cut p1 a3 — Nor will it reach a3.
                35ms crash a1 — Only a1 has accepted Alice, and now it can't report that.
                36ms p2 book — a2 and a3 know nothing of Alice.
                """,
            WhyTooLate = () => Cluster.Chosen is { } value ? $"{value} is chosen, and that is final." : null,
        },
        new($"keep a duel going until {RequiredRefusalCount} proposals have failed",
            () => ChosenValueCount == 0 && RefusedProposalCount >= RequiredRefusalCount)
        {
            Hint = "Let each proposer book again just before the other's proposal leaves. Pause to get the time right.",
            Lesson = "This is a livelock: nothing fails, everybody works, and nothing is decided. Paxos stays safe, "
                + "but only luck or a single leader ends the duel. Real proposers wait for a random time.",
            SolutionScript = """
                seed 1 until 0.08s
                1ms p1 book — p1 prepares number 1.
                13ms p2 book — Number 2 will reach the acceptors before proposal 1.
                25ms p1 book — Number 3 will come before proposal 2.
                37ms p2 book — Number 4 will come before proposal 3.
                49ms p1 book — And number 5 will come before proposal 4.
                """,
            WhyTooLate = () => Cluster.Chosen is { } value ? $"{value} is chosen, so the duel is over." : null,
        },
        new("sell the seat twice with a restart", () => BreaksWithout(nameof(PaxosRules.PersistPromise)))
        {
            Hint = "Only a2 is in both majorities. Let it promise number 2, and forget that before proposal 1 arrives.",
            Lesson = "p2 relied on a2's promise to refuse number 1. A promise must outlast a crash, so a real acceptor "
                + "writes it to the disk before it answers.",
            SolutionScript = """
                seed 1; without PersistPromise; 0ms cut p1 a3; 0ms cut p2 a1
                1ms p1 book — a1 and a2 will promise number 1.
                13ms p2 book — a2 and a3 will promise number 2.
                25ms crash a2 — a2 has promised number 2, but only in its memory.
                27ms restart a2 — It is back before proposal 1 arrives.
                """,
            HowRulePrevents = ExplainRefusalAfterRestart,
        },
    ];

    private static StackView ProposerColumn => StackView.Column(
        new TextView(""),
        new MachineView("p1", Side.Above) { IsQuiet = true },
        new MachineView("p2") { IsQuiet = true },
        new TextView(""));

    private RowsView Grid => _grid.ToView() with { HasLinks = true, Weight = 4.2 };

    private PaxosObserver Observer => Cluster.Observer;

    private int ChosenValueCount => Observer.ChosenProposals.DistinctBy(chosen => chosen.Value).Count();

    private IEnumerable<PaxosProposer> InformedProposers =>
        Run.Nodes.Select(node => node.Process).OfType<PaxosProposer>()
            .Where(proposer => proposer.LearnedValue is not null);

    private int RefusedProposalCount => Observer.SentProposals.Count(IsRefusedByMajority);

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name.StartsWith('p') ? Shape.Person : Shape.Server;

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(PaxosRules.AdoptAcceptedValue) => "Propose the value that an acceptor reports",
        nameof(PaxosRules.KeepPromise) => "Refuse numbers below the promise",
        nameof(PaxosRules.RaisePromiseOnAccept) => "Accepting a number also promises it",
        nameof(PaxosRules.PersistPromise) => "Write the promise to disk",
        _ => "Write the accepted proposal to disk",
    };

    protected override PaxosCluster Boot(Schedule schedule, PaxosRules rules)
    {
        var options = new PaxosOptions
        {
            Timeout = 5 * VirtualTimePerSecond,
            BackOff = 4 * VirtualTimePerSecond,
            MaxBackoff = 8 * VirtualTimePerSecond,
        };
        var network = new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()) };
        var paxos = new PaxosCluster(acceptors: 3, proposers: 2, schedule, rules, options, network);
        _grid = new(paxos);
        return paxos;
    }

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        PaxosAcceptor { Promised: 0 } => new("no promise"),
        PaxosAcceptor acceptor => new($"promise {acceptor.Promised}"),
        PaxosProposer { LearnedValue: { } value } => new($"sold to {value}"),
        PaxosProposer { IsBackingOff: true } => new("will try again"),
        PaxosProposer { Proposal.Value: var value } =>
            new($"proposes {value}", Emphasis.Active, PaxosGrid.HueOf(value)),
        PaxosProposer { ProposalNumber: > 0, OwnValue: { } ownValue } proposer =>
            new($"prepares {proposer.ProposalNumber}", Emphasis.Active, PaxosGrid.HueOf(ownValue)),
        _ => new($"wants {OwnValueOf(process.Self)}"),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        Promise { Accepted: { } report } => $"yes; has {report.Value}",
        Accept accept => $"{accept.Proposal}?",
        Promise or Accepted => "yes",
        Refused => "no",
        _ => base.LabelOf(message),
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (record is { Kind: TraceKind.Sent, Message: Refused refusal }) _refusals.Add((refusal.Number, record.Node));
        if (record.Event is NodeRestarted && Run[record.Node].Process is PaxosAcceptor restarted)
            _promisedAtRestart[record.Node] = restarted.Promised;

        if (record.Event is ValueLearned learned)
            return $"{record.Node} has heard from a majority, so it knows that the seat goes to {learned.Value}.";
        if (record.Kind != TraceKind.Sent) return null;

        // A request goes to all acceptors, but it needs only one sentence.
        var isFirstCopy = record.Peer == "a1";
        return record.Message switch
        {
            Prepare prepare when isFirstCopy =>
                $"{record.Node} prepares number {prepare.Number}: "
                + "“Refuse lower numbers, and report what you have accepted.”",
            Promise { Accepted: { } report } promise =>
                $"{record.Node} promises number {promise.Number}, "
                + $"and reports {report.Value} from number {report.Number}.",
            Promise promise => $"{record.Node} promises number {promise.Number}, and has nothing to report.",
            Accept accept when isFirstCopy => ExplainProposal(record.Node, accept.Proposal),
            Accepted accepted => ExplainAcceptance(record.Node, accepted.Proposal),
            Refused refused =>
                $"{record.Node} refuses number {refused.Number}, because it has promised number {refused.Promised}.",
            _ => null,
        };
    }

    private static string OwnValueOf(NodeId proposer) => proposer == "p1" ? "Alice" : "Bob";

    private Task<string> BookSeat(Process process)
    {
        var proposer = (PaxosProposer)process;
        if (proposer.LearnedValue is { } value)
            Say($"{proposer.Self} already knows that the seat is sold to {value}. Press “Start over” for a new seat.");
        return proposer.Propose(OwnValueOf(proposer.Self));
    }

    private (string Subject, string Verb) DescribeWhoKnows() => InformedProposers.ToList() switch
    {
        [] => ("nobody", "knows"),
        [var proposer] => (proposer.Self.Name, "knows"),
        _ => ("both", "know"),
    };

    private static string ExplainProposal(NodeId proposer, Proposal proposal)
    {
        var (number, value) = proposal;
        var ownValue = OwnValueOf(proposer);
        return value == ownValue
            ? $"{proposer} has a majority of promises, and proposes {value} under number {number}."
            : $"{value} may be chosen already, so {proposer} gives up {ownValue} and proposes {value}.";
    }

    private string ExplainAcceptance(NodeId acceptor, Proposal proposal)
    {
        var sentence = $"{acceptor} accepts {proposal.Value} under number {proposal.Number}.";
        if (!Observer.ChosenProposals.Contains(proposal) || _announcedChoices.Contains(proposal)) return sentence;

        _announcedChoices.Add(proposal);
        return $"{sentence} That makes a majority, so {proposal.Value} is chosen.";
    }

    private string? ExplainRefusalAfterRestart(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Sent, Message: Refused refused }) return null;
        if (refused.Promised != _promisedAtRestart.GetValueOrDefault(record.Node)) return null;
        return $"{record.Node} has read its promise from the disk, and refuses number {refused.Number}.";
    }

    private bool IsRefusedByMajority(Proposal proposal) =>
        Cluster.Acceptors.Count(acceptor => _refusals.Contains((proposal.Number, acceptor))) >= Majority;

    private bool WasAccepted(string value) =>
        Observer.SentProposals.Any(proposal => proposal.Value == value && Observer.AcceptorsOf(proposal).Count > 0);

    /// <summary>
    /// Whether a proposer knows the value, or still waits for the answers that tell it.
    /// </summary>
    private bool CanAnybodyLearn() => InformedProposers.Any() || Run.Nodes.Any(IsAboutToLearn);

    private bool IsAboutToLearn(Node node) =>
        node.Process is PaxosProposer { IsBackingOff: false } proposer
            && Observer.ChosenProposals.Contains(proposer.Proposal);
}
