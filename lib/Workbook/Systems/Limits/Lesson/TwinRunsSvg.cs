using System.Xml.Linq;
using Workbook.Draw;
using Workbook.Sim;
using Point = Workbook.Draw.LineSpace.Point;

namespace Workbook.Limits;

/// <summary>
/// Draws <see cref="TwinRuns"/>: two space-time diagrams in fog, each with a clear strip around the
/// witness. Time runs down. It is not to scale, but one instant has the same height in both.
/// </summary>
internal sealed class TwinRunsSvg
{
    private const double Margin = 4, Gap = 20, Top = 40;
    private const double Heading = 28, LaneHead = 62, Step = 36, Foot = 40;
    private const double StripWidth = 112, Head = 9;

    /// <summary>The share of its way after which a message that never arrives ends.</summary>
    private const double Halfway = 0.55;

    private readonly TwinRuns _runs;
    private readonly double _width;
    private readonly List<long> _instants;

    public TwinRunsSvg(TwinRuns runs, double width)
    {
        _runs = runs;
        _width = width;
        _instants = [.. runs.Twins.SelectMany(twin => Shown(twin.Run)).Select(Rounded).Distinct().Order()];
    }

    private bool IsStacked => _width < Svg.PageWidth;

    private double PanelWidth => IsStacked ? _width - 2 * Margin : (_width - 2 * Margin - Gap) / 2;

    private double FogHeight => LaneHead + (_instants.Count - 0.4) * Step;

    private double PanelHeight => Heading + FogHeight + Foot;

    public override string ToString() => Svg.Drawing(
        "wb-tw", $"tw-{FigureHtml.Hash($"{_runs}")}-{_width:0}", "twin-runs.css",
        (_width, Top + (IsStacked ? 2 : 1) * PanelHeight), _runs.Title, $"{_runs}",
        [Svg.Text("wb-tw-title", Margin, 22, _runs.Title), _runs.Twins.Select(Panel)],
        CourseAssets.Files);

    /// <summary>Events within a microsecond share a height.</summary>
    private static long Rounded(TraceRecord record) => record.Time.Ticks / TimeSpan.TicksPerMicrosecond;

    private static string? MarkOf(Simulation run, TraceRecord record) =>
        record.Event is NodeCrashed ? "crashes"
        : record.Kind is TraceKind.Note or TraceKind.State ? run.View.Mark(record)
        : null;

    private static XAttribute Transform(FormattableString steps) =>
        new("transform", FormattableString.Invariant(steps));

    private IEnumerable<TraceRecord> Shown(Simulation run) =>
        from record in run.Trace.Records
        where _runs.Lanes.Contains(record.Node)
        where record.Message is { } message
            ? run.View.Shows(message) && _runs.Lanes.Contains(record.Peer)
            : MarkOf(run, record) is not null
        select record;

    private double X(NodeId node) => StripWidth / 2 + 6
        + _runs.Lanes.ToList().IndexOf(node) * (PanelWidth - StripWidth - 12) / (_runs.Lanes.Count - 1);

    private double Y(TraceRecord record) => Heading + LaneHead + _instants.IndexOf(Rounded(record)) * Step;

    private XElement Panel(Twin twin, int place)
    {
        var (left, top) = IsStacked ? (Margin, Top + place * PanelHeight) : (Margin + place * (PanelWidth + Gap), Top);
        var records = Shown(twin.Run).ToList();
        var witness = X(_runs.Witness);
        var bottom = Heading + FogHeight;
        var verdict = twin.IsRight ? "wb-tw-right" : "wb-tw-wrong";
        return Svg.Element("g",
            Transform($"translate({left} {top})"),
            Svg.Text("wb-tw-heading", 2, 18, $"Run {place + 1}: {twin.Heading}"),
            Svg.Rect("wb-tw-fog", 0, Heading, PanelWidth, FogHeight),
            Svg.Rect("wb-tw-strip", witness - StripWidth / 2, Heading + 6, StripWidth, FogHeight - 12),
            _runs.Lanes.Select(node => Lane(node, records, bottom - 12)),
            records.Where(record => record.Kind == TraceKind.Sent).Select(sent => Arrow(twin.Run, sent, records)),
            records.Where(record => record.Message is null).Select(record => Mark(twin.Run, record)),
            Svg.Text(verdict, 2, bottom + 22, $"{(twin.IsRight ? "✓" : "✗")} {twin.Outcome}"));
    }

