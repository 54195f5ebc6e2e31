using NBitcoin;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>
/// Checks the peers' chains, coins and wallets. It replays each chain with code of its own, so that
/// a bug in the peers' validation can't hide itself.
/// </summary>
internal sealed class BitcoinAudit
{
    /// <summary>
    /// The witness ids of the payments that a liar has altered. Signatures are slow to check, so
    /// the audit checks only these.
    /// </summary>
    public HashSet<Hash256> AlteredWtxids { get; } = [];

    public Violation? Check(IEnumerable<BitcoinPeer> peers)
    {
        foreach (var peersWithSameTip in peers.GroupBy(peer => peer.Chain.Tip.Hash))
        {
            var coins = new Dictionary<TxOutPoint, UnspentOutput>();
            var firstPeer = peersWithSameTip.First();
            var chainViolation = FindDoubleSpend(firstPeer) ?? ReplayChain(firstPeer.Chain, coins);
            if (chainViolation is not null) return chainViolation;

            foreach (var peer in peersWithSameTip)
            {
                var peerViolation = CheckCoins(peer, coins) ?? CheckWork(peer) ?? CheckWallet(peer);
                if (peerViolation is not null) return peerViolation;
            }
        }

        return null;
    }

    private static Violation? FindDoubleSpend(BitcoinPeer peer)
    {
        var spendCounts = TransactionsIn(peer.Chain.Blocks)
            .Where(transaction => !transaction.IsCoinbase)
            .SelectMany(transaction => transaction.Inputs)
            .CountBy(input => input.Previous);
        foreach (var (_, count) in spendCounts)
        {
            if (count > 1) return new(SpentOnce, $"In {peer.Self}'s chain, a coin is spent {count} times.");
        }

        return null;
    }

    private Violation? ReplayChain(BlockChain chain, Dictionary<TxOutPoint, UnspentOutput> coins)
    {
        foreach (var knownBlock in chain.Blocks.Skip(1))
        {
            var flaw = ReplayBlock(knownBlock.Block!, knownBlock.Height, chain.Rules, coins);
            if (flaw is not null) return new(ValidBlocks, $"Block {knownBlock.Height} of the chain {flaw}.");
        }

        return null;
    }

    private string? ReplayBlock(
        BitcoinBlock block, int height, ChainRules rules, Dictionary<TxOutPoint, UnspentOutput> coins)
    {
        var hasLiarActed = AlteredWtxids.Count > 0;
        if (hasLiarActed && !HasRightRoot(block)) return "has other contents than its header says";
        var unclaimedAmount = rules.SubsidyAt(height);
        foreach (var (position, payment) in block.Transactions.Index())
        {
            var isCoinbase = position == 0;
            if (!isCoinbase)
            {
                List<TxOutput> spentOutputs = [];
                foreach (var input in payment.Inputs)
                {
                    if (!coins.Remove(input.Previous, out var coin)) return "spends a coin that is not there";
                    if (coin.IsCoinbase && height - coin.Height < rules.CoinbaseMaturity)
                        return "spends a reward that is too young";
                    spentOutputs.Add(coin.Output);
                }

                if (AlteredWtxids.Contains(payment.Wtxid) && !IsSigned(payment, spentOutputs))
                    return "has a payment that the coin's owner has not signed";
                unclaimedAmount += spentOutputs.Sum(coin => coin.Amount);
            }

            if (payment.Outputs.Any(output => output.Amount < 0)) return "pays a negative amount";
            unclaimedAmount -= payment.Outputs.Sum(output => output.Amount);
            foreach (var (index, output) in payment.Outputs.Index())
                coins[payment.OutPointAt(index)] = new(output, height, isCoinbase);
        }

        return unclaimedAmount < 0 ? "creates more money than its subsidy" : null;
    }

