using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>
/// An output of a transaction: an amount, and what it takes to spend it (§2, §9).
/// </summary>
/// <param name="Amount">Satoshis.</param>
/// <param name="ScriptPubKey">The script that must agree before it is spent.</param>
[TypeFormatterSource]
public sealed record TxOutput(long Amount, BitcoinScript ScriptPubKey) : IDisplay
{
    /// <summary>The smallest size in bytes. An empty script takes one, for its length.</summary>
    internal const int MinSize = AmountSize + 1;

    private const int AmountSize = 8;

    /// <summary>The size in bytes.</summary>
    internal int Size => AmountSize + CompactSize.SizeWithLengthPrefix(ScriptPubKey.Length);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The amount and the script.</summary>
    public override string ToString() => $"{Satoshis.Format(Amount)} to {ScriptPubKey}";

    internal static TxOutput Read(ref ByteReader reader)
    {
        var amount = reader.ReadInt64("an output's amount");
        var scriptPubKey = new BitcoinScript(reader.ReadLengthPrefixed("an output's script"));
        return new TxOutput(amount, scriptPubKey);
    }

    internal void Write(ref ByteWriter writer)
    {
        writer.WriteInt64(Amount);
        writer.WriteLengthPrefixed(ScriptPubKey.Span);
    }
}
