using Workbook.Crypto;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>
/// Builds a transaction step by step (§2): the coins to spend, the payees, the change, and
/// finally the owners' signatures. Each step returns a new payment and leaves the old one
/// unchanged.
/// </summary>
/// <example><code>
/// Payment.Spend(WalletCoin.Of(t6, 0)).Pay(scriptOfZ, 10.Bitcoins())
///     .Change(scriptOfY, fee: 1000).Sign(keyOfY)
/// </code></example>
[TypeFormatterSource]
public sealed record Payment : IDisplay
{
    /// <summary>
    /// An output below so many satoshis costs more to spend than it is worth; nodes do not pass it
    /// on.
    /// </summary>
    public const long DustLimit = 546;

    private Payment(IReadOnlyList<WalletCoin> coins) => Coins = coins;

    /// <summary>The coins that are spent.</summary>
    public IReadOnlyList<WalletCoin> Coins { get; private init; }

    /// <summary>The outputs that are made.</summary>
    public IReadOnlyList<TxOutput> Outputs { get; private init; } = [];

    /// <summary>The miner's fee, in satoshis: the coins' total minus the outputs' total.</summary>
    public long Fee => TotalIn - TotalOut;

    private long TotalIn => Coins.Sum(coin => coin.Amount);

    private long TotalOut => Outputs.Sum(output => output.Amount);

    /// <summary>
    /// The transaction without signatures. Signing changes its id, unless all inputs use witnesses.
    /// </summary>
    public BitcoinTransaction Unsigned =>
        new([.. Coins.Select(coin => new TxInput(coin.OutPoint, BitcoinScript.Empty))], Outputs, version: 2);

    /// <summary>Begins a payment with the coins that it spends.</summary>
    /// <exception cref="ArgumentException">There are none, or one twice.</exception>
    public static Payment Spend(params IReadOnlyList<WalletCoin> coins)
    {
        ArgumentNullException.ThrowIfNull(coins);
        if (coins.Count == 0) throw new ArgumentException("A payment spends at least one coin.", nameof(coins));
        if (coins.DistinctBy(coin => coin.OutPoint).Count() < coins.Count)
            throw new ArgumentException("A payment cannot spend the same coin twice.", nameof(coins));
        return new Payment([.. coins]);
    }

    /// <summary>Pays to an output script.</summary>
    /// <param name="scriptPubKey">The payee's output script.</param>
    /// <param name="amount">Satoshis; 0 only for data.</param>
    /// <exception cref="BitcoinException">The amount is not above zero, or more than there
    /// is.</exception>
    public Payment Pay(BitcoinScript scriptPubKey, long amount)
    {
        ArgumentNullException.ThrowIfNull(scriptPubKey);
        if (!Satoshis.IsInRange(amount) || (amount == 0 && !scriptPubKey.IsUnspendable))
            throw new BitcoinException(BitcoinError.Amount,
                $"{Satoshis.Format(amount)} cannot be paid; "
                + $"an amount is above zero and at most {Satoshis.Format(Satoshis.MaxValue)}.");

        var payment = this with { Outputs = [.. Outputs, new TxOutput(amount, scriptPubKey)] };
        if (payment.Fee < 0)
            throw new BitcoinException(BitcoinError.NotEnough,
                $"The coins hold {Satoshis.Format(TotalIn)}, and {Satoshis.Format(payment.TotalOut)} are to be paid; "
                    + "spend more coins or pay less.");
        return payment;
    }

    /// <summary>
    /// Returns the amount left after the fee as change. If that is too small to be worth an output
    /// (<see cref="DustLimit"/>), it also goes to the miner.
    /// </summary>
    /// <param name="scriptPubKey">The script for the change, usually the payer's own.</param>
    /// <param name="fee">The miner's fee, in satoshis.</param>
    /// <exception cref="BitcoinException">Less than the fee is left.</exception>
    public Payment Change(BitcoinScript scriptPubKey, long fee)
    {
        ArgumentNullException.ThrowIfNull(scriptPubKey);
        ArgumentOutOfRangeException.ThrowIfNegative(fee);

        // So far, all that is not paid out would go to the miner.
        var remainder = Fee;
        if (remainder < fee)
            throw new BitcoinException(BitcoinError.NotEnough,
                $"{Satoshis.Format(Math.Max(0, remainder))} are left, and the fee is {Satoshis.Format(fee)}; "
                    + "spend more coins or pay less.");

        var change = remainder - fee;
        return change < DustLimit ? this : Pay(scriptPubKey, change);
    }

    /// <summary>
    /// Signs each input with the key that its coin requires. Each signature covers all inputs and
    /// outputs.
    /// </summary>
    /// <param name="keys">The owners' keys, in any order.</param>
    /// <returns>The transaction, ready to be sent.</returns>
    /// <exception cref="BitcoinException">
    /// No key matches a coin, a coin's kind is not supported, or there is no output.
    /// </exception>
    public BitcoinTransaction Sign(params IReadOnlyList<PrivateKey> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        if (Outputs.Count == 0)
            throw new BitcoinException(BitcoinError.NoOutputs, "The payment pays nobody; call Pay before Sign.");
        var signer = new PaymentSigner(Unsigned, keys);
        var signedInputs = Coins.Select((coin, index) => signer.Sign(index, coin));
        return signer.Transaction with { Inputs = [.. signedInputs] };
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The coins, the outputs and the fee.</summary>
    public override string ToString()
    {
        var coins = string.Join(" and ", Coins);
        var outputs = string.Concat(Outputs.Select(output => $"pays {output}; "));
        return $"spends {coins}; {outputs}fee {Satoshis.Format(Fee)}";
    }
}
