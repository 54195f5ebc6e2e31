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
    private const double NameCharacterWidth = 8.6;
    private const double DigitWidth = 8.5;

    private readonly LogGrid _grid;
    private readonly double _cellsLeft;
    private readonly double _cellWidth;
    private readonly double _width;
    private readonly int _indexesPerBlock;
    private readonly bool _hasLabels;
    private readonly List<object?> _parts = [];

    /// <summary>The log indexes of the block that is being drawn.</summary>
    private long[] _block = [];

    /// <summary>The top of the next part. It moves down as the parts are drawn.</summary>
    private double _y;

    public LogGridSvg(LogGrid grid, double maxWidth)
    {
        _grid = grid;
        _cellsLeft = 42 + grid.Rows.Max(row => row.Name.Length) * NameCharacterWidth;
        _hasLabels = ListShownCells().Any(cell => !string.IsNullOrEmpty(cell.Label));

        var indexCount = grid.ListShownIndexes().Count();
        var availableWidth = maxWidth - _cellsLeft - 2;
        var preferredCellWidth = Math.Clamp(Math.Floor(availableWidth / indexCount) - CellGap, min: 17, max: 38);
        _cellWidth = Math.Max(MeasureMinCellWidth(), preferredCellWidth);
        _indexesPerBlock = Math.Clamp((int)(availableWidth / (_cellWidth + CellGap)), 1, indexCount);

        var cellsRight = _cellsLeft + _indexesPerBlock * (_cellWidth + CellGap) + 2;
        var notesRight = Math.Min(maxWidth, cellsRight + grid.Rows.Max(NoteWidthOf));
        _width = Fitting.ChooseWidth(Math.Max(cellsRight, notesRight), grid.Title, maxWidth);
    }

    public override string ToString()
    {
        var title = Fitting.DrawTitle("wb-lg-title", _grid.Title, _width, out var nextBaseline);
        _parts.Add(title);
        _y = nextBaseline - 14;
        foreach (var block in _grid.ListShownIndexes().Chunk(_indexesPerBlock))
        {
            _block = block;
            _parts.Add(Svg.Text("wb-lg-heading", _cellsLeft - 6, _y + 17, "index", "end"));
            foreach (var index in block)
                _parts.Add(Svg.Text("wb-lg-soft", CenterOf(index), _y + 17, $"{index}", "middle"));
            _y += 30;
            foreach (var row in _grid.Rows) DrawRow(row);
        }

        DrawLegend();
        var text = _grid.ToText();
        var hash = FigureHtml.Hash($"{text}{_width:0}");
        return Svg.Drawing("wb-lg", $"lg-{hash}", "log-grid.css", (_width, _y + 8), _grid.Title, text, _parts);
    }

    private IEnumerable<LogCell> ListShownCells() =>
        _grid.Rows.SelectMany(row => _grid.ListShownIndexes().Select(index => row[index])).OfType<LogCell>();

    /// <summary>Beside a command, a bare number would look like a part of it.</summary>
    private string FormatTerm(LogCell cell) =>
        string.Create(CultureInfo.InvariantCulture, $"{(_hasLabels ? "term " : "")}{cell.Term}");

    private double MeasureMinCellWidth()
    {
        var textLengths = ListShownCells().Select(cell => Math.Max(cell.Label?.Length ?? 0, FormatTerm(cell).Length));
        var textWidth = Math.Min(textLengths.DefaultIfEmpty().Max(), MaxLabelLength) * Svg.BoldCharacterWidth + 6;
        var indexWidth = $"{_grid.LastShownIndex}".Length * DigitWidth;
        return Math.Max(textWidth, indexWidth);
    }

    private double LeftOf(long index) => _cellsLeft + (index - _block[0]) * (_cellWidth + CellGap);

    private double CenterOf(long index) => LeftOf(index) + _cellWidth / 2;

    private static string NoteOf(LogRow row)
    {
        if (!row.IsDown) return row.Note;
        return row.Note.Length > 0 ? $"{row.Note}, down" : "down";
    }

    private static string SymbolOf(LogRow row)
    {
        if (row.IsDown) return "server-crashed";
        return Cast.IsLeaderRole(row.Note) ? "server-leader" : "server";
    }

    private static double NoteWidthOf(LogRow row) => NoteOf(row).Length * Svg.CharacterWidth + 10;

    private void DrawRow(LogRow row)
    {
        var content = DrawNameAndBackground(row);
        if (row.Snapshot >= _block[0]) content.Add(DrawSnapshot(row));
        content.AddRange(_block.Where(index => row[index] is not null).Select(index => DrawCell(row, index)));
        content.AddRange(DrawRings(row));

        var cellsRight = LeftOf(_block[^1] + 1);
        var baseline = _y + 25;
        _y += CellHeight + 6;

        var note = NoteOf(row);
        var isLastBlock = _block[^1] == _grid.LastShownIndex;
        if (note.Length > 0 && isLastBlock)
        {
            var fitsBesideCells = cellsRight + NoteWidthOf(row) <= _width;
            if (fitsBesideCells) content.Add(Svg.Text("wb-lg-label", cellsRight + 4, baseline, note));
            else content.AddRange(DrawNoteBelow($"{row.Name}: {note}"));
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
        Cast.Draw(SymbolOf(row), 21, _y + 36, scale: 0.36),
        Svg.Text("wb-lg-name", 37, _y + 25, row.Name),
        Svg.Rect("wb-lg-card", _cellsLeft - 2, _y - 2, LeftOf(_block[^1] + 1) - _cellsLeft, CellHeight + 4),
    ];

    private XElement DrawCell(LogRow row, long index)
    {
        var cell = row.Cells[(int)(index - row.First)];
        var isCommitted = index <= row.Committed;
        var hasLabel = !string.IsNullOrEmpty(cell.Label);

        var tooltip = FormattableString.Invariant($"index {index}, term {cell.Term}");
        if (hasLabel) tooltip += $": {cell.Label}";
        if (isCommitted) tooltip += ", committed";

        var group = Svg.Group(
            isCommitted ? "wb-lg-committed" : "wb-lg-open",
            Svg.Hue(cell.Term),
            Svg.Title(tooltip),
            Svg.Rect("wb-lg-box", LeftOf(index) + 1, _y + 1, _cellWidth - 2, CellHeight - 2),
            Svg.Text("wb-lg-term", CenterOf(index), _y + (hasLabel ? 33 : 25), FormatTerm(cell), "middle"));
        if (hasLabel)
        {
            var label = Words.Cut(cell.Label, MaxLabelLength);
            group.Add(Svg.Text("wb-lg-command", CenterOf(index), _y + 17, label, "middle"));
        }

        return group;
    }

    /// <summary>Consecutive ringed indexes share one ring.</summary>
    private IEnumerable<XElement> DrawRings(LogRow row)
    {
        var indexes = row.RingedIndexes.Intersect(_block).Order().ToList();
        var ringStarts = indexes.Where(index => !indexes.Contains(index - 1));
        foreach (var first in ringStarts)
        {
            var last = first;
            while (indexes.Contains(last + 1)) last++;

            var width = LeftOf(last) - LeftOf(first) + _cellWidth;
            yield return Svg.Rect("wb-lg-ring", LeftOf(first) - 2, _y - 2, width + 4, CellHeight + 4);
        }
    }

    private XElement DrawSnapshot(LogRow row)
    {
        var left = LeftOf(_block[0]);
        var right = LeftOf(Math.Min(row.Snapshot, _block[^1])) + _cellWidth;
        var group = Svg.Group("wb-lg-cell",
            Svg.Title(FormattableString.Invariant($"in a snapshot up to index {row.Snapshot}")),
            Svg.Rect("wb-lg-snapshot", left + 1, _y + 1, right - left - 2, CellHeight - 2));

        // Each stripe runs from (x, hatchTop) down to the left at 45°, and is clipped to the box.
        const double stripeSpacing = 9;
        var hatchTop = _y + 2;
        var hatchHeight = CellHeight - 4;
        var hatchRight = right - 2;
        for (var x = left + stripeSpacing; x < hatchRight + hatchHeight - 4; x += stripeSpacing)
        {
            var startDepth = Math.Max(0, x - hatchRight);
            var endDepth = Math.Min(hatchHeight, x - left - 2);
            group.Add(
                Svg.Line("wb-lg-hatch", x - startDepth, hatchTop + startDepth, x - endDepth, hatchTop + endDepth));
        }

        return group;
    }

    private void DrawLegend()
    {
        const double left = 14;
        const double textOffset = 24;
        const double entryGap = 14;
        var entries = ListLegendEntries();
        var x = left;
        foreach (var (cssClass, text) in entries)
        {
            var entryWidth = textOffset + text.Length * Svg.CharacterWidth;
            var needsNewLine = x > left && x + entryWidth > _width;
            if (needsNewLine)
            {
                x = left;
                _y += 22;
            }

            _parts.Add(DrawLegendSample(cssClass, x));
            _parts.Add(Svg.Text("wb-lg-label", x + textOffset, _y + 17, text));
            x += entryWidth + entryGap;
        }

        if (entries.Count > 0) _y += 26;
    }

    private XElement DrawLegendSample(string cssClass, double x)
    {
        return cssClass switch
        {
            "wb-lg-ring" => DrawBox(cssClass),
            "wb-lg-hatched" => Svg.Group("", DrawBox("wb-lg-snapshot"), DrawStripe()),
            _ => Svg.Group(cssClass, DrawBox("wb-lg-box")),
        };

        XElement DrawBox(string boxClass) => Svg.Rect(boxClass, x, _y + 6, width: 18, height: 14);

        XElement DrawStripe() => Svg.Line("wb-lg-hatch", x + 12, _y + 7, x + 2, _y + 17);
    }

    /// <summary>The legend lists only the signs that the drawing uses.</summary>
    private List<(string Class, string Text)> ListLegendEntries()
    {
        var entries = new List<(string, string)>();
        if (HasEntry(isCommitted: true)) entries.Add(("wb-lg-committed", "committed"));
        if (HasEntry(isCommitted: false)) entries.Add(("wb-lg-open", "not known to be committed"));
        if (_grid.Rows.Any(row => row.Snapshot >= _grid.FirstShownIndex))
            entries.Add(("wb-lg-hatched", "in a snapshot"));
        if (_grid.Rows.Any(row => row.RingedIndexes.Any(index => index >= _grid.FirstShownIndex)))
            entries.Add(("wb-lg-ring", LogGrid.RingLegend));
        return entries;

        bool HasEntry(bool isCommitted) => _grid.Rows.Any(row =>
            _grid.ListShownIndexes().Any(index => row[index] is not null && (index <= row.Committed) == isCommitted));
    }
}
