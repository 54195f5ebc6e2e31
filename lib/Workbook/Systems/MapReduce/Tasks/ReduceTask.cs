using System.Buffers;
using Workbook.Data;

namespace Workbook.MapReduce.Tasks;

/// <summary>
/// Merges the segments of one reduce task, runs the reduce function key by key, and writes a line
/// for each result. If <c>pairs</c> is given, it gets each key and result as bytes, too.
/// </summary>
internal sealed class ReduceTask<TKey, TValue, TResult>(
    Job<TKey, TValue, TResult> job, Stream output, SegmentWriter? pairs, CancellationToken cancel)
    where TKey : notnull
{
    private const int FlushThresholdBytes = 64 * 1024;

    private readonly ArrayBufferWriter<byte> _lineBuffer = new(FlushThresholdBytes + 1024);
    private readonly ArrayBufferWriter<byte> _scratch = new();
    private long _keyCount;
    private long _valueCount;
    private long _resultCount;
    private long _bytesWritten;

    public TaskCounters Run(IReadOnlyList<Stream> segments, Action<ByteString>? checkKey)
    {
        var merge = new KeyMerge(segments);
        while (merge.NextKey())
        {
            cancel.ThrowIfCancellationRequested();
            checkKey?.Invoke(merge.Key);
            _keyCount++;
            var values = new GroupedValues<TValue>(merge.Group, job.ValueCodec);
            ReduceKey(merge.Key, values);
            values.Close();
            _valueCount += values.ReadCount;
            if (_lineBuffer.WrittenCount >= FlushThresholdBytes) Flush();
        }

        Flush();
        var bytesRead = segments.Sum(segment => segment.Length);
        return new TaskCounters(bytesRead, _valueCount, _keyCount, _resultCount, _bytesWritten);
    }

    private void ReduceKey(ByteString keyBytes, GroupedValues<TValue> values)
    {
        var key = job.KeyCodec.Decode(keyBytes.Span);
        try
        {
            job.Reducer(key, values, result =>
            {
                // The result may be a query over the values, which can be read only once.
                var copy = job.ResultCodec.Copy(result, _scratch);
                WriteLine(key, copy);
                pairs?.Write(keyBytes, [copy], job.ResultCodec);
            });
        }
        catch (Exception error)
            when (error is not (MapReduceException or OperationCanceledException or OutOfMemoryException))
        {
            var printedKey = new ArrayBufferWriter<byte>();
            job.KeyCodec.Print(key, printedKey);
            throw MapReduceException.FromReduceError(printedKey.WrittenSpan, error);
        }
    }

    private void WriteLine(TKey key, TResult result)
    {
        var start = _lineBuffer.WrittenCount;
        if (job.WritesKeys)
        {
            job.KeyCodec.Print(key, _lineBuffer);
            _lineBuffer.Write(" "u8);
        }

        job.ResultCodec.Print(result, _lineBuffer);
        var line = _lineBuffer.WrittenSpan[start..];
        if (line.Contains((byte)'\n'))
            throw new MapReduceException(
                $"The output line {MapReduceException.Quote(line)} would have a line break inside: leave it out of the key and the result, or write it as something else.");
        _lineBuffer.Write("\n"u8);
        _resultCount++;
    }

    private void Flush()
    {
        output.Write(_lineBuffer.WrittenSpan);
        _bytesWritten += _lineBuffer.WrittenCount;
        _lineBuffer.ResetWrittenCount();
    }
}
