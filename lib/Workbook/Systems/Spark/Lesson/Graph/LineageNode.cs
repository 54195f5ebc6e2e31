namespace Workbook.Spark;

/// <summary>
/// The place where a dataset is stored after it is computed. The picture fills and labels the boxes
/// of stored datasets.
/// </summary>
public enum DatasetMark
{
    /// <summary>Nowhere, so each use computes it again.</summary>
    None,

    /// <summary>In memory, as long as there is room and the machine lives.</summary>
    Cached,

    /// <summary>On stable storage, so that nothing above it is needed any more.</summary>
    Checkpointed,
}

/// <summary>A dataset in a <see cref="LineageGraph"/>.</summary>
/// <param name="Name">Its name, in bold; edges name it by this, so no two datasets share
/// one.</param>
/// <param name="Label">
/// The operation that makes it: <c>groupByKey</c>. It may be empty. A long label is cut, but
/// appears in full in the tooltip.
/// </param>
public sealed record LineageNode(string Name, string Label = "")
{
    /// <summary>A second line of a few words: <c>8 partitions</c>.</summary>
    public string Detail { get; init; } = "";

    /// <summary>
    /// The group (stage) it belongs to, by its place in the graph's list, the first being 0; null
    /// when it is in none.
    /// </summary>
    public int? Group { get; init; }

    /// <summary>The place where it is stored.</summary>
    public DatasetMark Mark { get; init; }

    /// <summary>
    /// The number of times it was computed, or 0 for never. The box mentions any number but 1.
    /// </summary>
    public int Times { get; init; } = 1;
}

/// <summary>
/// The kinds of dependency between datasets: M. Zaharia and others, <i>Resilient Distributed
/// Datasets</i>, NSDI 2012, §4.
/// </summary>
public enum DependencyKind
{
    /// <summary>
    /// Each partition of the parent is used by at most one partition of the child.
    /// </summary>
    Narrow,

    /// <summary>
    /// Many partitions of the child use one of the parent: data goes from every machine to every
    /// machine.
    /// </summary>
    Wide,
}

/// <summary>One dataset is made from another, in a <see cref="LineageGraph"/>.</summary>
/// <param name="From">The parent's name.</param>
/// <param name="To">The child's name.</param>
/// <param name="Kind">The kind of dependency.</param>
public sealed record LineageEdge(string From, string To, DependencyKind Kind = DependencyKind.Narrow)
{
    /// <summary>
    /// A few characters beside the line: <c>12 kB</c>. Left out where there is no room.
    /// </summary>
    public string Label { get; init; } = "";
}

/// <summary>
/// Datasets that are made together, drawn as a region around them: a stage. A string is a group
/// with that heading.
/// </summary>
/// <param name="Heading">The text at the top of the region: <c>Stage 1: 8 tasks</c>.</param>
public sealed record LineageGroup(string Heading)
{
    /// <summary>
    /// Whether the stage was skipped because its output still existed. It is then drawn faint, and
    /// its heading says so.
    /// </summary>
    public bool IsSkipped { get; init; }

    public static implicit operator LineageGroup(string heading) => new(heading);
}
