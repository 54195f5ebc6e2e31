using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// Runs of single-decree Paxos. Each short one goes wrong without one rule, and <see cref="Hard"/>
/// mixes all kinds of faults. In a script, <c>Prepare</c> names a proposer and <c>Accept</c> a
/// proposal number, followed by the acceptors that the message reaches. p1 wants Alice and has the
/// odd numbers, and p2 wants Bob and has the even ones.
/// </summary>
public static class PaxosScenarios
{
    /// <summary>Alice is chosen, and then p2 asks another majority.</summary>
    public static ScenarioRun SecondProposer(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Accept(1, "a1", "a2")
            .Prepare("p2", "a2", "a3").Accept(2, "a2", "a3").Verdict();

    /// <summary>A proposer hears of two proposals, of which the higher one is chosen.</summary>
    public static ScenarioRun TwoReports(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Accept(1, "a1")
            .Prepare("p2", "a2", "a3").Accept(2, "a2", "a3")
            .Prepare("p1", "a1", "a2").Accept(3, "a1", "a2").Verdict();

    /// <summary>Both proposers finish phase 1 before either begins phase 2.</summary>
    public static ScenarioRun Overtaken(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Prepare("p2", "a2", "a3")
            .Accept(1, "a1", "a2").Accept(2, "a2", "a3").Verdict();

    /// <summary>
    /// a1 accepts proposal 2 without having seen its Prepare. Then proposal 1 comes.
    /// </summary>
    public static ScenarioRun MissedPrepare(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Prepare("p2", "a2", "a3")
            .Accept(2, "a1", "a3").Accept(1, "a1")
            .Prepare("p1", "a1", "a2").Accept(3, "a1", "a2").Verdict();

    /// <summary>The acceptor that both majorities share restarts after its promise.</summary>
    public static ScenarioRun RestartAfterPromise(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Prepare("p2", "a2", "a3").Restart("a2")
            .Accept(1, "a1", "a2").Accept(2, "a2", "a3").Verdict();

    /// <summary>The acceptor that both majorities share restarts after its acceptance.</summary>
    public static ScenarioRun RestartAfterAccept(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Accept(1, "a1", "a2").Restart("a2")
            .Prepare("p2", "a2", "a3").Accept(2, "a2", "a3").Verdict();

    /// <summary>A majority holds Alice under two different numbers, and Bob still wins.</summary>
    public static ScenarioRun MixedMajority(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Accept(1, "a1")
            .Prepare("p2", "a2", "a3").Accept(2, "a2")
            .Prepare("p1", "a1", "a3").Accept(3, "a3")
            .Prepare("p2", "a1", "a2").Accept(4, "a1", "a2").Verdict();

    /// <summary>Three attempts reach one acceptor each, which chooses nothing yet.</summary>
    public static ScenarioRun ScatteredAttempts(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Accept(1, "a1")
            .Prepare("p1", "a1", "a2").Accept(3, "a2")
            .Prepare("p1", "a1", "a2").Accept(5, "a3").Accept(5, "a1").Verdict();

    /// <summary>The promises for number 1 arrive when their proposer has moved on to 3.</summary>
    public static ScenarioRun LatePromises(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .BeginAttempt("p1").DeliverPrepare("p1", "a1", "a2")
            .Prepare("p2", "a2", "a3").Accept(2, "a2", "a3")
            .Say("p1 has heard nothing, and starts again with number 3. Only now do the promises for number 1 arrive.")
            .BeginAttempt("p1").DeliverAnswers("p1", "a1", "a2").Accept(3, "a1", "a2").Verdict();

    /// <summary>The network delivers one promise twice.</summary>
    public static ScenarioRun DoubledPromise(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Accept(1, "a1", "a2")
            .Prepare("p2", "a3").Say("The network delivers a3's promise a second time.").RepeatPromises("p2", "a3")
            .Accept(2, "a2", "a3").Verdict();

    /// <summary>A proposer restarts with a new value, and gets its old promises again.</summary>
    public static ScenarioRun RestartedProposer(Schedule schedule, PaxosRules? rules = null)
    {
        var script = new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Accept(1, "a1", "a2").Restart("p1").BeginAttempt("p1", "Carol");
        var number = script.Cluster.Proposer("p1").ProposalNumber;
        return script.Say($"p1 now wants Carol, and takes number {number}. Copies of the two old promises arrive.")
            .RepeatPromises("p1", "a1", "a2").Accept(number, "a1", "a2").Verdict();
    }

    /// <summary>A promise reports another value after its proposer has begun phase 2.</summary>
    public static ScenarioRun LateReport(Schedule schedule, PaxosRules? rules = null) =>
        new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Accept(1, "a1")
            .Prepare("p2", "a2", "a3").DeliverPrepare("p2", "a1").DeliverAnswers("p2", "a1")
            .Accept(2, "a2", "a3").Verdict();

    /// <summary>
    /// Two acceptors hold different values, and the third is gone. One must give in.
    /// </summary>
    public static ScenarioRun SplitVote(Schedule schedule, PaxosRules? rules = null)
    {
        var script = new PaxosScript(rules, schedule)
            .Prepare("p1", "a1", "a2").Accept(1, "a1")
            .Prepare("p2", "a2", "a3").Accept(2, "a2").Say("a3 is cut off for good.")
            .Prepare("p1", "a1", "a2").Accept(3, "a1", "a2");
        var noProgress = new Violation(PaxosProperties.Progress, "p1 has no rival and reaches a majority, but fails.")
        {
            IsLiveness = true,
            IsInconclusive = script.HasSkippedStep,
        };
        var played = script.Verdict();
        var isStuck = !played.HasFinding && script.Cluster.Chosen is null;
        return played.WithViolation(isStuck ? noProgress : null);
    }

    /// <summary>
    /// Two proposers interrupt each other (§2.4). Nothing crashes and nothing is lost, but an
    /// Accept takes 5 ms where other messages take 1 ms.
    /// </summary>
    public static ScenarioRun Duel(Schedule schedule, PaxosRules? rules = null)
    {
        var steadyNetwork = new NetworkOptions { Delay = Delay.Constant(1.Milliseconds()) };
        var paxos = new PaxosCluster(acceptors: 3, proposers: 2, schedule, rules, network: steadyNetwork);
        var explanation = new PaxosExplanation(paxos.Run, paxos.Observer) { MaxPhases = 6 };
        SlowDownAccepts(paxos.Run);
        var played = paxos.Play(_ =>
        {
            paxos.Propose("p1").RunFor(4.Milliseconds()).Propose("p2");
            paxos.Run.Eventually(PaxosProperties.Progress, DescribeMissingProgress, within: 1.Seconds());
        });
        return played with { Frames = explanation.Frames };

        string? DescribeMissingProgress() => paxos.Chosen is null
            ? $"The proposers go on up to number {paxos.Observer.HighestNumber}, and nothing is chosen"
            : paxos.Run.DescribeUnanswered();
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, on 1 to 5 acceptors with 2 to 4 proposers. Once every
    /// acceptor holds the chosen value, little can go wrong. So the network is bad from the start,
    /// and the run opens with a rush of proposals and reboots.
    /// </summary>
    public static ScenarioRun Hard(Schedule schedule, PaxosRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var network = new NetworkOptions
        {
            Loss = random.Pick([0, 0.15, 0.3]),
            Duplication = random.Pick([0, 0.3]),
            Reordering = random.Pick([0.2, 0.5]),
            ReorderDelay = Delay.Uniform(TimeSpan.Zero, random.Pick([5, 20]).Milliseconds()),
        };
        var options = new PaxosOptions
        {
            Timeout = random.Pick([4, 10]).Milliseconds(),
            BackOff = 2.Milliseconds(),
            MaxBackoff = 100.Milliseconds(),
        };
        var acceptors = random.Pick([1, 2, 3, 3, 3, 3, 3, 4, 5]);
        var proposers = random.Next(2, 5);
        var paxos = new PaxosCluster(acceptors, proposers, schedule, rules, options, network);
        var run = paxos.Run;
        var observer = paxos.Observer;

        var valueCount = 0;
        var valueRandom = new Rng(schedule.Seed).Fork("values");
        run.Operations = [.. run.Operations.Select(operation => operation with { Do = ProposeNewValue })];
        run.Plan(PlanOpeningRush(paxos, random).OrderBy(planned => planned.At));
        run.SometimesInTheEnd("a value is chosen under two numbers", () => observer.ChosenProposals.Count > 1);
        run.SometimesInTheEnd("an accepted value loses", () => observer.SentProposals.Any(WasAcceptedInVain));
        return HardScenario.Play(paxos, new Swarm(Request: 4.Milliseconds(), Timeout: 10.Milliseconds())
        {
            ClockDrift = 0.2,
        });

        Task<string> ProposeNewValue(Process process)
        {
            var proposer = (PaxosProposer)process;

            // Some values are empty, to test that nobody mistakes that for having no value.
            if (valueRandom.Chance(0.1)) return proposer.Propose("");
            valueCount++;
            return proposer.Propose($"v{valueCount}");
        }

        bool WasAcceptedInVain(Proposal proposal) =>
            proposal.Value != paxos.Chosen && observer.AcceptorsOf(proposal).Count > 0;
    }

    /// <summary>Makes each Accept take 4 ms longer, as a large value would.</summary>
    internal static void SlowDownAccepts(Simulation run) => run.Network.Hold(held =>
    {
        if (held.Message is not Accept) return false;
        run.At(run.Now.SinceStart + 4.Milliseconds(), () => run.Network.Release(held));
        return true;
    });

    /// <summary>Many attempts and quick reboots, within the time of a few round trips.</summary>
    private static IEnumerable<PlannedFault> PlanOpeningRush(PaxosCluster paxos, Rng random)
    {
        var duration = random.Pick([5, 10, 30]).Milliseconds();
        for (var attempts = random.Next(2, 12); attempts > 0; attempts--)
        {
            var time = random.Next(TimeSpan.Zero, duration);
            yield return new PlannedOperation(time, random.Pick(paxos.Proposers), "propose");
        }

        var machinesToReboot = random.Pick([paxos.Acceptors, paxos.Proposers]);
        for (var reboots = random.Pick([0, 5, 30]); reboots > 0; reboots--)
        {
            var time = random.Next(TimeSpan.Zero, duration);
            var machine = random.Pick(machinesToReboot);
            yield return new CrashFault(time, machine);
            yield return new RestartFault(time, machine);
            if (paxos.Proposers.Contains(machine)) yield return new PlannedOperation(time, machine, "propose");
        }
    }
}
