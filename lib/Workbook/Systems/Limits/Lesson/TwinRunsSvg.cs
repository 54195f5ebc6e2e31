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
    private const double Margin = 4;
    private const double PanelGap = 20;
    private const double TitleHeight = 40;
    private const double HeadingHeight = 28;
    private const double LaneHeaderHeight = 62;
    private const double RowHeight = 36;
    private const double FooterHeight = 40;
    private const double StripWidth = 112;
    private const double StripInset = 6;
    private const double MarkHeight = 22;
    private const double MarkPadding = 6;
    private const double ArrowHeadSize = 9;

    /// <summary>
    /// The arrow of a message that never arrives covers this fraction of the way.
    /// </summary>
    private const double UndeliveredShare = 0.55;

    private readonly TwinRuns _runs;
    private readonly double _width;

    /// <summary>The microseconds in which something happens, in order. Each gets a row.</summary>
    private readonly List<long> _instants;

    public TwinRunsSvg(TwinRuns runs, double width)
    {
        _runs = runs;
        _width = width;
        var records = runs.Twins.SelectMany(twin => SelectShownRecords(twin.Run));
        _instants = [.. records.Select(MicrosecondOf).Distinct().Order()];
    }

    private bool IsStacked => _width < Svg.PageWidth;

    private double PanelWidth => IsStacked ? _width - 2 * Margin : (_width - 2 * Margin - PanelGap) / 2;

    /// <summary>The last row needs less than its full height.</summary>
    private double FogHeight => LaneHeaderHeight + (_instants.Count - 0.4) * RowHeight;

    private double PanelHeight => HeadingHeight + FogHeight + FooterHeight;

    public override string ToString()
    {
        var description = _runs.ToString();
        var id = $"tw-{FigureHtml.Hash(description)}-{_width:0}";
        var panelRows = IsStacked ? 2 : 1;
        var size = (_width, TitleHeight + panelRows * PanelHeight);
        var title = Svg.Text("wb-tw-title", Margin, 22, _runs.Title);
        var panels = _runs.Twins.Select(DrawPanel);
        return Svg.Drawing(
            "wb-tw", id, "twin-runs.css", size, _runs.Title, description, [title, panels], CourseAssets.Files);
    }

    /// <summary>Events within a microsecond share a height.</summary>
    private static long MicrosecondOf(TraceRecord record) => record.Time.Ticks / TimeSpan.TicksPerMicrosecond;

    private static string? MarkOf(Simulation run, TraceRecord record)
    {
        if (record.Event is NodeCrashed) return "crashes";
        return record.Kind is TraceKind.Note or TraceKind.State ? run.View.Mark(record) : null;
    }

    private static XAttribute CreateTransform(FormattableString steps) =>
        new("transform", FormattableString.Invariant(steps));

    private IEnumerable<TraceRecord> SelectShownRecords(Simulation run) =>
        run.Trace.Records.Where(record => IsShown(run, record));

    private bool IsShown(Simulation run, TraceRecord record)
    {
        if (!_runs.Lanes.Contains(record.Node)) return false;
        if (record.Message is not { } message) return MarkOf(run, record) is not null;
        return run.View.Shows(message) && _runs.Lanes.Contains(record.Peer);
    }

    private double XOf(NodeId node)
    {
        var lane = _runs.Lanes.ToList().IndexOf(node);
        var firstLaneX = StripWidth / 2 + StripInset;
        var distanceToLastLane = PanelWidth - StripWidth - 2 * StripInset;
        return firstLaneX + lane * distanceToLastLane / (_runs.Lanes.Count - 1);
    }

    private double YOf(TraceRecord record) =>
        HeadingHeight + LaneHeaderHeight + _instants.IndexOf(MicrosecondOf(record)) * RowHeight;

    private XElement DrawPanel(Twin twin, int index)
    {
        var left = IsStacked ? Margin : Margin + index * (PanelWidth + PanelGap);
        var top = IsStacked ? TitleHeight + index * PanelHeight : TitleHeight;
        var records = SelectShownRecords(twin.Run).ToList();
        var stripLeft = XOf(_runs.Witness) - StripWidth / 2;
        var bottom = HeadingHeight + FogHeight;
        var verdictClass = twin.IsRight ? "wb-tw-right" : "wb-tw-wrong";
        var verdictSign = twin.IsRight ? "✓" : "✗";

        var lanes = _runs.Lanes.Select(node => DrawLane(node, records, bottom - 2 * StripInset));
        var sends = records.Where(record => record.Kind == TraceKind.Sent);
        var arrows = sends.Select(send => DrawArrow(twin.Run, send, records));
        var localEvents = records.Where(record => record.Message is null);
        var marks = localEvents.Select(record => DrawMark(twin.Run, record));
        return Svg.Element("g",
            CreateTransform($"translate({left} {top})"),
            Svg.Text("wb-tw-heading", 2, 18, $"Run {index + 1}: {twin.Heading}"),
            Svg.Rect("wb-tw-fog", 0, HeadingHeight, PanelWidth, FogHeight),
            Svg.Rect("wb-tw-strip", stripLeft, HeadingHeight + StripInset, StripWidth, FogHeight - 2 * StripInset),
            lanes,
            arrows,
            marks,
            Svg.Text(verdictClass, 2, bottom + 22, $"{verdictSign} {twin.Outcome}"));
    }

    private XElement DrawLane(NodeId node, List<TraceRecord> records, double bottom)
    {
        var crashIndex = records.FindIndex(record => record.Node == node && record.Event is NodeCrashed);
        var endY = crashIndex >= 0 ? YOf(records[crashIndex]) : bottom;
        var isWitness = node == _runs.Witness;
        var name = isWitness ? $"{node} sees" : node.Name;
        return Svg.Group(
            isWitness ? "wb-tw-seen" : "wb-tw-hidden",
            Svg.Text("wb-tw-name", XOf(node), HeadingHeight + 28, name, "middle"),
            Svg.Line("wb-tw-lane", XOf(node), HeadingHeight + 38, XOf(node), endY));
    }

    private XElement DrawMark(Simulation run, TraceRecord record)
    {
        var text = MarkOf(run, record)!;
        var x = XOf(record.Node);
        var y = YOf(record);
        var width = text.Length * Svg.CharacterWidth + 2 * MarkPadding;
        return Svg.Group(
            LocalView.CanSee(_runs.Witness, record) ? "wb-tw-seen" : "wb-tw-hidden",
            Svg.Rect("wb-tw-mark", x - width / 2, y - MarkHeight / 2, width, MarkHeight),
            Svg.Text("wb-tw-word", x, y + 4.5, text, "middle"));
    }

    /// <summary>The part of an arrow that lies in the witness's strip is drawn in color.</summary>
    private XElement DrawArrow(Simulation run, TraceRecord sent, List<TraceRecord> records)
    {
        var outcome = records.Find(record => record.MessageId == sent.MessageId && record.Kind != TraceKind.Sent);

        // A message to a crashed node is not lost. It arrives, and nobody reads it.
        var isDropped = outcome.Kind == TraceKind.Dropped;
        var arrives = outcome.Kind == TraceKind.Delivered || (isDropped && !run[sent.Peer].IsUp);
        var start = new Point(XOf(sent.Node), YOf(sent));
        var target = new Point(XOf(sent.Peer), arrives ? YOf(outcome) : start.Y + RowHeight);
        var width = target.X - start.X;
        var height = target.Y - start.Y;
        var drawnShare = arrives ? 1 : UndeliveredShare;
        var end = PointAt(drawnShare);

        // On a short arrow, the label moves a little away from the sender.
        var labelShift = arrives ? 0 : 0.1;
        var labelPoint = PointAt(drawnShare / 2 + labelShift);
        var angle = Math.Round(double.RadiansToDegrees(Math.Atan(height / width)));
        var label = Svg.Text("wb-tw-label", 0, -6, run.View.Label(sent.Message!), "middle");
        label.Add(CreateTransform($"translate({labelPoint.X:0} {labelPoint.Y:0}) rotate({angle})"));

        var shareInStrip = StripWidth / 2 / Math.Abs(width);
        var isSeenLeaving = sent.Node == _runs.Witness;
        var isSeenArriving = arrives && sent.Peer == _runs.Witness;
        var coloredPart = Svg.Group(
            "wb-tw-seen",
            isSeenLeaving ? DrawLine(start, PointAt(Math.Min(shareInStrip, drawnShare))) : null,
            isSeenArriving ? DrawLine(PointAt(1 - shareInStrip), end) : null,
            isSeenArriving ? DrawHead() : null);

        return Svg.Group(
            "wb-tw-hidden",
            DrawLine(start, end),
            arrives ? DrawHead() : DrawDeadEnd(end, isLost: isDropped),
            coloredPart,
            label);

        Point PointAt(double share) => new(start.X + share * width, start.Y + share * height);

        XElement DrawHead() => Svg.ArrowHead("wb-tw-head", start, end, ArrowHeadSize);

        static XElement DrawLine(Point from, Point to) => Svg.Line("wb-tw-line", from.X, from.Y, to.X, to.Y);
    }

    /// <summary>A cross for a lost message, and two bars for one that is held.</summary>
    private static XElement[] DrawDeadEnd(Point center, bool isLost)
    {
        var symbol = isLost
            ? Svg.Path("wb-tw-end", $"M{center.X - 5} {center.Y - 5}l10 10m0 -10l-10 10")
            : Svg.Path("wb-tw-end", $"M{center.X - 2.5} {center.Y - 6}v12m5 -12v12");
        var label = Svg.Text("wb-tw-label", center.X, center.Y + 20, isLost ? "lost" : "held", "middle");
        return [symbol, label];
    }
}
