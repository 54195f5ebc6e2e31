using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// Draws one client timeline, from the back to the front: rows, the chain of the order, bars,
/// places, arrows and their numbers.
/// </summary>
internal sealed partial class TimelineSvg
{
    private const double LineHeight = 15;
    private const double Margin = 12;
    private const double Wide = 1200;
    private const int MaxChainedPoints = 24;

    private readonly ClientTimeline _timeline;
    private readonly TimelineWindow _window;
    private readonly TimelineLayout _layout;
    private readonly LabelSpace _labels = new();
    private readonly Dictionary<int, int> _rowByBar = [];
    private readonly List<(string Client, int Row)> _clients = [];
    private readonly double _barsLeft;
    private readonly double _width;
    private readonly double _rowHeight;
    private readonly int _rowCount;
    private double _top;

    public TimelineSvg(ClientTimeline timeline, double room)
    {
        _timeline = timeline;
        var name = timeline.Bars.Select(bar => bar.Client.Length).Append(2).Max();
        _barsLeft = Margin + Math.Min(name, 14) * Svg.BoldCharacterWidth + 30;
        _layout = TimelineLayout.Of(timeline, room - _barsLeft - Margin);
        _window = _layout.Window;
        _rowCount = AssignRows();
        _width = Fitting.ChooseWidth(_barsLeft + _layout.Width + Margin, timeline.Title, room);
        var bars = _window.Bars.Select(bar => timeline.Bars[bar]).ToList();
        BarHeight = 11 + LineHeight * bars.Select(bar => _layout.WrapLabel(bar).Count).Append(1).Max();
        _rowHeight = BarHeight + (_window.Arrows.Count > 0 ? 52 : bars.Exists(bar => bar.Place is not null) ? 28 : 14);
    }

    private double BarHeight { get; }

    private bool HasHighlightedBars => _window.Bars.Any(bar => _timeline.Bars[bar].StandsOut);

    public override string ToString()
    {
        var header = DrawHeader();
        foreach (var bar in _window.Bars)
            _labels.TryReserve(new(EdgesOf(bar).Left, CenterYOf(bar) - BarHeight / 2, EdgesOf(bar).Right - EdgesOf(bar).Left, BarHeight));
        List<object?> body = [DrawRows(), DrawOrderChain(), DrawBars(), DrawPoints(), DrawArrows()];
        var bottom = _top + _rowCount * _rowHeight + (_window.Arrows.Count > 0 ? 14 : 0);
        body.AddRange(DrawLegend(ref bottom));
        return Whole([.. header, .. body], bottom + 10);
    }

    private (double Left, double Right) EdgesOf(int bar) => (_barsLeft + _layout[bar].Left, _barsLeft + _layout[bar].Right);

    /// <summary>The middle line of a bar.</summary>
    private double CenterYOf(int bar) => CenterYOfRow(_rowByBar[bar]);

    private double CenterYOfRow(int row) => _top + row * _rowHeight + _rowHeight - BarHeight / 2 - 8;

    /// <summary>
    /// Assigns bars to rows. A client has one row, unless it continued after a call that never
    /// returned. Clients appear in the order of the given bars.
    /// </summary>
    private int AssignRows()
    {
        var count = 0;
        var shown = _window.Bars.ToHashSet();
        var ofClient = _window.Bars.GroupBy(bar => _timeline.Bars[bar].Client)
            .ToDictionary(group => group.Key, group => group.ToList());
        foreach (var client in _timeline.Bars.Where((_, bar) => shown.Contains(bar))
            .Select(bar => bar.Client)
            .Distinct())
        {
            var ends = new List<double>();
            foreach (var bar in ofClient[client].OrderBy(bar => _layout[bar].Left).ThenBy(bar => bar))
            {
                var row = ends.FindIndex(end => end < _layout[bar].Left);
                if (row < 0)
                {
                    row = ends.Count;
                    ends.Add(0);
                }

                ends[row] = _layout[bar].Right;
                _rowByBar[bar] = count + row;
            }

            _clients.Add((client, count));
            count += ends.Count;
        }

        return count;
    }

