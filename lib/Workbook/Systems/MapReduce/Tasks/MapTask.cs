using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Workbook.Data;

namespace Workbook.MapReduce.Tasks;

/// <summary>
/// A map task (§3.1, steps 3 and 4). It calls the map function for each line, groups the pairs by
/// key in memory, and writes one sorted segment for each of the R reduce tasks.
/// </summary>
internal sealed class MapTask<TKey, TValue, TResult>(Job<TKey, TValue, TResult> job, int reducers, ulong partitionSeed)
    where TKey : notnull
{
    // A job with a combiner keeps one value per key (§4.3). Any other job keeps all its values.
    private readonly Dictionary<ByteString, TValue> _combinedValueByKey = [];
    private readonly Dictionary<ByteString, List<TValue>> _valuesByKey = [];
    private readonly ArrayBufferWriter<byte> _keyStore = new();
    private readonly ArrayBufferWriter<byte> _scratch = new();
    private long _bytesRead;
    private long _lineCount;
    private long _pairCount;

    // A map function may catch the exception of a failed emit. The task must fail all the same.
    private Exception? _failure;

    /// <summary>Maps the splits, then writes segment r to <c>createSegment(r)</c>.</summary>
    public TaskCounters Run(IEnumerable<LineReader> splits, Func<int, Stream> createSegment, CancellationToken cancel)
    {
        foreach (var lines in splits)
        {
            using (lines) MapLines(lines, cancel);
        }

        if (_failure is not null) throw _failure;

        ICollection<ByteString> keys = job.Combiner is null ? _valuesByKey.Keys : _combinedValueByKey.Keys;
        var keysByReducer = keys.ToLookup(key => job.PartitionOf(key, reducers, partitionSeed));
        var bytesWritten = 0L;
        for (var reducer = 0; reducer < reducers; reducer++)
        {
            var sortedKeys = keysByReducer[reducer].ToList();
            sortedKeys.Sort(); // §4.2
            using var segment = new SegmentWriter(createSegment(reducer));
            foreach (var key in sortedKeys)
            {
                var values = job.Combiner is null ? _valuesByKey[key] : [_combinedValueByKey[key]];
                segment.Write(key, values, job.ValueCodec);
            }

            bytesWritten += segment.Length;
        }

        return new TaskCounters(_bytesRead, _lineCount, keys.Count, _pairCount, bytesWritten);
    }

    private void MapLines(LineReader lines, CancellationToken cancel)
    {
        Emit<TKey, TValue> emit = Emit;
        while (lines.MoveNext())
        {
            cancel.ThrowIfCancellationRequested();
            _lineCount++;
            _bytesRead += lines.NextOffset - lines.Offset;
            try
            {
                job.Mapper(new Line(lines.File, lines.Offset, lines.Current), emit);
            }
            catch (Exception error)
                when (error is not (MapReduceException or OperationCanceledException or OutOfMemoryException))
            {
                throw MapReduceException.FromMapError(lines, error);
            }
        }
    }

    private void Emit(TKey key, TValue value)
    {
        _pairCount++;
        try
        {
            // We keep only copies, because the key and the value may be views of the current line.
            var copy = job.ValueCodec.Copy(value, _scratch);
            AddPair(job.KeyCodec.BytesOf(key, _scratch), copy);
        }
        catch (Exception error)
        {
            _failure = error;
            throw;
        }
    }

    private void AddPair(ByteString key, TValue value)
    {
        if (job.Combiner is { } combine)
        {
            // A reference into the dictionary saves a second lookup.
            ref var combined = ref CollectionsMarshal.GetValueRefOrNullRef(_combinedValueByKey, key);
            if (Unsafe.IsNullRef(ref combined)) _combinedValueByKey.Add(key.CopyTo(_keyStore), value);
            else combined = combine(combined, value);
        }
        else if (_valuesByKey.TryGetValue(key, out var values)) values.Add(value);
        else _valuesByKey.Add(key.CopyTo(_keyStore), [value]);
    }
}
