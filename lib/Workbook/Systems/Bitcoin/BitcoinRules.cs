namespace Workbook.Bitcoin;

/// <summary>The rules of Bitcoin. Switch one off to see what it prevents.</summary>
public sealed partial record BitcoinRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly BitcoinRules All = new();

    /// <summary>
    /// Peers compare branches by their work, not by their number of blocks (§4). Without this rule,
    /// a long branch of easy blocks replaces the real chain.
    /// </summary>
    public bool MostWorkWins { get; init; } = true;

    /// <summary>
    /// A transaction may spend only outputs that are unspent on its branch (§2, §5). Without this
    /// rule, one chain spends the same coin twice.
    /// </summary>
    public bool SpendOnlyUnspentOnThisBranch { get; init; } = true;

    /// <summary>
    /// The difficulty follows the miners' total power (§4). Without this rule, blocks come faster
    /// and faster as miners join.
    /// </summary>
    public bool Retarget { get; init; } = true;

    /// <summary>
    /// Transactions from dropped blocks go back into the memory pool. Without this rule, a payment
    /// vanishes when its branch loses.
    /// </summary>
    public bool ReturnOrphanedTransactions { get; init; } = true;

    /// <summary>
    /// Proof of work decides which payment came first, not a vote among peers (§4). Without this
    /// rule, an attacker invents voters, and two sellers accept the same coin.
    /// </summary>
    public bool CountWorkNotIdentities { get; init; } = true;

    /// <summary>
    /// A seller waits until the payment is several blocks deep (§11). Without this rule, a seller
    /// delivers for a payment that never gets into the chain.
    /// </summary>
    public bool WaitForConfirmations { get; init; } = true;

    /// <summary>
    /// Finding a block takes much longer than spreading it (§5). Without this rule, constant forks
    /// waste much of the honest miners' work.
    /// </summary>
    public bool BlocksFarApart { get; init; } = true;

    /// <summary>
    /// Miners publish each block at once (§6; Eyal and Sirer, 2014). Without this rule, a big miner
    /// earns more than its share by keeping blocks secret.
    /// </summary>
    public bool MineHonestly { get; init; } = true;
}
