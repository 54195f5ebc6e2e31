using System.Globalization;

namespace Workbook.Tests;

/// <summary>
/// The number of seeds that a test explores: its own, or WORKBOOK_SEEDS if that is more.
/// </summary>
internal static class Seeds
{
    public static int Count(int byDefault) =>
        Environment.GetEnvironmentVariable("WORKBOOK_SEEDS") is { } text
            ? Math.Max(byDefault, int.Parse(text, CultureInfo.InvariantCulture))
            : byDefault;
}
