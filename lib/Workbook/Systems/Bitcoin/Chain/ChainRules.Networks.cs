namespace Workbook.Bitcoin;

/// <summary>The main network, and small ones for tests and notebooks.</summary>
public sealed partial record ChainRules
{
    /// <summary>
    /// The time of the first block on the main network and the small networks, in seconds since
    /// 1970: 3 January 2009.
    /// </summary>
    public const uint FirstTime = 1231006505;

    /// <summary>
    /// The main network's rules. The reward of 50 bitcoins halves every 210,000 blocks and can be
    /// spent after 100 blocks. The target changes every 2,016 blocks of 600 seconds each. Each
    /// script rule applies from the height at which it took effect.
    /// </summary>
    public static ChainRules Main { get; } = new()
    {
        FirstBlock = BitcoinData.Block(0),
        CoinbaseHeightFrom = 227_931,
        ScriptRulesFrom =
        [
            (173_805, ScriptRules.PayToScriptHash), (363_725, ScriptRules.StrictDer),
            (388_381, ScriptRules.CheckLockTime), (419_328, ScriptRules.CheckSequence),
            (481_824, ScriptRules.Witness | ScriptRules.NullDummy),
        ],
    };

    /// <summary>
    /// The rules of a small network, where half of all hashes meet the target. The target never
    /// changes, a coinbase can be spent two blocks later, and all of today's script rules apply
    /// from the first block. Use <c>ChainRules.Small with { … }</c> for variants.
    /// </summary>
    public static ChainRules Small { get; } = OfTarget(CompactTarget.Easiest);

    /// <summary>Like <see cref="Small"/>, but with a different initial target.</summary>
    /// <param name="target">The target of the first block, and the easiest that there may be; from
    /// 20 bits on its first block takes a while to find.</param>
    /// <param name="retargetInterval">Blocks from one change of the target to the next, 2 or more;
    /// 0 for no change ever.</param>
    public static ChainRules OfTarget(CompactTarget target, int retargetInterval = 0) => new ChainRules
    {
        FirstBlock = BlockTemplate.First("Workbook 3/Jan/2009", FirstTime, target),
        EasiestTarget = target,
        RetargetInterval = retargetInterval,
        HalvingInterval = 150,
        CoinbaseMaturity = 2,
    }.Checked();
}
