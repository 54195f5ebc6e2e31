using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>An unspent output, with its position in its transaction.</summary>
/// <param name="OutPoint">The transaction that made it, and its number there.</param>
/// <param name="Output">Its amount and script.</param>
[TypeFormatterSource]
public sealed record WalletCoin(TxOutPoint OutPoint, TxOutput Output) : IDisplay
{
    /// <summary>The coin for a transaction's output at this index.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such output.</exception>
    public static WalletCoin Of(BitcoinTransaction transaction, int index)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return new WalletCoin(transaction.OutPointAt(index), transaction.Outputs[index]);
    }

    /// <summary>The amount in satoshis.</summary>
    public long Amount => Output.Amount;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The amount and the output's identity.</summary>
    public override string ToString() => $"{Satoshis.Format(Amount)} in {OutPoint}";
}
