using System.Buffers;
using System.Text;
using Workbook.Data;
using Workbook.MapReduce;
using Workbook.Spark;
using Workbook.Spark.Apps;

namespace Workbook.Tests.Data;

/// <summary>A reader's functions run on one core, unless the reader asks for more.</summary>
public sealed class CoreTests
{
    private const int Records = 400_000;

    [Theory]
    [InlineData("map")]
    [InlineData("mapValues")]
    [InlineData("generate")]
    [InlineData("reduceByKey")]
    [InlineData("partitionBy")]
    [InlineData("aggregate")]
    public void A_Spark_job_loses_no_update(string operation)
    {
        var spark = new SparkContext(new SparkOptions { Partitions = 8 });
        var pairs = spark.Parallelize(Enumerable.Range(0, Records).Select(number => (Key: number % 8, Value: 1)));
        List<int> calls = [];
        HashSet<int> threads = [];

        _ = operation switch
        {
            "map" => pairs.Map(pair => Note(pair.Value)).Distinct().Count(),
            "mapValues" => pairs.MapValues(Note).Count(),
            "generate" => spark.Generate(8, _ => Enumerable.Range(0, Records / 8).Select(Note).ToList()).Count(),
            "reduceByKey" => pairs.ReduceByKey((sum, one) => Note(sum + one)).Count(),
            "partitionBy" => pairs.PartitionBy(Partitioner.By<int>(8, Note)).Count(),
            _ => pairs.Aggregate(() => 0, (sum, _) => Note(sum), (sum, _) => sum),
        };

        // The first value of each key needs no reduction.
        Assert.Equal(operation == "reduceByKey" ? Records - 8 : Records, calls.Count);
        Assert.Single(threads);

        int Note(int value)
        {
            calls.Add(value);
            threads.Add(Environment.CurrentManagedThreadId);
            return value;
        }
    }

    [Fact]
    public void A_MapReduce_job_loses_no_update()
    {
        var file = Path.GetTempFileName();
        File.WriteAllLines(file, Enumerable.Repeat("a", Records));
        var lines = 0;
        var job = Job.Map((Line _, Emit<string, int> _) => lines++).CombineAndReduce((a, b) => a + b);

        var result = job.Run(file, options: new() { SplitSize = Records / 8 });

        File.Delete(file);
        Assert.Equal((Records, 1), (lines, result.Workers));
    }

    [Fact]
    public void An_object_that_one_function_passes_to_the_next_loses_no_update()
    {
        var spark = new SparkContext(new SparkOptions { Partitions = 8 });
        Tally[] tallies = [new()];

        var threads = spark.Parallelize(Enumerable.Range(0, Records))
            .Map(_ => tallies[0])
            .Map(tally => (Thread: Environment.CurrentManagedThreadId, tally.Count++).Thread)
            .Collect();

        Assert.Equal((Records, 1), (tallies[0].Count, threads.Distinct().Count()));
    }

    [Fact]
    public void A_codec_with_a_buffer_gets_one_worker_and_the_librarys_jobs_get_all()
    {
        using var folder = new TemporaryFolder();
        folder.Write("lines.txt", string.Concat(Enumerable.Repeat("a\n", 1_000)));
        var file = Path.Combine(folder.Path, "lines.txt");
        var options = new RunOptions { SplitSize = 10 };
        var job = Job.Map((Line _, Emit<int, string> emit) => emit(1, "a"))
            .WithValueCodec(new BufferedCodec())
            .Identity();

        Assert.Equal(1, job.Run(file, options: options).Workers);
        Assert.Equal(Environment.ProcessorCount, Jobs.WordCount.Run(file, options: options).Workers);
    }

    [Fact]
    public void A_job_gets_as_many_cores_as_it_asks_for()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("lines.txt", "a\n");
        var job = Job.Map((Line line, Emit<string, int> emit) => emit(line.Text, 1)).Identity();

        Assert.Equal(1, job.Run(file).Workers);
        Assert.Equal(Environment.ProcessorCount, job.AsParallel().WithoutKeys().Run(file).Workers);
        Assert.Equal(["1"], job.WithoutKeys().AsParallel().Run(file).Lines());
        Assert.Equal(3, job.Run(file, options: new() { Workers = 3 }).Workers);
    }

    [Fact]
    public void A_parallel_context_runs_one_task_per_core_at_once()
    {
        var cores = Environment.ProcessorCount;
        using var meeting = new Barrier(cores);

        var tasks = new SparkContext().AsParallel().Range(0, cores, partitions: cores);

        Assert.DoesNotContain(false, tasks.Map(_ => meeting.SignalAndWait(TimeSpan.FromMinutes(1))).Collect());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void PageRank_calls_a_readers_functions_one_at_a_time(bool persistsLinks)
    {
        var (calls, countedCalls) = (0, 0);
        var links = new SparkContext().Range(0, 20_000).Map(page => (From: Count(page), To: page / 2))
            .PartitionBy(Partitioner.By<long>(8, page => (int)Count(page) % 8));

        PageRank.Run(links, iterations: 2, new() { PersistLinks = persistsLinks });

        Assert.Equal(calls, countedCalls);

        long Count(long page)
        {
            Interlocked.Increment(ref calls);
            var before = countedCalls;
            Thread.SpinWait(1);
            countedCalls = before + 1;
            return page;
        }
    }

    private sealed class BufferedCodec : Codec<string>
    {
        private readonly byte[] _buffer = new byte[100];

        public override void Encode(string value, IBufferWriter<byte> to) =>
            to.Write(_buffer.AsSpan(0, Encoding.UTF8.GetBytes(value, _buffer)));

        public override string Decode(ReadOnlySpan<byte> bytes) => Encoding.UTF8.GetString(bytes);
    }

    private sealed class Tally
    {
        public int Count { get; set; }
    }
}
