using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>The users of the hard scenario, who draw their payees and amounts.</summary>
internal sealed class BitcoinWorkload(BitcoinCluster cluster, Rng random)
{
    private const long Fee = BitcoinWallet.DefaultFee;

    private readonly BitcoinScript[] _payees = [.. cluster.HonestPeers.Take(3).Select(peer => peer.Wallet.Script)];

    /// <summary>The first payment that differs from its request.</summary>
    public Violation? FirstViolation { get; private set; }

    public IEnumerable<ClientOperation> Operations =>
    [
        .. cluster.HonestPeers.Select(CreatePayOperation),
        .. cluster.Run.Operations.Where(IsReadOrMining),
    ];

    private static bool IsReadOrMining(ClientOperation operation) =>
        operation.IsRead || operation.Name == BitcoinCluster.FindBlockOperation;

    private ClientOperation CreatePayOperation(BitcoinPeer peer) =>
        new(peer.Self, $"pay from {peer.Self}", process => Pay((BitcoinPeer)process));

    /// <summary>Pays an amount that leaves change, leaves none, or needs a second coin.</summary>
    private async Task<string> Pay(BitcoinPeer peer)
    {
        var coins = peer.Wallet.Coins;
        if (coins.Count == 0) return "refused: no coin";

        var coinAfterFee = coins[0].Amount - Fee;
        var amount = random.Pick([1.Bitcoins(), coinAfterFee / 2, coinAfterFee, coins[0].Amount]);
        if (amount < Payment.DustLimit || amount + Fee >= coins.Sum(coin => coin.Amount))
            return "refused: too little money";

        var requestedOutput = new TxOutput(amount, random.Pick(_payees));
        var payment = await peer.PayAndWait(requestedOutput.ScriptPubKey, amount);

        var spentOutPoints = payment.Inputs.Select(input => input.Previous).ToHashSet();
        var spentAmount = coins.Where(coin => spentOutPoints.Contains(coin.OutPoint)).Sum(coin => coin.Amount);
        if (FindFlaw(peer.Wallet, payment, requestedOutput, spentAmount) is { } flaw)
            FirstViolation ??= new(
                CorrectWallets, $"{peer.Self} is asked to pay {Satoshis.Format(amount)}, but {flaw}.");
        return cluster.RecordPayment(peer, payment);
    }

    private static string? FindFlaw(
        BitcoinWallet wallet, BitcoinTransaction payment, TxOutput requestedOutput, long spentAmount)
    {
        var outputs = payment.Outputs.ToList();
        if (!outputs.Contains(requestedOutput)) return "the payee does not get that";

        outputs.Remove(requestedOutput);
        var change = outputs.Where(output => output.ScriptPubKey.Equals(wallet.Script)).Sum(output => output.Amount);
        var cost = spentAmount - change;

        // Change below the dust limit goes to the miner, so a payment may cost that much more.
        if (cost > requestedOutput.Amount + Fee + Payment.DustLimit) return $"gives away {Satoshis.Format(cost)}";
        return wallet.Accepted.Any(income => income.Txid == payment.Txid) ? "counts its own money as income" : null;
    }
}
