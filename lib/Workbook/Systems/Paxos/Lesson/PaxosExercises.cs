using Workbook.Check;
using Workbook.Clusters;
using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// Checks the exercises on Paxos. Each check says what is wrong, not just that something is.
/// </summary>
public static class PaxosExercises
{
    /// <summary>In the example of §3, the first slot above all that are in use.</summary>
    private const int FirstFreeSlot = 141;

    /// <summary>
    /// Two attempts whose majorities share a2. Some order of their messages goes wrong if a2
    /// forgets its promise, or its accepted proposal.
    /// </summary>
    private static readonly Attempt[] RivalAttempts = [new("Alice", "a1 a2", "a1 a2"), new("Bob", "a2 a3", "a2 a3")];

    /// <summary>
    /// Sequences of requests for one acceptor. They find three mistakes that need a third proposal
    /// number, which <see cref="RivalAttempts"/> lacks: an older proposal replaces a newer one, a
    /// promise gets lower, or a second acceptance is refused or forgotten.
    /// </summary>
    private static readonly Message[][] LongerRuns =
    [
        [new Accept(new(2, "Bob")), new Accept(new(1, "Alice")), new Prepare(3)],
        [new Prepare(3), new Prepare(1), new Accept(new(2, "Bob"))],
        [
            new Prepare(1), new Accept(new(1, "Alice")), new Prepare(2), new Accept(new(2, "Bob")),
            new Prepare(3), new Prepare(4),
        ],
    ];

    /// <summary>
    /// Test yourself: a run in which two acceptors hold Alice, and yet Bob is chosen.
    /// </summary>
    public static ExerciseResult CheckMajorityLoses(PaxosScript script)
    {
        if (script.Rules != PaxosRules.All) return ExerciseResult.NotYet("Leave all rules on: Paxos allows this run.");

        var hasMajorityHeldAlice = script.ValuesHeldByMajority.Contains("Alice");
        return (hasMajorityHeldAlice, script.Cluster.Chosen) switch
        {
            (true, "Bob") => ExerciseResult.Right(
                "Two acceptors held Alice, but under different numbers, so Alice was never chosen."),
            (_, "Alice") => ExerciseResult.NotYet(
                "Two acceptors have accepted Alice under one number, which is final. Give each of them its own number."),
            (true, _) => ExerciseResult.NotYet(
                "Two acceptors have held Alice. Now let a proposer ask a majority in which Bob has the highest number."),
            (_, "Bob") => ExerciseResult.NotYet("Bob is chosen too early. First let two acceptors hold Alice."),
            _ => ExerciseResult.NotYet(
                "No two acceptors hold Alice yet. Let one acceptor accept Bob before a second one accepts Alice."),
        };
    }

    /// <summary>
    /// Exercise 1: an acceptor that survives crashes. It restarts after every message, in every
    /// order of a small run.
    /// </summary>
    public static ExerciseResult CheckAcceptor(Func<Process> acceptor)
    {
        var withoutRestarts = new CustomPaxos(acceptor, CreateProposer);
        var withRestarts = new CustomPaxos(acceptor, CreateProposer) { RestartsAcceptors = true };
        return FindFailingOrder(withoutRestarts, "Even without a crash, a run goes wrong.")
            ?? FindFailingOrder(withRestarts, "A run goes wrong when the acceptors restart after each message.")
            ?? FindMistakeInLongerRuns(acceptor)
            ?? ExerciseResult.Right("Your acceptor restarted after every message, and kept its word in every order.");
    }

    /// <summary>
    /// Exercise 2: the example of §3. A new leader knows slots 1 to 134, 138 and 139. The promises
    /// report A under number 4 and B under number 2 for slot 135, and C for slot 140. A client's
    /// command D is waiting.
    /// </summary>
    /// <param name="proposals">
    /// Each proposal as a slot and a command: <c>135 A, 136 no-op</c>.
    /// </param>
    public static ExerciseResult CheckNewLeader(string proposals)
    {
        var commandBySlot = new Dictionary<int, string>();
        foreach (var part in proposals.Split(',', StringSplitOptions.TrimEntries).Where(part => part != ""))
        {
            if (!TryParseProposal(part, out var slot, out var command) || commandBySlot.ContainsKey(slot))
            {
                return ExerciseResult.NotYet(
                    $"Write “{part}” as a slot and a command, such as “135 A”, and name each slot once.");
            }

            commandBySlot[slot] = command;
        }

        // The paper fills both gaps with no-ops, but it says that a waiting command would do, too.
        int[] gaps = [136, 137];
        var slotOfD = gaps.FirstOrDefault(gap => commandBySlot.GetValueOrDefault(gap) == "D", FirstFreeSlot);
        List<(int Slot, string Command, string Hint)> expectedProposals =
        [
            (135, "A", "Slot 135 is an ordinary instance of Paxos. Which of its two reports may be chosen already?"),
            (140, "C", "One promise reports a proposal for slot 140, so that command may be chosen already."),
            (136, "NOOP", "Slot 138 has to wait for slot 136. Which command can fill that gap, and changes nothing?"),
            (137, "NOOP", "Slot 137 is a gap, too."),
        ];
        expectedProposals.RemoveAll(proposal => proposal.Slot == slotOfD);
        expectedProposals.Add(
            (slotOfD, "D", "The paper gives a new command the first slot above all that are in use."));

        foreach (var (slot, command, hint) in expectedProposals)
        {
            if (commandBySlot.GetValueOrDefault(slot) != command) return ExerciseResult.NotYet(hint);
        }

        var extraSlots = commandBySlot.Keys.Except(expectedProposals.Select(proposal => proposal.Slot)).ToList();
        if (extraSlots.Count > 0)
        {
            return ExerciseResult.NotYet(
                $"Slot {extraSlots[0]} needs no proposal: its command is known, or there is none for it yet.");
        }

        return ExerciseResult.Right(slotOfD == FirstFreeSlot
            ? "The leader finishes 135 and 140, fills the two gaps, and goes on at 141."
            : "A waiting command may fill a gap. The paper takes no-ops for both gaps, and gives D slot 141.");
    }

