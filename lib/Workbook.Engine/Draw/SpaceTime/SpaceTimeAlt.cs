using System.Text;

namespace Workbook.Draw;

/// <summary>Says in words what a space-time diagram shows.</summary>
internal static class SpaceTimeAlt
{
    private const int MaxListedFaults = 6;

    public static string Of(SpaceTimeDiagram diagram, SpaceTimeWindow window)
    {
        var text = new StringBuilder($"{Words.EndSentence(diagram.Title)} ");
        text.Append($"Space-time diagram of {Words.Count(window.Nodes.Count, "node")} ({Words.List(window.Nodes)}) ");
        text.Append($"from {Words.Time(window.From)} to {Words.Time(window.To)}: ");

        var lostCount = window.Arrows.Count(arrow => arrow.IsLost);
        text.Append(Words.Count(window.Arrows.Count, "message"));
        text.Append(lostCount > 0 ? $", {Words.Number(lostCount)} of them lost." : ".");

        var spans = window.StateSpans.OrderBy(span => span.From).ToList();
        var faults = spans.FindAll(span => span.IsFault);
        var states = spans.FindAll(span => !span.IsFault && span.Label.Length > 0);
        foreach (var fault in faults.Take(MaxListedFaults)) text.Append($" {DescribeSpan(fault)}.");
        if (states.Count > 0) text.Append($" States: {Words.List(states.Select(DescribeStart))}.");

        if (window.Note.Length > 0) text.Append($" Shown: {window.Note}.");
        if (diagram.OmittedMessageCount > 0) text.Append($" {diagram.OmittedNote}");
        if (diagram.Subtitle.Length > 0) text.Append($" {diagram.Subtitle}");
        if (diagram.Note.Length > 0) text.Append($" {diagram.Note}");
        return text.ToString();

        static string DescribeStart(StateSpan state) =>
            $"{Words.List(state.Nodes)} {state.Label} from {Words.Time(state.From)}";
    }

    public static string ListEvents(SpaceTimeDiagram diagram, SpaceTimeWindow window)
    {
        var events = new List<(TimeSpan At, string Text)>();
        foreach (var arrow in window.Arrows) events.Add((arrow.Sent, Of(arrow)));
        foreach (var mark in window.Marks) events.Add((mark.At, Of(mark)));
        foreach (var span in window.StateSpans) events.Add((span.From, DescribeSpan(span)));
        foreach (var value in window.NodeValues) events.Add((value.At, $"{value.Node} has {value}"));
        foreach (var (index, callout) in window.Callouts.Index())
            events.Add((callout.At, $"({index + 1}) {callout.Text}"));

        var lines = events.OrderBy(entry => entry.At).Select(entry => $"{Words.Time(entry.At),10}  {entry.Text}");
        return Of(diagram, window) + "\n" + string.Join('\n', lines);
    }

    public static string Of(Arrow arrow)
    {
        var text = $"{arrow.From} → {arrow.To}, sent {Words.Time(arrow.Sent)}, {DescribeFate(arrow)}";
        if (arrow.Label.Length > 0) text = $"{arrow.Label}: {text}";
        if (arrow.Accent == Accent.Culprit) text += ", and breaks the property";
        if (arrow.Detail.Length > 0) text += $"; {arrow.Detail}";
        return text;
    }

    private static string DescribeFate(Arrow arrow)
    {
        var timeSuffix = arrow.Ended is { } endTime ? $" {Words.Time(endTime)}" : "";
        return arrow.Fate switch
        {
            ArrowFate.Received => $"received{timeSuffix} ({Words.Time(arrow.Ended!.Value - arrow.Sent)})",
            ArrowFate.LostInFlight => $"lost on the way{timeSuffix}",
            ArrowFate.LostAtReceiver => $"lost at {arrow.To}{timeSuffix}",
            _ => "still under way",
        };
    }

    public static string Of(Mark mark)
    {
        var text = mark is { Kind: MarkKind.Fatal, Label: "" } ? "here it went wrong" : mark.Label;
        if (mark.Node is not null) text = $"{mark.Node}: {text}";
        if (mark.Detail.Length > 0) text += $"; {mark.Detail}";
        return text;
    }

    public static string DescribeSpan(StateSpan span)
    {
        var time = span.To is { } to
            ? $"from {Words.Time(span.From)} to {Words.Time(to)}"
            : $"from {Words.Time(span.From)} on";
        var condition = span.Kind switch
        {
            StateSpanKind.Crashed => "down",
            StateSpanKind.Partitioned => span.Label.Length > 0 ? $"cut off ({span.Label})" : "cut off",
            _ => span.Label,
        };
        return $"{Words.List(span.Nodes)} {condition} {time}";
    }
}
