namespace Workbook.Draw;

/// <summary>
/// The labels of an axis. Left alone, Plotly writes 200 as "2" on a logarithmic axis, and a billion
/// bytes as "1B".
/// </summary>
internal static class AxisTicks
{
    private const int LinearTickCount = 24;
    private const int MaxStepsWithinData = 6;

    private static readonly string[] ByteUnits = ["bytes", "kB", "MB", "GB", "TB", "PB"];

    public static JsonMembers Of(Axis axis, Extent data)
    {
        var range = axis.Range is { } fixedRange ? Extent.Of([fixedRange.From, fixedRange.To]) : data;
        var unit = axis.Unit.Length > 0 ? axis.Unit : axis.Title;
        var isBytes = unit.Split(' ', '/')[0] is "bytes" or "B";
        if (!axis.IsLog)
        {
            var needsByteUnits = isBytes && range.Min >= 0 && range.Max >= 1000;
            return needsByteUnits ? LabelTicks(CreateLinearTicks(range), FormatBytes) : JsonMembers.None;
        }

        var hasLongNumbers = !isBytes && (range.Min < 1e-4 || range.Max > 1e7);

        // Here Plotly labels the axis itself, with one power of ten per tick.
        if (range.IsEmpty || range.Min <= 0 || hasLongNumbers)
            return JsonMembers.None.With("dtick", 1).With("exponentformat", "power");
        return LabelTicks(CreateLogTicks(range), isBytes ? FormatBytes : Words.Number);
    }

    private static JsonMembers LabelTicks(double[] ticks, Func<double, string> format) =>
        JsonMembers.None.With("tickvals", ticks).With("ticktext", ticks.Select(format).ToArray());

    /// <summary>Ticks go on beyond the data, because stacked bars make an axis longer.</summary>
    private static double[] CreateLinearTicks(Extent range)
    {
        var roundNumbersNearMax = CreateLogTicks(new(range.Max, range.Max));
        var step = roundNumbersNearMax.First(number => number >= range.Max / MaxStepsWithinData);
        return [.. Enumerable.Range(0, LinearTickCount).Select(index => index * step)];
    }

    /// <summary>Powers of ten, and on a short axis also the twos and fives between them.</summary>
    private static double[] CreateLogTicks(Extent range)
    {
        // The ticks reach two powers beyond the data, because the axis may be longer than the data.
        var firstPower = (int)Math.Log10(range.Min) - 2;
        var lastPower = (int)Math.Log10(range.Max) + 2;
        var isShort = range.Max / range.Min <= 200;
        int[] digits = isShort ? [1, 2, 5] : [1];

        var ticks = new List<double>();
        for (var power = firstPower; power <= lastPower; power++)
        {
            foreach (var digit in digits) ticks.Add(digit * Math.Pow(10, power));
        }

        return [.. ticks];
    }

    private static string FormatBytes(double count)
    {
        var unit = (int)Math.Clamp(Math.Log10(count) / 3, 0, ByteUnits.Length - 1);
        return count == 1 ? "1 byte" : Words.Number(count / Math.Pow(1000, unit), ByteUnits[unit]);
    }
}
