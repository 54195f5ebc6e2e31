using System.Numerics;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;

namespace Workbook.Ethereum;

/// <summary>Checks the blocks that nodes have accepted. It uses none of their checks.</summary>
internal sealed class EthereumAudit(EthereumRules rules)
{
    /// <summary>The workload's calls, by the hashes of their transactions.</summary>
    public Dictionary<UInt256, RelayCall> Calls { get; } = [];

    /// <summary>The first flaw of the nodes' chains. A node's own forgeries don't count.</summary>
    public Violation? Check(IEnumerable<EthereumNode> nodes) => nodes
        .SelectMany(node => node.Tree.Head.Chain.Reverse().Skip(1))
        .Where(known => !known.IsForged)
        .DistinctBy(known => known.Block.Hash)
        .Select(known => CheckHeader(known) ?? CheckSenders(known) ?? CheckGas(known) ?? CheckTotal(known)
            ?? new BlockModel(known, Calls).Check())
        .FirstOrDefault(found => found is not null);

    private static Violation? CheckHeader(KnownBlock known)
    {
        var block = known.Block;
        var header = block.Header;
        if (!block.IsFound) return Blame(known, ValidBlocks, "has no proof of work");
        if (header.Number != known.Parent!.Number + 1 || header.Time < known.Parent.Block.Header.Time)
            return Blame(known, ValidBlocks, "does not follow its parent");
        if (header.TransactionsRoot != Block.RootOf(block.Transactions.Select(sent => sent.ToBytes())))
            return Blame(known, ValidBlocks, "has other transactions than its header says");
        if (!header.Uncles.SequenceEqual(block.Uncles.Select(uncle => uncle.Hash)))
            return Blame(known, ValidBlocks, "has other uncles than its header says");
        if (header.StateRoot != known.State.Root || header.GasUsed != known.Receipts.Sum(receipt => receipt.GasUsed))
            return Blame(known, TrueState, "claims a false result");
        return null;
    }

    private static Violation? CheckSenders(KnownBlock known)
    {
        foreach (var sent in known.Block.Transactions.GroupBy(transaction => transaction.Sender() ?? default))
        {
            var first = known.Parent!.State.NonceOf(sent.Key);
            if (sent.Any(transaction => transaction.ChainId is { } chain && chain != known.Block.Header.ChainId))
                return Blame(known, OwnChain, "has another chain's payment");
            if (sent.Where((transaction, at) => transaction.Nonce != first + (ulong)at).Any())
                return Blame(known, Once, "repeats or skips a sender's nonce");
            if (known.State.NonceOf(sent.Key) < first + (ulong)sent.Count())
                return Blame(known, Once, "does not use up a transaction's nonce");
        }

        return null;
    }

    private Violation? CheckGas(KnownBlock known) =>
        rules.ChargeGas && known.Receipts.Any(receipt => receipt.GasUsed < 21_000)
            ? Blame(known, PaidFor, "charges less than 21,000 gas for a transaction")
            : null;

    private static Violation? CheckTotal(KnownBlock known)
    {
        var due = BlockModel.Rewards(known.Block.Header, known.Block.Uncles)
            .Aggregate(SumBalances(known.Parent!.State), (sum, reward) => sum + (BigInteger)reward.Amount);
        var extra = SumBalances(known.State) - due;
        if (extra > 0) return Blame(known, Conserved, $"makes {Describe(extra)} from nothing");
        return extra == 0 || MayBurn(known) ? null : Blame(known, Conserved, $"loses {Describe(-extra)}");

        static string Describe(BigInteger wei) => Ether.Text((UInt256)BigInteger.Min(wei, UInt256.MaxValue));
    }

    /// <summary>A blob's fee is burned, and a new contract may destroy its own ether.</summary>
    private static bool MayBurn(KnownBlock known) =>
        known.Block.Transactions.Any(sent => sent.To is null || sent.BlobHashes.Count > 0)
        || known.State.Accounts.Any(account => known.State.CodeOf(account).Length > 0
            && known.State.NonceOf(account) > known.Parent!.State.NonceOf(account));

    private static BigInteger SumBalances(WorldState state) =>
        state.Accounts.Aggregate(BigInteger.Zero, (sum, account) => sum + (BigInteger)state.BalanceOf(account));

    private static Violation Blame(KnownBlock known, Property property, string flaw) =>
        new(property, $"A node has accepted block {known.Number}, which {flaw}.");
}
