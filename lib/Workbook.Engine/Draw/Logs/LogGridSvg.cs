using System.Globalization;
using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// Draws one log grid: names at the left, indexes above, cells, notes at the right.
/// Indexes that do not fit the room continue in another block below.
/// </summary>
internal sealed class LogGridSvg
{
    private const double Height = 40;
    private const double Gap = 4;
    private const int LongestLabel = 16;

    private readonly LogGrid _grid;
    private readonly double _left;
    private readonly double _cellWidth;
    private readonly double _width;
    private readonly int _columns;
    private readonly bool _hasCommitted;
    private readonly List<object?> _parts = [];
    private long[] _block = [];
    private double _y;

    public LogGridSvg(LogGrid grid, double room)
    {
        _grid = grid;
        _left = 42 + grid.Rows.Max(row => row.Name.Length) * 8.6;
        _hasCommitted = grid.Rows.Any(row => row.Committed > 0);
        var labels = grid.Rows.SelectMany(row => grid.Range().Select(index => row[index]?.Label?.Length ?? 0)).Max();
        var least = Math.Max(Math.Min(labels, LongestLabel) * Svg.Character + 10, $"{grid.Last}".Length * 8.5);
        var (count, free) = (grid.Range().Count(), room - _left - 2);
        _cellWidth = Math.Max(least, Math.Clamp(Math.Floor(free / count) - Gap, 17, 38));
        _columns = Math.Clamp((int)(free / (_cellWidth + Gap)), 1, count);
        var cells = _left + _columns * (_cellWidth + Gap) + 2;
        _width = Fitting.Width(Math.Max(cells, Math.Min(room, cells + grid.Rows.Max(NoteWidth))), grid.Title, room);
    }

    public override string ToString()
    {
        _parts.Add(Fitting.Title("wb-lg-title", _grid.Title, _width, out _y));
        _y -= 14;
        foreach (var block in _grid.Range().Chunk(_columns))
        {
            _block = block;
            foreach (var index in block)
                _parts.Add(Svg.Text("wb-lg-soft", Middle(index), _y + 18, $"{index}", "middle"));
            _y += 26;
            foreach (var row in _grid.Rows) Draw(row);
        }

        Legend();
        var (text, size) = (_grid.ToText(), (_width, _y + 8));
        return Svg.Drawing(
            "wb-lg", $"lg-{FigureHtml.Hash($"{text}{_width:0}")}", "log-grid.css", size, _grid.Title, text, _parts);
    }

    private double X(long index) => _left + (index - _block[0]) * (_cellWidth + Gap);

    private double Middle(long index) => X(index) + _cellWidth / 2;

    private static string Note(LogRow row) =>
        row.IsDown ? $"{row.Note}{(row.Note.Length > 0 ? ", " : "")}down" : row.Note;

    private static double NoteWidth(LogRow row) => Note(row).Length * Svg.Character + 10;

    private void Draw(LogRow row)
    {
        var content = Name(row);
        if (row.Snapshot >= _block[0]) content.Add(Snapshot(row));
        content.AddRange(_block.Where(index => row[index] is not null).Select(index => Cell(row, index)));
        content.AddRange(Rings(row));
        var (end, middle) = (X(_block[^1] + 1), _y + 25);
        _y += Height + 6;
        if (Note(row).Length > 0 && _block[^1] == _grid.Last)
        {
            content.AddRange(end + NoteWidth(row) <= _width
                ? [Svg.Text("wb-lg-label", end + 4, middle, Note(row))]
                : Below($"{row.Name}: {Note(row)}"));
        }

        _parts.Add(Svg.Group(row.IsDown ? "wb-lg-row wb-lg-dead" : "wb-lg-row", content));
    }

    /// <summary>A text on lines of its own.</summary>
    private List<XElement> Below(string text)
    {
        _y += 12;
        var lines = Fitting.Lines("wb-lg-label", text, (12, _width - 12), ref _y, Svg.BoldCharacter);
        _y -= 10;
        return lines;
    }

