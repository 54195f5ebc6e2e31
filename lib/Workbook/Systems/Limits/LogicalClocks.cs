using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>One event of a run, with the stamps that logical clocks give it.</summary>
/// <param name="Record">The event, as the trace has it.</param>
/// <param name="Lamport">Its Lamport stamp, from 1.</param>
/// <param name="Vector">For each node, the number of its events in this event's past.</param>
public sealed record StampedEvent(TraceRecord Record, long Lamport, VectorClock Vector)
{
    /// <summary>Whether a chain of steps and messages leads from this event to the other.</summary>
    public bool HappensBefore(StampedEvent other) => Vector.Compare(other.Vector) == CausalOrder.Before;

    /// <summary>Whether neither event happens before the other.</summary>
    public bool IsConcurrentWith(StampedEvent other) => Vector.Compare(other.Vector) == CausalOrder.Concurrent;
}

/// <summary>
/// Lamport clocks (Lamport 1978) and vector clocks (Fidge 1988; Mattern 1988). They are computed
/// from a trace, as if every node had kept them, so they work for every system of the course.
/// </summary>
/// <remarks>
/// A Lamport clock is one counter, and a vector clock has a counter per node. A node adds 1 to its
/// own counter at each event. When it receives a message, it first raises each counter to at least
/// the sender's value. So an effect always gets a higher stamp than its cause.
/// </remarks>
public static class LogicalClocks
{
    /// <summary>Stamps a run's sends, receipts, timeouts, changes of state and notes.</summary>
    /// <param name="records">
    /// Records of a trace, oldest first. A receipt whose send is missing counts as a local event.
    /// </param>
    /// <param name="rules">The rules of the Lamport clocks; all are on by default.</param>
    public static IReadOnlyList<StampedEvent> Stamp(IEnumerable<TraceRecord> records, ClockRules? rules = null)
    {
        rules ??= ClockRules.All;
        var events = new List<StampedEvent>();
        var clocksByNode = new Dictionary<NodeId, (long Lamport, VectorClock Vector)>();
        var sendByMessageId = new Dictionary<long, StampedEvent>();
        foreach (var record in records.Where(IsEvent))
        {
            var (lamport, vector) = clocksByNode.GetValueOrDefault(record.Node, (0, VectorClock.Empty));

            // A message carries the stamps of its send, and the receiver catches up with them.
            if (record.Kind == TraceKind.Delivered && sendByMessageId.TryGetValue(record.MessageId, out var send))
            {
                if (rules.MergeOnReceive) lamport = Math.Max(lamport, send.Lamport);
                vector = vector.Merge(send.Vector);
            }

            var stamped = new StampedEvent(record, lamport + 1, vector.Tick(record.Node));
            clocksByNode[record.Node] = (stamped.Lamport, stamped.Vector);
            if (record.Kind == TraceKind.Sent) sendByMessageId[record.MessageId] = stamped;
            events.Add(stamped);
        }

        return events;
    }

    /// <summary>No process sees a fault or a lost message happen.</summary>
    private static bool IsEvent(TraceRecord record) =>
        record.Node.Name is not null && record.Kind is not (TraceKind.Fault or TraceKind.Dropped);
}
