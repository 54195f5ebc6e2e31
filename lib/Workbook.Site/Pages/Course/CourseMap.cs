using System.Globalization;

namespace Workbook.Site.Pages;

/// <summary>A lecture on the map.</summary>
/// <param name="Card">The lecture.</param>
/// <param name="Column">Its part, from 0.</param>
/// <param name="Row">Its place there, from 0.</param>
/// <param name="Needs">The lectures that it builds on.</param>
public sealed record MapStop(LectureCard Card, int Column, int Row, IReadOnlyList<LectureCard> Needs);

/// <summary>A part of the course.</summary>
/// <param name="Name">Its name; empty when the course has no parts.</param>
/// <param name="About">One line that says what it is about; may be empty.</param>
/// <param name="Stops">Its lectures, in reading order.</param>
public sealed record MapPart(string Name, string About, IReadOnlyList<MapStop> Stops);

/// <summary>
/// The map of the course: its parts side by side, and lines from each lecture to those that build
/// on it.
/// </summary>
/// <param name="Parts">The parts.</param>
public sealed record CourseMap(IReadOnlyList<MapPart> Parts)
{
    /// <summary>All lectures on it.</summary>
    public IReadOnlyList<MapStop> Stops => [.. Parts.SelectMany(part => part.Stops)];

    /// <summary>The number of lectures in the longest part.</summary>
    public int RowCount => Parts.Count == 0 ? 0 : Parts.Max(part => part.Stops.Count);

    /// <summary>Puts the lectures into their parts. A page without a card is left out.</summary>
    internal static CourseMap Of(IReadOnlyList<LectureCard> lectures, IEnumerable<ListedPart> parts)
    {
        var cards = lectures.ToLookup(card => card.Name);
        var mapParts = new List<MapPart>();
        foreach (var part in parts)
        {
            var column = mapParts.Count;
            var stops = part.Pages.Where(page => cards.Contains(page.Name))
                .Select((page, row) => new MapStop(cards[page.Name].First(), column, row, FindPrerequisites(page)))
                .ToList();
            if (stops.Count > 0) mapParts.Add(new MapPart(part.Title, part.Description, stops));
        }

        return new CourseMap(mapParts);

        LectureCard[] FindPrerequisites(ListedPage page) => [.. page.Needs.SelectMany(name => cards[name])];
    }

    /// <summary>
    /// The lines, in a picture in which a part is 100 wide and a lecture 100 high: from the right
    /// side of a lecture to the left side of one that builds on it, and within a part along the
    /// left side.
    /// </summary>
    public IEnumerable<(MapStop From, MapStop To, string Path)> ListEdges()
    {
        var stops = Stops.DistinctBy(stop => stop.Card).ToDictionary(stop => stop.Card);
        return from target in Stops
               from prerequisite in target.Needs
               where stops.ContainsKey(prerequisite)
               let source = stops[prerequisite]
               select (source, target, FormatCurve(source, target));
    }

    private static string FormatCurve(MapStop from, MapStop to)
    {
        const int cellSize = 100;
        const int margin = 8;
        var isSamePart = from.Column == to.Column;
        var x1 = from.Column * cellSize + (isSamePart ? margin : cellSize - margin);
        var y1 = from.Row * cellSize + cellSize / 2;
        var x2 = to.Column * cellSize + margin;
        var y2 = to.Row * cellSize + cellSize / 2;

        var controlX1 = isSamePart ? x1 - margin : x1 + margin;
        var controlX2 = x2 - margin;
        return string.Create(CultureInfo.InvariantCulture, $"M{x1} {y1}C{controlX1} {y1} {controlX2} {y2} {x2} {y2}");
    }

    /// <summary>
    /// The lectures whose names start with a prefix: <c>05</c> finds <c>05-raft</c>.
    /// </summary>
    internal static IEnumerable<LectureCard> FindByPrefix(string prefix, IEnumerable<LectureCard> lectures)
    {
        if (prefix.Length == 0) return [];
        return lectures.Where(lecture =>
            lecture.Name == prefix || lecture.Name.StartsWith(prefix + "-", StringComparison.Ordinal));
    }
}
