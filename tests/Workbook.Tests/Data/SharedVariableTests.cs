using System.Buffers;
using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Workbook.Check;
using Workbook.Data;
using Workbook.MapReduce;
using Workbook.Sim;
using Workbook.Spark;

namespace Workbook.Tests.Data;

/// <summary>A job's function may change a variable outside itself, and no update is lost.</summary>
public sealed class SharedVariableTests
{
    private const int Records = 400_000;

    private static readonly Func<int, int> Twice = number => 2 * number;

    private static int s_calls;

    [Fact]
    public void Each_way_to_change_a_shared_variable_is_found()
    {
        var total = 0;
        List<int> list = [];
        Dictionary<int, int> table = [];
        var counts = new int[2];
        var text = new StringBuilder();
        var tally = new Tally();
        Action<int> helper = number => total += number;
        var pair = (Count: 0, Sum: 0);
        List<Tally> tallies = [tally];
        Dictionary<int, List<int>> lists = [];
        var stack = new Stack<int>();
        var grid = new int[2, 2];
        var random = new Random(1);
        ISink sink = tally;

        Action<int>[] functions =
        [
            number => total += number,
            _ => s_calls++,
            number => list.Add(number),
            number => table[number] = 1,
            number => counts[number]++,
            number => text.Append(number),
            _ => tally.Count++,
            number => tally.Items.Add(number),
            tally.Add,
            number => helper(number),
            stack.Push,
            _ => pair.Count++,
            _ => Increment(ref total),
            number => tallies[number].Count++,
            number => lists[number].Add(number),
            number => grid[0, number] = 1,
            number => counts.AsSpan()[number]++,
            number => _ = random.Next(number),
            number => sink.Add(number),
            number => (number > 0 ? list : []).Add(number > 1 ? 1 : 2),
            number => _ = new Numbered(),
            _ =>
            {
                foreach (var other in tallies) other.Count = 0;
            },
        ];

        Assert.DoesNotContain(false, functions.Select(SharedVariables.MayBeChangedBy));

        static void Increment(ref int number) => number++;
    }

    [Fact]
    public void A_change_is_found_wherever_the_shared_object_has_been_passed()
    {
        var counts = new int[2];
        var total = 0;
        var tally = new Tally();
        List<int> list = [];
        List<Tally> tallies = [tally];
        Dictionary<int, List<int>> lists = [];
        ConcurrentDictionary<int, List<int>> concurrentLists = [];
        ConcurrentDictionary<int, int> concurrentCounts = [];
        Dictionary<int, Action> handlers = new() { [0] = () => total++ };
        using var hash = SHA256.Create();
        using var stream = new MemoryStream();
        var random = new Rng(1);
        var query = Enumerable.Range(0, 3).Select(_ => total++);
        var comparer = new CountingComparer();
        int[][] rows = [counts];
        LinkedList<int> chain = [];

        Dictionary<string, Action<int>> functions = new()
        {
            ["a static method"] = number => Array.Fill(counts, number),
            ["a copy's target"] = number => new[] { number }.CopyTo(counts, 0),
            ["a span"] = number => counts.AsSpan().Fill(number),
            ["an extension method"] = number => lists.Remove(number, out _),
            ["a reference"] = number => CollectionsMarshal.GetValueRefOrAddDefault(lists, number, out _) = [],
            ["an out argument"] = number => _ = int.TryParse($"{number}", out total),
            ["an out result"] = number =>
            {
                if (lists.TryGetValue(number, out var found)) found.Add(number);
            },
            ["a deconstructed pair"] = number =>
            {
                foreach (var (_, found) in lists) found.Add(number);
            },
            ["a query's result"] = number => tallies.First(other => other.Count > number).Count++,
            ["a query's array"] = number => tallies.ToArray()[number].Count++,
            ["a callback's argument"] = _ => tallies.ForEach(other => other.Count++),
            ["a method group"] = number => new List<int> { number }.ForEach(list.Add),
            ["a queue of its own"] = number => new Queue<Tally>([tally]).Dequeue().Count = number,
            ["an object of its own"] = number => new Holder(tally).Tally.Count = number,
            ["a tuple"] = number => new List<(Tally Tally, int)> { (tally, 1) }[0].Tally.Count = number,
            ["a helper's result"] = number => Choose(tally).Count = number,
            ["an iterator"] = _ => ListTallies().First().Count++,
            ["a concurrent table's list"] = number => concurrentLists.GetOrAdd(number, _ => []).Add(number),
            ["a concurrent table's count"] = number => concurrentCounts[number]++,
            ["a table of functions"] = number => handlers[number](),
            ["a lazy query"] = _ => Console.Write(query.Sum()),
            ["a hash algorithm"] = _ => hash.ComputeHash([]),
            ["a comparer"] = number => new List<int> { number, 1 }.Sort(comparer),
            ["a shallow copy"] = _ => ((int[][])rows.Clone())[0][0]++,
            ["a method group of .NET"] = _ => Array.ForEach(rows, Array.Reverse),
            ["a found node"] = number => chain.Find(number)!.Value++,
            ["a file's own class"] = _ => FileCounter.Count++,
            ["a compiled expression"] = Expression.Lambda<Action<int>>(
                Expression.Call(Expression.Constant(list), nameof(list.Clear), []),
                Expression.Parameter(typeof(int))).Compile(),
            ["a stream"] = _ => stream.WriteByte(0),
            ["the library's generator"] = _ => random.NextDouble(),
        };

        Assert.All(functions, function => Assert.True(SharedVariables.MayBeChangedBy(function.Value)));

        static Tally Choose(Tally other) => other;

        IEnumerable<Tally> ListTallies()
        {
            yield return tally;
        }
    }

