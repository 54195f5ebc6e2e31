using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Sweeps;

/// <summary>
/// One point of a sweep: the runs of all seeds, for one of the function's numbers. Its statistics
/// cover the runs that gave a number, and are null if there is none. Times are in <see cref="Unit"/>.
/// </summary>
[TypeFormatterSource]
public sealed class SweepRow<TX, TSeries> : IDisplay
{
    internal SweepRow(TX x, TSeries series, string? name, AxisTitle title, IReadOnlyList<SweepRun> runs)
    {
        X = x;
        Series = series;
        Name = name;
        Title = title;
        Runs = runs;
    }

    /// <summary>The value of the first parameter.</summary>
    public TX X { get; }

    /// <summary>The value of the second parameter; null if the sweep has only one.</summary>
    public TSeries Series { get; }

    /// <summary>The number's name in the function's tuple; null if it returns only one.</summary>
    public string? Name { get; }

    /// <summary>The unit of the vertical axis, such as <c>ms</c>; may be empty.</summary>
    public string Unit => Title.Unit;

    /// <summary>The median, through which the line goes.</summary>
    public double? Median => Quantile(0.5);

    /// <summary>The 10th percentile, which is the lower edge of the band.</summary>
    public double? Low => Quantile(0.1);

    /// <summary>The 90th percentile, which is the upper edge of the band.</summary>
    public double? High => Quantile(0.9);

    /// <summary>The arithmetic mean.</summary>
    public double? Mean => Runs.Average(run => run.Value);

    /// <summary>The number of runs that gave no number.</summary>
    public int Failed => Runs.Count(run => run.Failure is not null);

    /// <summary>All runs, in the order of their seeds.</summary>
    public IReadOnlyList<SweepRun> Runs { get; }

    /// <summary>The numbers of the runs that gave one.</summary>
    public IReadOnlyList<double> Values => [.. Runs.Select(run => run.Value).OfType<double>()];

    /// <summary>The worst run if more is better: a failed one, or else that with the lowest number.</summary>
    public SweepRun Lowest => Runs.MinBy(run => run.Value ?? double.NegativeInfinity)!;

    /// <summary>The worst run if less is better: a failed one, or else that with the highest number.</summary>
    public SweepRun Highest => Runs.MaxBy(run => run.Value ?? double.PositiveInfinity)!;

    internal AxisTitle Title { get; }

    /// <inheritdoc cref="Statistics.Quantile{T}(IEnumerable{T}, double)" path="/summary"/>
    public double? Quantile(double share) => Values is { Count: > 0 } values ? values.Quantile(share) : null;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary><c>150, 0.3: median 84 % (80 to 88), 2 of 20 runs failed</c></summary>
    public override string ToString()
    {
        object?[] keys = [X, Series, Name];
        var numbers = Median is { } median
            ? $"median {Words.Number(median, Unit)} ({Words.Number(Low!.Value)} to {Words.Number(High!.Value)})"
            : "no median";
        var failures = Failed > 0 ? $", {Failed} of {Words.Count(Runs.Count, "run")} failed" : "";
        return $"{string.Join(", ", keys.OfType<object>().Select(Parameter<object>.FormatLabel))}: {numbers}{failures}";
    }

    /// <summary>This row in another axis's unit, if both have a unit of time.</summary>
    internal SweepRow<TX, TSeries> ConvertToUnitOf(AxisTitle axis)
    {
        if (TimeUnit.FindIn(Title) is not { } from || TimeUnit.FindIn(axis) is not { } to) return this;
        var runs = Runs.Select(run => run.Value is { } time ? run.WithValue(to.Convert(time * from.Seconds)) : run);
        return new(X, Series, Name, Title with { Unit = axis.Unit }, [.. runs]);
    }
}

/// <summary>One run of a sweep, which can be repeated.</summary>
[TypeFormatterSource]
public sealed class SweepRun : IDisplay
{
    private readonly Func<Simulation> _replay;

    internal SweepRun(ulong seed, double? value, string? failure, Func<Simulation> replay)
    {
        Seed = seed;
        Value = value;
        Failure = failure;
        _replay = replay;
    }

    /// <summary>The seed that the function got.</summary>
    public ulong Seed { get; }

    /// <summary>The run's number; null if it has failed.</summary>
    public double? Value { get; }

    /// <summary>Why the run gave no number; null if it gave one.</summary>
    public string? Failure { get; }

    /// <summary>Calls the function again, and returns its last simulation with a whole trace.</summary>
    /// <exception cref="InvalidOperationException">The result differs, or there is no simulation.</exception>
    public Simulation Repeat() => _replay();

    /// <summary>Repeats the run, and draws its messages.</summary>
    /// <param name="from">The time at which the picture starts. A long run shows only its start.</param>
    /// <param name="all">Also draws the messages that the system leaves out as routine.</param>
    /// <inheritdoc cref="Repeat" path="/exception"/>
    public SpaceTimeDiagram SpaceTime(TimeSpan? from = null, bool all = false)
    {
        var run = Repeat();
        if (from is { } start) run.View = run.View with { StartTime = start };
        return run.SpaceTime(all: all);
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary><c>seed 7: 84.2</c></summary>
    public override string ToString() => $"seed {Seed}: {(Value is { } value ? Words.Number(value) : Failure)}";

    internal SweepRun WithValue(double value) => new(Seed, value, Failure, _replay);
}
