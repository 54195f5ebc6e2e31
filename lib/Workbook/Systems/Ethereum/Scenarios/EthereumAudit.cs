using System.Numerics;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;

namespace Workbook.Ethereum;

/// <summary>
/// Checks the blocks that nodes have accepted, independently of the nodes' own checks.
/// </summary>
internal sealed class EthereumAudit(EthereumRules rules)
{
    /// <summary>The workload's calls, by the hashes of their transactions.</summary>
    public Dictionary<UInt256, RelayCall> CallByHash { get; } = [];

    /// <summary>The first flaw of the nodes' chains. A node's own forgeries don't count.</summary>
    public Violation? Check(IEnumerable<EthereumNode> nodes)
    {
        var blocks = nodes.SelectMany(ListBlocksAfterGenesis)
            .Where(knownBlock => !knownBlock.IsForged)
            .DistinctBy(knownBlock => knownBlock.Block.Hash);
        return blocks.Select(CheckBlock).FirstOrDefault(violation => violation is not null);
    }

    private static IEnumerable<KnownBlock> ListBlocksAfterGenesis(EthereumNode node) =>
        node.Tree.Head.Chain.Reverse().Skip(1);

    private Violation? CheckBlock(KnownBlock knownBlock) =>
        CheckHeader(knownBlock)
        ?? CheckSenders(knownBlock)
        ?? CheckGas(knownBlock)
        ?? CheckTotal(knownBlock)
        ?? new BlockModel(knownBlock, CallByHash).Check();

    private static Violation? CheckHeader(KnownBlock knownBlock)
    {
        var block = knownBlock.Block;
        var header = block.Header;
        if (!block.HasProofOfWork) return BlameBlock(knownBlock, ValidBlocks, "has no proof of work");
        if (header.Number != knownBlock.Parent!.Number + 1 || header.Time < knownBlock.Parent.Block.Header.Time)
            return BlameBlock(knownBlock, ValidBlocks, "does not follow its parent");
        if (header.TransactionsRoot != Block.RootOf(block.Transactions.Select(transaction => transaction.ToBytes())))
            return BlameBlock(knownBlock, ValidBlocks, "has other transactions than its header says");
        if (!header.Uncles.SequenceEqual(block.Uncles.Select(uncle => uncle.Hash)))
            return BlameBlock(knownBlock, ValidBlocks, "has other uncles than its header says");

        var gasUsed = knownBlock.Receipts.Sum(receipt => receipt.GasUsed);
        if (header.StateRoot != knownBlock.State.Root || header.GasUsed != gasUsed)
            return BlameBlock(knownBlock, ValidStateRoot, "claims a false result");
        return null;
    }

    private static Violation? CheckSenders(KnownBlock knownBlock)
    {
        var chainId = knownBlock.Block.Header.ChainId;
        var transactionsBySender = knownBlock.Block.Transactions.GroupBy(
            transaction => transaction.RecoverSender() ?? default);
        foreach (var transactions in transactionsBySender)
        {
            if (transactions.Any(transaction => transaction.ChainId is { } chain && chain != chainId))
                return BlameBlock(knownBlock, NoCrossChainReplay, "has another chain's payment");

            var sender = transactions.Key;
            var nextNonce = knownBlock.Parent!.State.NonceOf(sender);
            foreach (var transaction in transactions)
            {
                if (transaction.Nonce != nextNonce)
                    return BlameBlock(knownBlock, NoReplay, "repeats or skips a sender's nonce");
                nextNonce++;
            }

            if (knownBlock.State.NonceOf(sender) < nextNonce)
                return BlameBlock(knownBlock, NoReplay, "does not use up a transaction's nonce");
        }

        return null;
    }

    private Violation? CheckGas(KnownBlock knownBlock) =>
        rules.ChargeGas && knownBlock.Receipts.Any(receipt => receipt.GasUsed < Transaction.BaseGas)
            ? BlameBlock(knownBlock, PaidWork, "charges less than 21,000 gas for a transaction")
            : null;

    private static Violation? CheckTotal(KnownBlock knownBlock)
    {
        var expectedTotal = SumBalances(knownBlock.Parent!.State);
        foreach (var reward in BlockModel.ComputeRewards(knownBlock.Block.Header, knownBlock.Block.Uncles))
            expectedTotal += (BigInteger)reward.Amount;

        var surplus = SumBalances(knownBlock.State) - expectedTotal;
        if (surplus > 0)
            return BlameBlock(knownBlock, EtherConservation, $"makes {FormatAmount(surplus)} from nothing");
        if (surplus == 0 || CanBurnEther(knownBlock)) return null;
        return BlameBlock(knownBlock, EtherConservation, $"loses {FormatAmount(-surplus)}");

        static string FormatAmount(BigInteger wei) => Ether.Format((UInt256)BigInteger.Min(wei, UInt256.MaxValue));
    }

    /// <summary>A blob's fee is burned, and a new contract may destroy its own ether.</summary>
    private static bool CanBurnEther(KnownBlock knownBlock)
    {
        var transactions = knownBlock.Block.Transactions;
        if (transactions.Any(transaction => transaction.To is null || transaction.BlobHashes.Count > 0)) return true;

        // A contract's nonce rises when it creates another contract.
        var state = knownBlock.State;
        var contracts = state.Accounts.Where(account => state.CodeOf(account).Length > 0);
        return contracts.Any(contract => state.NonceOf(contract) > knownBlock.Parent!.State.NonceOf(contract));
    }

    private static BigInteger SumBalances(WorldState state) =>
        state.Accounts.Aggregate(BigInteger.Zero, (sum, account) => sum + (BigInteger)state.BalanceOf(account));

    private static Violation BlameBlock(KnownBlock knownBlock, Property property, string flaw) =>
        new(property, $"A node has accepted block {knownBlock.Number}, which {flaw}.");
}
