using System.Text;
using Nethereum.Util;

namespace Workbook.Ethereum;

/// <summary>
/// Ethereum's hash function. Ethereum chose it before SHA-3 was final, so it differs from .NET's
/// <c>SHA3_256</c>: the padding begins with 01, not 06.
/// </summary>
public static class Keccak256
{
    /// <summary>The hash of some bytes, as a number.</summary>
    public static UInt256 Hash(ReadOnlySpan<byte> bytes) =>
        UInt256.ReadWord(Sha3Keccack.Current.CalculateHash(bytes.ToArray()));

    /// <summary>The hash of a text's UTF-8 bytes.</summary>
    public static UInt256 Hash(string text) => Hash(Encoding.UTF8.GetBytes(text));
}
