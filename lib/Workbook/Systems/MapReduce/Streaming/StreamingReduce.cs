using System.Buffers;
using Workbook.Data;

namespace Workbook.MapReduce.Streaming;

/// <summary>
/// Calls the reduce function for each run of lines with the same key. The values are read while the
/// function walks them, so a key may have more values than fit in memory.
/// </summary>
internal sealed class StreamingReduce<TKey, TValue, TResult>(
    Job<TKey, TValue, TResult> job, Stream input, Stream output)
    where TKey : notnull
{
    private readonly LineReader _lines = new(input, "stdin", MapReduceException.Refuse);
    private readonly LineSink _output = new(output);
    private readonly Field<TKey> _keys = new(job.KeyCodec);
    private readonly Field<TValue> _values = new(job.ValueCodec);
    private readonly ArrayBufferWriter<byte> _printedKey = new(), _printedResult = new();
    private ByteString _key, _lineKey, _lineValue;
    private bool _hasLine, _walked;

    // A reduce function may catch the error of a bad line. The task must fail all the same.
    private MapReduceException? _badInput;

    private bool AtSameKey => _hasLine && _lineKey == _key;

    public void Run()
    {
        Advance();
        while (_hasLine)
        {
            (_key, _walked) = (_lineKey.Copy(), false);
            Reduce(_keys.Read(_key.Span, "key", _lines.LineNumber()));
            if (_badInput is not null) throw _badInput;
            while (AtSameKey) Advance();
        }

        _output.Flush();
    }

    private void Reduce(TKey key)
    {
        _printedKey.ResetWrittenCount();
        job.KeyCodec.Print(key, _printedKey);
        try
        {
            job.Reducer(key, Values(), Write);
        }
        catch (Exception error) when (error is not MapReduceException && error != _output.Failure)
        {
            throw MapReduceException.InReduce(_printedKey.WrittenSpan, error);
        }
    }

    private IEnumerable<TValue> Values()
    {
        if (_walked)
            throw new InvalidOperationException("The values of a key can be walked only once; keep them with ToList()");
        _walked = true;
        while (AtSameKey) yield return TakeValue();
    }

    private TValue TakeValue()
    {
        try
        {
            var value = _values.Read(_lineValue.Span, "value", _lines.LineNumber());
            Advance();
            return value;
        }
        catch (MapReduceException error)
        {
            _badInput = error;
            throw;
        }
    }

    private void Advance()
    {
        _hasLine = _lines.MoveNext();
        if (!_hasLine) return;

        // Hadoop's rule: the key ends at the first tab, and a line without a tab is all key.
        var line = _lines.Current;
        var tab = line.Span.IndexOf((byte)'\t');
        (_lineKey, _lineValue) = tab < 0
            ? (line, default)
            : (line.Slice(0, tab), line.Slice(tab + 1, line.Length - tab - 1));
        if (_lineKey.CompareTo(_key) < 0)
            throw new MapReduceException(
                $"The input is not sorted by key, because line {_lines.LineNumber()} has {MapReduceException.Quote(_lineKey.Span)} after {MapReduceException.Quote(_key.Span)}: sort the lines by their bytes between map and reduce, as at the end of lecture 1.");
    }

    private void Write(TResult result)
    {
        _printedResult.ResetWrittenCount();
        job.ResultCodec.Print(result, _printedResult);
        if (job.WritesKeys) _output.Write(_printedKey.WrittenSpan, _printedResult.WrittenSpan);
        else _output.Write(_printedResult.WrittenSpan);
    }
}