    private string Whole(List<object?> content, double height) =>
        Svg.Drawing("wb-tl", $"tl-{FigureHtml.Hash(TimelineAlt.ListOperations(_timeline, _window))}-{_width:0}",
            "client-timeline.css", (_width, height), _timeline.Title, TimelineAlt.Of(_timeline, _window), content);

    private List<object?> DrawHeader()
    {
        List<object?> header =
        [
            Fitting.DrawTitle("wb-tl-title", _timeline.Title, _width, out var y),
            Fitting.DrawParagraph("wb-tl-soft", _window.Note, (Margin, _width - Margin), ref y),
        ];
        _top = y - 10;
        return header;
    }

    private XElement DrawRows()
    {
        var parts = new List<object?>();
        for (var (row, high) = (0, BarHeight + 10); row < _rowCount; row++)
            parts.Add(Svg.Rect("wb-tl-row", _barsLeft - 5, CenterYOfRow(row) - high / 2, _width - _barsLeft - 2, high));
        foreach (var (client, row) in _clients)
        {
            var name = Svg.Text("wb-tl-client", Margin + 19, CenterYOfRow(row) + 4, Words.Cut(client, 14));
            name.Add(Svg.Title(client));
            parts.AddRange(Cast.Draw(SymbolOf(client), Margin + 6, CenterYOfRow(row) + 15, 0.36), name);
        }

        return Svg.Group("wb-tl-rows", parts, DrawRepeatedNames());
    }

    private string SymbolOf(string client) =>
        Cast.For(client) ?? Cast.SymbolOfClient(_clients.FindIndex(row => row.Client == client));

    /// <summary>
    /// In a wide drawing the clients' names come again and again where their rows are free, so that
    /// a reader in its middle need not scroll.
    /// </summary>
    private IEnumerable<XElement> DrawRepeatedNames()
    {
        var ofRow = _rowByBar.ToLookup(bar => bar.Value, bar => EdgesOf(bar.Key));
        for (var x = _barsLeft + Wide / 2; x < _width - Wide / 4; x += Wide / 2)
        {
            foreach (var (client, row) in _clients)
            {
                var text = Words.Cut(client, 14);
                var places = Enumerable.Range(0, 10).Select(step => x + 40 * step);
                var width = text.Length * Svg.Character + 8;
                var free = places.FirstOrDefault(place => place + width < _width
                    && ofRow[row].All(bar => bar.Left > place + width || bar.Right < place - 8));
                if (free > 0) yield return Svg.Text("wb-tl-soft", free, CenterYOfRow(row) - 4, text);
            }
        }
    }

    /// <summary>
    /// A dotted line from each place of the order to the next; where arrows are drawn, or very many
    /// places, the numbers must do.
    /// </summary>
    private XElement? DrawOrderChain()
    {
        var placed = _window.Bars.Where(bar => _layout.PointOf(bar) is not null)
            .OrderBy(bar => _timeline.Bars[bar].Place)
            .ToList();
        if (placed.Count is < 2 or > MaxChainedPoints || _window.Arrows.Count > 0) return null;
        var path = string.Join('L', placed.Select(
            bar => FormattableString.Invariant($"{_barsLeft + _layout.PointOf(bar)!.Value:0.#} {BadgeYOf(bar):0.#}")));
        return Svg.Path("wb-tl-chain", $"M{path}");
    }

    private double BadgeYOf(int bar) => CenterYOf(bar) - BarHeight / 2 - 7;

    private XElement DrawBars() => Svg.Group("wb-tl-bars", _window.Bars.Select(DrawBar));

