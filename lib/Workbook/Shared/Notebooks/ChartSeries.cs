using System.Globalization;

namespace Workbook.Draw;

/// <summary>One trace of a chart, with the numbers that the picture shows.</summary>
/// <param name="Name">Its name in the legend; may be empty.</param>
/// <param name="Shape">How its points are drawn.</param>
/// <param name="KeyAxis">The layout's name for the keys' axis, such as <c>xaxis2</c>.</param>
/// <param name="ValueAxis">The same for the values.</param>
/// <param name="Points">The points, in reading order.</param>
internal sealed record ChartSeries(
    string Name, ChartSeries.Form Shape, string KeyAxis, string ValueAxis, List<ChartSeries.Point> Points)
{
    public enum Form { Bars, Line, Dots }

    /// <param name="Label">The key, if it is a name or a date.</param>
    /// <param name="Place">The key, if it is a number.</param>
    /// <param name="Value">Null for a gap.</param>
    public readonly record struct Point(string? Label, double? Place, double? Value);

    public string FormatKey(Point point) => point.Place is { } place
        ? FormatPlace(place, Points.Select(other => other.Place))
        : ChartReader.ToPlainText(point.Label);

    /// <summary>A number without commas, because it may be a year.</summary>
    public static string FormatPlace(double place, IEnumerable<double?> others) =>
        Format(place, others).Replace(",", "");

    /// <summary>Four digits, or enough to tell the value from the others.</summary>
    public static string Format(double? value, IEnumerable<double?> others)
    {
        if (value is not { } number) return "–";

        // A smaller difference is only the error of floating-point arithmetic.
        var nearby = others.OfType<double>().Where(other => Math.Abs(other / number - 1) is > 1e-13 and < 0.01);
        var digits = 4;
        while (digits < 15 && nearby.Any(other => Round(other, digits) == Round(number, digits))) digits++;
        return Round(number, digits);
    }

    private static string Round(double number, int digits)
    {
        var magnitude = Math.Abs(number);
        if (magnitude is (> 0 and < 1e-4) or >= 1e15)
            return number.ToString($"0.{new string('#', digits - 1)}e-0", CultureInfo.InvariantCulture);

        // A value with two decimals may be money.
        var decimals = Math.Round(number, 2) == number ? 2 : digits - 1 - (int)Math.Floor(Math.Log10(magnitude));
        return number.ToString("#,0." + new string('#', Math.Max(0, decimals)), CultureInfo.InvariantCulture);
    }
}
