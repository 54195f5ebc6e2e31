using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>Keeps track of eve's coin on the stage, and judges whether she has cheated.</summary>
internal sealed class CoinLedger(BitcoinCluster cluster)
{
    private readonly WalletCoin _coin = cluster[BitcoinStage.Eve].Wallet.Coins[0];

    /// <summary>The transactions that spend eve's coin, by receiver. Each is signed once.</summary>
    public OrderedDictionary<string, BitcoinTransaction> PaymentByReceiver { get; } = [];

    /// <summary>The sellers who have delivered. A sale outlasts the seller's crash.</summary>
    public HashSet<string> SellersWhoDelivered { get; } = [];

    public BitcoinTransaction GetPaymentTo(string receiver)
    {
        if (PaymentByReceiver.TryGetValue(receiver, out var payment)) return payment;

        payment = Payment.Spend(_coin)
            .Pay(BitcoinCluster.ScriptOf(receiver), _coin.Amount - BitcoinWallet.DefaultFee)
            .Sign(cluster[BitcoinStage.Eve].Wallet.Key);
        PaymentByReceiver[receiver] = payment;
        return payment;
    }

    public string ReceiverOf(Hash256 txid) => PaymentByReceiver.First(payment => payment.Value.Txid == txid).Key;

    /// <summary>The receiver of a block's last payment; null if it has only a coinbase.</summary>
    public string? ReceiverOf(BitcoinBlock block) =>
        block.Transactions.Count > 1 ? ReceiverOf(block.Transactions[^1].Txid) : null;

    /// <summary>The receivers of the coin in a peer's chain.</summary>
    public IEnumerable<string> ListConfirmedReceivers(BitcoinPeer peer) =>
        PaymentByReceiver.Keys.Where(receiver => peer.Chain.CountConfirmations(PaymentByReceiver[receiver].Txid) > 0);

    /// <summary>The receivers of the coin in a peer's memory pool.</summary>
    public IEnumerable<string> ListPendingReceivers(BitcoinPeer peer) =>
        PaymentByReceiver.Keys.Where(receiver => peer.Pool.Find(PaymentByReceiver[receiver].Txid) is not null);

    public Violation? FindFraud()
    {
        foreach (var seller in cluster.HonestPeers)
        {
            var name = seller.Self.Name;
            var receivers = ListConfirmedReceivers(seller).ToList();
            if (receivers.Count > 1)
                return new(SpentOnce, $"In {name}'s chain, the same coin pays {Words.List(receivers)}.");
            if (receivers is [var owner] && owner != name && SellersWhoDelivered.Contains(name))
                return new(
                    PaymentFinality, $"{name} has delivered, but its chain now says that the coin went to {owner}.");
        }

        var acceptingSellers = cluster.HonestPeers
            .Where(seller => seller.Wallet.Accepted.Count > 0)
            .Select(seller => seller.Self.Name);
        var haveBothDelivered = SellersWhoDelivered.Union(acceptingSellers).Count() == 2;
        return haveBothDelivered
            ? new(OneSalePerCoin, "cafe and shop have both delivered for the same coin. Only one of them can get it.")
            : null;
    }
}
