using Workbook.Check;

namespace Workbook.Ethereum;

public sealed partial record EthereumRules
{
    /// <summary>
    /// Each rule, with its source, the harm that it prevents, and a scenario that goes wrong
    /// without it. "L21" means the notes of lecture 21.
    /// </summary>
    public static RuleTable<EthereumRules> Table { get; } = new("Ethereum", isShrunk: false)
    {
        { nameof(AccountNonces), "white paper",
            "anyone can replay a signed payment again and again",
            EthereumScenarios.RepeatedPayment },
        { nameof(ChainId), "EIP-155",
            "after a split, a payment on one chain is replayed on the other",
            EthereumScenarios.Split },
        { nameof(ChargeGas), "white paper",
            "one endless loop freezes every node",
            EthereumScenarios.EndlessCall },
        { nameof(PayFirst), "yellow paper, §6",
            "the nodes work for a sender who can't pay",
            EthereumScenarios.EmptyPurse },
        { nameof(RevertOnFailure), "L21",
            "a transfer stops halfway, and tokens vanish",
            EthereumScenarios.HalfTransfer },
        { nameof(CheckStateRoot), "white paper",
            "a miner invents a balance, and can prove it to a phone",
            EthereumScenarios.LyingMiner },
        { "balance to 0 before the call", "L21",
            "a thief withdraws one deposit until the bank is empty (the DAO, 2016)",
            EthereumScenarios.Drain },
        { "draw after the bet", "L21",
            "a player sees the result before betting, and never loses",
            EthereumScenarios.Casino },
        { "commit before asking", "L21",
            "a thief copies a waiting request, and gets the name first",
            EthereumScenarios.FrontRunning },
        { "uncles are paid for", "white paper", "large miners earn more for the same work", UncleRewards.DescribeCost },
    };
}
