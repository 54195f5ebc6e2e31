using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Sweeps;

/// <summary>Makes the runs of a sweep, and sorts their numbers into rows.</summary>
/// <param name="series">Null if the sweep has only one parameter.</param>
/// <param name="original">The function as the reader has written it, with its variables and names.</param>
internal sealed class SweepRunner<TX, TSeries, T>(
    Parameter<TX> x, Parameter<TSeries>? series, Delegate original, Func<TX, TSeries, ulong, T> measure)
{
    private const int MaxRuns = 1_000_000;

    private readonly List<Quantity> _quantities = Quantity.ListIn(typeof(T), original.Method);

    public SweepResult<TX, TSeries> Run(string? quantity, int seeds)
    {
        var seriesValues = series?.Values ?? [default!];
        if (seeds < 1) throw new ArgumentException("Give at least one seed.");
        if ((long)x.Values.Count * seriesValues.Count * seeds > MaxRuns)
            throw new ArgumentException($"A sweep may have {Words.Number(MaxRuns)} runs: give fewer values or seeds.");

        var points = seriesValues.SelectMany(_ => x.Values, (value, place) => (X: place, Series: value)).ToList();
        var runs = Explore.MeasureRuns(
            points.Count * seeds,
            run => measure(points[run / seeds].X, points[run / seeds].Series, (ulong)(run % seeds)),
            original);

        List<SweepRow<TX, TSeries>> rows = [];
        foreach (var member in _quantities)
        {
            var title = AxisTitle.Parse(quantity ?? member.Name ?? "result");
            var membersOnAxis = quantity is null ? [member] : _quantities;
            var unit = member.IsTime ? TimeUnit.Choose(title, ListTimes(membersOnAxis)) : null;
            foreach (var (point, pointRuns) in points.Zip(runs.Chunk(seeds)))
            {
                var results = pointRuns.Select((run, seed) => CreateRun(run, (ulong)seed, member, unit));
                rows.Add(new(point.X, point.Series, member.Name, unit?.AddTo(title) ?? title, [.. results]));
            }
        }

        return new(x, series, seeds, rows);

        // The times on one axis need one unit.
        IEnumerable<double> ListTimes(List<Quantity> members) => members.Where(member => member.IsTime)
            .SelectMany(member => runs.Select(run => member.ReadFrom(run.Value)).OfType<double>());
    }

    private static SweepRun CreateRun(MeasuredRun<T> run, ulong seed, Quantity member, TimeUnit? unit) =>
        run.Failure is null && member.ReadFrom(run.Value) is { } number
            ? new(seed, unit?.Convert(number) ?? number, failure: null, run.Repeat)
            : new(seed, value: null, run.Failure ?? "The result is no number.", run.Repeat);
}
