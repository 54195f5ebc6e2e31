namespace Workbook.Sim;

// The services that the other parts of a run use: planning events and recording the trace.
public sealed partial class Simulation
{
    internal ChosenOrder? Chosen { get; }

    /// <summary>The lines that the nodes print; null where they go to the console.</summary>
    internal PrintedLines? Printed { get; set; }

    internal bool HasWatches => _watches.Count > 0;

    internal void Plan(Instant time, SimEvent simEvent) => _queue.Add(time, simEvent);

    /// <summary>Plans a node's events for now, ahead of its other events that are due.</summary>
    internal void PlanFirst(Node node, List<SimEvent> events)
    {
        List<SimEvent> due = [];
        _queue.Collect(Now, due);
        foreach (var simEvent in events) Plan(Now, simEvent);
        foreach (var simEvent in due.Where(simEvent => simEvent.Node == node)) Replan(Now, simEvent);
    }

    internal void Replan(Instant time, SimEvent simEvent) => _queue.Replan(time, simEvent);

    internal void Cancel(SimEvent simEvent) => _queue.Cancel(simEvent);

    /// <summary>Scales the remaining time of the node's timers by the factor.</summary>
    internal void Stretch(Node node, double factor) => _queue.Stretch(node, Now, factor);

    /// <summary>Whether anybody reads what is recorded.</summary>
    internal bool IsRecording => Trace.IsOn || _watches.Count > 0;

    /// <summary>Called just before each planned fault happens.</summary>
    internal Action<PlannedFault>? Applying { get; set; }

    /// <summary>The faults that wait for an action; null until there is one.</summary>
    internal Triggers? Triggers { get; set; }

    /// <summary>Lists a planned fault in a form that says what it did.</summary>
    internal void Replace(PlannedFault planned, PlannedFault done) => _faults[_faults.IndexOf(planned)] = done;

    /// <summary>Called before a node sends a message or, with null, flushes its disk.</summary>
    internal Action<Node, Delivery?>? Acting { get; set; }

    /// <summary>Called before a process starts.</summary>
    internal Action<Process>? Booting { get; set; }

    /// <summary>Called when a process has sent a request, and begins to wait.</summary>
    internal Action<SimulatedHost, PendingCall, Message>? Calling { get; set; }

    /// <summary>Called when a call returns null because its reply has another type.</summary>
    internal Action<WrongReply>? Discarding { get; set; }

    /// <summary>The swarms that have drawn a short plan for this run.</summary>
    internal List<Swarm> Swarms { get; } = [];

    /// <summary>Moves <see cref="FaultsEnd"/> to this time, if that is later.</summary>
    internal void ExtendFaults(TimeSpan until)
    {
        if (until > FaultsEnd.SinceStart) FaultsEnd = Instant.Start + until;
    }

    internal void Plan(PlannedFault fault)
    {
        FaultsPlanned++;
        if (_schedule.Faults?.Contains(FaultsPlanned) == false) return;
        _faults.Add(fault);
        ExtendFaults(fault.Ends);
        At(fault.At, () =>
        {
            Applying?.Invoke(fault);
            fault.Apply(this);
        });
    }

    internal void Fault(NodeId node, FaultEvent fault) => Record(TraceKind.Fault, node, fault);

    internal void Fault(NodeId node, string what, bool isRepair = false) => Fault(node, new OtherFault(what, isRepair));

    /// <summary>Records the share of all messages, from 0 to 1, that now have this fate.</summary>
    internal void FaultOfShare(double share, string fate) =>
        Fault(default, FormattableString.Invariant($"{share * 100:0.#} % of all messages {fate}"), share == 0);

    internal void Record(TraceKind kind, NodeId node, TraceEvent happened)
    {
        if (IsRecording) Record(kind, node, happened.Text, happened);
    }

    internal void Record(TraceKind kind, NodeId node, string text, TraceEvent? happened = null)
    {
        if (!IsRecording) return;
        Watch(Trace.Add(new(Trace.Total, Now, kind, node, default, 0, null, text) { Event = happened }));
    }

    internal void Record(TraceKind kind, Delivery delivery, string? text = null, TraceEvent? happened = null)
    {
        if (!IsRecording) return;
        var (node, peer) =
            kind == TraceKind.Sent ? (delivery.From.Id, delivery.To.Id) : (delivery.To.Id, delivery.From.Id);
        Watch(Trace.Add(
            new(Trace.Total, Now, kind, node, peer, delivery.MessageId, delivery.Message, text) { Event = happened }));
    }

    internal void Fail(NodeId node, Exception exception) =>
        Failure ??= new SimulationException(Seed, Now, node, exception.Message, exception) { Run = this };

    private void Watch(in TraceRecord record)
    {
        for (var index = 0; index < _watches.Count; index++)
        {
            if (!_watches[index].Condition(record)) continue;
            var action = _watches[index].Action;
            _watches.RemoveAt(index--);
            action();
        }
    }
}
