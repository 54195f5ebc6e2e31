using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// Draws one space-time diagram from back to front: shading, the nodes' lines, arrows, marks, and
/// texts. A text goes only where no other text is. Text widths are estimated, because nothing here
/// can measure them.
/// </summary>
internal sealed partial class SpaceTimeSvg
{
    private const double LineHeight = 15;

    private readonly SpaceTimeDiagram _diagram;
    private readonly SpaceTimeWindow _window;
    private readonly SpaceTimeScale _scale;
    private readonly LabelSpace _labels = new();
    private readonly Dictionary<string, double> _laneXByNode = [];
    private readonly double _laneSpacing;

    /// <summary>The x of the first lane. Times are written to its left.</summary>
    private readonly double _firstLaneX;
    private readonly double _width;

    /// <summary>A narrow drawing gives the room of its ruler to the lanes.</summary>
    private readonly bool _isNarrow;
    private double _top;
    private int _omittedLabelCount;

    public SpaceTimeSvg(SpaceTimeDiagram diagram, bool isNarrow)
    {
        _diagram = diagram;
        _isNarrow = isNarrow;
        _window = SpaceTimeWindow.Of(diagram);
        _scale = new(_window, diagram.IsFrame, diagram.Height);
        var times = _scale.ListTicks(_window).Select(tick => tick.Label).Concat(_scale.Cuts.Select(cut => cut.Label));
        var gaps = Math.Max(1, _window.Nodes.Count - 1);
        var (maxWidth, right) =
            isNarrow ? (Svg.PhoneWidth, Math.Max(28, 80.0 / gaps)) : (Svg.PageWidth, gaps > 4 ? 64 : 130);
        _firstLaneX = isNarrow ? right : times.Aggregate(96.0, (most, time) => Math.Max(most, 52 + MeasureWidth(time)));
        if (diagram.IsStepwise && !isNarrow) (_firstLaneX, right) = gaps == 1 ? (240, 200) : (124, 64);
        _laneSpacing = Math.Clamp((maxWidth - _firstLaneX - right) / gaps, isNarrow ? 26 : 44, 300);
        foreach (var (at, node) in _window.Nodes.Index()) _laneXByNode[node] = _firstLaneX + at * _laneSpacing;
        _width = Math.Max(isNarrow ? maxWidth : 600, _firstLaneX + gaps * _laneSpacing + right);
        if (diagram.IsStepwise) _scale = new(_window, MeasureRoomAt);
    }

    private double Bottom => _top + _scale.Height;

    /// <summary>
    /// The greatest width of a label. Where lanes are close, a label may cross one.
    /// </summary>
    private double MaxLabelWidth => Math.Max(_laneSpacing - 20, _isNarrow ? 130 : 170);

    public override string ToString()
    {
        _top = NamesHeight + 96 * SymbolScale + 4;
        List<object?> parts = [_diagram.IsFrame ? null : DrawHeader(), DrawShading(), DrawRuler(), DrawLanes(), DrawCuts(), DrawArrows()];
        parts.Add(DrawRemarks().ToList());
        foreach (var ring in _window.Marks.Where(mark => mark is { Kind: MarkKind.Fatal, Node: not null }))
            _labels.Reserve(new(_laneXByNode[ring.Node!] - 16, YAt(ring.At) - 16, 32, 32));
        // Texts take their places by importance: numbers, the cause, marks, state, other messages.
        var numbers = DrawCallouts();
        var causes = DrawArrowLabels(thick: true);
        var marks = DrawMarksAndSpanEdges();
        parts.AddRange([DrawNodeValues(), DrawArrowLabels(thick: false), DrawRepeatedNames(), marks, causes, numbers]);
        parts.Add(DrawNames(_top - NamesHeight + 16));
        parts.Add(_laneXByNode.Select(lane => Cast.Draw(Cast.SymbolOfNode(lane.Key), lane.Value, _top - NamesHeight, SymbolScale)));
        var y = Bottom + 10;
        if (!_diagram.IsFrame)
        {
            parts.Add(DrawNames(Bottom + 20));
            y += NamesHeight + 12;
            parts.Add(DrawLegend(ref y));
            if (_omittedLabelCount > 0)
                parts.Add(DrawParagraph($"No room for {Words.Count(_omittedLabelCount, "label")}: tap an arrow or a dot.", ref y));
        }

        var id = FigureHtml.Hash($"{SpaceTimeAlt.ListEvents(_diagram, _window)}{_isNarrow}");
        return Svg.Drawing(
            "wb-st", $"st-{id}", "space-time.css", (_width, y), _diagram.Title,
            SpaceTimeAlt.Of(_diagram, _window), parts);
    }

    private List<object?> DrawHeader()
    {
        var y = 24.0;
        List<object?> header =
        [
            _diagram.IsBroken ? DrawFramedHeadline(ref y) : DrawHeadline(ref y, 12),
            DrawParagraph(_window.Note, ref y),
            DrawParagraph(_diagram.OmittedNote, ref y),
        ];
        _top += y - 10;
        return header;
    }

