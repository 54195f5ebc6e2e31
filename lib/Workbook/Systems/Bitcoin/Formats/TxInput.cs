using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>
/// An input of a transaction: the output that it spends, and the owner's signature (§2).
/// </summary>
/// <param name="Previous">The output that is spent.</param>
/// <param name="ScriptSig">
/// The script that runs before the output's script, and supplies its inputs. It is empty for
/// witness programs.
/// </param>
/// <param name="Sequence">
/// Any value below <see cref="FinalSequence"/> makes the transaction's lock time apply. It can also
/// give a minimum age for the spent output (BIP 68).
/// </param>
[TypeFormatterSource]
public sealed record TxInput(TxOutPoint Previous, BitcoinScript ScriptSig, uint Sequence = TxInput.FinalSequence)
    : IDisplay
{
    /// <summary>The sequence number of an input that waits for nothing.</summary>
    public const uint FinalSequence = uint.MaxValue;

    /// <summary>The smallest size in bytes. An empty script takes one, for its length.</summary>
    internal const int MinSize = TxOutPoint.Size + 1 + SequenceSize;

    private const int SequenceSize = 4;

    /// <summary>The data that unlocks a witness program. It is empty for other outputs.</summary>
    public Witness Witness { get; init; } = Witness.Empty;

    /// <summary>The size in bytes, without the witness.</summary>
    internal int Size => TxOutPoint.Size + CompactSize.SizeWithLengthPrefix(ScriptSig.Length) + SequenceSize;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The output that is spent and the script.</summary>
    public override string ToString()
    {
        var text = $"{Previous} {ScriptSig}";
        if (Sequence != FinalSequence) text += $" sequence {Sequence:x8}";
        if (Witness.Count > 0) text += $" witness {Witness}";

        // An empty script leaves two spaces.
        return text.Replace("  ", " ", StringComparison.Ordinal);
    }

    internal static TxInput Read(ref ByteReader reader)
    {
        var txid = reader.ReadHash("the transaction that an input spends from");
        var outputIndex = reader.ReadUInt32("the number of the output that an input spends");
        var scriptSig = new BitcoinScript(reader.ReadLengthPrefixed("an input's script"));
        var sequence = reader.ReadUInt32("an input's sequence number");
        return new TxInput(new TxOutPoint(txid, outputIndex), scriptSig, sequence);
    }

    internal void Write(ref ByteWriter writer)
    {
        writer.WriteOutPoint(Previous);
        writer.WriteLengthPrefixed(ScriptSig.Span);
        writer.WriteUInt32(Sequence);
    }
}
