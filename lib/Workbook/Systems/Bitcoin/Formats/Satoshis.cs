using System.Globalization;

namespace Workbook.Bitcoin;

/// <summary>Amounts are whole numbers of satoshis; a bitcoin is 100,000,000 of them.</summary>
public static class Satoshis
{
    /// <summary>Satoshis in a bitcoin.</summary>
    public const long PerBitcoin = 100_000_000;

    /// <summary>
    /// The upper limit for any amount: the 21 million bitcoins that will ever exist.
    /// </summary>
    public const long MaxValue = 21_000_000 * PerBitcoin;

    /// <summary>Converts bitcoins to satoshis: <c>10.Bitcoins()</c>.</summary>
    public static long Bitcoins(this int bitcoins) => bitcoins * PerBitcoin;

    /// <summary>Converts bitcoins to satoshis, to the nearest one: <c>0.5.Bitcoins()</c>.</summary>
    public static long Bitcoins(this double bitcoins) => (long)Math.Round(bitcoins * PerBitcoin);

    /// <summary>An amount in bitcoins: <c>0.5 BTC</c>.</summary>
    public static string Format(long satoshis) =>
        string.Create(CultureInfo.InvariantCulture, $"{(decimal)satoshis / PerBitcoin:#,0.########} BTC");

    /// <summary>Whether an amount is from 0 to <see cref="MaxValue"/>.</summary>
    public static bool IsInRange(long satoshis) => satoshis is >= 0 and <= MaxValue;
}
