using Workbook.Parts;

namespace Workbook.Bitcoin;

/// <summary>The payments of the peer's own user, and recovery after a crash.</summary>
public partial class BitcoinPeer
{
    private const string PaymentsFile = "payments";

    private readonly List<Transaction> _payments = [];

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
    /// Pays as soon as the wallet has enough coins, and waits until the payment is mined or lost. A
    /// lost payment is not repeated with other coins, because its own coins may yet come back.
    /// </summary>
    internal async Task<Transaction> PayAndWait(Script to, long amount)
    {
        await Until(() => Wallet.Coins.Sum(coin => coin.Amount) > amount + BitcoinWallet.UsualFee);
        var payment = Pay(to, amount);
        await Until(() => Pool.Find(payment.Txid) is null);
        return payment;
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
        _payments.Add(transaction);
        return null;
    }

    /// <summary>
    /// Puts the user's lost payments back into the pool once their coins exist again. Otherwise the
    /// wallet would spend those coins anew, although it has reported the payments as made.
    /// </summary>
    private void RenewPayments()
    {
        if (!_settings.Rules.ReturnOrphanedTransactions) return;
        foreach (var payment in _payments.Where(payment => IsLost(payment.Txid))) Pool.Add(payment);
    }

    private void Keep(Block block) => new Journal<KeptBytes>(Disk).Append([new(block.ToHex())]);

    /// <summary>Recovers the peer's blocks and its unconfirmed payments from disk.</summary>
    private void Remember()
    {
        foreach (var block in new Journal<KeptBytes>(Disk).Read()) Chain.Add(Block.Parse(block.Hex), Clock);
        _payments.AddRange(new Journal<KeptBytes>(Disk, PaymentsFile).Read().Select(own => Transaction.Parse(own.Hex)));
        foreach (var payment in _payments) Pool.Add(payment);
        for (var height = _settings.History.Count + 1; height <= Chain.Height; height++)
        {
            foreach (var transaction in Chain[height].Block!.Transactions) Wallet.Hear(transaction);
        }

        Look();
    }
}
