using Workbook.Data;
using Workbook.Draw;
using Workbook.Notebooks;
using GenericChart = Plotly.NET.GenericChart;

namespace Workbook.Sweeps;

/// <summary>A sweep's result, whatever the types of its parameters.</summary>
internal interface ISweepResult
{
    /// <summary>Two sweeps as one; null unless they have the same points and axes.</summary>
    IDisplay? CompareWith(ISweepResult other, string ownName, string otherName);
}

/// <summary>
/// The numbers of a <see cref="Sweep"/>. It shows itself as a chart: the lines are the medians of
/// the seeds, and the bands hold the middle 80 % of them.
/// </summary>
/// <typeparam name="TX">The first parameter.</typeparam>
/// <typeparam name="TSeries">The second parameter, if there is one.</typeparam>
[TypeFormatterSource(PreferredMimeTypes = [MimeTypes.Plotly, MimeTypes.Html, MimeTypes.Plain])]
public sealed class SweepResult<TX, TSeries> : IDisplay, ISweepResult
{
    private readonly Parameter<TX> _x;
    private readonly Parameter<TSeries>? _series;
    private readonly int _seeds;

    internal SweepResult(
        Parameter<TX> x, Parameter<TSeries>? series, int seeds, IReadOnlyList<SweepRow<TX, TSeries>> rows)
    {
        _x = x;
        _series = series;
        _seeds = seeds;
        Rows = rows;
    }

    /// <summary>A row for each point: <c>sweep.Rows.MaxBy(row => row.Median)</c>.</summary>
    public IReadOnlyList<SweepRow<TX, TSeries>> Rows { get; }

    /// <summary>One point, with its runs: <c>sweep.At(150, 0.3).Lowest.SpaceTime()</c>.</summary>
    /// <param name="x">The value of the first parameter.</param>
    /// <param name="series">The value of the second parameter, if there is one.</param>
    /// <param name="name">One of the names in the function's tuple; by default, the first.</param>
    /// <exception cref="ArgumentException">The sweep has no such point.</exception>
    public SweepRow<TX, TSeries> At(TX x, TSeries series = default!, string? name = null)
    {
        // With only one parameter, the second argument can only be the name.
        if (_series is null) name ??= series as string;
        var row = Rows.FirstOrDefault(row => Equals(row.X, x)
            && (_series is null || Equals(row.Series, series))
            && (name is null || row.Name == Words.SplitPascalCase(name)));
        return row ?? throw new ArgumentException("The sweep has no such point: ToTable() lists them all.");
    }

    /// <summary>The chart, which you can change or combine with others.</summary>
    public GenericChart ToChart() => new SweepChart<TX, TSeries>(_x, _series, _seeds).Draw(Rows, DescribeFailures());

    /// <summary>The chart with a title of your own.</summary>
    public GenericChart WithTitle(string title) => ToChart().WithTitle(title);

    /// <summary>The same, with inserted values that are shown as text.</summary>
    public GenericChart WithTitle(InterpolatedTitle title) => ToChart().WithTitle(title);

    /// <summary>The chart with a logarithmic horizontal axis.</summary>
    public GenericChart WithLogX() => ToChart().WithLogX();

    /// <summary>The chart with a logarithmic vertical axis.</summary>
    public GenericChart WithLogY() => ToChart().WithLogY();

    /// <summary>The rows as a table.</summary>
    public Table ToTable()
    {
        var caption = Words.Capitalize(Words.List(Rows.Select(row => $"{row.Title}").Distinct()));
        return Table.Of($"{caption}, from {Words.Count(_seeds, "seed")}", Rows, [.. ListColumns()]);
    }

