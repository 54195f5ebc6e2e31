using System.Buffers;
using Workbook.Data;

namespace Workbook.MapReduce.Tasks;

/// <summary>
/// A map task (§3.1, steps 3 and 4). It calls the map function for each line, groups the pairs by
/// key in memory, and writes one sorted segment for each of the R reduce tasks.
/// </summary>
internal sealed class MapTask<TKey, TValue, TResult>(Job<TKey, TValue, TResult> job, int reducers, ulong partitionSeed)
    where TKey : notnull
{
    private readonly Dictionary<ByteString, List<TValue>> _groups = [];
    private readonly ArrayBufferWriter<byte> _scratch = new();
    private long _bytesRead, _lines, _pairs;

    // A map function may catch the exception of a failed emit. The task must fail all the same.
    private Exception? _failure;

    /// <summary>Maps the splits, then writes segment r to <c>createSegment(r)</c>.</summary>
    public TaskCounters Run(IEnumerable<LineReader> splits, Func<int, Stream> createSegment, CancellationToken cancel)
    {
        foreach (var lines in splits) Map(lines, cancel);
        if (_failure is not null) throw _failure;

        var keysByReducer = _groups.Keys.ToLookup(key => job.PartitionOf(key, reducers, partitionSeed));
        var bytesWritten = 0L;
        for (var reducer = 0; reducer < reducers; reducer++)
        {
            using var segment = new SegmentWriter(createSegment(reducer));
            foreach (var key in keysByReducer[reducer].Order()) segment.Write(key, _groups[key], job.ValueCodec);
            bytesWritten += segment.Length;
        }

        return new TaskCounters(_bytesRead, _lines, _groups.Count, _pairs, bytesWritten);
    }

    private void Map(LineReader lines, CancellationToken cancel)
    {
        using var _ = lines;
        Emit<TKey, TValue> emit = Emit;
        while (lines.MoveNext())
        {
            cancel.ThrowIfCancellationRequested();
            _lines++;
            _bytesRead += lines.NextOffset - lines.Offset;
            try
            {
                job.Mapper(new Line(lines.File, lines.Offset, lines.Current), emit);
            }
            catch (Exception error) when (error is not (MapReduceException or OperationCanceledException))
            {
                throw MapReduceException.InMap(lines, error);
            }
        }
    }

    private void Emit(TKey key, TValue value)
    {
        _pairs++;
        try
        {
            // We keep copies, because the key and the value may be views of the current line.
            value = job.ValueCodec.Copy(value, _scratch);
            var bytes = job.KeyCodec.BytesOf(key, _scratch);
            if (!_groups.TryGetValue(bytes, out var values)) _groups.Add(bytes.Copy(), [value]);
            else if (job.Combiner is { } combine) values[0] = combine(values[0], value); // §4.3
            else values.Add(value);
        }
        catch (Exception error)
        {
            _failure = error;
            throw;
        }
    }
}
