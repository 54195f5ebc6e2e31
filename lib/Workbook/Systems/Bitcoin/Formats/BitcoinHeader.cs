using System.Globalization;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>
/// The 80-byte header of a block (§4). Miners hash it, and a light client keeps nothing else (§7,
/// §8).
/// </summary>
/// <param name="Version">The version, whose bits also signal rules to come (BIP 9).</param>
/// <param name="Previous">The hash of the block before; zero in the first block.</param>
/// <param name="MerkleRoot">The root of the tree of the transactions.</param>
/// <param name="Time">Seconds since 1970, by the miner's clock.</param>
/// <param name="Bits">The target that the hash must not exceed.</param>
/// <param name="Nonce">Any number that makes the hash small enough.</param>
[TypeFormatterSource]
public sealed record BitcoinHeader(
    int Version, Hash256 Previous, Hash256 MerkleRoot, uint Time, CompactTarget Bits, uint Nonce) : IDisplay
{
    /// <summary>The size of a header in bytes.</summary>
    public const int Size = 80;

    /// <summary>The hash that names the block: SHA-256 twice over the 80 bytes.</summary>
    public Hash256 Hash
    {
        get
        {
            Span<byte> bytes = stackalloc byte[Size];
            CopyTo(bytes);
            return Hash256.DoubleSha256(bytes);
        }
    }

    /// <summary>
    /// Whether the hash meets the header's own target. Only the chain can tell whether that is the
    /// right target.
    /// </summary>
    public bool HasProofOfWork => Bits.IsMetBy(Hash);

    /// <summary>The time as a date.</summary>
    public DateTimeOffset Date => DateTimeOffset.FromUnixTimeSeconds(Time);

    /// <summary>Parses the 80 bytes of a header.</summary>
    /// <exception cref="BitcoinException">There are fewer bytes or more.</exception>
    public static BitcoinHeader Parse(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var header = Read(ref reader);
        reader.ExpectEnd("the header");
        return header;
    }

    /// <summary>The 80 bytes.</summary>
    public byte[] ToBytes()
    {
        var bytes = new byte[Size];
        CopyTo(bytes);
        return bytes;
    }

    /// <summary>Writes the 80 bytes.</summary>
    public void CopyTo(Span<byte> bytes)
    {
        var writer = new ByteWriter(bytes);
        writer.WriteInt32(Version);
        writer.WriteHash(Previous);
        writer.WriteHash(MerkleRoot);
        writer.WriteUInt32(Time);
        writer.WriteUInt32(Bits.Bits);
        writer.WriteUInt32(Nonce);
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The hash, and one line per field.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"""
        header {Hash}
          version {Version}
          previous {Previous}
          Merkle root {MerkleRoot}
          time {Date.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC ({Time})
          bits {Bits}
          nonce {Nonce}
        """).ReplaceLineEndings("\n");

    internal static BitcoinHeader Read(ref ByteReader reader)
    {
        var version = reader.ReadInt32("the header's version");
        var previous = reader.ReadHash("the header's previous block");
        var merkleRoot = reader.ReadHash("the header's Merkle root");
        var time = reader.ReadUInt32("the header's time");
        var bits = reader.ReadUInt32("the header's bits");
        var nonce = reader.ReadUInt32("the header's nonce");
        return new BitcoinHeader(version, previous, merkleRoot, time, new CompactTarget(bits), nonce);
    }
}
