using System.Globalization;
using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// Draws one log grid: names at the left, indexes above, cells, notes at the right.
/// Indexes that do not fit the room continue in another block below.
/// </summary>
internal sealed class LogGridSvg
{
    private const double CellHeight = 40;
    private const double CellGap = 4;
    private const int MaxLabelLength = 16;

    private readonly LogGrid _grid;
    private readonly double _cellsLeft;
    private readonly double _cellWidth;
    private readonly double _width;
    private readonly int _indexesPerBlock;
    private readonly bool _hasCommitted;
    private readonly List<object?> _parts = [];
    private long[] _block = [];
    private double _y;

    public LogGridSvg(LogGrid grid, double room)
    {
        _grid = grid;
        _cellsLeft = 42 + grid.Rows.Max(row => row.Name.Length) * 8.6;
        _hasCommitted = grid.Rows.Any(row => row.Committed > 0);
        var labels = grid.Rows.SelectMany(row => grid.ListShownIndexes().Select(index => row[index]?.Label?.Length ?? 0)).Max();
        var least = Math.Max(Math.Min(labels, MaxLabelLength) * Svg.Character + 10, $"{grid.LastShownIndex}".Length * 8.5);
        var count = grid.ListShownIndexes().Count();
        var free = room - _cellsLeft - 2;
        _cellWidth = Math.Max(least, Math.Clamp(Math.Floor(free / count) - CellGap, 17, 38));
        _indexesPerBlock = Math.Clamp((int)(free / (_cellWidth + CellGap)), 1, count);
        var cells = _cellsLeft + _indexesPerBlock * (_cellWidth + CellGap) + 2;
        _width = Fitting.ChooseWidth(Math.Max(cells, Math.Min(room, cells + grid.Rows.Max(NoteWidthOf))), grid.Title, room);
    }

    public override string ToString()
    {
        _parts.Add(Fitting.DrawTitle("wb-lg-title", _grid.Title, _width, out _y));
        _y -= 14;
        foreach (var block in _grid.ListShownIndexes().Chunk(_indexesPerBlock))
        {
            _block = block;
            foreach (var index in block)
                _parts.Add(Svg.Text("wb-lg-soft", CenterOf(index), _y + 18, $"{index}", "middle"));
            _y += 26;
            foreach (var row in _grid.Rows) DrawRow(row);
        }

        DrawLegend();
        var text = _grid.ToText();
        var size = (_width, _y + 8);
        return Svg.Drawing(
            "wb-lg", $"lg-{FigureHtml.Hash($"{text}{_width:0}")}", "log-grid.css", size, _grid.Title, text, _parts);
    }

    private double LeftOf(long index) => _cellsLeft + (index - _block[0]) * (_cellWidth + CellGap);

    private double CenterOf(long index) => LeftOf(index) + _cellWidth / 2;

    private static string NoteOf(LogRow row) =>
        row.IsDown ? $"{row.Note}{(row.Note.Length > 0 ? ", " : "")}down" : row.Note;

    private static double NoteWidthOf(LogRow row) => NoteOf(row).Length * Svg.Character + 10;

    private void DrawRow(LogRow row)
    {
        var content = DrawNameAndBackground(row);
        if (row.Snapshot >= _block[0]) content.Add(DrawSnapshot(row));
        content.AddRange(_block.Where(index => row[index] is not null).Select(index => DrawCell(row, index)));
        content.AddRange(DrawRings(row));
        var end = LeftOf(_block[^1] + 1);
        var middle = _y + 25;
        _y += CellHeight + 6;
        if (NoteOf(row).Length > 0 && _block[^1] == _grid.LastShownIndex)
        {
            content.AddRange(end + NoteWidthOf(row) <= _width
                ? [Svg.Text("wb-lg-label", end + 4, middle, NoteOf(row))]
                : DrawNoteBelow($"{row.Name}: {NoteOf(row)}"));
        }

        _parts.Add(Svg.Group(row.IsDown ? "wb-lg-row wb-lg-dead" : "wb-lg-row", content));
    }

    /// <summary>A text on lines of its own.</summary>
    private List<XElement> DrawNoteBelow(string text)
    {
        _y += 12;
        var lines = Fitting.DrawParagraph("wb-lg-label", text, (12, _width - 12), ref _y, Svg.BoldCharacterWidth);
        _y -= 10;
        return lines;
    }

    private List<XElement> DrawNameAndBackground(LogRow row) =>
    [
        Cast.Draw(row.IsDown ? "server-crashed" : Cast.IsLeaderRole(row.Note) ? "server-leader" : "server", 21, _y + 36, 0.36),
        Svg.Text("wb-lg-name", 37, _y + 25, row.Name),
        Svg.Rect("wb-lg-card", _cellsLeft - 2, _y - 2, LeftOf(_block[^1] + 1) - _cellsLeft, CellHeight + 4),
    ];

