using Workbook.Draw;

namespace Workbook.Spark;

/// <summary>
/// Draws how datasets are derived from each other. Each dataset is a box below its parents. Narrow
/// dependencies are thin lines, wide ones are double lines with a bar, and groups (stages) are
/// regions. It follows Figures 3 and 5 of M. Zaharia and others, <i>Resilient Distributed
/// Datasets</i>, NSDI 2012. The middle of a long lineage is folded into one box; <see cref="Ends"/>
/// sets how many datasets stay on each side.
/// </summary>
[TypeFormatterSource]
public sealed record LineageGraph : IDisplay
{
    /// <summary>
    /// With more datasets than this, the middle is folded into one box, unless <see cref="Ends"/>
    /// says otherwise.
    /// </summary>
    public const int UsuallyShown = 48;

    /// <summary>At most this many datasets are drawn.</summary>
    public const int MostShown = 400;

    /// <param name="title">The title above the drawing.</param>
    /// <param name="nodes">
    /// The datasets, in any order. In a tie, earlier ones go further left.
    /// </param>
    /// <param name="edges">The dependencies.</param>
    /// <param name="groups">The groups that <see cref="LineageNode.Group"/> counts, the first being
    /// 0.</param>
    /// <exception cref="ArgumentException">A dataset is named twice, an edge or a group is not
    /// among those given, or datasets or groups depend on each other in a cycle.</exception>
    public LineageGraph(string title, IEnumerable<LineageNode> nodes, IEnumerable<LineageEdge> edges,
        IEnumerable<LineageGroup>? groups = null)
    {
        Title = Figure.Wanted(title, "a title");
        (Nodes, Edges, Groups) = ([.. nodes], [.. edges], [.. groups ?? []]);
        LineageCheck.Check(this);
    }

    /// <summary>The title above the drawing. It also begins the text alternative.</summary>
    public string Title { get; }

    /// <summary>All datasets, also those that are not drawn.</summary>
    public IReadOnlyList<LineageNode> Nodes { get; }

    /// <summary>All dependencies.</summary>
    public IReadOnlyList<LineageEdge> Edges { get; }

    /// <summary>All groups; one without a dataset is not drawn.</summary>
    public IReadOnlyList<LineageGroup> Groups { get; }

    /// <summary>One or two sentences under the drawing.</summary>
    public string Note { get; init; } = "";

    /// <summary>
    /// The numbers of datasets drawn at the beginning and at the end. With null, they are chosen to
    /// keep groups whole.
    /// </summary>
    internal (int First, int Last)? Kept { get; private init; }

    /// <summary>The text alternative.</summary>
    public string Alt => LineageAlt.Of(this, LineageWindow.Of(this));

    /// <summary>
    /// The same lineage with its <paramref name="first"/> and its <paramref name="last"/> datasets
    /// drawn one by one (parents come before their children) and one box for all between.
    /// </summary>
    /// <exception cref="ArgumentException">A number is below 0, or both together are not from 1 to
    /// <see cref="MostShown"/>.</exception>
    public LineageGraph Ends(int first, int last) =>
        first >= 0 && last >= 0 && (long)first + last is >= 1 and <= MostShown
            ? this with { Kept = (first, last) }
            : throw new ArgumentException($"Cannot draw the first {first} and the last {last} datasets; "
                + $"give two numbers of at least 0 whose sum is 1 to {MostShown}.");

    /// <summary>
    /// The drawing as one self-contained SVG element, which follows the light or dark theme.
    /// </summary>
    public string ToSvg() => new LineageSvg(this, Svg.PageWidth).ToString();

    /// <summary>
    /// The datasets shown, one readable line each, parents before children, under the text
    /// alternative.
    /// </summary>
    public string ToText() => LineageAlt.Lines(this, LineageWindow.Of(this));

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() =>
        Fitting.Bundle(Title, room => new LineageSvg(this, room).ToString(), ToText(), Note);

    public override string ToString() => Alt;
}
