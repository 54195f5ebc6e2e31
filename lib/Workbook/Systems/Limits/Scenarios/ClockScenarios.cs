using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>Small runs whose events get logical stamps.</summary>
public static class ClockScenarios
{
    private static readonly Property ClockCondition = new(
        "The clock condition",
        "If one event happens before another, it has the lower stamp.",
        "An effect is stamped before its cause");

    /// <summary>p takes two steps, and then sends to q, which has done nothing yet.</summary>
    public static ScenarioRun BusySender(Schedule schedule, ClockRules? rules = null)
    {
        var run = Script(schedule, 1.Milliseconds(), (1, "p", "works", null), (2, "p", "works", null),
            (3, "p", "hello", "q"));
        var events = LogicalClocks.Stamp(run.Trace.Records, rules);
        var send = events[^2];
        var receipt = events[^1];
        var stamps = events.ToDictionary(stamped => stamped.Record.Index, stamped => stamped.Lamport);
        return new ScenarioRun(null, run).WithViolation(send.Lamport < receipt.Lamport ? null
            : new(ClockCondition, $"The send has the stamp {send.Lamport}, and its receipt has {receipt.Lamport}.")
            {
                Explains = record => stamps.TryGetValue(record.Index, out var stamp)
                    ? $"{record.Node} {Deed(record, run.View)}, and stamps that with {stamp}."
                    : null,
            });
    }

    /// <summary>
    /// Three servers of a web shop handle a purchase. The stock server's clock is 5 ms behind.
    /// </summary>
    public static Simulation Purchase()
    {
        var run = Script(1, 2.Milliseconds(),
            (11, "shop", "buy", "stock"), (12, "bank", "pays interest", null), (14, "bank", "writes a backup", null),
            (15, "stock", "charge", "bank"), (16, "shop", "shows an ad", null), (18, "bank", "paid", "shop"),
            (21, "stock", "packs the parcel", null));
        run["stock"].Clock.SetOffset(-5.Milliseconds());
        return run;
    }

    /// <summary>The words for what a node did, without the node's name.</summary>
    internal static string Deed(TraceRecord record, TraceView view) => record.Kind switch
    {
        TraceKind.Sent => $"sends “{view.Label(record.Message!)}” to {record.Peer}",
        TraceKind.Delivered => $"receives “{view.Label(record.Message!)}” from {record.Peer}",
        TraceKind.Timer => "times out",
        TraceKind.State => $"becomes {record.Text}",
        _ => $"{record.Text}",
    };

    /// <summary>Plays steps at given milliseconds. A step with a receiver sends its text.</summary>
    internal static Simulation Script(
        Schedule schedule, TimeSpan delay, params (int At, string Node, string Text, string? To)[] steps)
    {
        // The stamps come from the trace, so even an exploration has to keep it.
        var run = new Simulation(
            schedule with { Trace = TraceLimit.Unlimited }, new NetworkOptions { Delay = Delay.Constant(delay) });
        run.View = new TraceView { Title = "Logical clocks", Label = message => ((Word)message).Text };
        foreach (var node in steps.SelectMany(step => new[] { step.Node, step.To }).OfType<string>().Distinct())
            run.Add(node, () => new Actor());
        foreach (var (at, node, text, to) in steps)
            run.At(at.Milliseconds(), () => run.Invoke<Actor>(node, actor => actor.Act(text, to)));
        return run.RunFor(steps.Max(step => step.At).Milliseconds() + delay);
    }

    private sealed record Word(string Text) : Message;

    private sealed class Actor : Process
    {
        public void Act(string text, string? to)
        {
            if (to is null) Note(text);
            else Send(to, new Word(text));
        }

        protected override void Receive(Message message, Sender from)
        {
        }
    }
}
