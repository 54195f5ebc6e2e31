namespace Workbook.Ethereum;

/// <summary>Amounts of money, written as people do: <c>10.Ethers()</c>.</summary>
public static class Ether
{
    private static readonly UInt256 One = 1_000_000_000_000_000_000;

    /// <summary>Converts ether to wei. One ether is 10¹⁸ wei.</summary>
    public static UInt256 Ethers(this int count) => One * count;

    /// <inheritdoc cref="Ethers(int)"/>
    public static UInt256 Ethers(this double count) => (ulong)(count * 1e6) * (One / 1_000_000);

    /// <summary>An amount of wei in words.</summary>
    public static string Text(UInt256 wei) => !wei.IsZero && wei < 1_000_000_000 ? $"{wei} wei"
        : string.Create(System.Globalization.CultureInfo.InvariantCulture,
            $"{(double)(System.Numerics.BigInteger)wei / 1e18:#,0.####} ether");
}