    [Fact]
    public void A_function_that_reads_shared_collections_keeps_all_cores()
    {
        char[] separators = [' '];
        var pattern = new Regex("a+");
        Dictionary<int, List<int>> neighbors = [];
        List<double[]> centers = [];
        ConcurrentDictionary<int, int> counts = [];
        Dictionary<int, Name> names = [];

        Dictionary<string, Func<int, object>> functions = new()
        {
            ["split"] = number => $"{number}".Split(separators).Select(word => pattern.Match(word).Value).ToList(),
            ["sorted copy"] = number =>
            {
                var copy = neighbors.TryGetValue(number, out var found) ? found.ToList() : [];
                copy.Sort();
                return copy;
            },
            ["search"] = number =>
            {
                HashSet<int> seen = [number];
                foreach (var next in neighbors[number]) seen.Add(next);
                return seen;
            },
            ["nearest"] = number => centers.IndexOf(centers.MinBy(center => Math.Abs(center[0] - number))!),
            ["scaled copy"] = number =>
            {
                var scaled = new double[2];
                for (var index = 0; index < 2; index++) scaled[index] = number * centers[0][index];
                return scaled;
            },
            ["slice"] = number => separators[number..],
            ["join"] = number => names.TryGetValue(number, out var name) ? new[] { name } : [],
            ["static function"] = number => Twice(number),
            ["atomic count"] = number => counts.AddOrUpdate(number, 1, (_, count) => count + 1),
        };

        Assert.DoesNotContain(functions, function => SharedVariables.MayBeChangedBy(function.Value));
    }

    [Fact]
    public void A_function_that_changes_only_its_own_variables_keeps_all_cores()
    {
        var limit = 3;
        HashSet<int> stopWords = [1];
        int[] weights = [1, 2];
        var origin = new Tally();
        var pair = (Count: 0, Sum: 0);
        var counter = new SparkContext().Accumulator(0);

        Func<int, object>[] functions =
        [
            number => number > limit && !stopWords.Contains(number),
            number => weights[number] * limit,
            number => new List<int> { number, limit },
            number => new Tally { Count = number },
            number => weights.Select(weight => weight * number).Where(weight => weight > limit).Sum(Math.Abs),
            number => new Tally { Count = origin.Count + number },
            number => new[] { weights[0] * number, weights[1] },
            number => !stopWords.Contains(number) && new HashSet<int>().Add(number),
            number => pair with { Count = number },
            number => Random.Shared.Next(number),
            number => Interlocked.Add(ref limit, number),
            number =>
            {
                var sum = 0;
                Array.ForEach(weights, weight => sum += weight);
                counter.Add(number);
                return sum;
            },
        ];

        Assert.DoesNotContain(true, functions.Select(SharedVariables.MayBeChangedBy));
    }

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
            "partitionBy" => pairs.PartitionBy(Workbook.Spark.Partitioner.By<int>(8, Note)).Count(),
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

    private sealed record Holder(Tally Tally);

    private sealed record Name(string First, string Last);

    private sealed class CountingComparer : IComparer<int>
    {
        public int Calls { get; private set; }

        public int Compare(int x, int y)
        {
            Calls++;
            return x.CompareTo(y);
        }
    }

    private sealed class BufferedCodec : Codec<string>
    {
        private readonly byte[] _buffer = new byte[100];

        public override void Encode(string value, IBufferWriter<byte> to) =>
            to.Write(_buffer.AsSpan(0, Encoding.UTF8.GetBytes(value, _buffer)));

        public override string Decode(ReadOnlySpan<byte> bytes) => Encoding.UTF8.GetString(bytes);
    }

    private interface ISink
    {
        void Add(int number);
    }

    private sealed class Numbered
    {
        public int Number { get; } = s_calls++;
    }

    private sealed class Tally : ISink
    {
        public int Count { get; set; }

        public List<int> Items { get; } = [];

        public void Add(int number) => Count += number;
    }
}

file static class FileCounter
{
    public static int Count { get; set; }
}
