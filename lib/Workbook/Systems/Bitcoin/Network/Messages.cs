using Workbook.Sim;

namespace Workbook.Bitcoin;

// Simulated peers pass blocks and transactions as objects, without the real wire protocol.

/// <summary>
/// Announces blocks and transactions by their hashes (§5), so that a peer downloads only those that
/// it lacks.
/// </summary>
/// <param name="Blocks">Hashes of blocks.</param>
/// <param name="Transactions">Ids of transactions.</param>
[InProcess]
public sealed record Inventory(IReadOnlyList<Hash256> Blocks, IReadOnlyList<Hash256> Transactions) : Message;

/// <summary>
/// Asks for what an <see cref="Inventory"/> named, or for the parent of a block ("a block requests
/// the missing one", §5).
/// </summary>
/// <param name="Blocks">Hashes of blocks.</param>
/// <param name="Transactions">Ids of transactions.</param>
[InProcess]
public sealed record GetData(IReadOnlyList<Hash256> Blocks, IReadOnlyList<Hash256> Transactions) : Message;

/// <summary>A whole block.</summary>
[InProcess]
public sealed record BlockMessage : Message
{
    public BlockMessage(BitcoinBlock block)
    {
        ArgumentNullException.ThrowIfNull(block);
        Hash = block.Hash;
        Block = block;
    }

    /// <summary>The block's hash.</summary>
    public Hash256 Hash { get; }

    internal BitcoinBlock Block { get; }

    /// <inheritdoc/>
    public override long WireBytes() => Block.Size;
}

/// <summary>A whole transaction.</summary>
[InProcess]
public sealed record TransactionMessage : Message
{
    public TransactionMessage(BitcoinTransaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        Txid = transaction.Txid;
        Transaction = transaction;
    }

    /// <summary>The transaction's id.</summary>
    public Hash256 Txid { get; }

    internal BitcoinTransaction Transaction { get; }

    /// <inheritdoc/>
    public override long WireBytes() => Transaction.Size;
}

/// <summary>
/// Asks for the blocks after the last one that both have; the answer is an <see cref="Inventory"/>.
/// </summary>
/// <param name="Locator">See <see cref="BlockChain.BuildLocator"/>.</param>
[InProcess]
public sealed record GetBlocks(IReadOnlyList<Hash256> Locator) : Message;

/// <summary>
/// Asks which payment of a coin the receiver saw first. Such votes decide only if the rule <see
/// cref="BitcoinRules.CountWorkNotIdentities"/> is off.
/// </summary>
[InProcess]
public sealed record WhichFirst(TxOutPoint Coin) : Message;

/// <summary>One identity's answer to <see cref="WhichFirst"/>.</summary>
/// <param name="Transaction">The payment that the identity says was first; null when it knows of
/// none.</param>
[InProcess]
public sealed record Vote(TxOutPoint Coin, Hash256? Transaction) : Message;
