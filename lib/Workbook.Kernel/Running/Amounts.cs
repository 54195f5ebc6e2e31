using System.Globalization;
using System.Text.RegularExpressions;

namespace Workbook.Kernel.Running;

/// <summary>Amounts of memory and text as people read and write them.</summary>
public static partial class ByteSize
{
    private const long KiB = 1L << 10;
    private const long MiB = 1L << 20;
    private const long GiB = 1L << 30;
    private const long MaxBytes = 1L << 62;

    /// <summary>
    /// An amount such as <c>4 GiB</c>. Small amounts with a fraction use the next smaller unit:
    /// <c>1,536 MiB</c>.
    /// </summary>
    public static string Format(long bytes) => bytes switch
    {
        < 10 * KiB => $"{bytes:N0} bytes",
        < 10 * MiB when bytes % MiB != 0 => $"{bytes / KiB:N0} KiB",
        < 10 * GiB when bytes % GiB != 0 => $"{bytes / MiB:N0} MiB",
        _ => $"{bytes / GiB:N0} GiB",
    };

    /// <summary>
    /// Bytes from a text such as <c>512M</c>, <c>1.5 GiB</c> or <c>4096KB</c>: a unit is always a
    /// power of 1024.
    /// </summary>
    /// <param name="text">The text.</param>
    /// <returns>The amount; null when the text is none, or more than 2⁶² bytes.</returns>
    public static long? Parse(string text)
    {
        var match = Pattern().Match(text);
        if (!match.Success) return null;

        var amount = decimal.Parse(match.Groups[1].Value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture);
        var unit = char.ToUpperInvariant(match.Groups[2].Value[0]);
        var exponent = "KMGT".IndexOf(unit) + 1;
        for (var step = 0; step < exponent; step++) amount *= 1024;
        return amount <= MaxBytes ? (long)amount : null;
    }

    [GeneratedRegex(@"^\s*([0-9]{1,15}(?:\.[0-9]{1,6})?)\s*([KMGT])(?:i?B)?\s*$", RegexOptions.IgnoreCase)]
    private static partial Regex Pattern();
}

/// <summary>Lengths of time as people read them.</summary>
internal static class Durations
{
    internal static string FormatSeconds(TimeSpan time) =>
        $"{time.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture)} s";
}