    private XElement Lane(NodeId node, List<TraceRecord> records, double bottom)
    {
        var end = records.Where(record => record.Node == node && record.Event is NodeCrashed).Select(Y).Append(bottom);
        return Svg.Group(
            node == _runs.Witness ? "wb-tw-seen" : "wb-tw-hidden",
            Svg.Text("wb-tw-name", X(node), Heading + 28, node == _runs.Witness ? $"{node} sees" : node.Name, "middle"),
            Svg.Line("wb-tw-lane", X(node), Heading + 38, X(node), end.First()));
    }

    private XElement Mark(Simulation run, TraceRecord record)
    {
        var text = MarkOf(run, record)!;
        var x = X(record.Node);
        var y = Y(record);
        var width = text.Length * Svg.Character + 12;
        return Svg.Group(
            LocalView.Sees(_runs.Witness, record) ? "wb-tw-seen" : "wb-tw-hidden",
            Svg.Rect("wb-tw-mark", x - width / 2, y - 11, width, 22),
            Svg.Text("wb-tw-word", x, y + 4.5, text, "middle"));
    }

    /// <summary>The part of an arrow that lies in the witness's strip is drawn in color.</summary>
    private XElement Arrow(Simulation run, TraceRecord sent, List<TraceRecord> records)
    {
        var fate = records.Find(record => record.MessageId == sent.MessageId && record.Kind != TraceKind.Sent);

        // A message to a crashed node is not lost. It arrives, and nobody reads it.
        var arrives = fate.Kind == TraceKind.Delivered || (fate.Kind == TraceKind.Dropped && !run[sent.Peer].IsUp);
        var start = new Point(X(sent.Node), Y(sent));
        var goal = new Point(X(sent.Peer), arrives ? Y(fate) : start.Y + Step);
        var end = At(arrives ? 1 : Halfway);
        var inStrip = StripWidth / 2 / Math.Abs(goal.X - start.X);
        var isSeenArriving = arrives && sent.Peer == _runs.Witness;
        var label = At(arrives ? 0.5 : Halfway / 2 + 0.1);
        var angle = Math.Round(double.RadiansToDegrees(Math.Atan((goal.Y - start.Y) / (goal.X - start.X))));
        var words = Svg.Text("wb-tw-label", 0, -6, run.View.Label(sent.Message!), "middle");
        words.Add(Transform($"translate({label.X:0} {label.Y:0}) rotate({angle})"));
        return Svg.Group(
            "wb-tw-hidden",
            Line(start, end),
            arrives ? Svg.ArrowHead("wb-tw-head", start, end, Head) : Fate(end, fate.Kind == TraceKind.Dropped),
            Svg.Group(
                "wb-tw-seen",
                sent.Node == _runs.Witness ? Line(start, At(Math.Min(inStrip, arrives ? 1 : Halfway))) : null,
                isSeenArriving ? Line(At(1 - inStrip), end) : null,
                isSeenArriving ? Svg.ArrowHead("wb-tw-head", start, end, Head) : null),
            words);

        Point At(double share) => new(start.X + share * (goal.X - start.X), start.Y + share * (goal.Y - start.Y));

        static XElement Line(Point from, Point to) => Svg.Line("wb-tw-line", from.X, from.Y, to.X, to.Y);
    }

    /// <summary>A cross for a lost message, and two bars for one that is held.</summary>
    private static XElement[] Fate(Point at, bool isLost) =>
    [
        isLost ? Svg.Path("wb-tw-end", $"M{at.X - 5} {at.Y - 5}l10 10m0 -10l-10 10")
            : Svg.Path("wb-tw-end", $"M{at.X - 2.5} {at.Y - 6}v12m5 -12v12"),
        Svg.Text("wb-tw-label", at.X, at.Y + 20, isLost ? "lost" : "held", "middle"),
    ];
}
