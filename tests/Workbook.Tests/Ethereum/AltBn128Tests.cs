using Workbook.Ethereum;

namespace Workbook.Tests.Ethereum;

/// <summary>The precompiles 6, 7 and 8 (EIP-196, EIP-197). A null output halts the call.</summary>
public sealed class AltBn128Tests
{
    private const string Prime = "30644e72e131a029b85045b68181585d97816a916871ca8d3c208c16d87cfd47";
    private const string Order = "30644e72e131a029b85045b68181585d2833e84879b9709143e1f593f0000001";

    /// <summary>The generator over the larger field, from EIP-197.</summary>
    private static readonly byte[] Q = Convert.FromHexString(
        "198e9393920d483a7260bfb731fb5d25f1aa493335a9e71297e485b7aef312c2"
        + "1800deef121f1e76426a00665e5c4479674322d4f75edadd46debd5cd992f6ed"
        + "090689d0585ff075ec9e99ad690c3395bc4b313370b38ef355acdadcd122975b"
        + "12c85ea5db8c6deb4aab71808dcb408fe3d1e7690c43d37b4ce6cc0166fa7daa");

    private static readonly byte[] P = [.. Word(1), .. Word(2)];
    private static readonly byte[] Infinity = new byte[64];

    [Fact]
    public void Sums_and_multiples_agree()
    {
        Assert.Equal(Times(5), Call(6, [.. Times(2), .. Times(3)]));
        Assert.Equal(Infinity, Call(7, [.. P, .. Convert.FromHexString(Order)]));
    }

    [Fact]
    public void Short_input_is_padded_with_zeros_and_long_input_is_cut()
    {
        Assert.Equal(P, Call(6, P));
        Assert.Equal(Infinity, Call(7, P));
        Assert.Equal(Times(2), Call(6, [.. P, .. P, 1]));
        Assert.Equal(Times(2), Call(7, [.. P, .. Word(2), 1]));
    }

    [Fact, Slow]
    public void The_pairing_turns_sums_into_products()
    {
        var minusFive = Times(UInt256.ReadWord(Convert.FromHexString(Order)) - 5);

        Assert.Equal(Word(1), Call(8, [.. Times(2), .. Q, .. Times(3), .. Q, .. minusFive, .. Q]));
        Assert.Equal(Word(0), Call(8, [.. Times(4), .. Q, .. minusFive, .. Q]));
        Assert.Equal(Word(1), Call(8, []));
    }

    [Fact]
    public void Malformed_input_halts_the_call()
    {
        byte[] offTheCurve = [.. Word(1), .. Word(3)];

        Assert.Null(Call(6, [.. P, .. offTheCurve]));
        Assert.Null(Call(6, [.. Convert.FromHexString(Prime), .. Word(0)]));
        Assert.Null(Call(7, [.. offTheCurve, .. Word(0)]));
        Assert.Null(Call(8, [.. offTheCurve, .. Q]));
        Assert.Null(Call(8, [.. P, .. Q[..^1], 0]));
        Assert.Null(Call(8, [.. P, .. Q[..^1]]));
    }

    private static byte[] Word(UInt256 number) => number.ToBytes();

    private static byte[] Times(UInt256 factor) => Call(7, [.. P, .. Word(factor)])!;

    private static byte[]? Call(UInt256 address, byte[] input) => Precompiles.Find(new Address(address))!.Run(input);
}
