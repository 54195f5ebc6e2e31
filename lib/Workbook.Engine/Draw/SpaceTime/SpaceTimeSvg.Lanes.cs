using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>Draws the nodes' lines with their states and marks, the ruler and the cuts.</summary>
internal sealed partial class SpaceTimeSvg
{
    /// <summary>The right edge of the ruler's labels, if time is to scale.</summary>
    private double RulerRight => _firstLaneX - 38;

    /// <summary>The right end of shading, and of lines that cross all lanes.</summary>
    private double LanesRight => _width - 20;

    private double YAt(TimeSpan time)
    {
        if (time < _window.From) return _top + _scale[_window.From];
        if (time > _window.To) return _top + _scale[_window.To];
        return _top + _scale[time];
    }

    private double BottomOf(StateSpan span) => span.To is { } to && to <= _window.To ? YAt(to) : Bottom;

    private IEnumerable<double> ListLaneXs(StateSpan span) =>
        span.Nodes.Where(_laneXByNode.ContainsKey).Select(node => _laneXByNode[node]);

    private XElement DrawShading()
    {
        var group = Svg.Group("wb-st-shading");
        foreach (var fault in _window.StateSpans.Where(span => span.IsFault))
        {
            foreach (var x in ListLaneXs(fault)) group.Add(ShadeLane(fault, x));
        }

        return group;
    }

    private XElement ShadeLane(StateSpan fault, double x)
    {
        var isCrash = fault.Kind == StateSpanKind.Crashed;
        var halfWidth = isCrash ? 13 : _laneSpacing / 2;
        var left = Math.Max(_firstLaneX - 30, x - halfWidth);
        var right = Math.Min(LanesRight, x + halfWidth);
        var top = YAt(fault.From);

        var rect = Svg.Rect(isCrash ? "wb-st-dead" : "wb-st-apart", left, top, right - left, BottomOf(fault) - top);
        rect.Add(Svg.Title(SpaceTimeAlt.DescribeSpan(fault)));
        return rect;
    }

    private XElement DrawRuler()
    {
        var ruler = Svg.Group("wb-st-ruler");
        if (_isNarrow) return ruler;

        foreach (var (time, label) in _scale.ListTicks(_window))
        {
            var y = YAt(time);
            var labelRight = _diagram.IsStepwise ? Math.Max(58, MeasureWidth(label)) : RulerRight;
            if (!_diagram.IsStepwise) ruler.Add(Svg.Line("wb-st-grid", labelRight + 8, y, LanesRight, y));
            ruler.Add(Svg.Text("wb-st-soft", labelRight, y + 4, label, "end"));
            _labels.TryReserve(new(0, y - 8, labelRight + 2, LineHeight));
        }

        return ruler;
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

            var labelWidth = MeasureWidth(cut.Label);
            var labelRight = RulerRight;
            if (_isNarrow)
            {
                // There is no ruler, so the label goes beside the first lane if it fits there.
                var labelLeft = _firstLaneX + 15;
                var hasRoom = _labels.TryReserve(new(labelLeft, y - 8, labelWidth, LineHeight));
                if (!hasRoom) continue;
                labelRight = labelLeft + labelWidth;
            }

            parts.Add(Svg.Text("wb-st-soft", labelRight, y + 4, cut.Label, "end"));
            _labels.Reserve(new(labelRight - labelWidth, y - 8, labelWidth, LineHeight));
        }

