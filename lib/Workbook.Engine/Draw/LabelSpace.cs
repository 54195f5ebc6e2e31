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

    /// <summary>Takes the place if it is free, and says whether it was.</summary>
    public bool TryReserve(Box box)
    {
        var first = StripAt(box.Top);
        var last = StripAt(box.Top + box.Height);
        for (var i = first; i <= last; i++)
        {
            if (_boxesByStrip.TryGetValue(i, out var taken) && taken.Exists(box.Intersects)) return false;
        }

        Reserve(box);
        return true;
    }

    /// <summary>Keeps later texts away from a place, whether it is free or not.</summary>
    public void Reserve(Box box)
    {
        for (var i = StripAt(box.Top); i <= StripAt(box.Top + box.Height); i++)
            (_boxesByStrip.TryGetValue(i, out var taken) ? taken : _boxesByStrip[i] = []).Add(box);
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
        public Point MoveTowards(Point other, double share) => new(X + (other.X - X) * share, Y + (other.Y - Y) * share);
    }

    /// <summary>Adds a line and gives its number.</summary>
    public int Add(Point start, Point end)
    {
        _lines.Add((start, end));
        for (var i = StripAt(Math.Min(start.Y, end.Y)); i <= StripAt(Math.Max(start.Y, end.Y)); i++)
            (_linesByStrip.TryGetValue(i, out var there) ? there : _linesByStrip[i] = []).Add(_lines.Count - 1);
        return _lines.Count - 1;
    }

    /// <summary>
    /// Counts the lines through a box, except for one. This is an estimate: a line in two strips of
    /// the box may count twice.
    /// </summary>
    public int CountLinesThrough(LabelSpace.Box box, int except)
    {
        var count = 0;
        for (var i = StripAt(box.Top); i <= StripAt(box.Top + box.Height); i++)
        {
            foreach (var line in _linesByStrip.GetValueOrDefault(i) ?? [])
                count += line != except && Intersects(_lines[line].Start, _lines[line].End, box) ? 1 : 0;
        }

        return count;
    }

    /// <summary>
    /// A line meets a box when the part of it above the box's width reaches into the box's height.
    /// </summary>
    private static bool Intersects(Point a, Point b, LabelSpace.Box box)
    {
        if (a.X > b.X) (a, b) = (b, a);
        var left = Math.Max(a.X, box.Left);
        var right = Math.Min(b.X, box.Left + box.Width);
        if (left > right) return false;
        var slope = b.X - a.X < 1e-9 ? 0 : (b.Y - a.Y) / (b.X - a.X);
        var y1 = a.Y + (left - a.X) * slope;
        var y2 = a.Y + (right - a.X) * slope;
        return Math.Max(y1, y2) > box.Top && Math.Min(y1, y2) < box.Top + box.Height;
    }

    private static int StripAt(double y) => (int)Math.Floor(y / StripHeight);
}
