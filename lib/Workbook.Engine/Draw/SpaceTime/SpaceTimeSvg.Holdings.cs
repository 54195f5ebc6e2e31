using System.Globalization;
using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// Draws the nodes' values beside their lines: one tile per log entry, or one tile of text for any
/// other value.
/// </summary>
internal sealed partial class SpaceTimeSvg
{
    private const double TileHeight = 19;

    /// <summary>One entry of a log, or the words for all that is held.</summary>
    private readonly record struct Tile(string Text, string CssClass, long? Term = null)
    {
        public double Width => Text.Length * Svg.Character + 10;
    }

    /// <summary>
    /// If a value changes again within a tile's height, only the later value is shown.
    /// </summary>
    private XElement DrawNodeValues()
    {
        var parts = new List<object?>();
        foreach (var held in _window.NodeValues.GroupBy(holding => (holding.Node, holding.Name))
            .Select(held => held.SkipWhile(holding => holding.Value is ReplayLog { Cells.Length: 0 }).ToList()))
        {
            foreach (var (at, holding) in held.Index())
            {
                if (at + 1 == held.Count || YAt(held[at + 1].At) - YAt(holding.At) > TileHeight) parts.Add(DrawNodeValue(holding));
            }
        }

        return Svg.Group("wb-st-held", parts);
    }

    private XElement? DrawNodeValue(NodeValue holding)
    {
        var x = _laneXByNode[holding.Node];
        var y = YAt(holding.At);
        var tiles = CreateTiles(holding, holding.Value is ReplayLog ? Math.Max(56, _laneSpacing - 18) : MaxLabelWidth);
        var wide = tiles.Sum(tile => tile.Width);
        // Prefer places below the moment, where the arrow that caused the change has ended.
        var places = from shift in (double[])[3, 10, 17, -8]
                     from start in (double[])[x + 9, x - 9 - wide, x + 17, x - 17 - wide]
                     where start > 2 && start + wide < _width
                     select new LabelSpace.Box(start, y + shift, wide, TileHeight);
        if (TryPlaceLabel(places, line: -1) is not { } box)
        {
            _omittedLabelCount++;
            return null;
        }

        var drawn = Svg.Group("wb-st-hit", Svg.Title($"{holding.Node} from {Words.Time(holding.At)} on: {holding}"));
        var left = box.Left;
        foreach (var tile in tiles)
        {
            drawn.Add(Svg.Group("wb-st-entry", Svg.Hue(tile.Term),
                Svg.Rect($"wb-st-tile {tile.CssClass}", left + 1, box.Top + 1, tile.Width - 2, TileHeight - 2),
                Svg.Text("wb-st-said", left + tile.Width / 2, box.Top + 14, tile.Text, "middle")));
            left += tile.Width;
        }

        return drawn;
    }

    /// <summary>
    /// Shows the entries with their commands if all fit, or else only their terms, or else only the
    /// last terms.
    /// </summary>
    private static List<Tile> CreateTiles(NodeValue holding, double room)
    {
        if (holding.Value is not ReplayLog { Cells.Length: > 0 } log)
            return [new(TruncateToWidth($"{holding}", room - 10), "wb-st-words")];
        var full = Entries(cell => string.IsNullOrEmpty(cell.Label) ? Term(cell) : $"{Term(cell)} {cell.Label}");
        if (full.Sum(tile => tile.Width) <= room && log.First <= 1) return full;
        var terms = Entries(Term);
        if (terms.Sum(tile => tile.Width) <= room && log.First <= 1) return terms;
        var more = new Tile("…", "wb-st-words");
        var fits = Math.Max(1, (int)((room - more.Width) / terms.Max(tile => tile.Width)));
        return [more, .. terms.TakeLast(fits)];

        static string Term(LogCell cell) => cell.Term.ToString(CultureInfo.InvariantCulture);

        List<Tile> Entries(Func<LogCell, string> text) =>
            [.. log.Cells.Select((cell, at) => new Tile(
                text(cell), log.First + at <= log.Committed ? "wb-st-firm" : "wb-st-open", cell.Term))];
    }
}
