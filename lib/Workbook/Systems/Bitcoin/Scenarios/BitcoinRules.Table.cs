using Workbook.Check;

namespace Workbook.Bitcoin;

public sealed partial record BitcoinRules
{
    /// <summary>
    /// Each rule, with its section of the paper, the harm that it prevents, and a scenario that
    /// goes wrong without it. Failing runs are shown as they were found, without shrinking them.
    /// </summary>
    public static RuleTable<BitcoinRules> Table { get; } = new("Bitcoin", isShrunk: false)
    {
        { nameof(CountWorkNotIdentities), "§4",
            "an attacker invents voters, and two sellers accept the same coin",
            BitcoinScenarios.Sybil },
        { nameof(WaitForConfirmations), "§11",
            "a seller delivers for a payment that never gets into the chain",
            BitcoinScenarios.TwoSellers },
        { nameof(MostWorkWins), "§4",
            "a long branch of easy blocks replaces the real chain",
            BitcoinScenarios.EasyBranch },
        { nameof(SpendOnlyUnspentOnThisBranch), "§2, §5",
            "one chain spends the same coin twice",
            BitcoinScenarios.TwoSellers },
        { nameof(BlocksFarApart), "§5",
            "constant forks waste much of the honest miners' work",
            BitcoinScenarios.ShortInterval },
        { nameof(Retarget), "§4",
            "blocks come faster and faster as miners join",
            BitcoinScenarios.GrowingPower },
        { nameof(ReturnOrphanedTransactions), "§5",
            "a payment vanishes when its branch loses",
            BitcoinScenarios.Fork },
        {
            nameof(MineHonestly), "§6",
            "a big miner earns more than its share by keeping blocks secret",
            (schedule, rules) => BitcoinScenarios.SelfishMiner(schedule, rules)
        },
    };
}
