namespace Workbook.Spark.Cluster;

/// <summary>A question that the user of a <see cref="SparkShell"/> can ask about the log.</summary>
/// <param name="Name">The question in a few words.</param>
/// <param name="Records">The dataset that answers it.</param>
/// <param name="Counter">An accumulator whose value is part of the answer, if any.</param>
internal sealed record ShellQuestion(string Name, Rdd<string> Records, Accumulator<long>? Counter = null)
{
    // A line of the log has a level, and then these columns.
    private const int SystemColumn = 1;
    private const int TimeColumn = 2;
    private const int TextColumn = 3;

    private static readonly string[] Log =
    [
        "INFO\tweb\t9:58\tstarted", "ERROR\tHDFS\t10:02\ta block is missing",
        "INFO\tweb\t10:03\t200 requests", "ERROR\tMySQL\t10:04\ttoo many connections",
        "ERROR\tHDFS\t10:04\ta server is silent", "INFO\tweb\t10:05\t180 requests",
        "ERROR\tweb\t10:05\tno answer", "ERROR\tMySQL\t10:07\ta table is locked",
        "INFO\tHDFS\t10:09\ta block was copied", "ERROR\tHDFS\t10:11\tthe disk is full",
        "INFO\tweb\t10:12\t210 requests", "INFO\tMySQL\t10:15\tstopped",
    ];

    /// <summary>The paper's two questions about the cached errors (§2.2.1).</summary>
    public static IEnumerable<ShellQuestion> CreatePaperQuestions(SparkContext spark)
    {
        var errors = spark.Parallelize(Log)
            .Filter(line => line.StartsWith("ERROR", StringComparison.Ordinal))
            .Map(line => line.Split('\t'))
            .Named("errors")
            .Cache();

        var counts = errors
            .Map(error => (System: error[SystemColumn], Count: 1))
            .ReduceByKey((a, b) => a + b, partitions: 1);
        yield return new("count errors", counts.Map(sum => $"{sum.Key} {sum.Value}"));

        var times = errors
            .Filter(error => error[SystemColumn] == "HDFS")
            .Map(error => $"{error[TimeColumn]} {error[TextColumn]}");
        yield return new("list HDFS errors", times);
    }

    /// <summary>
    /// The paper's questions, and more: with a cache after a shuffle, an accumulator, a join, and
    /// three shuffles in a row.
    /// </summary>
    public static IEnumerable<ShellQuestion> CreateAllQuestions(SparkContext spark)
    {
        var lineCounter = spark.Accumulator(0L);
        var lines = spark.Parallelize(Log).Map(line =>
        {
            lineCounter.Add(1);
            var fields = line.Split('\t');
            return (System: fields[SystemColumn], Time: fields[TimeColumn]);
        });
        var counts = lines.MapValues(_ => 1).ReduceByKey((a, b) => a + b, partitions: 3).Cache();
        var maxCountByMinute = counts.Join(lines)
            .Map(line => (Time: line.Value.Right, LinesOfSystem: line.Value.Left))
            .ReduceByKey(Math.Max, partitions: 2);
        return
        [
            .. CreatePaperQuestions(spark),
            new("count lines", counts.Map(sum => $"{sum.Key} {sum.Value}"), lineCounter),
            new("find the busiest system of each minute",
                maxCountByMinute.Map(minute => $"{minute.Key} {minute.Value}"), lineCounter),
        ];
    }

    /// <summary>The answer in words, once the records have been collected.</summary>
    public string FormatAnswer(IEnumerable<string> records) =>
        string.Join(", ", Counter is null ? records : records.Append($"{Counter.Value} lines in all"));
}
