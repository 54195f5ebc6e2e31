using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>The properties of Bitcoin, as long as honest miners do most of the work.</summary>
internal static class BitcoinProperties
{
    public static Property PaymentFinality { get; } = new(
        "Finality", "A payment that a seller has accepted stays in the chain.", "A seller's payment is undone");

    public static Property EventualAcceptance { get; } = new(
        "Acceptance", "A seller accepts a payment that has enough confirmations.", "A seller waits forever",
        PropertyKind.Liveness);

    public static Property PaymentVerification { get; } = new(
        "Payment verification",
        "A light client counts the same confirmations as a full peer.",
        "A light client misjudges a payment");

    public static Property OneSalePerCoin { get; } = new(
        "No double spending", "Two sellers never accept the same coin.", "One coin buys two things");

    public static Property SpentOnce { get; } = new(
        "Valid chain", "A chain spends each coin at most once.", "A chain spends one coin twice");

    public static Property ValidBlocks { get; } = new(
        "Valid blocks", "A chain has only blocks that keep all rules.", "A peer accepts a false block");

    public static Property CorrectWallets { get; } = new(
        "Correct wallets",
        "A wallet pays what its user asks, and accepts each payment once, when it is confirmed.",
        "A wallet miscounts a payment");

    public static Property NoLostPayments { get; } = new(
        "No lost payments",
        "A valid payment that was mined stays in the chain, or waits to be mined again.",
        "A payment vanishes");

    public static Property Convergence { get; } = new(
        "Convergence", "Connected peers end up with the same chain.", "The peers disagree about the chain",
        PropertyKind.Liveness);

    public static Property FollowsMostWork { get; } = new(
        "Most work wins",
        "Each peer finds and follows the chain with the most work.",
        "A cheap chain replaces the real one");

    public static Property SteadyBlockRate { get; } = new(
        "Steady block rate", "Blocks come at the planned rate, however many miners join.", "Blocks come far too fast",
        PropertyKind.Cost);

    public static Property RareForks { get; } = new(
        "Rare forks", "At least nine blocks in ten end up in the chain.", "Forks waste the miners' work",
        PropertyKind.Cost);

    public static Property FairRewards { get; } = new(
        "Fair rewards",
        "A miner's share of the chain matches its share of the work.",
        "A selfish miner earns more than its share");
}
