namespace Workbook.Bitcoin;

/// <summary>The constants that all peers of a network must share.</summary>
public sealed record ChainRules
{
    /// <summary>The number of halvings after which the subsidy is zero.</summary>
    private const int MaxHalvings = 64;

    /// <summary>The largest factor by which the target may change at once.</summary>
    private const int MaxRetargetFactor = 4;

    /// <summary>
    /// The time of the first block on the main network and the small networks, in seconds since
    /// 1970: 3 January 2009.
    /// </summary>
    public const uint FirstTime = 1231006505;

    /// <summary>
    /// The block that every peer begins with. The coin that it makes cannot be spent.
    /// </summary>
    public required BitcoinBlock FirstBlock { get; init; }

    /// <summary>The easiest target allowed.</summary>
    public CompactTarget EasiestTarget { get; init; } = CompactTarget.DifficultyOne;

    /// <summary>
    /// Whether a block's hash must meet its target. Simulations that draw the mining time at random
    /// can skip the hashing; the work still counts.
    /// </summary>
    public bool ProofOfWork { get; init; } = true;

    /// <summary>
    /// Blocks from one change of the target to the next (§4), 2 or more; 0 for no change ever.
    /// </summary>
    public int RetargetInterval { get; init; } = 2016;

    /// <summary>The intended time per block, in seconds.</summary>
    public int BlockSeconds { get; init; } = 600;

    /// <summary>The initial subsidy per block (§6), in satoshis.</summary>
    public long Subsidy { get; init; } = 50 * Satoshis.PerBitcoin;

    /// <summary>Blocks from one halving of the subsidy to the next.</summary>
    public int HalvingInterval { get; init; } = 210_000;

    /// <summary>
    /// The number of blocks after which a coinbase can be spent. The delay is needed because a
    /// coinbase vanishes with its block, along with every payment that depends on it.
    /// </summary>
    public int CoinbaseMaturity { get; init; } = 100;

    /// <summary>The height from which on a coinbase begins with its height (BIP 34).</summary>
    public int CoinbaseHeightFrom { get; init; } = 1;

    /// <summary>
    /// The heights at which script rules take effect, lowest first. Each adds to the earlier ones.
    /// </summary>
    public IReadOnlyList<(int Height, ScriptRules Rules)> ScriptRulesFrom { get; init; } = [(0, ScriptRules.Consensus)];

    /// <summary>
    /// The additional script rules that a transaction must obey to enter the memory pool.
    /// </summary>
    public ScriptRules PoolScripts { get; init; } = ScriptRules.Policy;

    /// <summary>
    /// Whether scripts and their signatures are checked. Real peers skip this for old blocks while
    /// they catch up. Switch it off to measure how much time the checks take.
    /// </summary>
    public bool ChecksScripts { get; init; } = true;

    /// <summary>
    /// The maximum weight of blocks that this peer builds, 4,000 to 4,000,000. Blocks from others
    /// may always weigh 4,000,000.
    /// </summary>
    public int TemplateWeight { get; init; } = BitcoinBlock.MaxWeight;

    /// <summary>The intended time between two changes of the target, in seconds.</summary>
    public long RetargetSeconds => (long)RetargetInterval * BlockSeconds;

