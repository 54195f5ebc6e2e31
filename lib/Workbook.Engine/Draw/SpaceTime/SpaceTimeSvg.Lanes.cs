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
            var y = MiddleOf(cut);
            foreach (var x in _laneXByNode.Values)
            {
                parts.Add(Svg.Rect("wb-st-cut", x - 14, y - 4, 28, 8));
                parts.Add(
                    Svg.Path("wb-st-zigzag", $"M{x - 9} {y - 1}L{x + 9} {y - 7}M{x - 9} {y + 7}L{x + 9} {y + 1}"));
                _labels.TryReserve(new(x - 14, y - 8, 28, 16));
            }

            if (_isNarrow) continue;
            var labelWidth = MeasureWidth(cut.Label);
            parts.Add(Svg.Text("wb-st-soft", RulerRight, y + 4, cut.Label, "end"));
            _labels.Reserve(new(RulerRight - labelWidth, y - 8, labelWidth, LineHeight));
        }

        return Svg.Group("wb-st-cuts", parts);
    }

    /// <summary>Without a ruler, a cut's label goes beside the first lane if it fits.</summary>
    private XElement DrawNarrowCutLabels()
    {
        var group = Svg.Group("wb-st-cuts");
        var left = _firstLaneX + 15;
        foreach (var cut in _scale.Cuts)
        {
            var y = MiddleOf(cut);
            if (_labels.TryReserve(new(left, y - 8, MeasureWidth(cut.Label), LineHeight)))
                group.Add(Svg.Text("wb-st-soft", left, y + 4, cut.Label));
        }

        return group;
    }

    private double MiddleOf(SpaceTimeScale.Cut cut) => (YAt(cut.From) + YAt(cut.To)) / 2;

    /// <summary>Earlier labels get better places: marks, and then states.</summary>
    private XElement DrawMarksAndStateLabels()
    {
        var group = Svg.Group("wb-st-marks");
        var marks = _window.Marks.Where(mark => !IsRemark(mark) && FindBandOf(mark) is null)
            .OrderByDescending(mark => IsThick(mark.Accent))
            .ThenByDescending(mark => mark.Kind);
        foreach (var mark in marks) group.Add(DrawMark(mark));

        foreach (var state in _window.StateSpans.Where(span => !span.IsFault)) group.Add(LabelState(state));
        return group;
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
            if (FindBandOf(mark) is { } band) group.Add(LabelEdgeOfBand(band, mark, labelClass));
            else group.Add(DrawSystemWideLabel(y, mark.Label, labelClass));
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
}
