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
        var run = PlaySteps(
            schedule,
            delay: 1.Milliseconds(),
            new(Millisecond: 1, "p", "works"),
            new(Millisecond: 2, "p", "works"),
            new(Millisecond: 3, "p", "hello", To: "q"));
        var events = LogicalClocks.Stamp(run.Trace.Records, rules);
        var send = events[^2];
        var receipt = events[^1];
        var stampByRecordIndex = events.ToDictionary(stamped => stamped.Record.Index, stamped => stamped.Lamport);

        Violation? violation = null;
        if (send.Lamport >= receipt.Lamport)
        {
            var message = $"The send has the stamp {send.Lamport}, and its receipt has {receipt.Lamport}.";
            violation = new(ClockCondition, message) { Explains = ExplainStamp };
        }

        return new ScenarioRun(Message: null, run).WithViolation(violation);

        string? ExplainStamp(TraceRecord record) => stampByRecordIndex.TryGetValue(record.Index, out var stamp)
            ? $"{record.Node} {DescribeAction(record, run.View)}, and stamps that with {stamp}."
            : null;
    }

    /// <summary>
    /// Three servers of a web shop handle a purchase. The stock server's clock is 5 ms behind.
    /// </summary>
    public static Simulation PlayPurchase()
    {
        var run = PlaySteps(
            schedule: 1,
            delay: 2.Milliseconds(),
            new(Millisecond: 11, "shop", "buy", To: "stock"),
            new(Millisecond: 12, "bank", "pays interest"),
            new(Millisecond: 14, "bank", "writes a backup"),
            new(Millisecond: 15, "stock", "charge", To: "bank"),
            new(Millisecond: 16, "shop", "shows an ad"),
            new(Millisecond: 18, "bank", "paid", To: "shop"),
            new(Millisecond: 21, "stock", "packs the parcel"));
        run["stock"].Clock.SetOffset(-5.Milliseconds());
        return run;
    }

    /// <summary>The words for what a node did, without the node's name.</summary>
    internal static string DescribeAction(TraceRecord record, TraceView view) => record.Kind switch
    {
        TraceKind.Sent => $"sends “{view.Label(record.Message!)}” to {record.Peer}",
        TraceKind.Delivered => $"receives “{view.Label(record.Message!)}” from {record.Peer}",
        TraceKind.Timer => "times out",
        TraceKind.State => $"becomes {record.Text}",
        _ => $"{record.Text}",
    };

    /// <summary>Plays steps on a network on which every message has the same delay.</summary>
    internal static Simulation PlaySteps(Schedule schedule, TimeSpan delay, params Step[] steps)
    {
        // The stamps come from the trace, so even an exploration has to keep it.
        var run = new Simulation(
            schedule with { Trace = TraceLimit.Unlimited }, new NetworkOptions { Delay = Delay.Constant(delay) });
        run.View = new TraceView { Title = "Logical clocks", Label = message => ((Word)message).Text };

        var nodes = steps.SelectMany(step => new[] { step.Node, step.To }).OfType<string>().Distinct();
        foreach (var node in nodes) run.Add(node, () => new Actor());
        foreach (var step in steps)
            run.At(step.Time, () => run.Invoke<Actor>(step.Node, actor => actor.SendOrNote(step.Text, step.To)));
        return run.RunFor(steps.Max(step => step.Time) + delay);
    }

    /// <summary>A node sends a text to another node. Without a receiver, it notes it.</summary>
    internal sealed record Step(int Millisecond, string Node, string Text, string? To = null)
    {
        public TimeSpan Time => Millisecond.Milliseconds();
    }

    /// <summary>A message that carries a step's text.</summary>
    private sealed record Word(string Text) : Message;

    private sealed class Actor : Process
    {
        public void SendOrNote(string text, string? to)
        {
            if (to is null) Note(text);
            else Send(to, new Word(text));
        }

        protected override void Receive(Message message, Sender from)
        {
        }
    }
}
