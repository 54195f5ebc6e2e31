using Workbook.Bitcoin;
using Workbook.Crypto;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>
/// A user's claim to a name: the latest transaction for the name, and the key that owns it.
/// </summary>
/// <param name="Peer">The peer whose wallet pays.</param>
/// <param name="Owner">The owner's key.</param>
/// <param name="Transaction">The last transaction.</param>
[TypeFormatterSource]
public sealed record NameClaim(string Name, NodeId Peer, PrivateKey Owner, BitcoinTransaction Transaction) : IDisplay
{
    /// <summary>The transaction's id.</summary>
    public Hash256 Txid => Transaction.Txid;

    /// <summary>The operation's bytes, from the transaction's data output.</summary>
    public ReadOnlyMemory<byte> Bytes => StandardOutput.ReadData(Transaction.Outputs[0].ScriptPubKey);

    internal BitcoinScript OwnerScript => StandardOutput.ToWitnessOf(Owner.PublicKey);

    /// <summary>The kind is the byte that follows “id”.</summary>
    internal NameOperationKind GetKind() => (NameOperationKind)Bytes.Span[2];

    /// <summary>The second output. Spending it identifies the sender as the owner.</summary>
    /// <exception cref="InvalidOperationException">The claim is only a preorder.</exception>
    internal WalletCoin GetOwnerCoin() => GetKind() == NameOperationKind.Preorder
        ? throw new InvalidOperationException(
            $"This claim is only {Peer}'s preorder of {Name}: use the claim that Register returns.")
        : WalletCoin.Of(Transaction, 1);

    internal WalletCoin GetChangeCoin() => WalletCoin.Of(Transaction, Transaction.Outputs.Count - 1);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    public override string ToString() =>
        $"{Peer} sends {GetKind()} for {Name} in {Bytes.Length} bytes:\n{Hex.Of(Bytes.Span)}";
}
