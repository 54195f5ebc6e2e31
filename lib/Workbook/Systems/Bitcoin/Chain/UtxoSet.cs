using System.Globalization;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>
/// The unspent transaction outputs (UTXOs) of a branch, which are all the coins that exist. A block
/// removes some and adds others. Every change can be undone, so that a peer can switch to another
/// branch (§5).
/// </summary>
[TypeFormatterSource]
public sealed class UtxoSet : IDisplay
{
    private readonly Dictionary<TxOutPoint, UnspentOutput> _outputs = [];

    /// <summary>The number of unspent outputs.</summary>
    public int Count => _outputs.Count;

    /// <summary>Their total amount, in satoshis.</summary>
    public long TotalAmount { get; private set; }

    /// <summary>Looks up an output. Returns null if it is spent or was never created.</summary>
    public UnspentOutput? Find(TxOutPoint outPoint) => _outputs.TryGetValue(outPoint, out var output) ? output : null;

    /// <summary>
    /// The coins that are locked by this script, such as those of one wallet key.
    /// </summary>
    public IReadOnlyList<WalletCoin> CoinsOf(BitcoinScript scriptPubKey)
    {
        ArgumentNullException.ThrowIfNull(scriptPubKey);
        var coins = _outputs
            .Where(pair => pair.Value.Output.ScriptPubKey.Equals(scriptPubKey))
            .Select(pair => new WalletCoin(pair.Key, pair.Value.Output));
        return [.. coins.OrderBy(coin => coin.OutPoint.Txid).ThenBy(coin => coin.OutPoint.Index)];
    }

    /// <summary>Whether two sets hold the same outputs, of the same origin.</summary>
    public bool HasSameOutputsAs(UtxoSet other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Count == other.Count
            && _outputs.All(pair => other.Find(pair.Key) == pair.Value);
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary><c>4,012 unspent outputs with 100,250 BTC</c></summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Count:N0} unspent outputs with {Satoshis.Format(TotalAmount)}");

    /// <summary>
    /// Removes the outputs that a transaction spends, and adds those that it creates.
    /// </summary>
    /// <param name="transaction">The transaction; a coinbase spends nothing.</param>
    /// <param name="height">The height of its block.</param>
    /// <param name="changes">Receives the undo records.</param>
    internal void Apply(BitcoinTransaction transaction, int height, List<UtxoChange> changes)
    {
        var isCoinbase = transaction.IsCoinbase;
        if (!isCoinbase)
        {
            foreach (var input in transaction.Inputs) SetOutput(input.Previous, newOutput: null, changes);
        }

        var txid = transaction.Txid;
        for (var index = 0; index < transaction.Outputs.Count; index++)
        {
            var output = transaction.Outputs[index];
            if (!output.ScriptPubKey.IsUnspendable)
                SetOutput(new TxOutPoint(txid, (uint)index), new UnspentOutput(output, height, isCoinbase), changes);
        }
    }

    /// <summary>Undoes changes, the last one first.</summary>
    internal void Undo(IReadOnlyList<UtxoChange> changes)
    {
        for (var index = changes.Count - 1; index >= 0; index--)
            SetOutput(changes[index].OutPoint, changes[index].Before, changes: null);
    }

    /// <summary>Stores an output, or removes it if <paramref name="newOutput"/> is null.</summary>
    private void SetOutput(TxOutPoint outPoint, UnspentOutput? newOutput, List<UtxoChange>? changes)
    {
        var oldOutput = Find(outPoint);
        if (oldOutput is null && newOutput is null) return;
        changes?.Add(new UtxoChange(outPoint, oldOutput));
        TotalAmount += (newOutput?.Output.Amount ?? 0) - (oldOutput?.Output.Amount ?? 0);
        if (newOutput is { } output) _outputs[outPoint] = output;
        else _outputs.Remove(outPoint);
    }
}
