using System.Globalization;
using System.Numerics;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>A block at its place in the tree of all known blocks.</summary>
[TypeFormatterSource]
public sealed class KnownBlock : IDisplay
{
    /// <summary>The number of blocks over which <see cref="MedianTime"/> is taken.</summary>
    internal const int MedianBlockCount = 11;

    internal KnownBlock(BitcoinHeader header, Hash256 hash, KnownBlock? parent, int height, int order)
    {
        Header = header;
        Hash = hash;
        Parent = parent;
        Height = height;
        ArrivalIndex = order;
        ChainWork = (parent?.ChainWork ?? 0) + header.Bits.Work;
        MedianTime = ComputeMedianTime();
    }

    /// <summary>The block's 80-byte header.</summary>
    public BitcoinHeader Header { get; }

    /// <summary>The hash that names the block.</summary>
    public Hash256 Hash { get; }

    /// <summary>The block before; null for the first one, or for a checkpoint.</summary>
    public KnownBlock? Parent { get; }

    /// <summary>The number of blocks before it.</summary>
    public int Height { get; }

    /// <summary>
    /// The expected number of hashes needed to mine this block and its known ancestors (§4).
    /// </summary>
    public BigInteger ChainWork { get; }

    /// <summary>
    /// The number of blocks that were known before this one. It breaks ties between branches with
    /// equal work.
    /// </summary>
    public int ArrivalIndex { get; }

    /// <summary>
    /// The median of the times of this block and the ten before it, in seconds since 1970: it never
    /// goes back. Times before a checkpoint count as 0, so that no true header seems too old.
    /// </summary>
    public uint MedianTime { get; }

    /// <summary>The whole block; null where only headers are kept.</summary>
    public BitcoinBlock? Block { get; internal set; }

    /// <summary>
    /// The error in this block or its first invalid ancestor, or null if none is known.
    /// </summary>
    public BitcoinException? Fault { get; internal set; }

    /// <summary>Whether nothing is known to be wrong with it and those before it.</summary>
    public bool IsValid => Fault is null;

    internal List<KnownBlock> Children { get; } = [];

    /// <summary>
    /// The changes that connecting it made to the unspent outputs, or null if it is not connected.
    /// </summary>
    internal UtxoChange[]? UndoRecords { get; set; }

    /// <summary>The block at a height on this one's branch; itself at its own.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The height is below zero, before the
    /// checkpoint, or above this block's.</exception>
    public KnownBlock AncestorAt(int height)
    {
        if (height < 0 || height > Height)
            throw new ArgumentOutOfRangeException(
                nameof(height), $"Block {Hash} is at height {Height}; there is no height {height} before it.");
        var block = this;
        while (block.Height > height)
            block = block.Parent ?? throw new ArgumentOutOfRangeException(
                nameof(height), $"Height {height} is before the checkpoint at {block.Height}.");
        return block;
    }

    /// <summary>The last block that this one's branch and another's have in common.</summary>
    public KnownBlock FindForkWith(KnownBlock other)
    {
        ArgumentNullException.ThrowIfNull(other);
        var commonHeight = Math.Min(Height, other.Height);
        var ourBlock = AncestorAt(commonHeight);
        var theirBlock = other.AncestorAt(commonHeight);
        while (ourBlock != theirBlock)
        {
            ourBlock = ourBlock.Parent!;
            theirBlock = theirBlock.Parent!;
        }

        return ourBlock;
    }

    /// <summary>The blocks after an ancestor, up to and including this one, lowest first.</summary>
    internal IReadOnlyList<KnownBlock> GetBlocksSince(KnownBlock ancestor)
    {
        var path = new KnownBlock[Height - ancestor.Height];
        var block = this;
        for (var index = path.Length - 1; index >= 0; index--)
        {
            path[index] = block;
            block = block.Parent!;
        }

        return path;
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary><c>height 170: 00000000d114…, work 734446391467</c></summary>
    public override string ToString()
    {
        var faultText = IsValid ? "" : $"; not valid: {Fault!.Message}";
        return string.Create(CultureInfo.InvariantCulture, $"height {Height}: {Hash}, work {ChainWork}{faultText}");
    }

    private uint ComputeMedianTime()
    {
        Span<uint> times = stackalloc uint[Math.Min(MedianBlockCount, Height + 1)];
        var count = 0;
        for (var block = this; block is not null && count < MedianBlockCount; block = block.Parent)
        {
            times[count] = block.Header.Time;
            count++;
        }

        times.Sort();
        return times[times.Length / 2];
    }
}
