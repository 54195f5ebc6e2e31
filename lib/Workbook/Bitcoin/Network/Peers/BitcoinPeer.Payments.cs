using Workbook.Parts;

namespace Workbook.Bitcoin;

/// <summary>
/// What a peer does for its own user: it pays. And what it must not forget in a crash.
/// </summary>
public partial class BitcoinPeer
{
    private const string PaymentsFile = "payments";

    /// <summary>Pays somebody from the peer's own wallet, and tells the neighbours.</summary>
    /// <param name="to">What an output for the payee says.</param>
    /// <param name="amount">Satoshis.</param>
    /// <exception cref="BitcoinException">The wallet has not as much.</exception>
    public Transaction Pay(Script to, long amount)
    {
        var transaction = Wallet.Pay(to, amount);
        return Submit(transaction) is { } fault ? throw fault : transaction;
    }

    /// <summary>
    /// Pays somebody as soon as the wallet has a coin for it (change comes back with a block), and
    /// waits until a block has the payment. One that is lost is made again.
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
    /// Whether a transaction is in no block and waits for none: the chain has left the block with
    /// the coin that it spends.
    /// </summary>
    internal bool IsLost(Hash256 txid) => Chain.Confirmations(txid) == 0 && Pool.Find(txid) is null;

    /// <summary>Looks again and again until something has happened.</summary>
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

    /// <summary>After a crash: all blocks that it had, and its payments that are in none.</summary>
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
