using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>The nodes' lines, what held on them, the ruler and the cuts.</summary>
internal sealed partial class SpaceTimeSvg
{
    private double Y(TimeSpan time) =>
        _top + _scale[time < _window.From ? _window.From : time > _window.To ? _window.To : time];

    private double Lower(StateSpan stretch) => stretch.To is { } to && to <= _window.To ? Y(to) : Bottom;

    private XElement Shading() =>
        Svg.Group("wb-st-shading", _window.StateSpans.Where(stretch => stretch.Kind != StateSpanKind.State)
            .SelectMany(stretch => stretch.Nodes.Where(_lanes.ContainsKey).Select(node => Shade(stretch, node))));

    private XElement Shade(StateSpan stretch, string node)
    {
        var (from, to) = (Y(stretch.From), Lower(stretch));
        var half = stretch.Kind == StateSpanKind.Crashed ? 13 : _spacing / 2;
        var (left, right) = (Math.Max(_margin - 30, _lanes[node] - half), Math.Min(_width - 20, _lanes[node] + half));
        var rect = Svg.Rect(
            stretch.Kind == StateSpanKind.Crashed ? "wb-st-dead" : "wb-st-apart", left, from, right - left, to - from);
        rect.Add(Svg.Title(SpaceTimeAlt.Held(stretch)));
        return rect;
    }

    private XElement Ruler()
    {
        var lines = new List<object?>();
        foreach (var (at, label) in _isNarrow ? [] : _scale.Ticks(_window))
        {
            var end = _diagram.IsStepwise ? Math.Max(58, Wide(label)) : _margin - 38;
            if (!_diagram.IsStepwise) lines.Add(Svg.Line("wb-st-grid", end + 8, Y(at), _width - 20, Y(at)));
            lines.Add(Svg.Text("wb-st-soft", end, Y(at) + 4, label, "end"));
            _labels.Take(new(0, Y(at) - 8, end + 2, LineHeight));
        }

        return Svg.Group("wb-st-ruler", lines);
    }

    private XElement Lives()
    {
        var lives = new List<object?>();
        foreach (var node in _window.Nodes)
        {
            var x = _lanes[node];
            lives.Add(Svg.Line("wb-st-life", x, _top, x, Bottom));
            foreach (var state in Held(node, StateSpanKind.State))
            {
                var life = Life(x, Y(state.From), Lower(state), state.Hue);
                life.Add(Svg.Title(SpaceTimeAlt.Held(state)));
                lives.Add(life);
            }

            foreach (var crash in Held(node, StateSpanKind.Crashed))
            {
                var (from, to) = (Y(crash.From), Lower(crash));
                lives.Add(Svg.Rect("wb-st-paper", x - 6, from, 12, to - from));
                lives.Add(Svg.Rect("wb-st-dead", x - 6, from, 12, to - from));
                lives.Add(Svg.Line("wb-st-down", x, from, x, to));
            }
        }

        return Svg.Group("wb-st-lives", lives);
    }

    private IEnumerable<StateSpan> Held(string node, StateSpanKind kind) =>
        _window.StateSpans.Where(stretch => stretch.Kind == kind && stretch.Nodes.Contains(node));

    private static XElement Life(double x, double from, double to, int hue)
    {
        var life = Svg.Rect("wb-st-state", x - 4, from, 8, to - from);
        life.Add(Svg.Hue(hue), new XAttribute("rx", "3"));
        return life;
    }

