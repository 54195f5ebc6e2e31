using Workbook.Check;
using Workbook.Draw;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Spark.Cluster;

/// <summary>
/// A user at the driver asks questions about a log, as in the paper's first example (§2.2.1). Four
/// workers cache the log's errors, so the second question does not read the log again. Both
/// questions are <see cref="Simulation.Operations"/>.
/// </summary>
/// <example><code>
/// var shell = new SparkShell();
/// shell.Ask("driver", "count errors").RunFor(1.Seconds());
/// shell.Crash("w2").Ask("driver", "list HDFS errors").RunFor(5.Seconds())
/// </code></example>
[TypeFormatterSource]
public sealed class SparkShell : Cluster<SparkShell>
{
    private static readonly SparkOptions Options = new() { Threads = 1, Partitions = 6 };

    private static readonly string[] Log =
    [
        "INFO\tweb\t9:58\tstarted", "ERROR\tHDFS\t10:02\ta block is missing",
        "INFO\tweb\t10:03\t200 requests", "ERROR\tMySQL\t10:04\ttoo many connections",
        "ERROR\tHDFS\t10:04\ta server is silent", "INFO\tweb\t10:05\t180 requests",
        "ERROR\tweb\t10:05\tno answer", "ERROR\tMySQL\t10:07\ta table is locked",
        "INFO\tHDFS\t10:09\ta block was copied", "ERROR\tHDFS\t10:11\tthe disk is full",
        "INFO\tweb\t10:12\t210 requests", "INFO\tMySQL\t10:15\tstopped",
    ];

    private const string None = "no answer: ";

    private readonly SparkContext _spark;

    /// <summary>Boots the driver and the workers at virtual time 0.</summary>
    /// <param name="seed">Decides every draw of the run. 1 when left out.</param>
    public SparkShell(Schedule? seed = null)
        : this(new SparkCluster(workers: 4, seed ?? 1UL))
    {
    }

    private SparkShell(SparkCluster cluster)
        : base(cluster.Run)
    {
        _spark = new SparkContext(cluster, Options);
        Run.Operations =
        [
            .. Questions(_spark).Select(question => new ClientOperation(SparkCluster.Driver, question.Name, driver =>
                ((SparkDriver)driver).InTurn(() => Answer(question.Records))) { IsRead = true }),
        ];
    }

    /// <summary>The reports of the jobs so far, oldest first.</summary>
    public IReadOnlyList<JobReport> Jobs => _spark.Jobs;

    /// <summary>
    /// A worker that is silent counts as lost after a while, and then its work is done again.
    /// </summary>
    protected override TimeSpan Patience => 1.Minutes();

    /// <summary>The questions and their answers.</summary>
    public override string ToString() => string.Join("\n", Run.Requests);

    /// <summary>
    /// Checks that each answer matches a single machine's, whatever happened to the workers.
    /// </summary>
    protected override SceneRun Judged(SceneRun played)
    {
        foreach (var (name, records) in Questions(new SparkContext(Options)))
        {
            var right = Said(records.Collect());
            var answers = Run.Requests.Where(request => request.Operation.Name == name)
                .Select(request => request.Answer ?? None);
            var wrong =
                answers.FirstOrDefault(answer => answer != right && !answer.StartsWith(None, StringComparison.Ordinal));
            if (wrong is null) continue;
            return played with
            {
                Violation = $"The answer to “{name}” was “{wrong}”; one machine says “{right}”.",
                Property = "Answers are those of one machine",
            };
        }

        return played;
    }

    private static IEnumerable<(string Name, Rdd<string> Records)> Questions(SparkContext spark)
    {
        var errors = spark.Parallelize(Log).Filter(line => line.StartsWith("ERROR", StringComparison.Ordinal))
            .Map(line => line.Split('\t')).Named("errors").Cache();
        var counts = errors.Map(error => (System: error[1], Count: 1)).ReduceByKey((a, b) => a + b, 1);
        yield return ("count errors", counts.Map(sum => $"{sum.Key} {sum.Value}"));
        var times = errors.Filter(error => error[1] == "HDFS").Map(error => $"{error[2]} {error[3]}");
        yield return ("list HDFS errors", times);
    }

    private static string Said(IReadOnlyList<string> records) => string.Join(", ", records);

    private async Task<string> Answer(Rdd<string> records)
    {
        try
        {
            return Said(await _spark.CollectInside(records));
        }
        catch (SparkException exception)
        {
            return None + exception.Message;
        }
    }
}
