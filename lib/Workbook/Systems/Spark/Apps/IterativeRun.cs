namespace Workbook.Spark.Apps;

/// <summary>The result of an iterative program, and the cost of each round.</summary>
/// <param name="Result">The program's result.</param>
/// <param name="Iterations">The rounds, in order.</param>
public sealed record IterativeRun<TResult>(TResult Result, IReadOnlyList<IterationReport> Iterations);

/// <summary>The cost of one round. The first round also pays for reading the input.</summary>
/// <param name="Number">The number of the round, from 1.</param>
/// <param name="Jobs">The jobs that it ran, checkpoints included.</param>
public sealed record IterationReport(int Number, IReadOnlyList<JobReport> Jobs)
{
    /// <summary>The total time of its jobs.</summary>
    public TimeSpan Elapsed => Jobs.Aggregate(TimeSpan.Zero, (sum, job) => sum + job.Elapsed);

    /// <summary>The bytes that went through shuffles.</summary>
    public long ShuffledBytes => Jobs.Sum(job => job.ShuffledBytes);

    /// <summary>The bytes read from files and collections.</summary>
    public long SourceBytes => Jobs.Sum(job => job.SourceBytes);

    /// <summary>The records that went through functions, counted once per function.</summary>
    public long Records => Jobs.Sum(job => job.Records);
}

/// <summary>Groups a context's future jobs into rounds.</summary>
internal sealed class IterationLog(SparkContext context)
{
    private readonly List<IterationReport> _iterations = [];
    private int _loggedJobCount = context.Jobs.Count;

    public IReadOnlyList<IterationReport> Iterations => _iterations;

    public string DescribeProgress() => $"round {_iterations.Count + 1}";

    public void EndRound(int number)
    {
        var jobs = context.Jobs;
        _iterations.Add(new(number, [.. jobs.Skip(_loggedJobCount)]));
        _loggedJobCount = jobs.Count;
    }
}
