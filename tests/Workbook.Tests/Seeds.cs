using System.Globalization;

namespace Workbook.Tests;

/// <summary>
/// The number of seeds that a test explores: its own, or the one in WORKBOOK_SEEDS.
/// </summary>
internal static class Seeds
{
    public static int Count(int byDefault) =>
        Environment.GetEnvironmentVariable("WORKBOOK_SEEDS") is { } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : byDefault;
}
