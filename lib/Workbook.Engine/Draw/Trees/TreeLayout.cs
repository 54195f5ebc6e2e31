namespace Workbook.Draw;

/// <summary>The size and place of a tree's boxes. Each is large enough for any label.</summary>
internal sealed class TreeLayout
{
    public const double LineHeight = 15;
    private const double Margin = 12;

    private readonly bool _isTurned;
    private readonly int _letters;
    private readonly double _boxWidth;
    private readonly double _boxHeight;
    private readonly double _pitch;

    private TreeLayout(TreeDiagram tree, bool isTurned, int letters, double room)
    {
        (_isTurned, _letters, LinksAreVertical) = (isTurned, letters, tree.IsUpright != isTurned);
        var needed = 8 + tree.Boxes.SelectMany(Lines).Select(TextWidth).DefaultIfEmpty().Max();
        var columns = 1 + tree.Boxes.Select(box => Cell(box).Column).DefaultIfEmpty().Max();
        var gap = LinksAreVertical ? 6 : 14;
        var spare = Math.Clamp(Math.Floor((room - 2 * Margin + gap) / columns - gap - needed), 0, 40);
        (_boxWidth, _pitch) = (needed + spare / 2, needed + spare + gap);
        _boxHeight = 12 + LineHeight * tree.Boxes.Select(box => Lines(box).Count).DefaultIfEmpty().Max();
        Width = (columns - 1) * _pitch + _boxWidth + 2 * Margin;
    }

    public double Width { get; }

    public bool LinksAreVertical { get; }

    /// <summary>Wraps the labels to fit the room. If that fails, swaps rows and columns.</summary>
    public static TreeLayout Of(TreeDiagram tree, double room) => Fitting.First(
        from isTurned in (bool[])[false, true]
        from letters in (int[])[24, 14, 10, 7]
        select new TreeLayout(tree, isTurned, letters, room),
        layout => layout.Width,
        room);

    public List<(string Text, bool IsBold)> Lines(TreeBox box) =>
    [
        .. Fitting.Wrap(TreeDiagram.Named(box), _letters).Select(line => (line, true)),
        .. Fitting.Wrap(box.Detail, _letters).Select(line => (line, false)),
    ];

    public LabelSpace.Box Place(TreeBox box, double top) => new(
        Margin + Cell(box).Column * _pitch,
        top + Cell(box).Row * (_boxHeight + (LinksAreVertical ? 24 : 12)),
        _boxWidth,
        _boxHeight);

    private (double Column, double Row) Cell(TreeBox box) => _isTurned ? (box.Row, box.Column) : (box.Column, box.Row);

    /// <summary>Hashes and times are mostly digits, which are wider than most letters.</summary>
    private static double TextWidth((string Text, bool IsBold) line) => line.Text.Length * (line.IsBold ? 8.4 : 7.6);
}
