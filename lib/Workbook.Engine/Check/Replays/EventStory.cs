using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Describes an event of a run. It is captured before the event, and put into words afterwards.
/// </summary>
/// <param name="Node">The node on which it happens; null for the script.</param>
/// <param name="FallbackText">The description to use if the trace says nothing about it.</param>
/// <param name="Message">The message that arrives, if it is one.</param>
/// <param name="Timer">The code of the timer that goes off, if it is one.</param>
internal readonly record struct EventStory(
    NodeId? Node, string FallbackText, Message? Message = null, Delegate? Timer = null)
{
    /// <summary>A step of the script between two events.</summary>
    public static readonly EventStory ScriptStep = new(Node: null, "the script continues");

    public static EventStory Of(SimEvent next) => next switch
    {
        Delivery delivery => new(delivery.To.Id, FallbackText: "", delivery.Message),
        AlarmEvent alarm => new(alarm.Node?.Id, FallbackText: "", Timer: alarm.Timer.Action),
        PendingCall => new(next.Node?.Id, "stops waiting for a reply"),
        { Node: { } node } => new(node.Id, "continues"),
        _ => ScriptStep,
    };

    public ReplayKind ClassifyEvent(List<TraceRecord> records)
    {
        if (records.Any(record => record.Kind == TraceKind.Fault)) return ReplayKind.Fault;
        if (Message is null) return Timer is null ? ReplayKind.Other : ReplayKind.Timer;

        var isDelivered = records.Any(record => record.Kind == TraceKind.Delivered);
        return isDelivered ? ReplayKind.Delivery : ReplayKind.Loss;
    }

    /// <summary>One line: the event, and the faults it brought with it.</summary>
    public string DescribeEvent(List<TraceRecord> records, Simulation run, TraceView view)
    {
        var faults = records.Where(record => record.Kind == TraceKind.Fault);
        var clauses = faults.Select(fault => DescribeFault(fault, run)).ToList();

        if (Message is not null && records.Count > 0) clauses.Insert(0, DescribeArrival(records[0], view));
        else if (Timer is not null) clauses.Insert(0, $"{Node}: {DescribeTimer(records)}");
        else if (clauses.Count == 0) clauses.Add(Node is null ? FallbackText : $"{Node} {FallbackText}");
        return string.Join("; ", clauses);
    }

    /// <summary>A line for each change of state and each note among the records.</summary>
    public static IEnumerable<string> ListRemarks(List<TraceRecord> records) =>
        from record in records
        where record.Kind is TraceKind.State or TraceKind.Note
        let remark = record.Kind == TraceKind.State ? $"is {record.Text}" : $"“{record.Text}”"
        select record.Node.Name is null ? remark : $"{record.Node} {remark}";

    /// <summary>The class of the process that handles the message; null if there is none.</summary>
    public Type? FindHandler(Simulation run) =>
        Message is not null && Node is { } node ? run[node].Process?.FindHandler(Message).GetType() : null;

    /// <summary>The code that ran; null for a continuation of <c>async</c> code.</summary>
    public ReplaySource? FindSource(Type? handler)
    {
        if (Timer is not null) return SourceLines.Of(Timer.Method);
        return handler is null ? null : SourceLines.Of(SourceLines.FindHandler(handler, Message!.GetType()));
    }

    private static string DescribeFault(TraceRecord record, Simulation run) => record.Event switch
    {
        NodeCrashed => $"{record.Node} crashes",
        NodeRestarted => $"{record.Node} restarts",
        _ when record.Node.Name is null => new TraceWords(run).LabelOf(record) ?? $"{record.Text}",
        _ => $"{record.Node}: {record.Text}",
    };

    private static string DescribeArrival(TraceRecord record, TraceView view)
    {
        var label = record.Message is { } message ? view.Label(message) : null;
        var isTypeName = label == record.Message?.GetType().Name;
        if (!isTypeName && label is not ['“', .., '”']) label = $"“{label}”";
        return record.Kind == TraceKind.Delivered
            ? $"{record.Node} receives {label} from {record.Peer}"
            : $"{label} from {record.Peer} to {record.Node} is lost: {record.Text}";
    }

    private static string DescribeTimer(List<TraceRecord> records)
    {
        var name = records.Find(record => record.Kind == TraceKind.Timer).Text;
        return name is null ? "a timer goes off" : $"timer {name}";
    }
}
