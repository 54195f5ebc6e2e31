using Workbook.Data;
using Workbook.Sim;
using Workbook.Spark.Apps;
using Workbook.Spark.Cluster;

namespace Workbook.Spark.Paper;

/// <summary>
/// Logistic regression or k-means over 100 GB (§6.1), on one of the three systems. The functions
/// really run, on 2,000 points that each represent 50 MB of the paper's. The costs of the source
/// and the functions model that. <see cref="ClusterOptions.Scale"/> is not used, because sums and
/// centres do not grow with the input.
/// </summary>
/// <param name="Program">The program to run.</param>
/// <param name="System">On which system.</param>
/// <param name="Machines">On how many machines.</param>
/// <param name="Seed">Decides the points, and how long messages are under way.</param>
internal sealed record LearningRun(PaperProgram Program, PaperSystem System, int Machines, ulong Seed)
{
    private const int PointsAPart = 5;
    private const int Dimensions = 10;
    private const int Centres = 10;

    /// <summary>The number of iterations. The paper runs ten.</summary>
    public int Iterations { get; init; } = 10;

    /// <summary>
    /// The share of the points that fits in memory, 0 or more. All machines have the same memory.
    /// </summary>
    public double MemoryShare { get; init; } = 2;

    /// <summary>
    /// A machine that crashes for good, and the iteration in which it does, from 1.
    /// </summary>
    public (string Worker, int Iteration)? Loses { get; init; }

    /// <summary>
    /// Runs the program and returns the time of each iteration. The first includes the startup.
    /// </summary>
    public (IReadOnlyList<double> Seconds, IReadOnlyList<JobReport> Jobs) Run() => System switch
    {
        PaperSystem.Spark => OnSpark(),
        PaperSystem.Hadoop => OnHadoop(PaperMachines.Hadoop),
        _ => OnHadoopBinMem(),
    };

    private (IReadOnlyList<double> Seconds, IReadOnlyList<JobReport> Jobs) OnSpark()
    {
        var cluster = PaperMachines.Cluster(Machines, Seed, PaperMachines.Spark);
        if (Loses is { } lost) cluster.CrashInJob(lost.Worker, lost.Iteration - 1, TimeSpan.Zero);
        var spark = new SparkContext(
            cluster, new SparkOptions { Memory = (long)(MemoryShare * KeptBytes() / Machines) });
        cluster.RunFor(PaperMachines.SparkStartup);
        var iterations = Iterate(spark, Iterations, cache: true);
        var seconds = iterations.Select(each => each.Elapsed.TotalSeconds).ToList();
        seconds[0] = iterations[0].Jobs[^1].End.TotalSeconds;
        return (seconds, spark.Jobs);
    }

    private (IReadOnlyList<double> Seconds, IReadOnlyList<JobReport> Jobs) OnHadoop(ClusterOptions machines)
    {
        var spark = new SparkContext(PaperMachines.Cluster(Machines, Seed, machines));
        return ([.. Iterate(spark, Iterations, cache: false).Select(each => each.Elapsed.TotalSeconds)], spark.Jobs);
    }

    /// <summary>
    /// An extra job runs first. It converts the text to binary, with copies in the memory of three
    /// machines.
    /// </summary>
    private (IReadOnlyList<double> Seconds, IReadOnlyList<JobReport> Jobs) OnHadoopBinMem()
    {
        var conversion = new SparkContext(PaperMachines.Cluster(Machines, Seed, PaperMachines.Hadoop));
        _ = Input(conversion, Drawn).Map(point => point)
            .Costing(PaperMachines.Replicated(PaperMachines.PartBytes / PointsAPart))
            .Count();
        var (seconds, jobs) = OnHadoop(PaperMachines.HadoopBinMem);
        return (
            [seconds[0] + conversion.LastJob.Elapsed.TotalSeconds, .. seconds.Skip(1)], [.. conversion.Jobs, .. jobs]);
    }

    private IReadOnlyList<IterationReport> Iterate(SparkContext spark, int iterations, bool cache)
    {
        if (Program == PaperProgram.KMeans)
        {
            var start = Enumerable.Range(0, Centres)
                .Select(at => Drawn(0).ElementAt(at % PointsAPart).X.Select(x => x + at).ToArray())
                .ToArray();
            var points = Input(spark, partition => Drawn(partition).Select(point => point.X));
            return KMeans.Run(
                points, Centres, iterations, cache, start, PerPoint(PaperMachines.KMeansPerByte)).Iterations;
        }

        return LogisticRegression.Run(
            Input(spark, Drawn),
            iterations,
            cache,
            start: new double[Dimensions],
            perPoint: PerPoint(PaperMachines.LogisticRegressionPerByte)).Iterations;
    }

    private static Rdd<T> Input<T>(SparkContext spark, Func<int, IEnumerable<T>> points) =>
        spark.Generate(PaperMachines.Parts, points, bytes: (long)PaperMachines.PartBytes).Named("points");

    private IEnumerable<(double[] X, double Y)> Drawn(int partition)
    {
        var random = new Rng(Seed).Fork("points").Fork(partition);
        for (var at = 0; at < PointsAPart; at++)
        {
            var y = at % 2 == 0 ? 1.0 : -1.0;
            yield return ([.. Enumerable.Range(0, Dimensions).Select(_ => random.NextNormal(0.7 * y, 1))], y);
        }
    }

    private static TimeSpan PerPoint(double perByte) => (perByte * PaperMachines.PartBytes / PointsAPart).Seconds();

    /// <summary>The size of all our points in memory, in bytes.</summary>
    private double KeptBytes() => PaperMachines.Parts * RecordSize.Of<(double[] X, double Y)>([.. Drawn(0)]);
}

/// <summary>The three systems that §6.1 compares.</summary>
public enum PaperSystem
{
    /// <summary>Each iteration is a job that reads text from the file system.</summary>
    Hadoop,

    /// <summary>
    /// A first job converts the text to a binary file in an in-memory file system. Each iteration
    /// is a job that reads this file.
    /// </summary>
    HadoopBinMem,

    /// <summary>
    /// The first iteration reads text and keeps the points; later ones have them in memory.
    /// </summary>
    Spark,
}

/// <summary>The two programs of §6.1.</summary>
public enum PaperProgram
{
    /// <summary>Little computation per point, so the overheads dominate.</summary>
    LogisticRegression,

    /// <summary>Much computation per point.</summary>
    KMeans,
}
