namespace Workbook.Bitcoin;

/// <summary>The checks that a header must pass to enter the tree.</summary>
public sealed partial class BlockTree
{
    /// <summary>The maximum time by which a header may be ahead of the clock, in seconds.</summary>
    public const int MostSecondsAhead = 2 * 60 * 60;

    /// <summary>The target that a block on this one must state (§4).</summary>
    public CompactTarget NextTarget(KnownBlock parent)
    {
        ArgumentNullException.ThrowIfNull(parent);
        var interval = Rules.RetargetInterval;
        if (!Precautions.Retarget || interval == 0 || (parent.Height + 1) % interval != 0) return parent.Header.Bits;
        var first = parent.At(parent.Height - (interval - 1));
        return Rules.Retargeted(parent.Header.Bits, (long)parent.Header.Time - first.Header.Time);
    }

    /// <summary>
    /// The reason why a header can't enter the tree, or null if it can. It needs a proof of work, a
    /// known and valid parent, the right target, and a recent enough version. Its time must be
    /// after the median of the last eleven blocks, and at most two hours ahead of the clock.
    /// </summary>
    /// <param name="header">The header.</param>
    /// <param name="now">
    /// The clock, in seconds since 1970. Without it, future times are not checked.
    /// </param>
    public BitcoinException? Fault(BlockHeader header, long? now = null)
    {
        ArgumentNullException.ThrowIfNull(header);
        if (!header.Bits.IsValid)
            return Wrong(BitcoinError.BadTarget, header, $"has the bits {header.Bits}, which are no target");
        if (Rules.ProofOfWork && !header.HasProofOfWork)
            return Wrong(BitcoinError.ProofOfWork, header, $"has a hash above the target of its bits {header.Bits}");
        if (Find(header.Previous) is not { } parent)
            return Wrong(BitcoinError.UnknownParent, header, $"stands on {header.Previous}, which is not known");
        if (parent.Fault is { } fault) return InvalidParent(header, parent, fault);
        var target = NextTarget(parent);
        if (header.Bits != target)
            return Wrong(BitcoinError.WrongTarget, header,
                $"states the target {header.Bits}, but at height {parent.Height + 1} of its branch it must be {target}");
        var version = Rules.LowestVersionAt(parent.Height + 1);
        if (header.Version < version)
            return Wrong(BitcoinError.OldVersion, header,
                $"has version {header.Version}; at height {parent.Height + 1} it must be {version} or more");
        if (header.Time <= parent.MedianTime)
            return Wrong(BitcoinError.TimeTooOld, header,
                $"is of {Date(header.Time)}; it must be after {Date(parent.MedianTime)}, the median of the blocks before it");
        return header.Time <= now + MostSecondsAhead || now is null ? null
            : Wrong(BitcoinError.TimeTooNew, header,
                $"is of {Date(header.Time)}, more than two hours after the clock's {Date(now.Value)}");
    }

    /// <summary>
    /// A template for a block on top of any known block. It contains only the coinbase.
    /// </summary>
    /// <param name="parent">The block before.</param>
    /// <param name="reward">The output script that the coinbase pays.</param>
    /// <param name="now">
    /// The miner's clock, in seconds since 1970. The block's time is at least one second after the
    /// branch's median time.
    /// </param>
    /// <param name="tag">The text in the coinbase, at most 80 bytes.</param>
    public BlockTemplate Template(KnownBlock parent, Script reward, long now, string tag = "")
    {
        ArgumentNullException.ThrowIfNull(parent);
        ArgumentNullException.ThrowIfNull(reward);
        ArgumentNullException.ThrowIfNull(tag);
        return new BlockTemplate
        {
            Previous = parent.Hash,
            Height = parent.Height + 1,
            Target = NextTarget(parent),
            Time = (uint)Math.Clamp(now, parent.MedianTime + 1L, uint.MaxValue),
            Reward = reward,
            Subsidy = Rules.SubsidyAt(parent.Height + 1),
            Tag = tag,
        };
    }

    private static string Date(long seconds) =>
        $"{DateTimeOffset.FromUnixTimeSeconds(seconds).UtcDateTime:yyyy-MM-dd HH:mm:ss}";

    private static BitcoinException InvalidParent(BlockHeader header, KnownBlock parent, BitcoinException reason) =>
        reason.Error == BitcoinError.InvalidParent ? reason
        : Wrong(BitcoinError.InvalidParent, header,
            $"stands on block {parent.Hash}, which is not valid: {reason.Message.TrimEnd('.')}");

    private static BitcoinException Wrong(BitcoinError error, BlockHeader header, string what) =>
        new(error, $"Block {header.Hash} {what}.");
}
