namespace Workbook.Ethereum;

/// <summary>The rules of Ethereum. Switch one off to see what it prevents.</summary>
public sealed partial record EthereumRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly EthereumRules All = new();

    /// <summary>
    /// Each transaction carries its sender's next sequence number. Without this rule, anyone can
    /// replay a signed payment again and again.
    /// </summary>
    public bool AccountNonces { get; init; } = true;

    /// <summary>
    /// A transaction names its chain (EIP-155). Without this rule, after a split, a payment on one
    /// chain is replayed on the other.
    /// </summary>
    public bool ChainId { get; init; } = true;

    /// <summary>
    /// Each instruction costs gas, and a block's gas is limited. Without this rule, one endless
    /// loop freezes every node.
    /// </summary>
    public bool ChargeGas { get; init; } = true;

    /// <summary>
    /// The sender pays for the whole gas limit in advance. Without this rule, the nodes work for a
    /// sender who can't pay.
    /// </summary>
    public bool PayFirst { get; init; } = true;

    /// <summary>
    /// A call that fails is undone completely. Without this rule, a transfer stops halfway, and
    /// tokens vanish.
    /// </summary>
    public bool RevertOnFailure { get; init; } = true;

    /// <summary>
    /// Each node runs every block and checks its state root. Without this rule, a miner invents a
    /// balance, and can prove it to a phone.
    /// </summary>
    public bool CheckStateRoot { get; init; } = true;
}
