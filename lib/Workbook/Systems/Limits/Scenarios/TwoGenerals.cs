using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>Runs of two generals, A and B, whose messengers may be lost.</summary>
public static class TwoGenerals
{
    /// <summary>Messengers are numbered from 1, so this number names none.</summary>
    internal const int NoMessenger = 0;

    private const int MaxMessengers = 100;

    private static readonly TimeSpan TravelTime = 10.Milliseconds();

    private static readonly Property Agreement =
        new("Agreement", "Both generals attack, or neither does.", "One general attacks alone");

    private static readonly Property Validity = new(
        "Validity",
        "Both attack if no messenger is lost, and B does not attack before it has the plan.",
        "The generals ignore their messengers");

    /// <summary>The obvious rule: attack if every expected messenger has come.</summary>
    public static bool AttackIfAllArrived(Knowledge general) => general.Received == general.Expected;

    /// <summary>
    /// Plays the run in which nothing is lost, and each run that loses one messenger. A messenger
    /// who arrives after dawn is as good as lost, so none is late.
    /// </summary>
    /// <param name="messengers">The length of the exchange, from 1 to 100.</param>
    /// <param name="attacks">
    /// Both generals' rule; <see cref="AttackIfAllArrived"/> when left out.
    /// </param>
    /// <exception cref="ArgumentException">The number of messengers is out of range.</exception>
    public static Exploration Explore(int messengers, Func<Knowledge, bool>? attacks = null)
    {
        ValidateMessengerCount(messengers);
        var ruleArgument = attacks is null ? "" : ", attacks";
        return Check.Explore.Everything(
            schedule => Play(schedule, messengers, attacks),
            new Bounds { Losses = 1, EarlyTimers = 0 },
            countFailures: true,
            expression: $"schedule => TwoGenerals.Play(schedule, {messengers}{ruleArgument})");
    }

    /// <summary>Plays one night, and judges the decisions at dawn.</summary>
    /// <param name="schedule">Decides which messengers are lost.</param>
    /// <param name="messengers">The length of the exchange, from 1 to 100.</param>
    /// <param name="attacks">
    /// Both generals' rule; <see cref="AttackIfAllArrived"/> when left out.
    /// </param>
    /// <param name="loss">The chance that a messenger is lost, from 0 to 1.</param>
    /// <exception cref="ArgumentException">A number is out of range.</exception>
    public static ScenarioRun Play(
        Schedule schedule, int messengers = 3, Func<Knowledge, bool>? attacks = null, double loss = 0)
    {
        if (loss is not (>= 0 and <= 1))
            throw new ArgumentException($"A loss of {loss} is not a probability; give one from 0 to 1, such as 0.2.");
        var run = new Simulation(schedule, ReliableNetwork with { Loss = loss });
        return PlayNight(run, messengers, attacks);
    }

    /// <summary>
    /// Plays the night in which the messenger of that number is lost; 0 loses none.
    /// </summary>
    internal static ScenarioRun PlayWithLoss(
        int lostMessenger, int messengers, Func<Knowledge, bool>? attacks = null)
    {
        var run = new Simulation(seed: 1, ReliableNetwork);
        return PlayNight(run, messengers, attacks, () =>
        {
            if (lostMessenger == NoMessenger) return;

            // The generals take turns, so each direction carries every second messenger.
            var receiver = SenderOf(lostMessenger + 1);
            var numberOnLink = (lostMessenger + 1) / 2;
            run.Network.LoseMessage(SenderOf(lostMessenger), receiver, numberOnLink);
        });
    }

    /// <summary>The general who sends the messenger of that number.</summary>
    internal static NodeId SenderOf(int messenger) => messenger % 2 == 1 ? "A" : "B";

    private static NetworkOptions ReliableNetwork => new() { Delay = Delay.Constant(TravelTime) };

    private static void ValidateMessengerCount(int messengers)
    {
        if (messengers is < 1 or > MaxMessengers)
            throw new ArgumentException($"Can't send {messengers} messengers; give 1 to {MaxMessengers}.");
    }

    private static ScenarioRun PlayNight(
        Simulation run, int messengers, Func<Knowledge, bool>? attacks, Action? planLoss = null)
    {
        ValidateMessengerCount(messengers);
        run.View = new TraceView
        {
            Title = "Two generals",
            Label = message =>
                message is Messenger { Number: > 1 } messenger ? $"got {messenger.Number - 1}" : "the plan",
        };
        var dawn = (messengers + 1) * TravelTime;
        var rule = attacks ?? AttackIfAllArrived;
        run.Add("A", () => new General("B", isFirst: true, messengers, dawn, rule));

        // B decides a tick later. Otherwise an exploration would play each night in two orders.
        run.Add("B", () => new General("A", isFirst: false, messengers, dawn + TimeSpan.FromTicks(1), rule));
        planLoss?.Invoke();
        return ScenarioRun.Play(run, _ =>
        {
            run.RunFor(dawn + TravelTime / 2);
            run.Judge(JudgeDecisions(run.Process<General>("A"), run.Process<General>("B"), messengers));
        });
    }

    private static Violation? JudgeDecisions(General first, General second, int messengers)
    {
        if (first.Attacks is not { } firstAttacks || second.Attacks is not { } secondAttacks) return null;
        var arrivedCount = first.ReceivedCount + second.ReceivedCount;
        var lossText = arrivedCount == messengers
            ? "No messenger is lost"
            : $"Messenger {arrivedCount + 1} of {messengers} is lost";
        if (firstAttacks != secondAttacks)
        {
            var attacker = firstAttacks ? "A" : "B";
            var other = firstAttacks ? "B" : "A";
            var sentence = $"{lossText}. {attacker} attacks, but {other} stays.";
            return new(Agreement, sentence) { Headline = $"{attacker} attacks alone" };
        }

        if (arrivedCount == messengers && !firstAttacks)
            return new(Validity, $"{lossText}, and yet both stay.") { Headline = "Nobody attacks" };
        if (arrivedCount == 0 && secondAttacks)
        {
            var sentence = $"{lossText}, so B can't know when to attack.";
            return new(Validity, sentence) { Headline = "B attacks without the plan" };
        }

        return null;
    }
}
