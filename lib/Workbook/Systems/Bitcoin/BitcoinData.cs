using System.Globalization;

namespace Workbook.Bitcoin;

/// <summary>
/// Real blocks from the main network, taken from <c>data/bitcoin</c> and embedded in the library.
/// </summary>
public static class BitcoinData
{
    /// <summary>
    /// The heights of the embedded blocks. Block 170 has the first payment, which spends a coin of
    /// block 9.
    /// </summary>
    public static IReadOnlyList<int> Heights { get; } = [0, 1, 2, 9, 170, 100_000];

    /// <summary>The block at a height.</summary>
    /// <exception cref="ArgumentException">That block is not embedded.</exception>
    public static BitcoinBlock LoadBlock(int height) => BitcoinBlock.Parse(LoadHex(height));

    /// <summary>The block at a height in hexadecimal.</summary>
    /// <exception cref="ArgumentException">That block is not embedded.</exception>
    public static string LoadHex(int height)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"block-{height}.hex");
        using var file = typeof(BitcoinData).Assembly.GetManifestResourceStream(name)
            ?? throw new ArgumentException(
                $"Block {height} is not among the blocks here; there are {string.Join(", ", Heights)}.",
                nameof(height));
        using var reader = new StreamReader(file);
        return string.Concat(reader.ReadToEnd().Where(char.IsAsciiHexDigit));
    }
}
