using System.Globalization;
using System.Numerics;

namespace Workbook.Ethereum;

/// <summary>Amounts of money, written as people do: <c>10.Ethers()</c>.</summary>
public static class Ether
{
    internal const int WeiPerGwei = 1_000_000_000;

    // Format shows four decimal places of an ether.
    private const long WeiPerLastDigit = 100_000_000_000_000;

    private static readonly UInt256 WeiPerEther = 1_000_000_000_000_000_000;

    /// <summary>Converts ether to wei. One ether is 10¹⁸ wei.</summary>
    public static UInt256 Ethers(this int count) => WeiPerEther * count;

    /// <inheritdoc cref="Ethers(int)"/>
    public static UInt256 Ethers(this double count)
    {
        var microethers = (ulong)(count * 1e6);
        return microethers * (WeiPerEther / 1_000_000);
    }

    /// <summary>An amount of wei in words.</summary>
    public static string Format(UInt256 wei)
    {
        if (IsShownInWei(wei)) return $"{wei} wei";
        return string.Create(CultureInfo.InvariantCulture, $"{FromWei(wei):#,0.####} ether");
    }

    /// <summary>Whether <see cref="Format"/> leaves out some digits of this amount.</summary>
    internal static bool IsRounded(UInt256 wei) => !IsShownInWei(wei) && (BigInteger)wei % WeiPerLastDigit != 0;

    /// <summary>Converts wei to ether, precisely enough for display.</summary>
    internal static double FromWei(UInt256 wei) => (double)(BigInteger)wei / 1e18;

    private static bool IsShownInWei(UInt256 wei) => !wei.IsZero && wei < WeiPerGwei;
}
