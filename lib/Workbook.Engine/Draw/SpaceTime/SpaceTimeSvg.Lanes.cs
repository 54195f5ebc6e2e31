using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>The nodes' lines, what held on them, the ruler and the cuts.</summary>
internal sealed partial class SpaceTimeSvg
{
    private double YAt(TimeSpan time) =>
        _top + _scale[time < _window.From ? _window.From : time > _window.To ? _window.To : time];

    private double BottomOf(StateSpan span) => span.To is { } to && to <= _window.To ? YAt(to) : Bottom;

    private XElement DrawShading() =>
        Svg.Group("wb-st-shading", _window.StateSpans.Where(span => span.Kind != StateSpanKind.State)
            .SelectMany(span => span.Nodes.Where(_laneXByNode.ContainsKey).Select(node => ShadeLane(span, node))));

    private XElement ShadeLane(StateSpan span, string node)
    {
        var from = YAt(span.From);
        var to = BottomOf(span);
        var half = span.Kind == StateSpanKind.Crashed ? 13 : _laneSpacing / 2;
        var left = Math.Max(_firstLaneX - 30, _laneXByNode[node] - half);
        var right = Math.Min(_width - 20, _laneXByNode[node] + half);
        var rect = Svg.Rect(
            span.Kind == StateSpanKind.Crashed ? "wb-st-dead" : "wb-st-apart", left, from, right - left, to - from);
        rect.Add(Svg.Title(SpaceTimeAlt.DescribeSpan(span)));
        return rect;
    }

    private XElement DrawRuler()
    {
        var lines = new List<object?>();
        foreach (var (at, label) in _isNarrow ? [] : _scale.ListTicks(_window))
        {
            var end = _diagram.IsStepwise ? Math.Max(58, MeasureWidth(label)) : _firstLaneX - 38;
            if (!_diagram.IsStepwise) lines.Add(Svg.Line("wb-st-grid", end + 8, YAt(at), _width - 20, YAt(at)));
            lines.Add(Svg.Text("wb-st-soft", end, YAt(at) + 4, label, "end"));
            _labels.TryReserve(new(0, YAt(at) - 8, end + 2, LineHeight));
        }

        return Svg.Group("wb-st-ruler", lines);
    }

    private XElement DrawLanes()
    {
        var parts = new List<object?>();
        foreach (var node in _window.Nodes)
        {
            var x = _laneXByNode[node];
            parts.Add(Svg.Line("wb-st-life", x, _top, x, Bottom));
            foreach (var state in SpansOf(node, StateSpanKind.State))
            {
                var bar = DrawStateBar(x, YAt(state.From), BottomOf(state), state.Hue);
                bar.Add(Svg.Title(SpaceTimeAlt.DescribeSpan(state)));
                parts.Add(bar);
            }

            foreach (var crash in SpansOf(node, StateSpanKind.Crashed))
            {
                var from = YAt(crash.From);
                var to = BottomOf(crash);
                parts.Add(Svg.Rect("wb-st-paper", x - 6, from, 12, to - from));
                parts.Add(Svg.Rect("wb-st-dead", x - 6, from, 12, to - from));
                parts.Add(Svg.Line("wb-st-down", x, from, x, to));
            }
        }

        return Svg.Group("wb-st-lives", parts);
    }

    private IEnumerable<StateSpan> SpansOf(string node, StateSpanKind kind) =>
        _window.StateSpans.Where(span => span.Kind == kind && span.Nodes.Contains(node));

    private static XElement DrawStateBar(double x, double from, double to, int hue)
    {
        var bar = Svg.Rect("wb-st-state", x - 4, from, 8, to - from);
        bar.Add(Svg.Hue(hue), new XAttribute("rx", "3"));
        return bar;
    }

