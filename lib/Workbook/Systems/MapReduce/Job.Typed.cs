using Workbook.Data;
using Workbook.MapReduce.Tasks;

namespace Workbook.MapReduce;

/// <summary>
/// A complete job, with the types of its intermediate pairs and results. <see cref="Job"/> has the
/// methods that run it.
/// </summary>
public sealed class Job<TKey, TValue, TResult> : Job
    where TKey : notnull
{
    private readonly MapStep<TKey, TValue> _step;

    internal Job(MapStep<TKey, TValue> step, Reducer<TKey, TValue, TResult> reduce, Codec<TResult>? resultCodec)
    {
        _step = step;
        Reducer = reduce ?? throw new ArgumentNullException(nameof(reduce));
        RefuseAsync(reduce, "reduce");
        KeyCodec = step.KeyCodec ?? GetKeyCodec();
        ValueCodec = step.ValueCodec ?? GetValueCodec<TValue>("value");
        ResultCodec = resultCodec ?? GetValueCodec<TResult>("result");
    }

    internal Mapper<TKey, TValue> Mapper => _step.Mapper;

    internal Func<TValue, TValue, TValue>? Combiner => _step.Combiner;

    internal Reducer<TKey, TValue, TResult> Reducer { get; }

    internal Codec<TKey> KeyCodec { get; }

    internal Codec<TValue> ValueCodec { get; }

    internal Codec<TResult> ResultCodec { get; }

    internal bool WritesKeys { get; private init; } = true;

    /// <summary>
    /// The same job with output lines that hold the result alone, not <c>key result</c>.
    /// </summary>
    public Job<TKey, TValue, TResult> WithoutKeys() =>
        new(_step, Reducer, ResultCodec) { WritesKeys = false, IsParallel = IsParallel };

    /// <summary>
    /// The same job on all cores. Its functions and codecs then run on several threads at once, so
    /// they must not change anything that they share, such as a variable outside them.
    /// </summary>
    public Job<TKey, TValue, TResult> AsParallel() =>
        new(_step, Reducer, ResultCodec) { WritesKeys = WritesKeys, IsParallel = true };

    /// <summary>Runs the job over files, folders or patterns, on this machine.</summary>
    public new JobResult<TKey, TResult> Run(
        IEnumerable<string> files,
        string? output = null,
        int reducers = 8,
        RunOptions? options = null,
        string? encoding = null) =>
        (JobResult<TKey, TResult>)base.Run(files, output, reducers, options, encoding);

    /// <summary>Runs the job over a file, a folder or a pattern, on this machine.</summary>
    public new JobResult<TKey, TResult> Run(
        string path, string? output = null, int reducers = 8, RunOptions? options = null, string? encoding = null) =>
        Run([path], output, reducers, options, encoding);

    /// <inheritdoc/>
    public override SequentialResult RunSequentially(IEnumerable<InputFile> inputs, int reducers = 1) =>
        Sequential.Run(this, inputs, reducers);

    /// <summary>The reduce task that a key belongs to.</summary>
    internal int PartitionOf(ByteString keyBytes, int reducers, ulong seed = 0)
    {
        if (_step.Partitioner is not { } partition)
            return StableHash.BucketOf(StableHash.Of(keyBytes.Span, seed), reducers);

        var key = KeyCodec.Decode(keyBytes.Span);
        int reducer;
        try
        {
            reducer = partition(key, reducers);
        }
        catch (Exception error) when (error is not (MapReduceException or OutOfMemoryException))
        {
            throw new MapReduceException(
                $"The partition function failed on the key '{key}': {MapReduceException.DescribeError(error)}.", error);
        }

        if (reducer >= 0 && reducer < reducers) return reducer;
        throw new MapReduceException(
            $"The partition function returned {reducer} for the key '{key}'; with {reducers} reduce tasks it must return 0 to {reducers - 1}.");
    }

    internal override void CheckPartition(ByteString keyBytes, int reduce, int reducers)
    {
        if (_step.Partitioner is null) return;
        var partition = PartitionOf(keyBytes, reducers);
        if (partition == reduce) return;
        throw new MapReduceException(
            $"The partition function sent the key '{KeyCodec.Decode(keyBytes.Span)}' to reduce task {reduce}, "
            + $"but now returns {partition}: compute it from the key alone, and not from GetHashCode, "
            + "which differs between processes.");
    }

    internal override JobResult ToTypedResult(JobResult result) =>
        new JobResult<TKey, TResult>(result, KeyCodec, ResultCodec);

    internal override TaskCounters RunMap(
        IEnumerable<LineReader> splits,
        int reducers,
        ulong partitionSeed,
        Func<int, Stream> createSegment,
        CancellationToken cancel) =>
        new MapTask<TKey, TValue, TResult>(this, reducers, partitionSeed).Run(splits, createSegment, cancel);

    internal override TaskCounters RunReduce(
        IReadOnlyList<Stream> segments,
        Stream output,
        SegmentWriter? pairs,
        Action<ByteString>? checkKey,
        CancellationToken cancel) =>
        new ReduceTask<TKey, TValue, TResult>(this, output, pairs, cancel).Run(segments, checkKey);

    private static Codec<TKey> GetKeyCodec() => BuiltInCodecs.ForKey<TKey>() ?? throw new MapReduceException(
        $"A key of type {TypeNames.Of(typeof(TKey))} cannot be sorted: use a string, char, int, long, double, decimal, bool, enum, date, time or Guid that is not nullable, or a tuple or record of these.");

    private static Codec<T> GetValueCodec<T>(string role)
    {
        if (RecordJson.FindProblem(typeof(T)) is not { } reason) return BuiltInCodecs.ForValue<T>();
        throw new MapReduceException(
            $"A {role} of type {TypeNames.Of(typeof(T))} cannot be written, because {reason}: use numbers, strings, tuples and records, or an array, List, HashSet or Dictionary of these.");
    }
}