    private XElement DrawCell(LogRow row, long index)
    {
        var cell = row.Cells[(int)(index - row.First)];
        var isCommitted = index <= row.Committed;
        FormattableString said =
            $"index {index}, term {cell.Term}{(cell.Label is { Length: > 0 } label ? $": {label}" : "")}{(isCommitted ? ", committed" : "")}";
        var body = Svg.Group(
            isCommitted ? "wb-lg-committed" : _hasCommitted ? "wb-lg-open" : "wb-lg-cell",
            Svg.Hue(cell.Term),
            Svg.Title(FormattableString.Invariant(said)),
            Svg.Rect("wb-lg-box", LeftOf(index) + 1, _y + 1, _cellWidth - 2, CellHeight - 2));
        var hasLabel = !string.IsNullOrEmpty(cell.Label);
        body.Add(Svg.Text(
            "wb-lg-term",
            CenterOf(index),
            _y + (hasLabel ? 17 : 25),
            cell.Term.ToString(CultureInfo.InvariantCulture),
            "middle"));
        if (hasLabel)
            body.Add(Svg.Text("wb-lg-small", CenterOf(index), _y + 32, Words.Cut(cell.Label, MaxLabelLength), "middle"));
        return body;
    }

    /// <summary>Ringed places that lie side by side have one ring.</summary>
    private IEnumerable<XElement> DrawRings(LogRow row)
    {
        var shown = row.Ringed.Intersect(_block).Order().ToList();
        foreach (var run in shown.Select((index, at) => (index, Start: index - at))
            .GroupBy(place => place.Start, place => place.index))
        {
            yield return Svg.Rect(
                "wb-lg-ring", LeftOf(run.First()) - 2, _y - 2, LeftOf(run.Last()) - LeftOf(run.First()) + _cellWidth + 4, CellHeight + 4);
        }
    }

    private XElement DrawSnapshot(LogRow row)
    {
        var left = LeftOf(_block[0]);
        var right = LeftOf(Math.Min(row.Snapshot, _block[^1])) + _cellWidth;
        var stripes = new List<object?>
        {
            Svg.Title(FormattableString.Invariant($"in a snapshot up to index {row.Snapshot}")),
            Svg.Rect("wb-lg-snapshot", left + 1, _y + 1, right - left - 2, CellHeight - 2),
        };
        var hatchHeight = CellHeight - 4;
        var hatchRight = right - 2;
        for (var x = left + 9; x < hatchRight + hatchHeight - 4; x += 9)
        {
            // A stripe begins above, or at the right edge, and ends below, or at the left one.
            var startDepth = Math.Max(0, x - hatchRight);
            var endDepth = Math.Min(hatchHeight, x - left - 2);
            stripes.Add(Svg.Line("wb-lg-hatch", x - startDepth, _y + 2 + startDepth, x - endDepth, _y + 2 + endDepth));
        }

        return Svg.Group("wb-lg-cell", stripes);
    }

    private void DrawLegend()
    {
        var x = 14.0;
        foreach (var (cssClass, text) in ListLegendEntries())
        {
            var length = 24 + text.Length * Svg.Character;
            if (x > 14 && x + length > _width) (x, _y) = (14, _y + 22);
            _parts.Add(cssClass == "wb-lg-ring" ? Svg.Rect(cssClass, x, _y + 6, 18, 14) : cssClass == "wb-lg-hatched"
                ? Svg.Group(
                    "",
                    Svg.Rect("wb-lg-snapshot", x, _y + 6, 18, 14),
                    Svg.Line("wb-lg-hatch", x + 12, _y + 7, x + 2, _y + 17))
                : Svg.Group(cssClass, Svg.Rect("wb-lg-box", x, _y + 6, 18, 14)));
            _parts.Add(Svg.Text("wb-lg-label", x + 24, _y + 17, text));
            x += length + 14;
        }

        if (x > 14) _y += 26;
    }

    /// <summary>The legend lists only the signs that the drawing uses.</summary>
    private List<(string Class, string Text)> ListLegendEntries()
    {
        var entries = new List<(string, string)>();
        if (_hasCommitted)
            entries.AddRange([("wb-lg-committed", "committed"), ("wb-lg-open", "not known to be committed")]);
        if (_grid.Rows.Any(row => row.Snapshot >= _grid.FirstShownIndex)) entries.Add(("wb-lg-hatched", "in a snapshot"));
        if (_grid.Rows.Any(row => row.Ringed.Any(index => index >= _grid.FirstShownIndex)))
            entries.Add(("wb-lg-ring", LogGrid.RingLegend));
        return entries;
    }
}
