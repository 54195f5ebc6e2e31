namespace Workbook.Bitcoin;

/// <summary>
/// The tree of all known headers, each linked to its parent. The branch with the most work is the
/// chain (§4, §5). In a tie, the branch seen first wins.
/// </summary>
public sealed class BlockTree
{
    /// <summary>The maximum time by which a header may be ahead of the clock, in seconds.</summary>
    public const int MaxSecondsAhead = 2 * 60 * 60;

    private readonly Dictionary<Hash256, KnownBlock> _blockByHash = [];
    private readonly List<KnownBlock> _blocks = [];

    /// <summary>Creates a tree that holds only the network's first block.</summary>
    /// <param name="rules">The network's constants.</param>
    /// <param name="rulesInForce">
    /// The rules that are switched on. The default is all of them.
    /// </param>
    public BlockTree(ChainRules rules, BitcoinRules? rulesInForce = null)
    {
        ArgumentNullException.ThrowIfNull(rules);
        Rules = rules.Validate();
        RulesInForce = rulesInForce ?? BitcoinRules.All;
        FirstBlock = InsertBlock(rules.FirstBlock.Header, parent: null, height: 0);
        BestTip = FirstBlock;
        FirstBlock.Block = rules.FirstBlock;
    }

    /// <summary>Creates a tree that starts at a trusted header.</summary>
    internal BlockTree(ChainRules rules, BitcoinHeader checkpoint, int height)
    {
        ArgumentNullException.ThrowIfNull(rules);
        ArgumentNullException.ThrowIfNull(checkpoint);
        ArgumentOutOfRangeException.ThrowIfNegative(height);
        Rules = rules.Validate();
        RulesInForce = BitcoinRules.All;
        if (rules.ProofOfWork && !checkpoint.HasProofOfWork)
            throw CreateFault(
                BitcoinError.ProofOfWork, checkpoint, "has no proof of work, so it can't be a checkpoint");
        if (checkpoint.Bits.Target > rules.EasiestTarget.Target)
            throw CreateFault(BitcoinError.WrongTarget, checkpoint,
                $"has the bits {checkpoint.Bits}, which are too easy for this network: take one of its own headers");

        FirstBlock = InsertBlock(checkpoint, parent: null, height);
        BestTip = FirstBlock;
    }

    /// <summary>The network's constants.</summary>
    public ChainRules Rules { get; }

    /// <summary>The rules in force.</summary>
    public BitcoinRules RulesInForce { get; }

    /// <summary>The network's first block, or a light client's checkpoint.</summary>
    public KnownBlock FirstBlock { get; }

    /// <summary>The last block of the best branch.</summary>
    public KnownBlock BestTip { get; private set; }

    /// <summary>
    /// The height of the first change of target after a checkpoint, if that target can't be
    /// computed because its interval began before the checkpoint. Otherwise null.
    /// </summary>
    internal int? UnverifiableRetargetHeight
    {
        get
        {
            var interval = Rules.RetargetInterval;
            if (interval <= 0 || FirstBlock.Height % interval == 0) return null;
            return ((FirstBlock.Height / interval) + 1) * interval;
        }
    }

    /// <summary>All blocks in the order in which they came.</summary>
    public IReadOnlyList<KnownBlock> Blocks => _blocks;

    /// <summary>
    /// The ends of all branches, in the order in which they came, the invalid ones too.
    /// </summary>
    public IEnumerable<KnownBlock> BranchTips => _blocks.Where(block => block.Children.Count == 0);

    /// <summary>The block of a hash; null if it is not known.</summary>
    public KnownBlock? Find(Hash256 hash) => _blockByHash.GetValueOrDefault(hash);

    /// <summary>Adds a header whose parent is known.</summary>
    /// <param name="now">
    /// The clock, in seconds since 1970. Without it, future times are not checked.
    /// </param>
    /// <returns>
    /// The new block in the tree, or the existing one if the header was already known.
    /// </returns>
    /// <exception cref="BitcoinException">See <see cref="FindFault"/>. The tree is as
    /// before.</exception>
    public KnownBlock Add(BitcoinHeader header, long? now = null)
    {
        ArgumentNullException.ThrowIfNull(header);
        if (Find(header.Hash) is { } known) return known;
        if (FindFault(header, now) is { } fault) throw fault;

        var parent = _blockByHash[header.Previous];
        var block = InsertBlock(header, parent, parent.Height + 1);
        if (IsBetter(block, BestTip)) BestTip = block;
        return block;
    }

    /// <summary>
    /// Marks a block and its descendants as invalid. Another branch may become the best.
    /// </summary>
    /// <param name="block">A block of this tree, not the first.</param>
    /// <param name="reason">The reason why it is invalid.</param>
    /// <exception cref="ArgumentException">It is the first block, or of another tree.</exception>
    public void MarkInvalid(KnownBlock block, BitcoinException reason)
    {
        ArgumentNullException.ThrowIfNull(block);
        ArgumentNullException.ThrowIfNull(reason);
        if (block == FirstBlock || Find(block.Hash) != block)
            throw new ArgumentException(
                "Only a block of this tree, other than the first, can be marked invalid.", nameof(block));

        var toVisit = new Stack<KnownBlock>([block]);
        while (toVisit.TryPop(out var next))
        {
            next.Fault ??= next == block ? reason : CreateInvalidParentFault(next.Header, block, reason);
            foreach (var child in next.Children) toVisit.Push(child);
        }

        if (BestTip.IsValid) return;
        BestTip = FirstBlock;
        foreach (var other in _blocks)
        {
            if (other.IsValid && IsBetter(other, BestTip)) BestTip = other;
        }
    }

