using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>
/// A client that keeps only headers (§8), 80 bytes per block. It follows the branch with the most
/// work, and accepts a payment when a Merkle proof links it to a block there. It can't validate
/// transactions, so it relies on the miners who built on that block.
/// </summary>
[TypeFormatterSource]
public sealed class LightClient : IDisplay
{
    /// <summary>Starts at the network's first block.</summary>
    /// <param name="rules">The network's constants.</param>
    /// <param name="rulesInForce">The rules that are switched on. The default is all.</param>
    public LightClient(ChainRules rules, BitcoinRules? rulesInForce = null) => Tree = new(rules, rulesInForce);

    /// <summary>Starts at any header that the caller trusts. See <see cref="Unchecked"/>.</summary>
    /// <param name="rules">The network's constants.</param>
    /// <param name="checkpoint">The trusted header. Work is counted from here.</param>
    /// <param name="height">The header's height, which decides where the target may change.</param>
    /// <exception cref="BitcoinException">
    /// The header has no proof of work, or its target is easier than the network allows.
    /// </exception>
    public LightClient(ChainRules rules, BitcoinHeader checkpoint, int height) => Tree = new(rules, checkpoint, height);

    /// <summary>All headers.</summary>
    public BlockTree Tree { get; }

    /// <summary>The last header of the branch with most work.</summary>
    public KnownBlock Tip => Tree.BestTip;

    /// <summary>The number of blocks before the last one.</summary>
    public int Height => Tip.Height;

    /// <summary>One sentence for each check that lacked the blocks before the checkpoint.</summary>
    public IEnumerable<string> Unchecked
    {
        get
        {
            var checkpointHeight = Tree.FirstBlock.Height;
            if (checkpointHeight > 0 && Height > checkpointHeight)
            {
                var lastHeight = Math.Min(Height, checkpointHeight + KnownBlock.MedianBlockCount - 1);
                yield return $"Times up to height {lastHeight:N0} were not compared with times before the checkpoint.";
            }

            if (Tree.UnverifiableRetargetHeight is { } height && height <= Height)
                yield return $"The new target at height {height:N0} was checked only for a change of at most 4 times; "
                    + $"for an exact check, start at height {height - Tree.Rules.RetargetInterval:N0}.";
        }
    }

    /// <summary>Takes a header whose parent is known.</summary>
    /// <param name="now">
    /// The client's clock, in seconds since 1970. Without it, future times are not checked.
    /// </param>
    /// <returns>
    /// Null if the header was added or already known. Otherwise the error, and the client is
    /// unchanged.
    /// </returns>
    public BitcoinException? Add(BitcoinHeader header, long? now = null)
    {
        ArgumentNullException.ThrowIfNull(header);
        if (Tree.Find(header.Hash) is not null) return null;
        if (Tree.FindFault(header, now) is { } fault) return fault;
        Tree.Add(header, now);
        return null;
    }

    /// <summary>Takes headers one after the other, up to the first that is wrong.</summary>
    /// <returns>Null if all were added or already known. Otherwise the first error.</returns>
    public BitcoinException? Add(IEnumerable<BitcoinHeader> headers, long? now = null)
    {
        ArgumentNullException.ThrowIfNull(headers);
        foreach (var header in headers)
        {
            var fault = Add(header, now);
            if (fault is not null) return fault;
        }

        return null;
    }

    /// <summary>
    /// Verifies a peer's proof of a payment, and returns the number of confirmations.
    /// </summary>
    /// <param name="payment">The peer's proof.</param>
    /// <returns>
    /// 1 if the payment is in the last block, and 0 if its block is not on the best branch.
    /// </returns>
    /// <exception cref="BitcoinException">The proof does not show that the transaction is in the
    /// block, or the block is not known.</exception>
    public int CountConfirmations(ProvedPayment payment)
    {
        ArgumentNullException.ThrowIfNull(payment);
        if (Tree.Find(payment.Block) is not { } block)
            throw new BitcoinException(
                BitcoinError.UnknownParent, $"Block {payment.Block} is not known; ask for its header first.");

        var fault =
            payment.Proof.FindFault(payment.Transaction, block.Header, payment.Coinbase, payment.CoinbaseProof);
        if (fault is not null) throw fault;

        var isOnBestBranch = block.Height <= Height && Tip.AncestorAt(block.Height) == block;
        return isOnBestBranch ? Height - block.Height + 1 : 0;
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The best branch, and the checks that were incomplete.</summary>
    public override string ToString()
    {
        var summary =
            $"The chain runs from height {Tree.FirstBlock.Height:N0} to {Height:N0}, and ends with {Tip.Hash}.";
        return string.Join('\n', Unchecked.Prepend(summary));
    }
}

/// <summary>
/// A full peer's proof of a transaction for a light client (§8). It includes the coinbase, so that
/// the client need not trust the tree's claimed depth.
/// </summary>
/// <param name="Block">The block's hash.</param>
/// <param name="Proof">The transaction's Merkle proof.</param>
/// <param name="Coinbase">The block's first transaction.</param>
/// <param name="CoinbaseProof">The coinbase's Merkle proof.</param>
public sealed record ProvedPayment(
    Hash256 Block, BitcoinTransaction Transaction, MerkleProof Proof,
    BitcoinTransaction Coinbase, MerkleProof CoinbaseProof)
{
    /// <summary>Builds the proof for one of a block's transactions.</summary>
    /// <param name="txid">The transaction's id.</param>
    /// <exception cref="ArgumentException">It is not in the block.</exception>
    public static ProvedPayment Of(BitcoinBlock block, Hash256 txid)
    {
        ArgumentNullException.ThrowIfNull(block);
        var index = block.Transactions.ToList().FindIndex(transaction => transaction.Txid == txid);
        if (index < 0)
            throw new ArgumentException($"Block {block.Hash} does not hold transaction {txid}.", nameof(txid));
        var tree = block.MerkleTree;
        return new ProvedPayment(
            block.Hash, block.Transactions[index], tree.BuildProof(index), block.Transactions[0], tree.BuildProof(0));
    }
}
