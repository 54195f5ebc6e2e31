namespace Workbook.Draw;

/// <summary>
/// Blocks that name their predecessors by hash, from left to right, with one lane per branch. The
/// most interesting columns show their fields. The others shrink, and open on a click.
/// </summary>
/// <param name="Lanes">The branches. After the first two, a lane shows only small blocks.</param>
public sealed record ChainView(IReadOnlyList<ChainLane> Lanes) : StageView
{
    internal override string Kind => "chain";
}

/// <summary>One branch of a <see cref="ChainView"/>.</summary>
/// <param name="Name">The words above it.</param>
/// <param name="Blocks">Its own blocks, from left to right. Each needs a key.</param>
public sealed record ChainLane(string Name, IReadOnlyList<BlockView> Blocks) : StageView
{
    internal override string Kind => "lane";
}

/// <summary>A card in a <see cref="ChainView"/>.</summary>
/// <param name="Height">Its number, which is its column.</param>
/// <param name="Previous">The first digits of the hash that it names as its predecessor's.</param>
/// <param name="Contents">What it says, in two or three words.</param>
/// <param name="Hash">The first digits of its own hash.</param>
public sealed record BlockView(int Height, string Previous, string Contents, string Nonce, string Hash) : StageView
{
    /// <summary>
    /// A block that shows tiles in place of its hashes. A chain of such blocks has narrower cards,
    /// which grow into the free height.
    /// </summary>
    /// <param name="height">Its number, which is its column.</param>
    /// <param name="tiles">Its contents, from the top.</param>
    public BlockView(int height, IReadOnlyList<TileView> tiles)
        : this(height, Previous: "", DescribeTiles(tiles), Nonce: "", Hash: "") =>
        Tiles = tiles;

    /// <summary>A letter or two that name it in place of its number.</summary>
    public string? Name { get; init; }

    /// <summary>
    /// The key of the block that it stands on. If that block has another hash than
    /// <see cref="Previous"/>, their link is drawn broken.
    /// </summary>
    public string? Parent { get; init; }

    /// <summary>A word or two beside its number.</summary>
    public string? Note { get; init; }

    /// <summary>Its outline.</summary>
    public Finality Finality { get; init; }

    /// <summary>Marks its own hash as one that fails a check.</summary>
    public bool HasBadHash { get; init; }

    /// <summary>Makes its contents stand out, because the story is about them.</summary>
    public bool IsMarked { get; init; }

    /// <summary>Rings its contents in red, as one of the facts that clash.</summary>
    public bool IsRinged { get; init; }

    /// <summary>Where room is short, the columns with the highest interest stay open.</summary>
    public int Interest { get; init; }

    /// <summary>The tiles that it shows in place of its hashes, or null.</summary>
    public IReadOnlyList<TileView>? Tiles { get; }

    internal override string Kind => "block";

    private static string DescribeTiles(IReadOnlyList<TileView> tiles) =>
        string.Join(", ", tiles.Select(tile => tile.Text).DefaultIfEmpty("empty"));
}