    /// <summary>
    /// The new satoshis in a block at this height. The amount halves regularly (§6).
    /// </summary>
    public long SubsidyAt(int height)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(height);
        var halvings = height / HalvingInterval;
        return halvings < MaxHalvings ? Subsidy >> halvings : 0;
    }

    /// <summary>The rules for scripts of a block at a height.</summary>
    public ScriptRules ScriptRulesAt(int height)
    {
        var rules = ScriptRules.None;
        foreach (var activation in ScriptRulesFrom)
        {
            if (activation.Height <= height) rules |= activation.Rules;
        }

        return rules;
    }

    /// <summary>
    /// The lowest header version allowed at a height. Miners used the version to signal new rules:
    /// the height in the coinbase (2, BIP 34), strict signatures (3, BIP 66), and lock times in
    /// scripts (4, BIP 65). Before those, any version is valid.
    /// </summary>
    public int LowestVersionAt(int height)
    {
        var scriptRules = ScriptRulesAt(height);
        if (scriptRules.HasFlag(ScriptRules.CheckLockTime)) return 4;
        if (scriptRules.HasFlag(ScriptRules.StrictDer)) return 3;
        if (height >= CoinbaseHeightFrom) return 2;
        return int.MinValue;
    }

    /// <summary>
    /// The next target (§4): the last target × the interval's actual time / its intended time. It
    /// changes by at most a factor of 4, and is never easier than the easiest target.
    /// </summary>
    /// <param name="lastTarget">The target of the interval that ends.</param>
    /// <param name="seconds">
    /// The time from the interval's first block to its last. For n blocks, this covers only n - 1
    /// gaps. Bitcoin makes the same off-by-one error.
    /// </param>
    public CompactTarget AdjustTarget(CompactTarget lastTarget, long seconds)
    {
        var clampedSeconds =
            Math.Clamp(seconds, RetargetSeconds / MaxRetargetFactor, RetargetSeconds * MaxRetargetFactor);
        var target = lastTarget.Target * clampedSeconds / RetargetSeconds;
        return target > EasiestTarget.Target
            ? EasiestTarget
            : CompactTarget.Of(System.Numerics.BigInteger.Max(1, target));
    }

    /// <summary>Validates the rules, and returns them.</summary>
    /// <exception cref="ArgumentException">
    /// A value is out of range. The message says which.
    /// </exception>
    internal ChainRules Validate()
    {
        if (RetargetInterval is < 0 or 1)
            throw new ArgumentException(
                $"The target cannot change every {RetargetInterval} blocks; give 2 or more, or 0 for never.");
        if (BlockSeconds < 1 || (RetargetInterval > 0 && RetargetSeconds < MaxRetargetFactor))
            throw new ArgumentException(
                $"A block cannot take {BlockSeconds} seconds; give 1 or more, and 4 or more for an interval.");
        if (HalvingInterval < 1)
            throw new ArgumentException(
                $"The subsidy cannot be halved every {HalvingInterval} blocks; give 1 or more.");
        if (CoinbaseMaturity < 1)
            throw new ArgumentException($"A coinbase cannot be spent after {CoinbaseMaturity} blocks; give 1 or more.");
        if (!Satoshis.IsInRange(Subsidy))
            throw new ArgumentException(
                $"A block cannot make {Satoshis.Format(Subsidy)}; give 0 to {Satoshis.Format(Satoshis.MaxValue)}.");
        if (TemplateWeight is < 4000 or > BitcoinBlock.MaxWeight)
            throw new ArgumentException(
                $"A block cannot be kept to a weight of {TemplateWeight}; give 4,000 to {BitcoinBlock.MaxWeight}.");
        return this;
    }

    // The main network, and small ones for tests and notebooks.

    /// <summary>
    /// The main network's rules. The reward of 50 bitcoins halves every 210,000 blocks and can be
    /// spent after 100 blocks. The target changes every 2,016 blocks of 600 seconds each. Each
    /// script rule applies from the height at which it took effect.
    /// </summary>
    public static ChainRules Main { get; } = new()
    {
        FirstBlock = BitcoinData.LoadBlock(0),
        CoinbaseHeightFrom = 227_931,
        ScriptRulesFrom =
        [
            (173_805, ScriptRules.PayToScriptHash), (363_725, ScriptRules.StrictDer),
            (388_381, ScriptRules.CheckLockTime), (419_328, ScriptRules.CheckSequence),
            (481_824, ScriptRules.Witness | ScriptRules.NullDummy), (709_632, ScriptRules.Taproot),
        ],
    };

    /// <summary>
    /// The rules of a small network, where half of all hashes meet the target. The target never
    /// changes, a coinbase can be spent two blocks later, and all of today's script rules apply
    /// from the first block. Use <c>ChainRules.Small with { … }</c> for variants.
    /// </summary>
    public static ChainRules Small { get; } = OfTarget(CompactTarget.Easiest);

    /// <summary>Like <see cref="Small"/>, but with a different initial target.</summary>
    /// <param name="target">The target of the first block, and the easiest one allowed. This method
    /// mines that block, which takes a while if it needs 20 or more leading zero bits.</param>
    /// <param name="retargetInterval">Blocks from one change of the target to the next, 2 or more;
    /// 0 for no change ever.</param>
    public static ChainRules OfTarget(CompactTarget target, int retargetInterval = 0) => new ChainRules
    {
        FirstBlock = BlockTemplate.MineFirstBlock("Workbook 3/Jan/2009", FirstTime, target),
        EasiestTarget = target,
        RetargetInterval = retargetInterval,
        HalvingInterval = 150,
        CoinbaseMaturity = 2,
    }.Validate();
}
