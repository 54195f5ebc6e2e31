using System.Numerics;
using System.Security.Cryptography;
using Workbook.Bitcoin;
using Workbook.Sim;

namespace Workbook.Tests.Bitcoin.Mining;

/// <summary>Headers to mine, and .NET's own SHA-256 as the judge.</summary>
internal static class MiningHeaders
{
    public const uint FirstBlockNonce = 2083236893;

    /// <summary>The header of the main network's first block.</summary>
    public static BitcoinHeader FirstBlock { get; } = BitcoinData.LoadBlock(0).Header;

    public static byte[] Random(ulong seed)
    {
        var rng = new Rng(seed);
        return [.. Enumerable.Range(0, 80).Select(_ => (byte)rng.Next(256))];
    }

    /// <summary>
    /// The double hash of the header with a nonce, as the number that is compared with a target.
    /// </summary>
    public static BigInteger Number(byte[] header, long nonce)
    {
        byte[] bytes = [.. header.AsSpan(0, 76), .. BitConverter.GetBytes((uint)nonce)];
        return new BigInteger(SHA256.HashData(SHA256.HashData(bytes)), isUnsigned: true);
    }

    /// <summary>
    /// The smallest nonce of the range whose hash is not above the target, one after the other.
    /// </summary>
    public static uint? First(byte[] header, BigInteger target, NonceRange range)
    {
        for (var nonce = range.Start; nonce < range.End; nonce++)
        {
            if (Number(header, nonce) <= target) return (uint)nonce;
        }

        return null;
    }
}
