using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Sweeps;

/// <summary>Makes the runs of a sweep, and sorts their numbers into rows.</summary>
/// <param name="series">Null if the sweep has only one parameter.</param>
/// <param name="original">The function as the reader has written it, with its variables and names.</param>
internal sealed class SweepRunner<TX, TSeries, T>(
    Parameter<TX> x, Parameter<TSeries>? series, Delegate original, Func<TX, TSeries, ulong, T> measure)
{
    private const int MaxRuns = 1_000_000;

    private readonly List<Quantity> _quantities = Quantity.ListIn(typeof(T), original.Method);
    private readonly GlobalState _globals = new(original);

    /// <summary>Once a run has needed its trace, the later ones don't first try without.</summary>
    private volatile bool _needsTraces;

    private readonly record struct Point(TX X, TSeries Series);

    /// <param name="Numbers">One per quantity, with times in seconds; null if the run has thrown.</param>
    /// <param name="Failure">The exception itself would keep its whole simulation in memory.</param>
    private sealed record Outcome(double?[]? Numbers, string? Failure);

    public SweepResult<TX, TSeries> Run(string? quantity, int seeds)
    {
        var seriesValues = series?.Values ?? [default!];
        if (seeds < 1) throw new ArgumentException("Give at least one seed.");
        if ((long)x.Values.Count * seriesValues.Count * seeds > MaxRuns)
            throw new ArgumentException($"A sweep may have {Words.Number(MaxRuns)} runs: give fewer values or seeds.");

        List<Point> points = [.. seriesValues.SelectMany(value => x.Values.Select(place => new Point(place, value)))];
        var outcomes = PlayAll(points, seeds);
        var rows = _quantities.Index().SelectMany(member => CreateRows(member.Index, quantity, points, outcomes));
        return new(x, series, seeds, [.. rows]);
    }

    private Outcome[][] PlayAll(List<Point> points, int seeds)
    {
        // The first run is alone, so that a changed variable is found before the cores fight over it.
        if (_globals.FieldCount > 0) Play(points[0], seed: 0);
        ThrowIfChanged(_globals.FindChange() ?? _globals.FindEarlierChange());
        var outcomes = Explore.Measure(points.Count * seeds, run => Play(points[run / seeds], (ulong)(run % seeds)));
        ThrowIfChanged(_globals.FindChange());

        if (outcomes.All(outcome => outcome.Failure is not null))
        {
            PlayIn(new TraceScope(asked => asked), points[0], seed: 0, out var error);
            throw new InvalidOperationException($"Every run has failed. The first: {error?.Message}", error);
        }

        return [.. outcomes.Chunk(seeds)];

        static void ThrowIfChanged(string? change)
        {
            if (change is not null) throw new InvalidOperationException(change);
        }
    }

    private Outcome Play(Point point, ulong seed)
    {
        if (!_needsTraces)
        {
            var untraced = CreateScope(asked => asked ?? TraceLimit.Off);
            var outcome = PlayIn(untraced, point, seed, out var error);
            var mayLackTrace = error is not (null or SimulationException or TimeoutException);
            if (!untraced.IsTraceMissed && !mayLackTrace) return outcome;
            if (error is null) _needsTraces = true;
        }

        return PlayIn(CreateScope(asked => asked), point, seed, out _);
    }

    private TraceScope CreateScope(Func<TraceLimit?, TraceLimit?> choose) =>
        new(choose) { OnRunCreated = run => _globals.WatchClassesOf(run) };

    private Outcome PlayIn(TraceScope scope, Point point, ulong seed, out Exception? error)
    {
        try
        {
            object? result = scope.Run(() => measure(point.X, point.Series, seed));
            error = null;
            return new([.. _quantities.Select(member => member.ReadFrom(result))], Failure: null);
        }
        catch (Exception thrown)
            when (thrown is not OutOfMemoryException && !LongWork.Interrupt.IsCancellationRequested)
        {
            error = thrown;
            return new(Numbers: null, thrown.Message.Split('\n')[0]);
        }
    }

    private Simulation Replay(Point point, ulong seed, Outcome first)
    {
        var scope = new TraceScope(_ => TraceLimit.Unlimited);
        var second = PlayIn(scope, point, seed, out _);
        if (!(first.Numbers ?? []).SequenceEqual(second.Numbers ?? []))
        {
            throw new InvalidOperationException($"Seed {seed} now gives another result. Take all random numbers from "
                + "the seed, and run the sweep again after a change of a variable that it reads.");
        }

        return scope.LastRun ?? throw new InvalidOperationException("The sweep's function creates no simulation.");
    }

    private IEnumerable<SweepRow<TX, TSeries>> CreateRows(
        int index, string? quantity, List<Point> points, Outcome[][] outcomes)
    {
        var member = _quantities[index];
        var title = AxisTitle.Parse(quantity ?? member.Name ?? "result");
        var unit = member.IsTime ? TimeUnit.Choose(title, ListTimes(index, quantity is not null, outcomes)) : null;
        title = unit?.AddTo(title) ?? title;
        foreach (var (point, results) in points.Zip(outcomes))
        {
            var runs = results.Select((outcome, seed) => CreateRun(point, (ulong)seed, outcome));
            yield return new(point.X, point.Series, member.Name, title, [.. runs]);
        }

        SweepRun CreateRun(Point point, ulong seed, Outcome outcome)
        {
            var value = outcome.Numbers?[index] is { } number ? unit?.Convert(number) ?? number : (double?)null;
            var failure = outcome.Failure ?? (value is null ? "The result is no number." : null);
            return new(seed, value, failure, () => Replay(point, seed, outcome));
        }
    }

    /// <summary>The times on one axis, which need one unit.</summary>
    private IEnumerable<TimeSpan> ListTimes(int index, bool isAxisShared, Outcome[][] outcomes) =>
        from outcome in outcomes.SelectMany(results => results)
        from number in (outcome.Numbers ?? []).Index()
        where number.Item is not null && (number.Index == index || (isAxisShared && _quantities[number.Index].IsTime))
        select TimeSpan.FromSeconds(number.Item!.Value);
}