    private List<XElement> Name(LogRow row) =>
    [
        Cast.Draw(row.IsDown ? "server-crashed" : Cast.Leads(row.Note) ? "server-leader" : "server", 21, _y + 36, 0.36),
        Svg.Text("wb-lg-name", 37, _y + 25, row.Name),
        Svg.Rect("wb-lg-card", _left - 2, _y - 2, X(_block[^1] + 1) - _left, Height + 4),
    ];

    private XElement Cell(LogRow row, long index)
    {
        var cell = row.Cells[(int)(index - row.First)];
        var isCommitted = index <= row.Committed;
        FormattableString said =
            $"index {index}, term {cell.Term}{(cell.Label is { Length: > 0 } label ? $": {label}" : "")}{(isCommitted ? ", committed" : "")}";
        var body = Svg.Group(
            isCommitted ? "wb-lg-committed" : _hasCommitted ? "wb-lg-open" : "wb-lg-cell",
            Svg.Hue(cell.Term),
            Svg.Title(FormattableString.Invariant(said)),
            Svg.Rect("wb-lg-box", X(index) + 1, _y + 1, _cellWidth - 2, Height - 2));
        var hasLabel = !string.IsNullOrEmpty(cell.Label);
        body.Add(Svg.Text(
            "wb-lg-term",
            Middle(index),
            _y + (hasLabel ? 17 : 25),
            cell.Term.ToString(CultureInfo.InvariantCulture),
            "middle"));
        if (hasLabel)
            body.Add(Svg.Text("wb-lg-small", Middle(index), _y + 32, Words.Cut(cell.Label, LongestLabel), "middle"));
        return body;
    }

    /// <summary>Ringed places that lie side by side have one ring.</summary>
    private IEnumerable<XElement> Rings(LogRow row)
    {
        var shown = row.Ringed.Intersect(_block).Order().ToList();
        foreach (var run in shown.Select((index, at) => (index, Start: index - at))
            .GroupBy(place => place.Start, place => place.index))
        {
            yield return Svg.Rect(
                "wb-lg-ring", X(run.First()) - 2, _y - 2, X(run.Last()) - X(run.First()) + _cellWidth + 4, Height + 4);
        }
    }

    private XElement Snapshot(LogRow row)
    {
        var (from, to) = (X(_block[0]), X(Math.Min(row.Snapshot, _block[^1])) + _cellWidth);
        var stripes = new List<object?>
        {
            Svg.Title(FormattableString.Invariant($"in a snapshot up to index {row.Snapshot}")),
            Svg.Rect("wb-lg-snapshot", from + 1, _y + 1, to - from - 2, Height - 2),
        };
        var (tall, right) = (Height - 4, to - 2);
        for (var x = from + 9; x < right + tall - 4; x += 9)
        {
            // A stripe begins above, or at the right edge, and ends below, or at the left one.
            var (start, end) = (Math.Max(0, x - right), Math.Min(tall, x - from - 2));
            stripes.Add(Svg.Line("wb-lg-hatch", x - start, _y + 2 + start, x - end, _y + 2 + end));
        }

        return Svg.Group("wb-lg-cell", stripes);
    }

    private void Legend()
    {
        var x = 14.0;
        foreach (var (cssClass, text) in LegendEntries())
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
    private List<(string Class, string Text)> LegendEntries()
    {
        var entries = new List<(string, string)>();
        if (_hasCommitted)
            entries.AddRange([("wb-lg-committed", "committed"), ("wb-lg-open", "not known to be committed")]);
        if (_grid.Rows.Any(row => row.Snapshot >= _grid.First)) entries.Add(("wb-lg-hatched", "in a snapshot"));
        if (_grid.Rows.Any(row => row.Ringed.Any(index => index >= _grid.First)))
            entries.Add(("wb-lg-ring", LogGrid.Ring));
        return entries;
    }
}
