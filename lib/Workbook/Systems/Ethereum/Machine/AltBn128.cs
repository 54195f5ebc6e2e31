using Nethereum.Signer.Crypto;

namespace Workbook.Ethereum;

/// <summary>
/// The curve alt_bn128 (EIP-196, EIP-197): y² = x³ + 3. Its pairing e(P, Q) turns sums into
/// products, which lets a program check a proof about numbers that it does not see. Nethereum does
/// the arithmetic. Each method returns null if its input is malformed, and the call then halts.
/// </summary>
internal static class AltBn128
{
    /// <summary>Adds two points of 64 bytes each.</summary>
    public static byte[]? Add(byte[] input) => TryCompute(BN128Curve.Add, input);

    /// <summary>Multiplies a point by a number.</summary>
    public static byte[]? Multiply(byte[] input) => TryCompute(BN128Curve.Mul, input);

    /// <summary>
    /// Whether the product of the pairings is 1. Each pair has 192 bytes: a point of the curve, and
    /// a point over the larger field.
    /// </summary>
    public static byte[]? CheckPairing(byte[] input) => TryCompute(BN128Curve.Pairing, input);

    private static byte[]? TryCompute(Func<byte[], byte[]> operation, byte[] input)
    {
        try
        {
            return operation(input);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
