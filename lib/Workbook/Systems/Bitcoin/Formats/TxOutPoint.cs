using System.Globalization;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>Identifies a coin by its transaction and output number (§2).</summary>
/// <param name="Txid">The transaction.</param>
/// <param name="Index">The output's number in it, from 0.</param>
[TypeFormatterSource]
public readonly record struct TxOutPoint(Hash256 Txid, uint Index) : IDisplay
{
    /// <summary>The size in bytes.</summary>
    public const int Size = Hash256.Size + sizeof(uint);

    /// <summary>A large prime that spreads small indexes over all bits of a hash code.</summary>
    private const uint HashMultiplier = 0x9E3779B1;

    /// <summary>A reference to no output, used by the input of a coinbase.</summary>
    public static TxOutPoint Null { get; } = new(Hash256.Zero, uint.MaxValue);

    /// <summary>Whether this is no output.</summary>
    public bool IsNull => this == Null;

    /// <inheritdoc/>
    public override int GetHashCode() => Txid.GetHashCode() ^ (int)(Index * HashMultiplier);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The transaction's whole id, a colon, and the output's number.</summary>
    public override string ToString() =>
        IsNull ? "none" : string.Create(CultureInfo.InvariantCulture, $"{Txid}:{Index}");
}
