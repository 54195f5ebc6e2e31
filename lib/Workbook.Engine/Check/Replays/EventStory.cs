using System.Reflection;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Describes an event of a run. It is captured before the event, and put into words afterwards.
/// </summary>
/// <param name="Node">The node on which it happens; null for the script.</param>
/// <param name="What">The description to use if the trace says nothing about it.</param>
/// <param name="Message">The message that arrives, if it is one.</param>
/// <param name="Timer">The code of the timer that goes off, if it is one.</param>
internal sealed record EventStory(NodeId? Node, string What, Message? Message = null, MethodInfo? Timer = null)
{
    /// <summary>A step of the script between two events.</summary>
    public static readonly EventStory Outside = new(null, "the script continues");

    public static EventStory Of(SimEvent next) => next switch
    {
        Delivery delivery => new(delivery.To.Id, "", delivery.Message),
        AlarmEvent alarm => new(alarm.Node?.Id, "", Timer: alarm.Timer.Action.Method),
        PendingCall => new(next.Node?.Id, "stops waiting for a reply"),
        { Node: { } node } => new(node.Id, "continues"),
        _ => Outside,
    };

    public ReplayKind Kind(List<TraceRecord> records) =>
        records.Any(record => record.Kind == TraceKind.Fault) ? ReplayKind.Fault
            : Message is not null
                ? records.Any(record => record.Kind == TraceKind.Delivered) ? ReplayKind.Delivery : ReplayKind.Loss
            : Timer is not null ? ReplayKind.Timer : ReplayKind.Other;

    /// <summary>One line: the event, and the faults it brought with it.</summary>
    public string Line(List<TraceRecord> records, Simulation run)
    {
        var faults =
            records.Where(record => record.Kind == TraceKind.Fault).Select(fault => Fault(fault, run)).ToList();
        string[] own = Message is not null && records.Count > 0 ? [Arrival(records[0], run.View)]
            : Timer is not null ? [$"{Node}: {TimerLine(records)}"]
            : faults.Count > 0 ? []
            : [Node is null ? What : $"{Node} {What}"];
        return string.Join("; ", own.Concat(faults));
    }

    /// <summary>States in the process's own words, and remarks.</summary>
    public static IEnumerable<string> Remarks(List<TraceRecord> records) =>
        from record in records
        where record.Kind is TraceKind.State or TraceKind.Note
        let said = record.Kind == TraceKind.State ? $"is {record.Text}" : $"“{record.Text}”"
        select record.Node.Name is null ? said : $"{record.Node} {said}";

    /// <summary>The code that ran; null for a continuation of <c>async</c> code.</summary>
    public ReplaySource? Source(Simulation run)
    {
        if (Timer is not null) return SourceLines.Of(Timer);
        if (Node is not { } node || Message is null || run[node].Process is not { } process) return null;
        return SourceLines.Of(SourceLines.Handler(process.Handling(Message).GetType(), Message.GetType()));
    }

    private static string Fault(TraceRecord record, Simulation run) => record.Event switch
    {
        NodeCrashed => $"{record.Node} crashes",
        NodeRestarted => $"{record.Node} restarts",
        _ when record.Node.Name is null => new TraceWords(run).Label(record) ?? $"{record.Text}",
        _ => $"{record.Node}: {record.Text}",
    };

    private static string Arrival(TraceRecord record, TraceView view)
    {
        var label = record.Message is { } message ? view.Label(message) : null;
        if (label != record.Message?.GetType().Name) label = $"“{label}”";
        return record.Kind == TraceKind.Delivered
            ? $"{record.Node} receives {label} from {record.Peer}"
            : $"{label} from {record.Peer} to {record.Node} is lost: {record.Text}";
    }

    private static string TimerLine(List<TraceRecord> records) =>
        records.Find(record => record.Kind == TraceKind.Timer).Text is { } name ? $"timer {name}" : "a timer goes off";
}
