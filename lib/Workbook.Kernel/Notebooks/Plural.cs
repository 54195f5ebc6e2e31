using System.Globalization;

namespace Workbook.Kernel.Notebooks;

/// <summary>Counts things in English.</summary>
public static class Plural
{
    /// <summary>A number with a regular noun: <c>1 cell</c>, <c>1,200 cells</c>.</summary>
    public static string Of(long count, string noun)
    {
        var ending = count == 1 ? "" : "s";
        return string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{ending}");
    }
}
