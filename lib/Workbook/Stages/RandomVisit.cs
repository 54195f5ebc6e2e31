using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// A visitor who clicks at random, and only on what the page offers. In the end the visitor heals
/// all faults and waits for the answers. See <see cref="SystemStage.Visit"/>.
/// </summary>
internal sealed class RandomVisit
{
    /// <summary>
    /// A healed system must give some answer within this many seconds, as a reader would count
    /// them.
    /// </summary>
    private const int MaxWaitSeconds = 45;

    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);

    private readonly StageRecording _recording;
    private readonly List<StageMove> _moves;

    private RandomVisit(Type stage, StageScript script)
    {
        _recording = new(new StageRun(stage, script));
        _moves = [.. script.Moves];
    }

    /// <summary>Picks a random fault of one kind; null if it finds no target.</summary>
    private delegate PlannedFault? FaultPicker(Rng random, TimeSpan at);

    private StageRun Run => _recording.Run;

    private SystemStage Stage => Run.Stage;

    private Simulation Simulation => Stage.Run;

    /// <summary>
    /// Makes up to 300 clicks. The seed decides how many, how fast, and of which kinds.
    /// </summary>
    public static ScenarioRun Play(Type stage, string without, ulong seed)
    {
        var visit = new RandomVisit(stage, new StageScript(seed, Until: null, without, Moves: []));
        return visit.JudgeVisit(() => visit.MakeRandomClicks(new Rng(seed).Fork("visitor")));
    }

    /// <summary>Repeats the clicks of a script, and ends the visit in the same way.</summary>
    public static ScenarioRun Repeat(Type stage, StageScript script)
    {
        var visit = new RandomVisit(stage, script);
        return visit.JudgeVisit(() => visit.Run.PlayTo(script.LastMoveTime));
    }

    private void MakeRandomClicks(Rng random)
    {
        // Each visitor uses only some of the faults and buttons, at rates of its own.
        FaultPicker[] allPickers = Stage.AllowsOnlyDelays
            ? [PickHeldMessage]
            : [PickCrash, PickIsolation, PickLinkCut, PickHeldMessage, PickLostMessage];
        FaultPicker[] faultPickers = [.. allPickers.Where(_ => random.Chance(0.6))];
        ClientOperation[] buttons = [.. Simulation.Operations.Where(_ => random.Chance(0.8))];
        var clickCount = Math.Min(StageScript.MaxMoves, (int)random.NextLogUniform(5, 600));
        var faultShare = random.NextLogUniform(0.05, 0.8);
        var repairShare = random.NextLogUniform(0.1, 0.6);
        var maxGapSeconds = random.NextLogUniform(0.1, 8);

        while (_moves.Count < clickCount)
        {
            var takesLongBreak = random.Chance(0.01);
            var seconds = random.NextLogUniform(0.001, takesLongBreak ? 300 : maxGapSeconds);
            Run.PlayTo(Run.Now + Stage.VirtualTimePerSecond * seconds + Tick);
            if (Run.IsOver) return;

            // When a script is repeated, its moves run before all other events of the same time.
            // The events of this moment have already run, so the move must go to the next tick.
            var at = Run.Now + Tick;
            var repairOrFault = PickRepairOrFault(at);
            var button = random.Pick(buttons.Length > 0 ? buttons : Simulation.Operations);
            var move = repairOrFault ?? new PlannedOperation(at, button.Client, button.Name);
            _moves.Add(new(move, Cue: ""));
            MakeMoves(move);
        }

        PlannedFault? PickRepairOrFault(TimeSpan at)
        {
            if (random.Chance(repairShare) && ListRepairs(at) is { Count: > 0 } repairs) return random.Pick(repairs);
            if (faultPickers.Length == 0 || !random.Chance(faultShare)) return null;

            var pickFault = random.Pick(faultPickers);
            return pickFault(random, at);
        }
    }

    private void MakeMoves(params IEnumerable<PlannedFault> moves)
    {
        Simulation.Plan([.. moves.Select(move => move with { At = Simulation.Now.SinceStart + Tick })]);
        Run.PlayTo(Run.Now + Tick);
    }

    private CrashFault? PickCrash(Rng random, TimeSpan at) =>
        random.Pick(_recording.Machines) is { IsUp: true } machine ? new(at, machine.Id) : null;

    private LinkFault PickIsolation(Rng random, TimeSpan at) =>
        new(at, random.Pick(_recording.Machines).Id, Other: null);

    private LinkFault? PickLinkCut(Rng random, TimeSpan at)
    {
        var end = random.Pick(_recording.Machines).Id;
        var otherEnd = random.Pick(_recording.Machines).Id;
        return end != otherEnd ? new(at, end, otherEnd) : null;
    }

    private HeldMessageFault? PickHeldMessage(Rng random, TimeSpan at) =>
        PickTravelingMessage(random) is { } message
            ? new(at, message.From.Id, message.To.Id, message.NumberOnLink)
            : null;

    private LostMessageFault? PickLostMessage(Rng random, TimeSpan at) =>
        PickTravelingMessage(random) is { } message
            ? new(at, message.From.Id, message.To.Id, message.NumberOnLink)
            : null;

    /// <summary>
    /// A message under way. Labeled messages are easier to hit than routine ones.
    /// </summary>
    private Delivery? PickTravelingMessage(Rng random)
    {
        List<StageFlight> flights = [.. _recording.UnderWay.Where(flight => !flight.IsHeld)];
        if (flights.Exists(flight => flight.Label != "") && random.Chance(0.8))
            flights.RemoveAll(flight => flight.Label == "");
        return flights.Count > 0 ? random.Pick(flights).Delivery : null;
    }

    /// <summary>The clicks that would undo a fault.</summary>
    private List<PlannedFault> ListRepairs(TimeSpan at)
    {
        List<PlannedFault> repairs = [];
        foreach (var machine in _recording.Machines)
        {
            if (!machine.IsUp) repairs.Add(new RestartFault(at, machine.Id));
        }

        foreach (var machine in _recording.Machines)
        {
            var unreachableNodes = Simulation.Nodes
                .Where(other => !Simulation.Network.Connects(machine.Id, other.Id)).ToList();
            if (unreachableNodes is [var otherEnd])
                repairs.Add(new LinkFault(at, machine.Id, otherEnd.Id, IsCut: false));
            else if (unreachableNodes.Count > 1)
                repairs.Add(new LinkFault(at, machine.Id, Other: null, IsCut: false));
        }

        foreach (var flight in _recording.UnderWay.Where(flight => flight.IsHeld))
        {
            var message = flight.Delivery;
            repairs.Add(new HeldMessageFault(at, message.From.Id, message.To.Id, message.NumberOnLink, IsHeld: false));
        }

        return repairs;
    }

    private ScenarioRun JudgeVisit(Action makeClicks)
    {
        Violation? violation;
        try
        {
            makeClicks();
            violation = HealAndCheck();
            _recording.TakeSegment(); // Writing the JSON must not throw either.
        }
        catch (Exception error)
        {
            violation = new("the stage does not throw", $"{error}");
        }

        var script = Run.Script with { Moves = _moves };
        var result = new ScenarioRun(Message: null, Simulation)
        {
            Faults = [.. _moves.Select(move => move.Fault)],
            SometimesReached = Run.Death is null ? [] : [HardScenario.Unrecoverable],
            SometimesProperties = [],
            WithFaults = faults =>
            {
                var moves = faults.Select(fault => new StageMove(fault, Cue: ""));
                return Repeat(Stage.GetType(), script with { Moves = [.. moves] });
            },
        };
        if (violation is null) return result;
        return result.WithViolation(violation with { Message = $"{violation.Message} The clicks were “{script}”." });
    }

    private Violation? HealAndCheck()
    {
        Run.LiftEventLimit();

        // The repairs need no time, because MakeMoves gives them one.
        MakeMoves(ListRepairs(at: default));

        // A stage's own move may have divided the network, and no click on a link undoes that.
        Simulation.Heal();
        var isAnswered = WaitForAnswers();
        if (Simulation.Failure is { Property: null } failure)
            return new("no process throws", $"{failure.Node} threw {failure.InnerException}");

        // With a rule off, the system may break any property.
        if (Stage.DisabledRule != "") return null;
        if (Run.Death is { } death && Stage.BootedCluster.UnrecoverableReason is null)
            return new("a dead system stays dead", $"The stage said “{death.Why}”, and then the system recovered.");
        if (Stage.Violation is null && Run.Death is null)
        {
            if (!isAnswered)
                return new(
                    Property.Answered,
                    $"{Simulation.DescribeUnanswered()}, and nobody had one for {MaxWaitSeconds} s.");
            Stage.Violation ??= StageRun.ViolationOf(HardScenario.End(Stage.BootedCluster));
        }

        // All rules are on, so no challenge that needs a rule off may have been met.
        var metChallenges = Run.MetChallenges.Keys.Select(index => Run.Challenges[index]);
        if (metChallenges.FirstOrDefault(NeedsRuleOff) is { } challenge)
            return new("a challenge is earned", $"All rules are on, yet the visitor has met “{challenge.Goal}”.");

        // If a challenge was met just as the property broke, the stage means to show this weakness.
        var isKnownWeakness = Run.BrokenAt is { } brokenAt && Run.MetChallenges.ContainsValue(brokenAt);
        return isKnownWeakness ? null : Stage.Violation;
    }

    /// <summary>
    /// Only a challenge that needs a rule off explains how that rule prevents it.
    /// </summary>
    private static bool NeedsRuleOff(Challenge challenge) => challenge.HowRulePrevents is not null;

    /// <summary>Waits for as long as answers keep coming; true if all have come.</summary>
    private bool WaitForAnswers()
    {
        var secondsWithoutAnswer = 0;
        while (secondsWithoutAnswer < MaxWaitSeconds && Run.OpenRequests.Count > 0 && Stage.Violation is null)
        {
            var openBefore = Run.OpenRequests.Count;
            Run.PlayTo(Run.Now + Stage.VirtualTimePerSecond);
            secondsWithoutAnswer = Run.OpenRequests.Count < openBefore ? 0 : secondsWithoutAnswer + 1;
        }

        return Run.OpenRequests.Count == 0;
    }
}