    /// <summary>
    /// Compares a peer's unspent outputs with the replayed ones. It looks up the outputs of all
    /// branches, because an abandoned block must leave no coin behind.
    /// </summary>
    private static Violation? CheckCoins(BitcoinPeer peer, Dictionary<TxOutPoint, UnspentOutput> coins)
    {
        foreach (var transaction in TransactionsIn(peer.Chain.Tree.Blocks))
        {
            foreach (var (index, output) in transaction.Outputs.Index())
            {
                if (output.ScriptPubKey.IsUnspendable) continue;
                var outPoint = transaction.OutPointAt(index);
                UnspentOutput? expectedCoin = coins.TryGetValue(outPoint, out var coin) ? coin : null;
                if (peer.Chain.Unspent.Find(outPoint) != expectedCoin)
                    return new(SpentOnce, $"{peer.Self}'s coins do not follow from its chain.");
            }
        }

        return null;
    }

    private static Violation? CheckWork(BitcoinPeer peer) =>
        peer.Chain.Tree.Blocks.Any(knownBlock => knownBlock.IsValid && knownBlock.ChainWork > peer.Chain.Tip.ChainWork)
            ? new(FollowsMostWork, $"{peer.Self} knows a valid branch that has more of the work than its chain.")
            : null;

    private static Violation? CheckWallet(BitcoinPeer peer)
    {
        var wallet = peer.Wallet;
        var acceptancesByTxid = wallet.Accepted.ToLookup(income => income.Txid);
        if (acceptancesByTxid.Count < wallet.Accepted.Count) return BlameWallet("accepts one payment twice");
        var isEarly = wallet.Accepted.Any(income => income.Confirmations < wallet.Confirmations);
        if (isEarly && peer.Chain.RulesInForce.CountWorkNotIdentities)
            return BlameWallet("accepts a payment too early");

        var depthByTxid = new Dictionary<Hash256, int>();
        foreach (var knownBlock in peer.Chain.Blocks)
        {
            var depth = peer.Chain.Blocks.Count - knownBlock.Height;
            foreach (var transaction in knownBlock.Block!.Transactions) depthByTxid.TryAdd(transaction.Txid, depth);
        }

        foreach (var payment in TransactionsIn(peer.Chain.Tree.Blocks).Where(payment => !payment.IsCoinbase))
        {
            if (peer.Chain.CountConfirmations(payment.Txid) > depthByTxid.GetValueOrDefault(payment.Txid))
                return BlameWallet("counts confirmations that its chain does not have");
            var ownOutputs = payment.Outputs.Where(output => output.ScriptPubKey.Equals(wallet.Script));
            if (acceptancesByTxid[payment.Txid].Any(income => income.Amount != ownOutputs.Sum(output => output.Amount)))
                return BlameWallet("accepts another amount than it was paid");
        }

        return null;

        Violation BlameWallet(string flaw) => new(CorrectWallets, $"{peer.Self} {flaw}.");
    }

    private static IEnumerable<BitcoinTransaction> TransactionsIn(IEnumerable<KnownBlock> blocks) =>
        blocks.SelectMany(knownBlock => knownBlock.Block?.Transactions ?? []);

    /// <summary>
    /// Checks the Merkle root. This is a separate method, so that NBitcoin is loaded only by runs
    /// that call it.
    /// </summary>
    private static bool HasRightRoot(BitcoinBlock block) => block.ToNBitcoin().CheckMerkleRoot();

    private static bool IsSigned(BitcoinTransaction payment, List<TxOutput> spentOutputs)
    {
        // A lambda over NBitcoin's types would make reflection load that package.
        List<TxOut> coins = [];
        foreach (var coin in spentOutputs) coins.Add(coin.ToNBitcoin());
        var validator = payment.ToNBitcoin().CreateValidator(coins.ToArray());
        validator.ScriptVerify = (ScriptVerify)ScriptRules.Consensus;
        for (var input = 0; input < spentOutputs.Count; input++)
        {
            if (validator.ValidateInput(input).Error is not null) return false;
        }

        return true;
    }
}
