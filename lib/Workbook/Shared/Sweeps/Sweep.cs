namespace Workbook.Sweeps;

/// <summary>
/// Measures how a number depends on one or two parameters. It calls your function with each
/// combination of their values and with many seeds, on all cores. The result draws itself.
/// </summary>
/// <example><code>
/// Sweep.Over("clients", [1, 2, 4, 8, 16]).And("servers", [3, 5])
///     .Measure("requests per second", (clients, servers, seed) =>
///         new KeyValueCluster(servers, clients, seed).Measure().Rate)
/// </code></example>
public static class Sweep
{
    internal const int DefaultSeeds = 20;

    /// <summary>Names the parameter on the horizontal axis.</summary>
    /// <param name="name">The axis's title. A unit goes last, in brackets: <c>loss (%)</c>.</param>
    /// <param name="values">Numbers or times. Other values, such as names, stand side by side.</param>
    /// <exception cref="ArgumentException">There is no name or no value, or a value is repeated.</exception>
    public static Sweep<TX> Over<TX>(string name, IEnumerable<TX> values) => new(new(name, values));
}

/// <summary>A <see cref="Sweep"/> over one parameter.</summary>
public sealed class Sweep<TX>
{
    private readonly Parameter<TX> _x;

    internal Sweep(Parameter<TX> x) => _x = x;

    /// <summary>Adds a second parameter. Each of its values gets a line of its own.</summary>
    /// <inheritdoc cref="Sweep.Over" path="/exception"/>
    public Sweep<TX, TSeries> And<TSeries>(string name, IEnumerable<TSeries> values) => new(_x, new(name, values));

    /// <inheritdoc cref="Sweep{TX, TSeries}.Measure{T}(string, Func{TX, TSeries, ulong, T}, int)"/>
    public SweepResult<TX, string> Measure<T>(
        string? quantity, Func<TX, ulong, T> measure, int seeds = Sweep.DefaultSeeds) =>
        new SweepRunner<TX, string, T>(_x, series: null, measure, (x, _, seed) => measure(x, seed))
            .Run(quantity, seeds);

    /// <inheritdoc cref="Sweep{TX, TSeries}.Measure{T}(Func{TX, TSeries, ulong, T}, int)"/>
    public SweepResult<TX, string> Measure<T>(Func<TX, ulong, T> measure, int seeds = Sweep.DefaultSeeds) =>
        Measure(quantity: null, measure, seeds);
}

/// <summary>A <see cref="Sweep"/> over two parameters.</summary>
public sealed class Sweep<TX, TSeries>
{
    private readonly Parameter<TX> _x;
    private readonly Parameter<TSeries> _series;

    internal Sweep(Parameter<TX> x, Parameter<TSeries> series) => (_x, _series) = (x, series);

    /// <summary>Calls the function with all values and seeds, and draws one quantity.</summary>
    /// <remarks>
    /// A run that throws, is blocked or breaks a property is counted as failed. The runs record no
    /// traces unless the function reads one.
    /// </remarks>
    /// <param name="quantity">
    /// The title of the vertical axis. If the function returns several numbers, each gets a line
    /// on this axis.
    /// </param>
    /// <param name="measure">
    /// Gets the values and a seed. It returns a number, a time, or a tuple of them with names. It
    /// must create its own cluster, because the runs use all cores.
    /// </param>
    /// <param name="seeds">The runs per point, with seeds 0, 1, 2… A sweep may have a million runs.</param>
    /// <exception cref="ArgumentException">The result is no number, or there are too many runs.</exception>
    /// <exception cref="InvalidOperationException">
    /// The runs change a variable that they share, or all of them throw.
    /// </exception>
    public SweepResult<TX, TSeries> Measure<T>(
        string? quantity, Func<TX, TSeries, ulong, T> measure, int seeds = Sweep.DefaultSeeds) =>
        new SweepRunner<TX, TSeries, T>(_x, _series, measure, measure).Run(quantity, seeds);

    /// <summary>
    /// Calls the function with all values and seeds. Each number of a tuple such as
    /// <c>(Rate: …, Latency: …)</c> gets a chart of its own, under its name.
    /// </summary>
    /// <inheritdoc cref="Measure{T}(string, Func{TX, TSeries, ulong, T}, int)"/>
    public SweepResult<TX, TSeries> Measure<T>(Func<TX, TSeries, ulong, T> measure, int seeds = Sweep.DefaultSeeds) =>
        Measure(quantity: null, measure, seeds);
}
