using System.Text.RegularExpressions;

namespace Workbook.Sweeps;

/// <summary>A title such as <c>timeout (ms)</c>. Its unit may be empty.</summary>
internal sealed partial record AxisTitle(string Name, string Unit)
{
    public static AxisTitle Parse(string text) => TitlePattern().Match(text) is { Success: true } parts
        ? new(parts.Groups["name"].Value, parts.Groups["unit"].Value)
        : new(text, "");

    public override string ToString() => Unit.Length == 0 ? Name : $"{Name} ({Unit})";

    [GeneratedRegex(@"^(?<name>.*\S) \((?<unit>[^()]+)\)$")]
    private static partial Regex TitlePattern();
}

/// <summary>The unit in which a sweep draws and lists times.</summary>
internal sealed record TimeUnit(string Name, string OtherName, double Seconds)
{
    private static readonly TimeUnit[] All =
    [
        new("µs", "microseconds", 1e-6), new("ms", "milliseconds", 1e-3), new("s", "seconds", 1),
        new("min", "minutes", 60), new("hours", "h", 3600), new("days", "d", 86_400),
    ];

    /// <summary>The unit that the title names; or else one that keeps the numbers short.</summary>
    public static TimeUnit Choose(AxisTitle title, IEnumerable<double> seconds)
    {
        var longest = seconds.Select(Math.Abs).DefaultIfEmpty().Max();
        return FindIn(title) ?? All.LastOrDefault(unit => longest >= 2 * unit.Seconds, All[0]);
    }

    public static TimeUnit? FindIn(AxisTitle title) => Array.Find(All, unit => unit.IsNamedIn(title));

    /// <summary>Brackets that name no unit of ours are a part of the name.</summary>
    public AxisTitle AddTo(AxisTitle title) => IsNamedIn(title) ? title : new($"{title}", Name);

    /// <summary>Rounding removes the error of the division, so that 30 ms stay 30.</summary>
    public double Convert(double seconds) => Math.Round(seconds / Seconds, 9);

    private bool IsNamedIn(AxisTitle title) => title.Unit == Name || title.Unit == OtherName;
}