    /// <summary>Reads <c>136 no-op</c> as the slot 136 and the command <c>NOOP</c>.</summary>
    private static bool TryParseProposal(string text, out int slot, out string command)
    {
        slot = 0;
        command = "";
        var words = text.Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries);
        if (words.Length != 2) return false;

        command = words[1].Replace("-", "").ToUpperInvariant();
        return int.TryParse(words[0], out slot);
    }

    private static Process CreateProposer(long number, string ownValue, Action<string> learn) =>
        new SingleAttemptProposer(number, ownValue, learn);

    private static ExerciseResult? FindFailingOrder(CustomPaxos paxos, string preamble) =>
        paxos.TryEveryOrder(RivalAttempts).Exploration switch
        {
            { Counterexample: { } run } => ExerciseResult.NotYet($"{preamble} {run.Message}"),
            { Verdict: Verdict.Yes, IsCutOff: false } => null,
            _ => ExerciseResult.NotYet(
                "Some runs can't be followed to their end. Send one answer per message, and no more."),
        };

    private static ExerciseResult? FindMistakeInLongerRuns(Func<Process> acceptor)
    {
        foreach (var requests in LongerRuns)
        {
            if (FindMistake(acceptor, requests) is { } mistake) return ExerciseResult.NotYet(mistake);
        }

        return null;
    }

    /// <summary>Sends requests to one acceptor, and restarts it after each.</summary>
    private static string? FindMistake(Func<Process> acceptor, Message[] requests)
    {
        var run = new Simulation(seed: 1);
        List<(Message Request, List<Message> Answers)> steps = [];
        run.Network.Sending += delivery =>
        {
            if (delivery.From.Id == "a1" && steps.Count > 0) steps[^1].Answers.Add(delivery.Message);
        };

        var played = ScenarioRun.Play(run, _ =>
        {
            run.Add("a1", acceptor);
            run.Add("p1", () => new ManualSender());
            foreach (var request in requests)
            {
                steps.Add((request, []));
                run.Call("p1", "a1", request);
                run.Crash("a1").Restart("a1");
            }
        });
        return played.Message ?? FindWrongAnswer(steps);
    }

    /// <summary>Describes an acceptor's first wrong or missing answer; null if none.</summary>
    private static string? FindWrongAnswer(List<(Message Request, List<Message> Answers)> steps)
    {
        var promised = 0L;
        Proposal? accepted = null;
        foreach (var (request, answers) in steps)
        {
            var promise = answers.OfType<Promise>().FirstOrDefault();
            var isAccepted = answers.OfType<Accepted>().Any();
            switch (request)
            {
                case Prepare(var number) when number > promised && promise?.Number != number:
                    return $"Your acceptor does not promise number {number}, although it has seen no higher one.";
                case Prepare(var number) when promise is not null && promise.Accepted != accepted:
                    return $"Your acceptor has accepted {DescribeProposal(accepted)}, "
                        + $"but its promise for number {number} reports {DescribeProposal(promise.Accepted)}. "
                        + "It must report its highest proposal.";
                case Prepare(var number):
                    promised = Math.Max(promised, number);
                    break;
                case Accept(var proposal) when isAccepted && proposal.Number < promised:
                    return $"Your acceptor promises number {promised}, and later accepts proposal {proposal.Number}. "
                        + "A promise must never get lower.";
                case Accept(var proposal) when isAccepted:
                    if (accepted is null || proposal.Number > accepted.Number) accepted = proposal;
                    break;
                case Accept(var proposal) when proposal.Number == promised:
                    return $"Your acceptor promises number {promised}, and then refuses that very proposal. "
                        + "It must be able to vote again, even for another value.";
            }
        }

        return null;

        static string DescribeProposal(Proposal? proposal) => proposal is null ? "nothing" : $"“{proposal}”";
    }

    /// <summary>A machine from which messages are sent by hand.</summary>
    private sealed class ManualSender : ScriptedProcess<ManualSender>;

    /// <summary>A proposer without timers, so that its runs have few orders.</summary>
    private sealed class SingleAttemptProposer(long number, string ownValue, Action<string> learn) : Process
    {
        private const int Majority = 2;

        private readonly Dictionary<NodeId, Proposal?> _reportByAcceptor = [];
        private readonly HashSet<NodeId> _acceptances = [];

        private Proposal? HighestReport => _reportByAcceptor.Values.MaxBy(report => report?.Number);

        private string SafeValue => HighestReport?.Value ?? ownValue;

        protected override void Start() => Send(CustomPaxos.Acceptors, new Prepare(number));

        protected override void Receive(Message message, Sender from)
        {
            if (message is Promise promise) OnPromise(promise, from);
            if (message is Accepted accepted) OnAccepted(accepted, from);
        }

        private void OnPromise(Promise promise, NodeId acceptor)
        {
            var isNew = _reportByAcceptor.TryAdd(acceptor, promise.Accepted);
            if (isNew && _reportByAcceptor.Count == Majority)
                Send(CustomPaxos.Acceptors, new Accept(new(number, SafeValue)));
        }

        private void OnAccepted(Accepted accepted, NodeId acceptor)
        {
            var isNew = _acceptances.Add(acceptor);
            if (isNew && _acceptances.Count == Majority) learn(accepted.Proposal.Value);
        }
    }
}
