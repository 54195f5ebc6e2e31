using NBitcoin.Crypto;

namespace Workbook.Crypto;

/// <summary>
/// RIPEMD-160, which .NET lacks and NBitcoin has. Bitcoin uses it to shorten SHA-256 to 20 bytes,
/// and Ethereum programs may call it.
/// </summary>
public static class Ripemd160
{
    /// <summary>The length of a hash in bytes.</summary>
    public const int Size = 20;

    /// <summary>The hash of some bytes: 20 bytes.</summary>
    public static byte[] HashData(ReadOnlySpan<byte> bytes) => Hashes.RIPEMD160(bytes.ToArray());

    /// <summary>RIPEMD-160 of SHA-256, as in Bitcoin's addresses: 20 bytes.</summary>
    public static byte[] Hash160(ReadOnlySpan<byte> bytes) => Hashes.Hash160RawBytes(bytes);
}