    /// <summary>Writes the table with all its digits to a CSV file, which it replaces.</summary>
    public void SaveCsv(string path)
    {
        var columns = ListColumns().ToList();
        IEnumerable<object?> headers = columns.Select(column => column.Header);
        var lines = Rows.Select(row => columns.Select(column => column.Value(row)).Select(ToField));
        File.WriteAllText(path, CsvText.ByteOrderMark + CsvText.Format(lines.Prepend(headers)));

        static object? ToField(object? cell) => Quantity.ToNumber(cell) ?? cell;
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => ForeignChart.Of(ToChart())!;

    /// <summary>The table as text.</summary>
    public override string ToString() => $"{ToTable()}\n{DescribeFailures()}".TrimEnd();

    IDisplay? ISweepResult.CompareWith(ISweepResult other, string ownName, string otherName)
    {
        if (other is not SweepResult<TX, TSeries> sweep || sweep._seeds != _seeds) return null;
        if (sweep.Rows.Count != Rows.Count) return null;

        // Each sweep has chosen its own unit of time. The smaller wins, unless it has only zeros.
        var axes = Rows.Concat(sweep.Rows)
            .OrderBy(row => row.Values.All(value => value == 0))
            .ThenBy(row => TimeUnit.FindIn(row.Title)?.Seconds ?? double.PositiveInfinity)
            .DistinctBy(row => row.Title.Name)
            .ToDictionary(row => row.Title.Name, row => row.Title);
        var ownRows = Rows.Select(row => row.ConvertToUnitOf(axes[row.Title.Name])).ToList();
        var otherRows = sweep.Rows.Select(row => row.ConvertToUnitOf(axes[row.Title.Name])).ToList();
        if (!ownRows.Select(KeyOf).SequenceEqual(otherRows.Select(KeyOf))) return null;

        List<SweepRow<TX, string>> rows = [.. NameRows(ownRows, ownName), .. NameRows(otherRows, otherName)];
        var names = new Parameter<string>("system", rows.Select(row => row.Series).Distinct());
        return new SweepResult<TX, string>(_x, names, _seeds, rows);

        static (TX, TSeries, AxisTitle) KeyOf(SweepRow<TX, TSeries> row) => (row.X, row.Series, row.Title);

        IEnumerable<SweepRow<TX, string>> NameRows(IEnumerable<SweepRow<TX, TSeries>> unnamed, string name) =>
            from row in unnamed
            let series = _series is null ? name : $"{_series.Describe(row.Series)}, {name}"
            select new SweepRow<TX, string>(row.X, series, row.Name, row.Title, row.Runs);
    }

    private IEnumerable<(string Header, Func<SweepRow<TX, TSeries>, object?> Value)> ListColumns()
    {
        yield return ($"{_x.Title}", row => _x.CellOf(row.X));
        if (_series is { } series) yield return ($"{series.Title}", row => series.CellOf(row.Series));
        if (Rows[0].Name is not null) yield return ("number", row => new AxisTitle(row.Name!, row.Unit));

        var unit = Rows[0].Name is null ? Rows[0].Unit : "";
        yield return ($"{new AxisTitle("median", unit)}", row => row.Median);
        yield return ("10th percentile", row => row.Low);
        yield return ("90th percentile", row => row.High);
        yield return ("failed runs", row => row.Failed);
    }

    private string? DescribeFailures()
    {
        var failures = Rows.SelectMany(row => row.Runs.Where(run => run.Failure is not null), (row, run) => (row, run))
            .DistinctBy(failure => (failure.row.X, failure.row.Series, failure.run.Seed))
            .ToList();
        if (failures is not [var (firstRow, firstRun), ..]) return null;

        var runs = Words.Count(_x.Values.Count * (_series?.Values.Count ?? 1) * _seeds, "run");
        string?[] place = [_x.Describe(firstRow.X), _series?.Describe(firstRow.Series), $"seed {firstRun.Seed}"];
        return $"{Words.Number(failures.Count)} of {runs} failed, and the medians leave them out. "
            + $"The first had {Words.List(place.OfType<string>())}: {firstRun.Failure}";
    }
}
