using Workbook.Sim;

namespace Workbook.Ethereum;

/// <summary>The properties of Ethereum's nodes, and of some contracts.</summary>
internal static class EthereumProperties
{
    public static Property NoReplay { get; } = new(
        "No replay", "A signed transaction takes effect at most once.", "One payment is made again and again");

    public static Property NoCrossChainReplay { get; } = new(
        "No cross-chain replay",
        "A transaction is valid only on the chain that it was signed for.",
        "A payment is copied to another chain");

    public static Property Termination { get; } = new(
        "Termination", "Every call ends, so blocks keep coming.", "One call freezes the miners", PropertyKind.Liveness);

    public static Property PaidWork { get; } = new(
        "Paid work", "The sender pays for all the gas that a call uses.", "The nodes work without pay");

    public static Property Atomicity { get; } = new(
        "Atomicity", "A call that fails changes nothing.", "Tokens vanish in half a transfer");

    public static Property ValidStateRoot { get; } = new(
        "Valid state root", "A block's state root is the result of running its transactions.", "A miner invents money");

    public static Property ValidBlocks { get; } = new(
        "Valid chain", "A node accepts only blocks that keep all rules.", "A node accepts a false block");

    public static Property EtherConservation { get; } = new(
        "Conservation of ether",
        "Only the rewards for blocks change the total of all balances.",
        "Ether comes or goes");

    public static Property CorrectExecution { get; } = new(
        "Correct execution",
        "A transaction changes the accounts exactly as it and its contracts say.",
        "A transaction has the wrong effect");

    public static Property AccountVerification { get; } = new(
        "Account verification", "A Merkle proof shows an account's real balance.", "A proof gives the wrong answer");

    public static Property Solvency { get; } = new(
        "Solvency", "The bank holds as much as it owes.", "The bank is robbed");

    public static Property FairOdds { get; } = new(
        "Fair odds", "A player can't know the result before betting.", "A player never loses");

    public static Property FirstComeFirstServed { get; } = new(
        "First come, first served",
        "Nobody gets a name by copying somebody else's request.",
        "A front-runner steals the name");

    public static Property NoLostPayments { get; } = new(
        "No lost payments",
        "A payment that was mined stays in the chain, or waits to be mined again.",
        "A payment vanishes");

    public static Property Convergence { get; } = new(
        "Convergence", "Connected nodes end up with the same chain.", "The nodes disagree about the chain",
        PropertyKind.Liveness);
}