    private XElement DrawBar(int number)
    {
        var bar = _timeline.Bars[number];
        var (from, to) = EdgesOf(number);
        var y = CenterYOf(number);
        var look = bar.StandsOut ? "wb-tl-wrong" : HasHighlightedBars ? "wb-tl-aside" : "wb-tl-usual";
        var group = Svg.Group(look, Svg.Hue(Cast.Shirt(SymbolOf(bar.Client))), Svg.Title(TimelineAlt.Of(bar)));
        if (!bar.IsOpen)
        {
            var rect = Svg.Rect("wb-tl-bar", from, y - BarHeight / 2, to - from, BarHeight);
            rect.Add(new XAttribute("rx", "7"));
            group.Add(rect);
        }
        else
        {
            var solid = from + _layout.MinWidthOf(bar);
            var over = y - BarHeight / 2;
            var under = y + BarHeight / 2;
            group.Add(Svg.Path("wb-tl-bar",
                $"M{solid} {over}L{from + 4} {over}Q{from} {over} {from} {over + 4}L{from} {under - 4}Q{from} {under} {from + 4} {under}L{solid} {under}"));
            group.Add(Svg.Path("wb-tl-tail", $"M{solid} {over}L{to} {over}M{solid} {under}L{to} {under}"));
        }

        var lines = _layout.WrapLabel(bar);
        var first = y + 4 - (lines.Count - 1) * LineHeight / 2;
        group.Add(lines.Select((line, at) => Svg.Text("wb-tl-label", from + 8, first + at * LineHeight, line)));
        return group;
    }

    private XElement DrawPoints() =>
        Svg.Group("wb-tl-places", _window.Bars.Where(bar => _layout.PointOf(bar) is not null).Select(bar =>
        {
            var x = _barsLeft + _layout.PointOf(bar)!.Value;
            return Svg.Group(
                "wb-tl-at",
                Svg.Title(TimelineAlt.Of(_timeline.Bars[bar])),
                Svg.Line("wb-tl-tick", x, BadgeYOf(bar), x, CenterYOf(bar) - BarHeight / 2 + 6),
                Svg.Line("wb-tl-tick", x, CenterYOf(bar) + BarHeight / 2 - 3, x, CenterYOf(bar) + BarHeight / 2 + 4),
                DrawBadge(x, BadgeYOf(bar), _timeline.Bars[bar].Place!.Value));
        }));

    private static XElement DrawBadge(double x, double y, int number)
    {
        var text = number.ToString(System.Globalization.CultureInfo.InvariantCulture);
        var width = Math.Max(18, text.Length * Svg.BoldCharacterWidth + 8);
        var plate = Svg.Rect("wb-tl-place", x - width / 2, y - 9, width, 18);
        plate.Add(new XAttribute("rx", "9"));
        return Svg.Group("wb-tl-numbered", plate, Svg.Text("wb-tl-number", x, y + 4, text, "middle"));
    }

    /// <summary>The legend lists only the signs that the drawing uses.</summary>
    private List<object?> DrawLegend(ref double y)
    {
        var entries = new List<(object Sample, string Text)>();
        if (_window.Bars.Any(bar => _layout.PointOf(bar) is not null))
            entries.Add((DrawBadge(12, -4, 1), "place in the order"));
        if (_window.Bars.Any(bar => _timeline.Bars[bar].IsOpen))
            entries.Add((Svg.Group("wb-tl-usual", Svg.Path("wb-tl-tail", $"M0 -10L24 -10M0 2L24 2")), "no reply"));
        foreach (var kind in _window.Arrows.Select(arrow => arrow.Kind).Distinct().Order())
        {
            entries.Add((Svg.Path(CssClassOf(kind), $"M0 -4L24 -4M19 -8L24 -4L19 0"),
                kind == TimelineArrowKind.Time ? "comes before, by time" : "comes before, by value"));
        }

        // Beside such arrows, one for the direction of time would look like a third kind.
        if (_window.Arrows.Count == 0)
        {
            entries.Add((Svg.Path("wb-tl-time", $"M0 -4L24 -4M19 -8L24 -4L19 0"), "time"));
        }

        var items = new List<object?>();
        var x = Margin + 2;
        y += 26;
        foreach (var (sample, text) in entries)
        {
            var needed = 32 + text.Length * Svg.Character + 18;
            if (x + needed > _width && x > Margin + 2) (x, y) = (Margin + 2, y + 22);
            items.Add(Svg.Group(
                "wb-tl-legend",
                new XAttribute("transform", FormattableString.Invariant($"translate({x:0.#} {y:0.#})")),
                sample,
                Svg.Text("wb-tl-soft", 32, 0, text)));
            x += needed;
        }

        return items;
    }
}
