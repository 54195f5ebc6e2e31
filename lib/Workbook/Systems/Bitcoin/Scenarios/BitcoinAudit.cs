using NBitcoin;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>Checks the peers' chains, coins and wallets. It uses none of their checks.</summary>
internal sealed class BitcoinAudit
{
    /// <summary>
    /// The witness ids of the payments that a liar has altered. Signatures are slow to check, so
    /// the audit checks only these.
    /// </summary>
    public HashSet<Hash256> Altered { get; } = [];

    public Violation? Check(IEnumerable<BitcoinPeer> peers)
    {
        foreach (var agreeing in peers.GroupBy(peer => peer.Chain.Tip.Hash))
        {
            var coins = new Dictionary<TxOutPoint, UnspentOutput>();
            if ((FindDoubleSpend(agreeing.First()) ?? ReplayChain(agreeing.First().Chain, coins)) is { } flaw)
                return flaw;
            foreach (var peer in agreeing)
            {
                if ((CheckCoins(peer, coins) ?? CheckWork(peer) ?? CheckWallet(peer)) is { } wrong) return wrong;
            }
        }

        return null;
    }

    private static Violation? FindDoubleSpend(BitcoinPeer peer)
    {
        var twice = TransactionsIn(peer.Chain.Blocks)
            .Where(transaction => !transaction.IsCoinbase)
            .SelectMany(transaction => transaction.Inputs)
            .CountBy(input => input.Previous)
            .FirstOrDefault(spent => spent.Value > 1);
        return twice.Value > 1 ? new(SpentOnce, $"In {peer.Self}'s chain, a coin is spent {twice.Value} times.") : null;
    }

    private Violation? ReplayChain(BlockChain chain, Dictionary<TxOutPoint, UnspentOutput> coins)
    {
        foreach (var known in chain.Blocks.Skip(1))
        {
            if (ReplayBlock(known.Block!, known.Height, chain.Rules, coins) is { } flaw)
                return new(ValidBlocks, $"Block {known.Height} of the chain {flaw}.");
        }

        return null;
    }

    private string? ReplayBlock(
        BitcoinBlock block, int height, ChainRules rules, Dictionary<TxOutPoint, UnspentOutput> coins)
    {
        if (Altered.Count > 0 && !HasRightRoot(block)) return "has other contents than its header says";
        var money = rules.SubsidyAt(height);
        foreach (var (place, payment) in block.Transactions.Index())
        {
            if (place > 0)
            {
                List<TxOutput> spent = [];
                foreach (var input in payment.Inputs)
                {
                    if (!coins.Remove(input.Previous, out var coin)) return "spends a coin that is not there";
                    if (coin.IsCoinbase && height - coin.Height < rules.CoinbaseMaturity)
                        return "spends a reward that is too young";
                    spent.Add(coin.Output);
                }

                if (Altered.Contains(payment.Wtxid) && !IsSigned(payment, spent))
                    return "has a payment that the coin's owner has not signed";
                money += spent.Sum(coin => coin.Amount);
            }

            if (payment.Outputs.Any(output => output.Amount < 0)) return "pays a negative amount";
            money -= payment.Outputs.Sum(output => output.Amount);
            foreach (var (index, output) in payment.Outputs.Index())
                coins[payment.Output(index)] = new(output, height, place == 0);
        }

        return money < 0 ? "creates more money than its subsidy" : null;
    }

    /// <summary>Looks at all branches, because an abandoned block must leave no coin.</summary>
    private static Violation? CheckCoins(BitcoinPeer peer, Dictionary<TxOutPoint, UnspentOutput> coins)
    {
        var places = TransactionsIn(peer.Chain.Tree.Blocks).SelectMany(payment => payment.Outputs.Index()
            .Where(output => !output.Item.ScriptPubKey.IsUnspendable).Select(output => payment.Output(output.Index)));
        return places.All(place => peer.Chain.Unspent.Find(place) == FindCoin(place))
            ? null
            : new(SpentOnce, $"{peer.Self}'s coins do not follow from its chain.");

        UnspentOutput? FindCoin(TxOutPoint place) => coins.TryGetValue(place, out var coin) ? coin : null;
    }

    private static Violation? CheckWork(BitcoinPeer peer) =>
        peer.Chain.Tree.Blocks.Any(known => known.IsValid && known.Work > peer.Chain.Tip.Work)
            ? new(MaxWork, $"{peer.Self} knows a valid branch that has more of the work than its chain.")
            : null;

    private static Violation? CheckWallet(BitcoinPeer peer)
    {
        var wallet = peer.Wallet;
        var accepted = wallet.Accepted.ToLookup(income => income.Txid);
        if (accepted.Count < wallet.Accepted.Count) return Blame("accepts one payment twice");
        var isEarly = wallet.Accepted.Any(income => income.Confirmations < wallet.Confirmations);
        if (isEarly && peer.Chain.RulesInForce.CountWorkNotIdentities) return Blame("accepts a payment too early");
        var depths = peer.Chain.Blocks
            .SelectMany(known => known.Block!.Transactions, (known, payment) => (payment.Txid, known.Height))
            .ToLookup(mined => mined.Txid, mined => peer.Chain.Blocks.Count - mined.Height);
        foreach (var payment in TransactionsIn(peer.Chain.Tree.Blocks).Where(payment => !payment.IsCoinbase))
        {
            if (peer.Chain.Confirmations(payment.Txid) > depths[payment.Txid].FirstOrDefault())
                return Blame("counts confirmations that its chain does not have");
            var own = payment.Outputs.Where(output => output.ScriptPubKey.Equals(wallet.Script));
            if (accepted[payment.Txid].Any(income => income.Amount != own.Sum(output => output.Amount)))
                return Blame("accepts another amount than it was paid");
        }

        return null;

        Violation Blame(string flaw) => new(TrueBooks, $"{peer.Self} {flaw}.");
    }

    private static IEnumerable<BitcoinTransaction> TransactionsIn(IEnumerable<KnownBlock> blocks) =>
        blocks.SelectMany(known => known.Block?.Transactions ?? []);

    /// <summary>This loads NBitcoin, which a run without payments does not need.</summary>
    private static bool HasRightRoot(BitcoinBlock block) => block.ToNBitcoin().CheckMerkleRoot();

    private static bool IsSigned(BitcoinTransaction payment, List<TxOutput> spent)
    {
        // A lambda over NBitcoin's types would make reflection load that package.
        List<TxOut> coins = [];
        foreach (var coin in spent) coins.Add(coin.ToNBitcoin());
        var validator = payment.ToNBitcoin().CreateValidator(coins.ToArray());
        validator.ScriptVerify = (ScriptVerify)ScriptRules.Consensus;
        for (var input = 0; input < spent.Count; input++)
        {
            if (validator.ValidateInput(input).Error is not null) return false;
        }

        return true;
    }
}