    /// <summary>Breaks the lines at each cut, and writes the missing time on the ruler.</summary>
    private XElement DrawCuts()
    {
        var parts = new List<object?>();
        foreach (var cut in _scale.Cuts)
        {
            var y = (YAt(cut.From) + YAt(cut.To)) / 2;
            foreach (var x in _laneXByNode.Values)
            {
                parts.Add(Svg.Rect("wb-st-cut", x - 14, y - 4, 28, 8));
                parts.Add(
                    Svg.Path("wb-st-zigzag", $"M{x - 9} {y - 1}L{x + 9} {y - 7}M{x - 9} {y + 7}L{x + 9} {y + 1}"));
                _labels.TryReserve(new(x - 14, y - 8, 28, 16));
            }

            if (!_isNarrow || _labels.TryReserve(new(_firstLaneX + 15, y - 8, MeasureWidth(cut.Label), LineHeight)))
            {
                var end = _isNarrow ? _firstLaneX + 15 + MeasureWidth(cut.Label) : _firstLaneX - 38;
                parts.Add(Svg.Text("wb-st-soft", end, y + 4, cut.Label, "end"));
                _labels.Reserve(new(end - MeasureWidth(cut.Label), y - 8, MeasureWidth(cut.Label), LineHeight));
            }
        }

        return Svg.Group("wb-st-cuts", parts);
    }

    private XElement DrawMarksAndSpanEdges() => Svg.Group("wb-st-marks",
        _window.StateSpans.Where(span => span.Kind != StateSpanKind.State).SelectMany(DrawSpanEdges),
        _window.Marks.Where(mark => !IsRemark(mark))
            .OrderByDescending(mark => (IsThick(mark.Accent), mark.Kind)).Select(DrawMark),
        _window.StateSpans.Where(span => span.Kind == StateSpanKind.State).SelectMany(DrawSpanEdges));

    /// <summary>A fault that began before the window is named at the window's top.</summary>
    private IEnumerable<object?> DrawSpanEdges(StateSpan span)
    {
        var y = YAt(span.From);
        var isOlder = span.From < _window.From;
        foreach (var (index, x) in span.Nodes.Where(_laneXByNode.ContainsKey).Select(node => _laneXByNode[node]).Index())
        {
            if (span.Kind == StateSpanKind.Crashed)
            {
                if (!isOlder) yield return DrawCross(x, y, 6);
                var label = span.Label.Length > 0 ? span.Label : isOlder ? "down" : "crash";
                yield return DrawLabelBeside(x, y, label, "wb-st-alarm", isNeeded: true);
                if (span.To is not { } to || to > _window.To) continue;
                // The sign of a quick restart must not cover the cross.
                var below = Math.Max(YAt(to), y + LineHeight);
                yield return DrawRestartSign(x, below);
                yield return DrawLabelBeside(x, below, "restart", "wb-st-bold", isNeeded: true);
            }
            else if (span.Kind == StateSpanKind.Partitioned && index == 0 && span.To != _window.From)
            {
                var label = isOlder && span.Label.Length == 0 ? "cut off" : span.Label;
                yield return DrawLabelBeside(x, y + 10, label, "wb-st-bold", isNeeded: true);
            }
            else if (span.Kind == StateSpanKind.State)
            {
                if (!isOlder) yield return DrawLabelBeside(x, y + 5, span.Label, "wb-st-soft");
                if (FindLeadershipStart(span) is not { } leads) continue;
                yield return Cast.Draw("crown", x, YAt(leads.At) + 6, 0.42);
                if (leads.At < _window.From) yield return DrawLabelBeside(x, y, leads.Label, "wb-st-soft");
            }
        }
    }

    /// <summary>When the node began to lead during this state; null if it did not.</summary>
    private Mark? FindLeadershipStart(StateSpan state) => _diagram.Marks
        .Where(mark => mark.Kind == MarkKind.Change && state.Nodes.Contains(mark.Node))
        .Where(mark => mark.At >= state.From && mark.At <= _window.To && (state.To is null || mark.At < state.To))
        .Prepend(new(null, state.From, state.Label, MarkKind.Change))
        .FirstOrDefault(mark => Cast.IsLeaderRole(mark.Label));