    private List<XElement> DrawHeadline(ref double y, double left) =>
    [
        .. DrawParagraph(_diagram.Title, ref y, "wb-st-title", Svg.TitleCharacterWidth, left),
        .. DrawParagraph(_diagram.Subtitle, ref y, left: left),
    ];

    /// <summary>The headline in a red frame, beside a warning sign.</summary>
    private XElement DrawFramedHeadline(ref double y)
    {
        y += 10;
        var words = DrawHeadline(ref y, 60);
        var high = y - 14;
        y += 16;
        return Svg.Element("g", Svg.Rect("wb-st-verdict", 9, 9, _width - 18, high), words,
            Svg.Group("wb-st-flag", Svg.Path("", $"M50 9H19q-10 0-10 10v{high - 20}q0 10 10 10H50z"),
                Cast.Draw("broken", 29, 9 + high / 2, 0.8)));
    }

    private List<XElement> DrawParagraph(
        string text, ref double y, string cssClass = "wb-st-soft", double characterWidth = Svg.Character, double left = 12)
    {
        var top = y;
        var lines = Words.Wrap(text, CountFittingCharacters(_width - left - 12, characterWidth));
        y += 19 * lines.Count;
        return [.. lines.Select((line, index) => Svg.Text(cssClass, left, top + 19 * index, line))];
    }

    /// <summary>Each number is beside its event, and joined to it by a short line.</summary>
    private XElement DrawCallouts() => Svg.Group("wb-st-callouts", _window.Callouts.Select((callout, index) =>
    {
        var x = _laneXByNode.GetValueOrDefault(callout.Node ?? "", _firstLaneX);
        var y = YAt(callout.At);
        var box = PlaceRequiredLabel([.. from down in (double[])[0, -20, 20, -40, 40]
                             from across in (double[])[-18, 18, -27, 27]
                             select new LabelSpace.Box(x + across - 9, y + down - 9, 18, 18)]);
        return Svg.Group("wb-st-hit", Svg.Title(callout.Text),
            Svg.Line("wb-st-again", x, y, box.Left + 9, box.Top + 9),
            Svg.Rect("wb-st-badge", box.Left, box.Top, 18, 18),
            Svg.Text("wb-st-number", box.Left + 9, box.Top + 13.5, $"{index + 1}", "middle"));
    }));

    private List<object?> DrawLegend(ref double y)
    {
        var entries = ListLegendEntries();
        var items = new List<object?>();
        var x = 14.0;
        foreach (var (sample, text) in entries)
        {
            var needed = 34 + text.Length * Svg.Character + 22;
            if (x + needed > _width && x > 14) (x, y) = (14, y + 20);
            items.Add(Svg.Group(
                "wb-st-legend",
                new XAttribute("transform", FormattableString.Invariant($"translate({x:0.#} {y:0.#})")),
                sample,
                Svg.Text("wb-st-label", 32, 0, text)));
            x += needed;
        }

        if (items.Count > 0) y += 18;
        return items;
    }

    /// <summary>The legend lists only the signs that the drawing uses.</summary>
    private List<(object Sample, string Text)> ListLegendEntries()
    {
        var entries = new List<(object, string)>();
        foreach (var arrow in _window.Arrows.Where(arrow => arrow.Kind.Length > 0)
            .DistinctBy(arrow => arrow.Kind)
            .OrderBy(arrow => arrow.Hue))
        {
            entries.Add((Sample(arrow.Hue), arrow.Kind));
        }

        if (_window.Arrows.Any(arrow => arrow is { Fate: ArrowFate.Received, Kind: "" }))
            entries.Add((Sample(null), entries.Count > 0 ? "other messages" : "message"));
        if (_window.Arrows.Any(arrow => arrow.Fate is ArrowFate.LostInFlight or ArrowFate.LostAtReceiver))
            entries.Add((new object[] { Svg.Line("wb-st-lost", 0, -4, 18, -4), DrawCross(23, -4, 4) }, "lost"));
        if (_window.Arrows.Any(arrow => arrow.Fate == ArrowFate.InFlight))
            entries.Add((Svg.Line("wb-st-lost", 0, -4, 26, -4), "still under way"));
        if (_window.StateSpans.Any(stretch => stretch.Kind == StateSpanKind.Crashed))
        {
            entries.Add((
                new object[] { Svg.Rect("wb-st-dead", 0, -11, 26, 14), Svg.Line("wb-st-down", 13, -11, 13, 3) },
                "down"));
        }

        if (_window.StateSpans.Any(stretch => stretch.Kind == StateSpanKind.Partitioned))
            entries.Add((Svg.Rect("wb-st-apart", 0, -11, 26, 14), "cut off"));
        if (_window.Marks.Any(mark => mark.Kind == MarkKind.Fatal))
            entries.Add((DrawRing(13, -4, 8), "here it went wrong"));
        if (_window.NodeValues.Any(holding => holding.Value is ReplayLog { Committed: > 0 }))
        {
            entries.AddRange([
                (Svg.Rect("wb-st-tile wb-st-firm", 1, -12, 24, 15), "committed"),
                (Svg.Rect("wb-st-tile wb-st-open", 1, -12, 24, 15), "not known to be committed"),
            ]);
        }

        foreach (var state in _window.StateSpans.Where(
            stretch => stretch.Kind == StateSpanKind.State && stretch.Label.Length > 0)
            .DistinctBy(stretch => (stretch.Label, stretch.Hue)).OrderBy(stretch => stretch.Hue).Take(10))
        {
            entries.Add((DrawStateBar(13, -11, 3, state.Hue), state.Label));
        }

        return entries;

        static object?[] Sample(int? hue) =>
            [Svg.Hue(hue), Svg.Line("wb-st-arrow", 0, -4, 20, -4), Svg.Path("wb-st-head", $"M27 -4L19 -8L19 0Z")];
    }

