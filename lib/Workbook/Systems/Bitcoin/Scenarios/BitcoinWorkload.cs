using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>The users of the hard scenario, who draw their payees and amounts.</summary>
internal sealed class BitcoinWorkload(BitcoinCluster cluster, Rng random)
{
    private const long Fee = BitcoinWallet.UsualFee;

    private readonly BitcoinScript[] _payees = [.. cluster.HonestPeers.Take(3).Select(peer => peer.Wallet.Script)];

    /// <summary>The first payment that differs from its request.</summary>
    public Violation? Broken { get; private set; }

    public IEnumerable<ClientOperation> Operations =>
    [
        .. cluster.HonestPeers.Select(
            peer => new ClientOperation(peer.Self, $"pay from {peer.Self}", process => Pay((BitcoinPeer)process))),
        .. cluster.Run.Operations.Where(operation => operation.IsRead || operation.Name == BitcoinCluster.FindBlock),
    ];

    /// <summary>Pays an amount that leaves change, leaves none, or needs a second coin.</summary>
    private async Task<string> Pay(BitcoinPeer peer)
    {
        var coins = peer.Wallet.Coins;
        if (coins.Count == 0) return "refused: no coin";
        var amount = random.Pick([1.Bitcoins(), (coins[0].Amount - Fee) / 2, coins[0].Amount - Fee, coins[0].Amount]);
        if (amount < Payment.Dust || amount + Fee >= coins.Sum(coin => coin.Amount)) return "refused: too little money";
        var wanted = new TxOutput(amount, random.Pick(_payees));
        var payment = await peer.PayAndWait(wanted.ScriptPubKey, amount);
        var spent = coins.IntersectBy(payment.Inputs.Select(input => input.Previous), coin => coin.OutPoint);
        if (FindFlaw(peer.Wallet, payment, wanted, spent.Sum(coin => coin.Amount)) is { } flaw)
            Broken ??= new(TrueBooks, $"{peer.Self} is asked to pay {Satoshis.Text(amount)}, but {flaw}.");
        return cluster.RecordPayment(peer, payment);
    }

    private static string? FindFlaw(BitcoinWallet wallet, BitcoinTransaction payment, TxOutput wanted, long spent)
    {
        var outputs = payment.Outputs.ToList();
        if (!outputs.Remove(wanted)) return "the payee does not get that";
        var change = outputs.Where(output => output.ScriptPubKey.Equals(wallet.Script)).Sum(output => output.Amount);
        var cost = spent - change;
        if (cost > wanted.Amount + Fee + Payment.Dust) return $"gives away {Satoshis.Text(cost)}";
        return wallet.Accepted.Any(income => income.Txid == payment.Txid) ? "counts its own money as income" : null;
    }
}