    private KnownBlock InsertBlock(BitcoinHeader header, KnownBlock? parent, int height)
    {
        var block = new KnownBlock(header, header.Hash, parent, height, _blocks.Count);
        _blockByHash.Add(block.Hash, block);
        _blocks.Add(block);
        parent?.Children.Add(block);
        return block;
    }

    private bool IsBetter(KnownBlock block, KnownBlock other)
    {
        var comparison = RulesInForce.MostWorkWins
            ? block.ChainWork.CompareTo(other.ChainWork)
            : block.Height.CompareTo(other.Height);
        return comparison > 0 || (comparison == 0 && block.ArrivalIndex < other.ArrivalIndex);
    }

    // The checks that a header must pass to enter the tree.

    /// <summary>The target that a block on this one must state (§4).</summary>
    /// <exception cref="ArgumentException">It depends on a block before the checkpoint.</exception>
    public CompactTarget GetNextTarget(KnownBlock parent)
    {
        ArgumentNullException.ThrowIfNull(parent);
        var interval = Rules.RetargetInterval;
        var startsInterval = interval != 0 && (parent.Height + 1) % interval == 0;
        if (!RulesInForce.Retarget || !startsInterval) return parent.Header.Bits;

        var firstOfInterval = parent.AncestorAt(parent.Height - (interval - 1));
        var elapsedSeconds = (long)parent.Header.Time - firstOfInterval.Header.Time;
        return Rules.AdjustTarget(parent.Header.Bits, elapsedSeconds);
    }

    /// <summary>
    /// The reason why a header can't enter the tree, or null if it can. It needs a proof of work, a
    /// known and valid parent, the right target, and a recent enough version. Its time must be
    /// after the median of the last eleven blocks, and at most two hours ahead of the clock.
    /// </summary>
    /// <param name="now">
    /// The clock, in seconds since 1970. Without it, future times are not checked.
    /// </param>
    public BitcoinException? FindFault(BitcoinHeader header, long? now = null)
    {
        ArgumentNullException.ThrowIfNull(header);
        if (!header.Bits.IsValid)
            return CreateFault(BitcoinError.BadTarget, header, $"has the bits {header.Bits}, which encode no target");
        if (Rules.ProofOfWork && !header.HasProofOfWork)
            return CreateFault(
                BitcoinError.ProofOfWork, header, $"has a hash above the target of its bits {header.Bits}");

        if (Find(header.Previous) is not { } parent)
            return CreateFault(BitcoinError.UnknownParent, header, $"builds on {header.Previous}, which is not known");
        if (parent.Fault is { } fault) return CreateInvalidParentFault(header, parent, fault);
        if (FindTargetFault(header, parent) is { } wrongTarget) return wrongTarget;

        var minVersion = Rules.LowestVersionAt(parent.Height + 1);
        if (header.Version < minVersion)
            return CreateFault(BitcoinError.OldVersion, header,
                $"has version {header.Version}; at height {parent.Height + 1} it must be {minVersion} or more");

        if (header.Time <= parent.MedianTime)
            return CreateFault(BitcoinError.TimeTooOld, header,
                $"is dated {FormatDate(header.Time)}; it must be after {FormatDate(parent.MedianTime)}, "
                    + "the median of the blocks before it");
        if (now is not null && header.Time > now + MaxSecondsAhead)
            return CreateFault(BitcoinError.TimeTooNew, header,
                $"is dated {FormatDate(header.Time)}, more than two hours after the clock's {FormatDate(now.Value)}");
        return null;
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
    public BlockTemplate CreateTemplate(KnownBlock parent, BitcoinScript reward, long now, string tag = "")
    {
        ArgumentNullException.ThrowIfNull(parent);
        ArgumentNullException.ThrowIfNull(reward);
        ArgumentNullException.ThrowIfNull(tag);
        return new BlockTemplate
        {
            Previous = parent.Hash,
            Height = parent.Height + 1,
            Target = GetNextTarget(parent),
            Time = (uint)Math.Clamp(now, parent.MedianTime + 1L, uint.MaxValue),
            Reward = reward,
            Subsidy = Rules.SubsidyAt(parent.Height + 1),
            Tag = tag,
        };
    }

    private BitcoinException? FindTargetFault(BitcoinHeader header, KnownBlock parent)
    {
        var height = parent.Height + 1;
        var parentTarget = parent.Header.Bits;
        if (height != UnverifiableRetargetHeight)
        {
            var target = GetNextTarget(parent);
            return header.Bits == target ? null : CreateTargetFault($"{target}");
        }

        // The interval may have taken any time, but a target changes by at most a factor of 4.
        var hardest = Rules.AdjustTarget(parentTarget, seconds: 0);
        var easiest = Rules.AdjustTarget(parentTarget, seconds: long.MaxValue);
        var isInRange = hardest.Target <= header.Bits.Target && header.Bits.Target <= easiest.Target;
        return isInRange ? null : CreateTargetFault($"between {hardest} and {easiest}");

        BitcoinException CreateTargetFault(string target) => CreateFault(BitcoinError.WrongTarget, header,
            $"states the target {header.Bits}, but at height {height} of its branch it must be {target}");
    }

    private static string FormatDate(long seconds) =>
        $"{DateTimeOffset.FromUnixTimeSeconds(seconds).UtcDateTime:yyyy-MM-dd HH:mm:ss}";

    private static BitcoinException CreateInvalidParentFault(
        BitcoinHeader header, KnownBlock parent, BitcoinException reason)
    {
        if (reason.Error == BitcoinError.InvalidParent) return reason;
        return CreateFault(BitcoinError.InvalidParent, header,
            $"builds on block {parent.Hash}, which is not valid: {reason.Message.TrimEnd('.')}");
    }

    private static BitcoinException CreateFault(BitcoinError error, BitcoinHeader header, string problem) =>
        new(error, $"Block {header.Hash} {problem}.");
}
