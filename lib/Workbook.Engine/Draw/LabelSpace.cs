namespace Workbook.Draw;

/// <summary>
/// Tracks the parts of a diagram that already have text, so that texts never overlap.
/// </summary>
internal sealed class LabelSpace
{
    /// <summary>
    /// Texts are indexed by horizontal strips of this height, which is more than a line of text.
    /// </summary>
    private const double StripHeight = 40;

    private readonly Dictionary<int, List<Box>> _boxesByStrip = [];

    public readonly record struct Box(double Left, double Top, double Width, double Height)
    {
        public bool Intersects(Box other) => Left < other.Left + other.Width && other.Left < Left + Width
            && Top < other.Top + other.Height && other.Top < Top + Height;
    }

    /// <summary>Reserves the place if it is free, and says whether it was.</summary>
    public bool TryReserve(Box box)
    {
        for (var strip = StripAt(box.Top); strip <= StripAt(box.Top + box.Height); strip++)
        {
            if (_boxesByStrip.TryGetValue(strip, out var boxes) && boxes.Exists(box.Intersects)) return false;
        }

        Reserve(box);
        return true;
    }

    /// <summary>Keeps later texts away from a place, whether it is free or not.</summary>
    public void Reserve(Box box)
    {
        for (var strip = StripAt(box.Top); strip <= StripAt(box.Top + box.Height); strip++)
        {
            if (!_boxesByStrip.ContainsKey(strip)) _boxesByStrip[strip] = [];
            _boxesByStrip[strip].Add(box);
        }
    }

    private static int StripAt(double y) => (int)Math.Floor(y / StripHeight);
}

/// <summary>Tracks the lines of a diagram, so that texts can go where few lines run.</summary>
internal sealed class LineSpace
{
    /// <summary>Lines are looked up by the strips of the page they run through.</summary>
    private const double StripHeight = 40;

    private readonly List<(Point Start, Point End)> _lines = [];
    private readonly Dictionary<int, List<int>> _linesByStrip = [];

    public readonly record struct Point(double X, double Y)
    {
        public Point MoveTowards(Point other, double share) =>
            new(X + (other.X - X) * share, Y + (other.Y - Y) * share);
    }

    /// <summary>Adds a line and returns its ID.</summary>
    public int Add(Point start, Point end)
    {
        var lineId = _lines.Count;
        _lines.Add((start, end));

        var top = Math.Min(start.Y, end.Y);
        var bottom = Math.Max(start.Y, end.Y);
        for (var strip = StripAt(top); strip <= StripAt(bottom); strip++)
        {
            if (!_linesByStrip.ContainsKey(strip)) _linesByStrip[strip] = [];
            _linesByStrip[strip].Add(lineId);
        }

        return lineId;
    }

    /// <summary>
    /// Counts the lines through a box, except for one. This is an estimate: a line in two strips of
    /// the box may count twice.
    /// </summary>
    public int CountLinesThrough(LabelSpace.Box box, int? ignoredLineId)
    {
        var count = 0;
        for (var strip = StripAt(box.Top); strip <= StripAt(box.Top + box.Height); strip++)
        {
            foreach (var lineId in _linesByStrip.GetValueOrDefault(strip) ?? [])
            {
                var (start, end) = _lines[lineId];
                if (lineId != ignoredLineId && Intersects(start, end, box)) count++;
            }
        }

        return count;
    }

    /// <summary>
    /// Clips the line to the box's left and right edges, and checks whether the remaining part
    /// reaches between the box's top and bottom.
    /// </summary>
    private static bool Intersects(Point start, Point end, LabelSpace.Box box)
    {
        if (start.X > end.X) (start, end) = (end, start);
        var left = Math.Max(start.X, box.Left);
        var right = Math.Min(end.X, box.Left + box.Width);
        if (left > right) return false;

        var isVertical = end.X - start.X < 1e-9;
        var slope = isVertical ? 0 : (end.Y - start.Y) / (end.X - start.X);
        var leftY = start.Y + (left - start.X) * slope;
        var rightY = start.Y + (right - start.X) * slope;
        return Math.Max(leftY, rightY) > box.Top && Math.Min(leftY, rightY) < box.Top + box.Height;
    }

    private static int StripAt(double y) => (int)Math.Floor(y / StripHeight);
}
