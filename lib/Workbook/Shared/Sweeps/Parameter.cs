using System.Globalization;
using Workbook.Clusters;
using Workbook.Data;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Sweeps;

/// <summary>A sweep's parameter with its values, and their places and labels in a chart.</summary>
internal sealed class Parameter<T>
{
    private const int MaxValues = 10_000;

    private readonly TimeUnit? _timeUnit;

    public Parameter(string name, IEnumerable<T> values)
    {
        Words.RequireText(name, "the parameter's name");
        Values = [.. values.Take(MaxValues + 1)];
        if (Values.Count is 0 or > MaxValues)
            throw new ArgumentException($"Give 1 to {Words.Number(MaxValues)} values for “{name}”.");
        if (Values.Distinct().Count() < Values.Count)
            throw new ArgumentException($"A value of “{name}” is listed twice: remove one.");
        if (Values.Any(value => value is ICluster or Simulation))
            throw new ArgumentException($"The runs can't share a cluster: give settings as the values of “{name}”.");

        var title = AxisTitle.Parse(name);
        if (Values is IReadOnlyList<TimeSpan> times)
            _timeUnit = TimeUnit.Choose(title, times.Select(time => time.TotalSeconds));
        Title = _timeUnit?.AddTo(title) ?? title;
    }

    public AxisTitle Title { get; }

    public IReadOnlyList<T> Values { get; }

    /// <summary>A value in the axis's unit; null if it is no number.</summary>
    public double? PlaceOf(T value) =>
        Quantity.ToNumber(value) is { } number ? _timeUnit?.Convert(number) ?? number : null;

    /// <summary>A value for a table, which shows all digits of a <c>decimal</c>.</summary>
    public object? CellOf(T value)
    {
        if (PlaceOf(value) is not { } place) return value;
        var digits = place.ToString("0.############", CultureInfo.InvariantCulture);
        return decimal.TryParse(digits, CultureInfo.InvariantCulture, out var exact) ? exact : (object)place;
    }

    /// <summary>A name speaks for itself, but a number needs the parameter: <c>loss = 5 %</c>.</summary>
    public string Describe(T value)
    {
        if (PlaceOf(value) is { } place) return $"{Title.Name} = {RecordType.FormatScalar(place)} {Title.Unit}".Trim();
        return value is bool ? $"{Title.Name}: {FormatLabel(value)}" : FormatLabel(value);
    }

    public static string FormatLabel(T value) => value switch
    {
        bool isOn => isOn ? "yes" : "no",
        null => "none",
        _ => RecordType.FormatScalar(value),
    };
}
