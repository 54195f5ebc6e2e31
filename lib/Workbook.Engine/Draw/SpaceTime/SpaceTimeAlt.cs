using System.Text;

namespace Workbook.Draw;

/// <summary>Says in words what a space-time diagram shows.</summary>
internal static class SpaceTimeAlt
{
    public static string Of(SpaceTimeDiagram diagram, SpaceTimeWindow window)
    {
        var lost = window.Arrows.Count(arrow => arrow.Fate is ArrowFate.LostAtReceiver or ArrowFate.LostInFlight);
        var text = new StringBuilder(
            $"{diagram.Title}. Space-time diagram of {Words.Count(window.Nodes.Count, "node")} "
                + $"({Words.List(window.Nodes)}) from {Words.Time(window.From)} to {Words.Time(window.To)}: "
                + Words.Count(window.Arrows.Count, "message")
                + (lost > 0 ? $", {Words.Number(lost)} of them lost." : "."));
        var faults = window.StateSpans.Where(span => span.Kind != StateSpanKind.State)
            .OrderBy(span => span.From);
        foreach (var span in faults.Take(6)) text.Append($" {DescribeSpan(span)}.");
        var states = window.StateSpans.Where(span => span.Kind == StateSpanKind.State && span.Label.Length > 0)
            .OrderBy(span => span.From).ToList();
        if (states.Count > 0) text.Append($" States: {Words.List(states.Select(Since))}.");
        if (window.Note.Length > 0) text.Append($" Shown: {window.Note}.");
        if (diagram.Omitted > 0) text.Append($" {diagram.OmittedNote}");
        if (diagram.Subtitle.Length > 0) text.Append($" {diagram.Subtitle}");
        if (diagram.Note.Length > 0) text.Append($" {diagram.Note}");
        return text.ToString();

        static string Since(StateSpan state) =>
            $"{Words.List(state.Nodes)} {state.Label} from {Words.Time(state.From)}";
    }

    public static string ListEvents(SpaceTimeDiagram diagram, SpaceTimeWindow window)
    {
        var lines = window.Arrows.Select(arrow => (At: arrow.Sent, Text: Of(arrow)))
            .Concat(window.Marks.Select(mark => (mark.At, Of(mark))))
            .Concat(window.StateSpans.Select(span => (span.From, DescribeSpan(span))))
            .Concat(window.NodeValues.Select(holding => (holding.At, $"{holding.Node} has {holding}")))
            .Concat(window.Callouts.Select((callout, index) => (callout.At, $"({index + 1}) {callout.Text}")))
            .OrderBy(line => line.Item1)
            .Select(line => $"{Words.Time(line.Item1),10}  {line.Item2}");
        return Of(diagram, window) + "\n" + string.Join('\n', lines);
    }

    public static string Of(Arrow arrow)
    {
        var end = arrow.Fate switch
        {
            ArrowFate.Received =>
                $"received {Words.Time(arrow.Ended!.Value)} ({Words.Time(arrow.Ended.Value - arrow.Sent)})",
            ArrowFate.LostInFlight => arrow.Ended is { } at ? $"lost on the way {Words.Time(at)}" : "lost on the way",
            ArrowFate.LostAtReceiver =>
                arrow.Ended is { } at ? $"lost at {arrow.To} {Words.Time(at)}" : $"lost at {arrow.To}",
            _ => "still under way",
        };
        var label = arrow.Label.Length > 0 ? $"{arrow.Label}: " : "";
        if (arrow.Accent == Accent.Culprit) end += ", and breaks the property";
        return $"{label}{arrow.From} → {arrow.To}, sent {Words.Time(arrow.Sent)}, {end}"
            + (arrow.Detail.Length > 0 ? $"; {arrow.Detail}" : "");
    }

    public static string Of(Mark mark) => (mark.Node is { } node ? $"{node}: " : "")
        + (mark is { Kind: MarkKind.Fatal, Label: "" } ? "here it went wrong" : mark.Label)
        + (mark.Detail.Length > 0 ? $"; {mark.Detail}" : "");

    public static string DescribeSpan(StateSpan span)
    {
        var time = span.To is { } to
            ? $"from {Words.Time(span.From)} to {Words.Time(to)}"
            : $"from {Words.Time(span.From)} on";
        var what = span.Kind switch
        {
            StateSpanKind.Crashed => "down",
            StateSpanKind.Partitioned => span.Label.Length > 0 ? $"cut off ({span.Label})" : "cut off",
            _ => span.Label,
        };
        return $"{Words.List(span.Nodes)} {what} {time}";
    }
}
