namespace Workbook.Draw;

/// <summary>
/// The labels of an axis. Left alone, Plotly writes 200 as "2" on a logarithmic axis, and a billion
/// bytes as "1B".
/// </summary>
internal static class AxisTicks
{
    private static readonly string[] ByteUnits = ["bytes", "kB", "MB", "GB", "TB", "PB"];

    public static JsonMembers Of(Axis axis, Extent data)
    {
        var range = axis.Range is var (from, to) ? Extent.Of([from, to]) : data;
        var isBytes = (axis.Unit.Length > 0 ? axis.Unit : axis.Title).Split(' ', '/')[0] is "bytes" or "B";
        if (!axis.IsLog)
            return isBytes && range is { Min: >= 0, Max: >= 1000 } ? LabelTicks(CreateLinearTicks(range), FormatBytes) : JsonMembers.None;
        if (range.IsEmpty || range.Min <= 0 || (!isBytes && range is { Min: < 1e-4 } or { Max: > 1e7 }))
            return JsonMembers.None.With("dtick", 1).With("exponentformat", "power");
        return LabelTicks(CreateLogTicks(range), isBytes ? FormatBytes : Words.Number);
    }

    private static JsonMembers LabelTicks(double[] ticks, Func<double, string> format) =>
        JsonMembers.None.With("tickvals", ticks).With("ticktext", ticks.Select(format).ToArray());

    /// <summary>Ticks go on beyond the data, because stacked bars make an axis longer.</summary>
    private static double[] CreateLinearTicks(Extent range)
    {
        var step = CreateLogTicks(new(range.Max, range.Max)).First(round => round >= range.Max / 6);
        return [.. Enumerable.Range(0, 24).Select(count => count * step)];
    }

    /// <summary>Powers of ten, and on a short axis also the twos and fives between them.</summary>
    private static double[] CreateLogTicks(Extent range)
    {
        var first = (int)Math.Log10(range.Min) - 2;
        var last = (int)Math.Log10(range.Max) + 2;
        int[] digits = range.Max / range.Min <= 200 ? [1, 2, 5] : [1];
        return [.. from power in Enumerable.Range(first, last - first + 1)
                   from digit in digits
                   select digit * Math.Pow(10, power)];
    }

    private static string FormatBytes(double count)
    {
        var unit = (int)Math.Clamp(Math.Log10(count) / 3, 0, ByteUnits.Length - 1);
        return count == 1 ? "1 byte" : Words.Number(count / Math.Pow(1000, unit), ByteUnits[unit]);
    }
}
