namespace Workbook.Draw;

/// <summary>
/// Boxes at places that are given, and links between them: a chain with its forks, which grows to
/// the right, or a tree that grows up from its leaves. A tree that is too wide is turned.
/// </summary>
[TypeFormatterSource]
public sealed record TreeDiagram : IDisplay
{
    /// <summary>At most this many boxes are drawn.</summary>
    public const int MostShown = 400;

    /// <param name="title">The title above the drawing.</param>
    /// <param name="boxes">The boxes.</param>
    /// <exception cref="ArgumentException">
    /// There are too many boxes, a box is named twice or is out of range, or a link names no box.
    /// </exception>
    public TreeDiagram(string title, IEnumerable<TreeBox> boxes)
    {
        Title = Figure.Wanted(title, "a title");
        Boxes = [.. boxes];
        if (Boxes.Count > MostShown)
            throw new ArgumentException($"A tree of {Boxes.Count} boxes is too large; give at most {MostShown}.");
        if (Boxes.GroupBy(box => box.Name).FirstOrDefault(group => group.Count() > 1) is { } twice)
            throw new ArgumentException($"The box '{twice.Key}' is named twice; name each box once.");
        if (Boxes.FirstOrDefault(
            box => box.Column is not (>= 0 and <= MostShown) || box.Row is not (>= 0 and <= MostShown)) is { } outside)
        {
            throw new ArgumentException(
                $"The box '{outside.Name}' is outside the picture; columns and rows are 0 to {MostShown}.");
        }

        var names = Boxes.Select(box => box.Name).ToHashSet();
        if (Boxes.SelectMany(box => box.From).FirstOrDefault(name => !names.Contains(name)) is { } missing)
            throw new ArgumentException(
                $"A box is linked to '{missing}', but no box has that name; add one.");
    }

    /// <summary>The title above the drawing. It also begins the text alternative.</summary>
    public string Title { get; }

    /// <summary>All boxes.</summary>
    public IReadOnlyList<TreeBox> Boxes { get; }

    /// <summary>Whether links run from below to above, not from left to right.</summary>
    public bool IsUpright { get; init; }

    /// <summary>The meaning of each look, in a few words.</summary>
    public IReadOnlyList<(TreeLook Look, string Meaning)> Legend { get; init; } = [];

    /// <summary>One or two sentences under the drawing.</summary>
    public string Note { get; init; } = "";

    /// <summary>The text alternative.</summary>
    public string Alt
    {
        get
        {
            var looks = Legend.Select(entry => (entry.Meaning, Count: Boxes.Count(box => box.Look == entry.Look)))
                .Where(entry => entry.Count > 0)
                .Select(entry => $"{entry.Count} {entry.Meaning}");
            return $"{(Title[^1] is '.' or '?' or '!' ? Title : Title + ".")} {Words.Count(Boxes.Count, "box", "boxes")}"
                + (Legend.Count > 0 ? $": {string.Join(", ", looks)}." : ".") + (Note.Length > 0 ? $" {Note}" : "");
        }
    }

    /// <summary>
    /// The drawing as one self-contained SVG element, which follows the light or dark theme.
    /// </summary>
    public string ToSvg() => new TreeSvg(this, Svg.PageWidth).ToString();

    /// <summary>The boxes, one line each, under the text alternative.</summary>
    public string ToText() => string.Join('\n', Boxes.Select(Line).Prepend(Alt));

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() =>
        Fitting.Bundle(Title, room => new TreeSvg(this, room).ToString(), ToText(), Note);

    public override string ToString() => Alt;

    /// <summary>Describes a box in one line.</summary>
    internal string Line(TreeBox box)
    {
        var meaning = Legend.FirstOrDefault(entry => entry.Look == box.Look).Meaning;
        string[] said =
        [
            box.Detail,
            box.Hint,
            meaning ?? "",
            box.From.Count > 0 ? $"linked to {Words.List(box.From.Select(LabelOf))}" : "",
        ];
        var text = string.Join("; ", said.Where(part => part.Length > 0));
        return text.Length == 0 ? Named(box) : $"{Named(box)}: {text}";
    }

    private string LabelOf(string name) => Named(Boxes.First(box => box.Name == name));

    internal static string Named(TreeBox box) => box.Label.Length > 0 ? box.Label : box.Name;
}
