namespace Workbook.Draw;

/// <summary>
/// The labels of an axis. Left alone, Plotly writes 200 as "2" on a logarithmic axis, and a billion
/// bytes as "1B".
/// </summary>
internal static class AxisTicks
{
    private static readonly string[] ByteUnits = ["bytes", "kB", "MB", "GB", "TB", "PB"];

    public static Members Of(Axis axis, Extent data)
    {
        var reach = axis.Range is var (from, to) ? Extent.Of([from, to]) : data;
        var isBytes = (axis.Unit.Length > 0 ? axis.Unit : axis.Title).Split(' ', '/')[0] is "bytes" or "B";
        if (!axis.IsLog)
            return isBytes && reach is { Min: >= 0, Max: >= 1000 } ? Named(Even(reach), Bytes) : Members.None;
        if (reach.IsEmpty || reach.Min <= 0 || (!isBytes && reach is { Min: < 1e-4 } or { Max: > 1e7 }))
            return Members.None.With("dtick", 1).With("exponentformat", "power");
        return Named(Logarithmic(reach), isBytes ? Bytes : Words.Number);
    }

    private static Members Named(double[] ticks, Func<double, string> name) =>
        Members.None.With("tickvals", ticks).With("ticktext", ticks.Select(name).ToArray());

    /// <summary>Ticks go on beyond the data, because stacked bars make an axis longer.</summary>
    private static double[] Even(Extent reach)
    {
        var step = Logarithmic(new(reach.Max, reach.Max)).First(round => round >= reach.Max / 6);
        return [.. Enumerable.Range(0, 24).Select(count => count * step)];
    }

    /// <summary>Powers of ten, and on a short axis also the twos and fives between them.</summary>
    private static double[] Logarithmic(Extent reach)
    {
        var (first, last) = ((int)Math.Log10(reach.Min) - 2, (int)Math.Log10(reach.Max) + 2);
        int[] digits = reach.Max / reach.Min <= 200 ? [1, 2, 5] : [1];
        return [.. from power in Enumerable.Range(first, last - first + 1)
                   from digit in digits
                   select digit * Math.Pow(10, power)];
    }

    private static string Bytes(double count)
    {
        var unit = (int)Math.Clamp(Math.Log10(count) / 3, 0, ByteUnits.Length - 1);
        return count == 1 ? "1 byte" : Words.Number(count / Math.Pow(1000, unit), ByteUnits[unit]);
    }
}