    private XElement DrawMark(Mark mark)
    {
        var y = YAt(mark.At);
        var text = mark.Kind switch
        {
            MarkKind.Fault or MarkKind.Fatal => "wb-st-alarm",
            MarkKind.Note when !IsThick(mark.Accent) => "wb-st-label",
            _ => "wb-st-bold",
        };
        var hit = Svg.Group(WithAccentClass("wb-st-hit", mark.Accent),
            Svg.Title($"{SpaceTimeAlt.Of(mark)}, {Words.Time(mark.At)}"));
        if (mark.Node is not { } node)
        {
            var label = TruncateToWidth(mark.Label, _width - 30, Svg.BoldCharacterWidth);
            var wide = label.Length * Svg.BoldCharacterWidth;
            // "s1 is cut off" belongs beside s1.
            double[] near = _laneXByNode.TryGetValue(label.Split(' ', ',')[0], out var lane)
                ? [lane + 10, lane - 10 - wide]
                : [];
            var box = PlaceRequiredLabel([.. from left in (double[])[.. near, _width - 20 - wide, _firstLaneX + 10]
                                 from top in (double[])[y - 16, y + 1]
                                 select KeepInside(new(left, top, wide, LineHeight))]);
            hit.Add(Svg.Line("wb-st-moment", _firstLaneX - 28, y, _width - 20, y),
                Svg.Text(text, box.Left, box.Top + 12, label));
            return hit;
        }

        var x = _laneXByNode[node];
        hit.Add(mark.Kind switch
        {
            // A cross says that something is lost, and slowness loses nothing.
            MarkKind.Fault when !mark.Label.StartsWith("slow", StringComparison.Ordinal) => DrawCross(x, y, 5),
            MarkKind.Fatal => DrawRing(x, y, 15),
            MarkKind.Change => Svg.Path("wb-st-mark", $"M{x} {y - 6}L{x + 6} {y}L{x} {y + 6}L{x - 6} {y}Z"),
            _ => Svg.Element(
                "circle",
                new XAttribute("class", "wb-st-mark"),
                Svg.Attribute("cx", x),
                Svg.Attribute("cy", y),
                Svg.Attribute("r", 4)),
        });
        hit.Add(DrawLabelBeside(x, y, mark.Label, text, isNeeded: mark.Kind >= MarkKind.Repair || IsThick(mark.Accent)));
        return hit;
    }

    /// <summary>The sign for a restart: a circular arrow.</summary>
    private static XElement DrawRestartSign(double x, double y) => Svg.Path("wb-st-again",
        $"M{x + 5} {y - 2}A5.5 5.5 0 1 0 {x + 5} {y + 3}M{x + 5.5} {y - 6.5}L{x + 5.5} {y - 1.5}L{x + 0.5} {y - 1.5}");

    /// <summary>
    /// A text to the right or left of a place, a little higher or lower if need be, where the
    /// fewest arrows run. A long text takes up to three lines. Without any room, only a needed text
    /// is drawn.
    /// </summary>
    private XElement? DrawLabelBeside(double x, double y, string text, string cssClass, bool isNeeded = false)
    {
        var character = cssClass is "wb-st-label" or "wb-st-soft" ? Svg.Character : Svg.BoldCharacterWidth;
        var lines = WrapToWidth(text, Math.Min(MaxLabelWidth, Math.Max(x, _width - x) - 26), character);
        if (lines.Count == 0) return null;
        var wide = lines.Max(line => line.Length) * character;
        var high = lines.Count * LineHeight;
        // The names of the nodes are right above and below the lanes.
        var places = from shift in (double[])[0, -LineHeight, LineHeight]
                     let upper = Math.Max(_top - 6, Math.Min(y + shift - high / 2, Bottom + 7 - high))
                     from start in (double[])[x + 10, x - 10 - wide, x + 19, x - 19 - wide, x + 29, x - 29 - wide]
                     where start > 10 && start + wide < _width - 10
                     select new LabelSpace.Box(start, upper, wide, high);
        if ((isNeeded ? PlaceRequiredLabel([.. places]) : TryPlaceLabel(places, line: -1)) is not { } box)
        {
            _omittedLabelCount++;
            return null;
        }

        var (at, anchor) = box.Left > x ? (box.Left, "start") : (box.Left + wide, "end");
        var texts = lines.Select(
            (line, number) => Svg.Text(cssClass, at, box.Top + 12 + number * LineHeight, line, anchor)).ToList();
        return texts is [var only] ? only : Svg.Group("wb-st-lines", texts);
    }
}