    /// <summary>Breaks the lines at each cut, and writes the missing time on the ruler.</summary>
    private XElement Cuts()
    {
        var parts = new List<object?>();
        foreach (var cut in _scale.Cuts)
        {
            var y = (Y(cut.From) + Y(cut.To)) / 2;
            foreach (var x in _lanes.Values)
            {
                parts.Add(Svg.Rect("wb-st-cut", x - 14, y - 4, 28, 8));
                parts.Add(
                    Svg.Path("wb-st-zigzag", $"M{x - 9} {y - 1}L{x + 9} {y - 7}M{x - 9} {y + 7}L{x + 9} {y + 1}"));
                _labels.Take(new(x - 14, y - 8, 28, 16));
            }

            if (!_isNarrow || _labels.Take(new(_margin + 15, y - 8, Wide(cut.Label), LineHeight)))
            {
                var end = _isNarrow ? _margin + 15 + Wide(cut.Label) : _margin - 38;
                parts.Add(Svg.Text("wb-st-soft", end, y + 4, cut.Label, "end"));
                _labels.Block(new(end - Wide(cut.Label), y - 8, Wide(cut.Label), LineHeight));
            }
        }

        return Svg.Group("wb-st-cuts", parts);
    }

    private XElement MarksAndChanges() => Svg.Group("wb-st-marks",
        _window.StateSpans.Where(stretch => stretch.Kind != StateSpanKind.State).SelectMany(Edges),
        _window.Marks.Where(mark => !IsRemark(mark))
            .OrderByDescending(mark => (IsThick(mark.Accent), mark.Kind)).Select(Draw),
        _window.StateSpans.Where(stretch => stretch.Kind == StateSpanKind.State).SelectMany(Edges));

    /// <summary>A fault that began before the window is named at the window's top.</summary>
    private IEnumerable<object?> Edges(StateSpan stretch)
    {
        var (y, isOlder) = (Y(stretch.From), stretch.From < _window.From);
        foreach (var (index, x) in stretch.Nodes.Where(_lanes.ContainsKey).Select(node => _lanes[node]).Index())
        {
            if (stretch.Kind == StateSpanKind.Crashed)
            {
                if (!isOlder) yield return Cross(x, y, 6);
                var label = stretch.Label.Length > 0 ? stretch.Label : isOlder ? "down" : "crash";
                yield return Beside(x, y, label, "wb-st-alarm", isNeeded: true);
                if (stretch.To is not { } to || to > _window.To) continue;
                // The sign of a quick restart must not cover the cross.
                var below = Math.Max(Y(to), y + LineHeight);
                yield return Again(x, below);
                yield return Beside(x, below, "restart", "wb-st-bold", isNeeded: true);
            }
            else if (stretch.Kind == StateSpanKind.Partitioned && index == 0 && stretch.To != _window.From)
            {
                var label = isOlder && stretch.Label.Length == 0 ? "cut off" : stretch.Label;
                yield return Beside(x, y + 10, label, "wb-st-bold", isNeeded: true);
            }
            else if (stretch.Kind == StateSpanKind.State)
            {
                if (!isOlder) yield return Beside(x, y + 5, stretch.Label, "wb-st-soft");
                if (Leadership(stretch) is not { } leads) continue;
                yield return Cast.Draw("crown", x, Y(leads.At) + 6, 0.42);
                if (leads.At < _window.From) yield return Beside(x, y, leads.Label, "wb-st-soft");
            }
        }
    }

    /// <summary>When the node began to lead during this state; null if it did not.</summary>
    private Mark? Leadership(StateSpan state) => _diagram.Marks
        .Where(mark => mark.Kind == MarkKind.Change && state.Nodes.Contains(mark.Node))
        .Where(mark => mark.At >= state.From && mark.At <= _window.To && (state.To is null || mark.At < state.To))
        .Prepend(new(null, state.From, state.Label, MarkKind.Change))
        .FirstOrDefault(mark => Cast.Leads(mark.Label));