        return Svg.Group("wb-st-cuts", parts);
    }

    /// <summary>Earlier labels get better places: faults, then marks, and then states.</summary>
    private XElement DrawMarksAndSpanLabels()
    {
        var group = Svg.Group("wb-st-marks");
        foreach (var span in _window.StateSpans)
        {
            if (span.Kind == StateSpanKind.Crashed) group.Add(LabelCrash(span));
            else if (span.Kind == StateSpanKind.Partitioned) group.Add(LabelPartition(span));
        }

        var marks = _window.Marks.Where(mark => !IsRemark(mark))
            .OrderByDescending(mark => IsThick(mark.Accent))
            .ThenByDescending(mark => mark.Kind);
        foreach (var mark in marks) group.Add(DrawMark(mark));

        foreach (var state in _window.StateSpans.Where(span => !span.IsFault)) group.Add(LabelState(state));
        return group;
    }

    /// <summary>A crash that began before the window is named at the window's top.</summary>
    private IEnumerable<XElement?> LabelCrash(StateSpan crash)
    {
        var y = YAt(crash.From);
        var beginsInWindow = crash.From >= _window.From;
        var defaultLabel = beginsInWindow ? "crash" : "down";
        var label = crash.Label.Length > 0 ? crash.Label : defaultLabel;
        foreach (var x in ListLaneXs(crash))
        {
            if (beginsInWindow) yield return DrawCross(x, y, size: 6);
            yield return DrawLabelBeside(x, y, label, "wb-st-alarm", isRequired: true);
            if (crash.To is not { } restartTime || restartTime > _window.To) continue;

            // The sign of a quick restart must not cover the cross.
            var restartY = Math.Max(YAt(restartTime), y + LineHeight);
            yield return DrawRestartSign(x, restartY);
            yield return DrawLabelBeside(x, restartY, "restart", "wb-st-bold", isRequired: true);
        }
    }

    private XElement? LabelPartition(StateSpan partition)
    {
        var laneXs = ListLaneXs(partition).ToList();
        if (laneXs.Count == 0 || partition.To == _window.From) return null;

        var label = partition.Label;
        if (label.Length == 0 && partition.From < _window.From) label = "cut off";
        return DrawLabelBeside(laneXs[0], YAt(partition.From) + 10, label, "wb-st-bold", isRequired: true);
    }

    private IEnumerable<XElement?> LabelState(StateSpan state)
    {
        var y = YAt(state.From);
        foreach (var x in ListLaneXs(state))
        {
            if (state.From >= _window.From) yield return DrawLabelBeside(x, y + 5, state.Label, "wb-st-soft");
            if (FindLeadershipStart(state) is not { } leadership) continue;

            yield return Cast.Draw("crown", x, YAt(leadership.At) + 6, scale: 0.42);
            if (leadership.At < _window.From) yield return DrawLabelBeside(x, y, leadership.Label, "wb-st-soft");
        }
    }

    /// <summary>When the node began to lead during this state; null if it did not.</summary>
    private Mark? FindLeadershipStart(StateSpan state)
    {
        if (Cast.IsLeaderRole(state.Label)) return new(Node: null, state.From, state.Label, MarkKind.Change);

        return _diagram.Marks
            .Where(mark => mark.Kind == MarkKind.Change && state.Nodes.Contains(mark.Node))
            .Where(mark => IsDuringState(mark.At) && mark.At <= _window.To)
            .FirstOrDefault(mark => Cast.IsLeaderRole(mark.Label));

        bool IsDuringState(TimeSpan time) => time >= state.From && (state.To is null || time < state.To);
    }

    private XElement DrawMark(Mark mark)
    {
        var y = YAt(mark.At);
        var labelClass = mark.Kind switch
        {
            MarkKind.Fault or MarkKind.Fatal => "wb-st-alarm",
            MarkKind.Note when !IsThick(mark.Accent) => "wb-st-label",
            _ => "wb-st-bold",
        };
        var tooltip = Svg.Title($"{SpaceTimeAlt.Of(mark)}, {Words.Time(mark.At)}");
        var group = Svg.Group(WithAccentClass("wb-st-hit", mark.Accent), tooltip);
        if (mark.Node is null)
        {
            group.Add(Svg.Line("wb-st-moment", _firstLaneX - 28, y, LanesRight, y));
            group.Add(DrawSystemWideLabel(y, mark.Label, labelClass));
            return group;
        }

        var x = _laneXByNode[mark.Node];
        var isAboutFault = mark.Kind is MarkKind.Repair or MarkKind.Fault or MarkKind.Fatal;
        group.Add(DrawMarkSign(mark, x, y));
        group.Add(DrawLabelBeside(x, y, mark.Label, labelClass, isRequired: isAboutFault || IsThick(mark.Accent)));
        return group;
    }

    private XElement DrawSystemWideLabel(double y, string text, string cssClass)
    {
        var label = TruncateToWidth(text, _width - 30, Svg.BoldCharacterWidth);
        var width = label.Length * Svg.BoldCharacterWidth;

        // "s1 is cut off" belongs beside s1. Other labels go to either end of their line.
        var leftEdges = new List<double>();
        var firstWord = label.Split(' ', ',')[0];
        if (_laneXByNode.TryGetValue(firstWord, out var laneX))
            leftEdges.AddRange(ListLeftEdgesBeside(laneX, width, distances: [10]));
        leftEdges.AddRange([LanesRight - width, _firstLaneX + 10]);

        var candidates = new List<LabelSpace.Box>();
        foreach (var left in leftEdges)
        {
            candidates.Add(KeepInside(new(left, y - 16, width, LineHeight)));
            candidates.Add(KeepInside(new(left, y + 1, width, LineHeight)));
        }

        var box = PlaceRequiredLabel(candidates);
        return Svg.Text(cssClass, box.Left, box.Top + 12, label);
    }

    private static XElement DrawMarkSign(Mark mark, double x, double y) => mark.Kind switch
    {
        // A cross says that something is lost, and slowness loses nothing.
        MarkKind.Fault when !mark.Label.StartsWith("slow", StringComparison.Ordinal) => DrawCross(x, y, size: 5),
        MarkKind.Fatal => Svg.Circle("wb-st-ring", x, y, radius: 15),
        MarkKind.Change => DrawDiamond(x, y),
        _ => Svg.Circle("wb-st-mark", x, y, radius: 4),
    };

    private static XElement DrawDiamond(double x, double y) =>
        Svg.Path("wb-st-mark", $"M{x} {y - 6}L{x + 6} {y}L{x} {y + 6}L{x - 6} {y}Z");

    /// <summary>The sign for a restart: a circular arrow.</summary>
    private static XElement DrawRestartSign(double x, double y) => Svg.Path("wb-st-again",
        $"M{x + 5} {y - 2}A5.5 5.5 0 1 0 {x + 5} {y + 3}M{x + 5.5} {y - 6.5}L{x + 5.5} {y - 1.5}L{x + 0.5} {y - 1.5}");
}
