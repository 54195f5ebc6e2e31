using System.Numerics;
using Workbook.Crypto;
using Workbook.Draw;

namespace Workbook.CertificateTransparency;

/// <summary>
/// The top three levels of a Merkle tree, on a stage. In a tree with more than four entries, a tile
/// at the bottom stands for several.
/// </summary>
/// <param name="name">A prefix for the ids of its views, since a stage may show two trees.</param>
/// <param name="entries">At least three entries.</param>
internal sealed class MerkleTreePicture(string name, LogEntry[] entries)
{
    public const int FakeHue = 4;

    /// <summary>
    /// An inclusion proof for the fake certificate. The picture highlights its hashes, and the path
    /// from the fake to the root.
    /// </summary>
    public IReadOnlyList<TreeHash> Proof { get; init; } = [];

    /// <summary>Whether a ring marks the fake certificate.</summary>
    public bool IsFakeRinged { get; init; }

    /// <summary>The number of tiles at the bottom.</summary>
    public int BottomTileCount => WholeTree.Parts.Sum(half => half.Parts.Length);

    private Subtree WholeTree => new(0, entries.Length);

    /// <summary>The first digits of a hash.</summary>
    public static string FormatHash(TreeHash hash) => $"#{hash.ToString()[..3]}";

    /// <summary>An entry as a leaf.</summary>
    public static TileView DrawLeaf(LogEntry entry) => TransparencyLog.IsForged(entry)
        ? new("fake") { Hue = FakeHue }
        : new(entry.Certificate.Name.Split('.')[0]) { Hue = 0 };

    /// <param name="extraTile">A tile that is not in the tree. It goes beside the leaves.</param>
    public StageView Draw(TileView? extraTile = null)
    {
        var halves = WholeTree.Parts;
        var innerNodes = halves.Where(half => half.Count > 1).Prepend(WholeTree);
        var links = innerNodes.SelectMany(parent => parent.Parts.Select(child => DrawLink(parent, child)));
        var middleTiles = halves.Select(half => half.Count > 1 ? DrawInnerNode(half) : CreateGap(1));
        var bottomTiles = halves.SelectMany(half => half.Parts)
            .Select(part => DrawBottomNode(part) with { Key = KeyOf(part) });
        var gapAboveExtraTile = extraTile is null ? null : CreateGap(1);

        var tree = StackView.Column(
        [
            DrawLevel([DrawInnerNode(WholeTree)], gapAboveExtraTile),
            CreateGap(0.5),
            DrawLevel(middleTiles, gapAboveExtraTile),
            CreateGap(0.5),
            DrawLevel(bottomTiles, extraTile),
            .. links,
        ]);
        return tree with { Weight = 1 };

        static StackView DrawLevel(IEnumerable<StageView> nodes, StageView? end) =>
            StackView.Row([.. nodes, end]) with { Weight = 1 };
    }

    private static StackView CreateGap(double weight) => StackView.Row() with { Weight = weight };

    /// <summary>
    /// The node's tile, centered in a row as wide as its subtree. Links attach to that row and not
    /// to the tile, so they leave it downwards.
    /// </summary>
    private StackView DrawInnerNode(Subtree node)
    {
        var width = node == WholeTree ? BottomTileCount : node.Parts.Length;
        var note = node == WholeTree ? "root" : null;
        var hashTile = new TileView(FormatHash(HashOf(node))) { Note = note, Hue = Hue.Gray };
        var tile = HighlightProof(node, hashTile) with { Weight = 1 };
        var margin = (width - 1) / 2.0;
        return StackView.Row(CreateGap(margin), tile, CreateGap(margin)) with
        {
            Key = KeyOf(node),
            Weight = width,
        };
    }

    private TileView DrawBottomNode(Subtree node)
    {
        var tile = DrawEntries(node) with { Note = FormatHash(HashOf(node)), IsRinged = IsFakeRinged && HasFake(node) };
        return HighlightProof(node, tile);
    }

    private TileView DrawEntries(Subtree node)
    {
        if (node.Count == 1) return DrawLeaf(entries[node.Start]);
        if (HasFake(node)) return new($"fake+{node.Count - 1}") { Hue = FakeHue };
        return new($"{node.Count} more") { Hue = 0 };
    }

    private TileView HighlightProof(Subtree node, TileView tile)
    {
        if (IsOnPath(node)) return tile with { Finality = Finality.Final, Hue = FakeHue };
        if (IsInProof(node)) return tile with { Finality = Finality.Final, Hue = Hue.Gold, Note = "proof" };
        return tile;
    }

    private LinkView DrawLink(Subtree parent, Subtree child)
    {
        var link = new LinkView(KeyOf(parent), KeyOf(child));
        if (IsOnPath(child)) return link with { Hue = FakeHue, Width = 4 };
        if (IsInProof(child)) return link with { Hue = Hue.Gold, Width = 4 };
        return link with { Hue = Hue.Gray, Width = 1.5 };
    }

    private bool IsOnPath(Subtree node) => Proof.Count > 0 && HasFake(node);

    private bool IsInProof(Subtree node) => Proof.Count > 0 && Proof.Contains(HashOf(node));

    private bool HasFake(Subtree node) => EntriesOf(node).Any(TransparencyLog.IsForged);

    private TreeHash HashOf(Subtree node) => TransparencyLog.TreeOf(EntriesOf(node)).Root;

    private IEnumerable<LogEntry> EntriesOf(Subtree node) => entries.Skip(node.Start).Take(node.Count);

    private string KeyOf(Subtree node) => $"{name} {node.Start}+{node.Count}";

    private readonly record struct Subtree(int Start, int Count)
    {
        /// <summary>
        /// The two children, or the leaf itself. The left child's size is the largest power of two
        /// below the count (§2.1).
        /// </summary>
        public Subtree[] Parts =>
            Count == 1 ? [this] : [new(Start, LeftCount), new(Start + LeftCount, Count - LeftCount)];

        private int LeftCount => 1 << BitOperations.Log2((uint)Count - 1);
    }
}