    /// <summary>Whether the names need two rows, because neighbors would touch.</summary>
    private bool HasCloseNames => _window.Nodes.Any(node => node.Length * Svg.BoldCharacterWidth > _laneSpacing - 4);

    private double NamesHeight => HasCloseNames ? 39 : 25;

    private double SymbolScale => _isNarrow || _laneSpacing < 60 ? 0.38 : 0.55;

    private XElement DrawNames(double y) => Svg.Group("wb-st-names", _window.Nodes.Select((node, index) =>
    {
        var name = TruncateToWidth(node, Math.Min(2 * _laneSpacing - 4, _width / 2), Svg.BoldCharacterWidth);
        var half = name.Length * Svg.BoldCharacterWidth / 2 + 2;
        var row = HasCloseNames ? index % 2 * 14 : 0;
        return Svg.Text("wb-st-node", Math.Clamp(_laneXByNode[node], half, _width - half), y + row, name, "middle");
    }));

    /// <summary>
    /// In a tall diagram the nodes' names come again and again, so that a reader in its middle need
    /// not scroll.
    /// </summary>
    private XElement DrawRepeatedNames()
    {
        var names = new List<object?>();
        for (var y = _top + (_diagram.IsStepwise ? 1040 : 520); y < Bottom - 300; y += 520)
        {
            foreach (var node in _window.Nodes)
            {
                var text = TruncateToWidth(node, MaxLabelWidth);
                var places = new[] { 0.0, -16, 16, -32, 32 }.Select(shift =>
                    new LabelSpace.Box(_laneXByNode[node] + 8, y + shift - 10, MeasureWidth(text), LineHeight));
                if (TryPlaceLabel(places, line: -1) is { } box) names.Add(Svg.Text("wb-st-soft", box.Left, box.Top + 10, text));
            }
        }

        return Svg.Group("wb-st-names", names);
    }

    /// <summary>Cuts a text to fit. The tooltip has the whole text.</summary>
    private static string TruncateToWidth(string text, double maxWidth, double characterWidth = Svg.Character)
    {
        var maxLength = CountFittingCharacters(maxWidth, characterWidth);
        return text.Length <= maxLength ? text : text[..Math.Max(1, maxLength - 1)].TrimEnd() + "…";
    }

    /// <summary>Wraps a text, and cuts it after three lines.</summary>
    private static List<string> WrapToWidth(string text, double maxWidth, double characterWidth = Svg.Character)
    {
        var maxLength = CountFittingCharacters(maxWidth, characterWidth);
        var lines = Words.Wrap(text, maxLength);
        return lines.Count > 3 ? [.. lines[..2], Words.Cut(string.Join(' ', lines[2..]), maxLength)] : lines;
    }

    /// <summary>The number of letters that fit the room.</summary>
    private static int CountFittingCharacters(double maxWidth, double characterWidth) => Math.Max(1, (int)(maxWidth / characterWidth));

    private static double MeasureWidth(string text) => text.Length * Svg.Character;

    private static XElement DrawCross(double x, double y, double size) => Svg.Path("wb-st-cross",
        $"M{x - size} {y - size}L{x + size} {y + size}M{x - size} {y + size}L{x + size} {y - size}");

    private static XElement DrawRing(double x, double y, double radius) =>
        Svg.Element("circle", new XAttribute("class", "wb-st-ring"),
            Svg.Attribute("cx", x), Svg.Attribute("cy", y), Svg.Attribute("r", radius));

    private static bool IsThick(Accent accent) => accent is Accent.Strong or Accent.Culprit;

    private static string WithAccentClass(string cssClass, Accent accent) =>
        accent == Accent.Normal ? cssClass : $"{cssClass} {Svg.AccentClass("wb-st", accent)}";
}
