using Workbook.Parts;

namespace Workbook.Bitcoin;

/// <summary>The payments of the peer's own user, and recovery after a crash.</summary>
public partial class BitcoinPeer
{
    private const string PaymentsFile = "payments";

    /// <summary>Pays somebody from the peer's own wallet, and tells the neighbours.</summary>
    /// <param name="to">The payee's output script.</param>
    /// <param name="amount">Satoshis.</param>
    /// <exception cref="BitcoinException">The wallet does not have enough money.</exception>
    public Transaction Pay(Script to, long amount)
    {
        var transaction = Wallet.Pay(to, amount);
        return Submit(transaction) is { } fault ? throw fault : transaction;
    }

    /// <summary>
    /// Pays as soon as the wallet has enough coins, and waits until the payment is mined. Repeats a
    /// payment that is lost.
    /// </summary>
    internal async Task<Transaction> PayAndWait(Script to, long amount)
    {
        while (true)
        {
            await Until(() => Wallet.Coins.Sum(coin => coin.Amount) > amount + BitcoinWallet.UsualFee);
            var payment = Pay(to, amount);
            await Until(() => Chain.Confirmations(payment.Txid) > 0 || IsLost(payment.Txid));
            if (!IsLost(payment.Txid)) return payment;
        }
    }

    /// <summary>
    /// Whether a transaction is in neither the chain nor the pool, as when the block with its input
    /// was abandoned.
    /// </summary>
    internal bool IsLost(Hash256 txid) => Chain.Confirmations(txid) == 0 && Pool.Find(txid) is null;

    /// <summary>Polls until a condition holds.</summary>
    internal async Task Until(Func<bool> hasHappened)
    {
        while (!hasHappened()) await Sleep(AskAgain);
    }

    /// <summary>Submits a transaction to the peer, as its own user would.</summary>
    /// <returns>Why the peer does not take it; null when it does.</returns>
    public BitcoinException? Submit(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        if (Take(transaction, null) is { } fault) return fault;
        new Journal<KeptBytes>(Disk, PaymentsFile).Append([new(transaction.ToHex())]);
        return null;
    }

    private void Keep(Block block) => new Journal<KeptBytes>(Disk).Append([new(block.ToHex())]);

    /// <summary>Recovers the peer's blocks and its unconfirmed payments from disk.</summary>
    private void Remember()
    {
        foreach (var block in new Journal<KeptBytes>(Disk).Read()) Chain.Add(Block.Parse(block.Hex), Clock);
        foreach (var payment in new Journal<KeptBytes>(Disk, PaymentsFile).Read())
            Pool.Add(Transaction.Parse(payment.Hex));
        for (var height = _settings.History.Count + 1; height <= Chain.Height; height++)
        {
            foreach (var transaction in Chain[height].Block!.Transactions) Wallet.Hear(transaction);
        }

        Look();
    }
}
