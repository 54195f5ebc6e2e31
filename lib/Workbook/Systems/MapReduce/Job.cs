using Workbook.Data;
using Workbook.MapReduce.Tasks;
using Workbook.Sim;

namespace Workbook.MapReduce;

/// <summary>Hands one intermediate pair from a map function to the job.</summary>
/// <remarks>
/// Never change a key or a value after it was emitted, not even in the reduce function. The
/// sequential program keeps the objects themselves, so two keys may share one value.
/// </remarks>
public delegate void Emit<in TKey, in TValue>(TKey key, TValue value);

/// <summary>
/// A map function. It is called once per line, and emits any number of pairs. Its pairs must depend
/// only on the line (§2).
/// </summary>
public delegate void Mapper<out TKey, out TValue>(Line line, Emit<TKey, TValue> emit);

/// <summary>
/// A reduce function. It is called once per key, and writes any number of results. The key's values
/// come in the order of the input.
/// </summary>
public delegate void Reducer<in TKey, in TValue, out TResult>(
    TKey key, IEnumerable<TValue> values, Action<TResult> write);

/// <summary>
/// A MapReduce job: a map function, a reduce function, and nothing about machines. The same job can
/// run on this machine's files (<c>Run</c>), as a plain sequential program that defines the right
/// answer (<c>RunSequentially</c>), or task by task under any engine, such as a simulated cluster
/// (<see cref="RunMapTask"/>, <see cref="RunReduceTask"/>).
/// </summary>
public abstract partial class Job
{
    private protected Job()
    {
    }

    /// <summary>
    /// Begins a job: <c>Job.Map((Line line, Emit&lt;string, int&gt; emit) => …).Reduce((key,
    /// values) => …)</c>.
    /// </summary>
    /// <exception cref="MapReduceException">The function is <c>async</c>.</exception>
    public static MapStep<TKey, TValue> Map<TKey, TValue>(Mapper<TKey, TValue> map)
        where TKey : notnull => new(map);

    /// <summary>Runs one map task in memory. The same input always gives the same bytes.</summary>
    /// <param name="split">The place of the bytes in their file.</param>
    /// <param name="bytes">The split's bytes: whole lines; the last one needs no line
    /// break.</param>
    /// <param name="reducers">The number of reduce tasks, R; at least 1.</param>
    /// <param name="partitionSeed">
    /// Leave it at 0. Any other number gives this task its own hash function, as
    /// <c>string.GetHashCode</c> would, so it sends keys to the wrong reducers. It has no effect on
    /// a job with <see cref="MapStep{TKey, TValue}.PartitionBy"/>.
    /// </param>
    /// <exception cref="MapReduceException">The map function threw, or <paramref name="reducers"/>
    /// is less than 1.</exception>
    public MapTaskResult RunMapTask(Split split, ReadOnlyMemory<byte> bytes, int reducers, ulong partitionSeed = 0)
    {
        CheckReducers(reducers);
        var input = new MemoryStream(bytes.ToArray());
        var lines = new LineReader(input, split with { Length = bytes.Length }, MapReduceException.Create);
        var segments = Enumerable.Range(0, reducers).Select(_ => new MemoryStream()).ToArray();
        var counters = RunMap([lines], reducers, partitionSeed, reducer => segments[reducer], CancellationToken.None);
        return new MapTaskResult([.. segments.Select(segment => segment.ToArray())], counters);
    }

    /// <summary>
    /// Runs one reduce task over its segments, one from each map task, in the order of the map
    /// tasks.
    /// </summary>
    /// <exception cref="MapReduceException">The reduce function threw, or a result cannot be
    /// written as a line.</exception>
    public ReduceTaskResult RunReduceTask(IReadOnlyList<ReadOnlyMemory<byte>> segments)
    {
        var output = new MemoryStream();
        var streams = segments.Select(segment => new MemoryStream(segment.ToArray()));
        var counters = RunReduce([.. streams], output, pairs: null, checkKey: null, CancellationToken.None);
        return new ReduceTaskResult(output.ToArray(), counters);
    }

    /// <summary>
    /// Runs the job as a sequential program over files in memory: the oracle that every engine is
    /// compared with.
    /// </summary>
    /// <param name="inputs">The files, in order.</param>
    /// <param name="reducers">The number of output files, R.</param>
    public abstract SequentialResult RunSequentially(IEnumerable<InputFile> inputs, int reducers = 1);

    /// <summary>Throws if there is not at least one reduce task.</summary>
    internal static void CheckReducers(int reducers)
    {
        if (reducers < 1) throw new MapReduceException($"A job needs at least 1 reduce task; it was given {reducers}.");
    }

    /// <summary>An async function returns at its first await, and no task can wait for the rest.</summary>
    internal static void RefuseAsync(Delegate function, string role)
    {
        if (!Simulation.IsAsync(function)) return;
        throw new MapReduceException(
            $"The {role} function cannot be async, because whatever it does after an await would be lost: "
            + "remove async, and wait for each task with .GetAwaiter().GetResult().");
    }

    /// <summary>Whether its functions may be called on several threads at once.</summary>
    internal bool IsParallel { get; private protected init; }

    /// <summary>The same result, with the types of this job's keys and results.</summary>
    internal abstract JobResult ToTypedResult(JobResult result);

    internal abstract TaskCounters RunMap(
        IEnumerable<LineReader> splits,
        int reducers,
        ulong partitionSeed,
        Func<int, Stream> createSegment,
        CancellationToken cancel);

    /// <summary>
    /// Runs a reduce task, and writes its lines to <c>output</c>. If <c>pairs</c> is given, it gets
    /// the same keys and results in binary form. <c>checkKey</c> may refuse a key before it is reduced.
    /// </summary>
    internal abstract TaskCounters RunReduce(
        IReadOnlyList<Stream> segments,
        Stream output,
        SegmentWriter? pairs,
        Action<ByteString>? checkKey,
        CancellationToken cancel);

    /// <summary>
    /// Refuses a key that belongs to another reduce task. Map tasks that disagree about a key would
    /// otherwise split its values, and the job would give it several wrong results.
    /// </summary>
    internal abstract void CheckPartition(ByteString keyBytes, int reduce, int reducers);
}
