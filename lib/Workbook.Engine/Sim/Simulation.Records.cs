namespace Workbook.Sim;

// The services that the other parts of a run use: planning events and recording the trace.
public sealed partial class Simulation
{
    internal ChosenOrder? ChosenOrder { get; }

    internal FaultMeter FaultMeter { get; }

    internal FaultLog FaultLog { get; }

    /// <summary>The lines that the nodes print; null where they go to the console.</summary>
    internal PrintedLines? PrintedLines { get; set; }

    /// <summary>The notes that the script has made for its diagram.</summary>
    internal List<(NodeId Node, Instant At, string Text)> ScriptNotes { get; } = [];

    /// <summary>
    /// The messages sent at this instant, by the last event or by the script since.
    /// </summary>
    internal List<Delivery> JustSent { get; } = [];

    internal bool HasWatches => _watches.Count > 0;

    internal void Plan(Instant time, SimEvent simEvent) => _queue.Add(time, simEvent);

    /// <summary>Plans a node's events for now, ahead of its other events that are due.</summary>
    internal void PlanFirst(Node node, List<SimEvent> events)
    {
        List<SimEvent> dueEvents = [];
        _queue.CollectDueEvents(Now, dueEvents);
        foreach (var simEvent in events) Plan(Now, simEvent);
        foreach (var simEvent in dueEvents.Where(simEvent => simEvent.Node == node)) Replan(Now, simEvent);
    }

    internal void Replan(Instant time, SimEvent simEvent) => _queue.Replan(time, simEvent);

    internal void Cancel(SimEvent simEvent) => _queue.Cancel(simEvent);

    /// <summary>Scales the remaining time of the node's timers by the factor.</summary>
    internal void ScaleTimers(Node node, double factor) => _queue.ScaleTimers(node, Now, factor);

    /// <summary>Whether anybody reads what is recorded.</summary>
    internal bool IsRecording => Trace.IsOn || _watches.Count > 0;

    /// <summary>Called just before each planned fault happens.</summary>
    internal Action<PlannedFault>? BeforeFault { get; set; }

    /// <summary>The faults that wait for an action; null until there is one.</summary>
    internal Triggers? Triggers { get; set; }

    /// <summary>
    /// Replaces an entry of <see cref="Faults"/>. A trigger that has fired uses this to show what
    /// it did.
    /// </summary>
    internal void ReplaceFault(PlannedFault original, PlannedFault replacement) =>
        _faults[_faults.IndexOf(original)] = replacement;

    /// <summary>Shows in <see cref="Faults"/> that an entry could not happen.</summary>
    internal void MarkSkipped(PlannedFault fault)
    {
        if (_faults.Contains(fault)) ReplaceFault(fault, new SkippedFault(fault));
    }

    /// <summary>Called before a node sends a message or, with null, flushes its disk.</summary>
    internal Action<Node, Delivery?>? BeforeAction { get; set; }

    /// <summary>Called before a process starts.</summary>
    internal Action<Process>? BeforeBoot { get; set; }

    /// <summary>Called before a reader's class starts, as a process or as a layer of one.</summary>
    internal Action<Type>? BeforeUserClassStarts { get; set; }

    /// <summary>Called when a call returns null because its reply has another type.</summary>
    internal Action<WrongReply>? OnWrongReply { get; set; }

    /// <summary>The swarms that have drawn a plan for this run.</summary>
    internal List<Swarm> Swarms { get; } = [];

    internal void Plan(PlannedFault fault)
    {
        FaultsPlanned++;
        if (_schedule.Faults is { } faultsToKeep && !faultsToKeep.Contains(FaultsPlanned)) return;

        _faults.Add(fault);
        FaultLog.Announce(FaultSource.Plan, Instant.Start + fault.Ends);
        At(fault.At, () =>
        {
            BeforeFault?.Invoke(fault);
            fault.Apply(this);
        });
    }

    internal void RecordFault(NodeId node, FaultEvent fault)
    {
        FaultMeter.Observe(node, fault);
        FaultLog.Add(node, fault);
        Record(TraceKind.Fault, node, fault);
    }

    internal void RecordFault(NodeId node, string description, bool isRepair = false, string? key = null) =>
        RecordFault(node, new OtherFault(description, isRepair) { Key = key });

    /// <summary>Records the share of all messages, from 0 to 1, that now have this fate.</summary>
    internal void RecordFaultRate(double share, string fate)
    {
        var percent = Math.Round(share * 100, digits: share < 0.001 ? 6 : 1);
        var text = FormattableString.Invariant($"{percent:0.######} % of all messages {fate}");
        RecordFault(node: default, text, isRepair: share == 0, key: fate);
    }

    internal void Record(TraceKind kind, NodeId node, TraceEvent traceEvent)
    {
        if (IsRecording) Record(kind, node, traceEvent.Text, traceEvent);
    }

    internal void Record(TraceKind kind, NodeId node, string text, TraceEvent? traceEvent = null)
    {
        if (!IsRecording) return;
        var record = new TraceRecord(
            Trace.NextIndex, Now, kind, node, Peer: default, MessageId: 0, Message: null, text)
        {
            Event = traceEvent,
        };
        Trace.Add(record);
        FireWatches(record);
    }

    internal void Record(TraceKind kind, Delivery delivery, string? text = null, TraceEvent? traceEvent = null)
    {
        if (!IsRecording) return;
        var isAtSender = kind == TraceKind.Sent;
        var node = isAtSender ? delivery.From.Id : delivery.To.Id;
        var peer = isAtSender ? delivery.To.Id : delivery.From.Id;
        var record = new TraceRecord(
            Trace.NextIndex, Now, kind, node, peer, delivery.MessageId, delivery.Message, text)
        {
            Event = traceEvent,
            Role = delivery.Kind,
            CallNumber = (int)delivery.CallNumber,
            IsLateReply = kind == TraceKind.Delivered
                && delivery.Kind == DeliveryKind.Reply
                && delivery.To.Host?.FindCall(delivery.CallNumber) is null,
        };
        Trace.Add(record);
        FireWatches(record);
    }

    internal void Fail(NodeId node, Exception exception)
    {
        var cause = EscapeException.FromRefusedWait(exception) ?? exception;
        Failure ??= new(_schedule.UnwatchedSeed, Now, node, cause.Message, cause) { Run = this };
    }

    private void FireWatches(in TraceRecord record)
    {
        for (var index = 0; index < _watches.Count; index++)
        {
            if (!_watches[index].Condition(record)) continue;
            var action = _watches[index].Action;
            _watches.RemoveAt(index);
            index--;
            RunCallback(action);
        }
    }
}