    private XElement Draw(Mark mark)
    {
        var y = Y(mark.At);
        var text = mark.Kind switch
        {
            MarkKind.Fault or MarkKind.Fatal => "wb-st-alarm",
            MarkKind.Note when !IsThick(mark.Accent) => "wb-st-label",
            _ => "wb-st-bold",
        };
        var hit = Svg.Group(Styled("wb-st-hit", mark.Accent),
            Svg.Title($"{SpaceTimeAlt.Of(mark)}, {Words.Time(mark.At)}"));
        if (mark.Node is not { } node)
        {
            var label = Cut(mark.Label, _width - 30, Svg.BoldCharacter);
            var wide = label.Length * Svg.BoldCharacter;
            // "s1 is cut off" belongs beside s1.
            double[] near = _lanes.TryGetValue(label.Split(' ', ',')[0], out var lane)
                ? [lane + 10, lane - 10 - wide]
                : [];
            var box = ForcePlace([.. from left in (double[])[.. near, _width - 20 - wide, _margin + 10]
                                 from top in (double[])[y - 16, y + 1]
                                 select Inside(new(left, top, wide, LineHeight))]);
            hit.Add(Svg.Line("wb-st-moment", _margin - 28, y, _width - 20, y),
                Svg.Text(text, box.Left, box.Top + 12, label));
            return hit;
        }

        var x = _lanes[node];
        hit.Add(mark.Kind switch
        {
            // A cross says that something is lost, and slowness loses nothing.
            MarkKind.Fault when !mark.Label.StartsWith("slow", StringComparison.Ordinal) => Cross(x, y, 5),
            MarkKind.Fatal => Ring(x, y, 15),
            MarkKind.Change => Svg.Path("wb-st-mark", $"M{x} {y - 6}L{x + 6} {y}L{x} {y + 6}L{x - 6} {y}Z"),
            _ => Svg.Element(
                "circle",
                new XAttribute("class", "wb-st-mark"),
                Svg.Attribute("cx", x),
                Svg.Attribute("cy", y),
                Svg.Attribute("r", 4)),
        });
        hit.Add(Beside(x, y, mark.Label, text, isNeeded: mark.Kind >= MarkKind.Repair || IsThick(mark.Accent)));
        return hit;
    }

    /// <summary>The sign for a restart: a circular arrow.</summary>
    private static XElement Again(double x, double y) => Svg.Path("wb-st-again",
        $"M{x + 5} {y - 2}A5.5 5.5 0 1 0 {x + 5} {y + 3}M{x + 5.5} {y - 6.5}L{x + 5.5} {y - 1.5}L{x + 0.5} {y - 1.5}");

    /// <summary>
    /// A text to the right or left of a place, a little higher or lower if need be, where the
    /// fewest arrows run. A long text takes up to three lines. Without any room, only a needed text
    /// is drawn.
    /// </summary>
    private XElement? Beside(double x, double y, string text, string cssClass, bool isNeeded = false)
    {
        var character = cssClass is "wb-st-label" or "wb-st-soft" ? Svg.Character : Svg.BoldCharacter;
        var lines = Wrapped(text, Math.Min(LabelRoom, Math.Max(x, _width - x) - 26), character);
        if (lines.Count == 0) return null;
        var (wide, high) = (lines.Max(line => line.Length) * character, lines.Count * LineHeight);
        // The names of the nodes are right above and below the lanes.
        var places = from shift in (double[])[0, -LineHeight, LineHeight]
                     let upper = Math.Max(_top - 6, Math.Min(y + shift - high / 2, Bottom + 7 - high))
                     from start in (double[])[x + 10, x - 10 - wide, x + 19, x - 19 - wide, x + 29, x - 29 - wide]
                     where start > 10 && start + wide < _width - 10
                     select new LabelSpace.Box(start, upper, wide, high);
        if ((isNeeded ? ForcePlace([.. places]) : Place(places, line: -1)) is not { } box)
        {
            _leftOut++;
            return null;
        }

        var (at, anchor) = box.Left > x ? (box.Left, "start") : (box.Left + wide, "end");
        var texts = lines.Select(
            (line, number) => Svg.Text(cssClass, at, box.Top + 12 + number * LineHeight, line, anchor)).ToList();
        return texts is [var only] ? only : Svg.Group("wb-st-lines", texts);
    }
}
