using System.Buffers;
using Workbook.Data;
using Workbook.Draw;
using Workbook.MapReduce.Tasks;

namespace Workbook.MapReduce;

/// <summary>A job's result, with its output as typed pairs. A cell shows the top rows.</summary>
[TypeFormatterSource]
public sealed record JobResult<TKey, TResult> : JobResult
{
    private const int MaxRows = 10;

    private readonly Codec<TKey> _keyCodec;
    private readonly Codec<TResult> _resultCodec;

    internal JobResult(JobResult result, Codec<TKey> keyCodec, Codec<TResult> resultCodec) : base(result)
    {
        _keyCodec = keyCodec;
        _resultCodec = resultCodec;
    }

    /// <summary>The key and the result of each output line, file by file, read on demand.</summary>
    public IEnumerable<(TKey Key, TResult Value)> Pairs() => ReadRows().Select(Decode);

    /// <summary>The pairs with the largest results. Equal results are sorted by key.</summary>
    /// <exception cref="MapReduceException">The results have no order, as with records.</exception>
    public IReadOnlyList<(TKey Key, TResult Value)> Top(int count)
    {
        var type = typeof(TResult);
        if (!HasOrder(type))
            throw new MapReduceException(
                $"Results of type {TypeNames.Of(type)} have no order: sort Pairs() with OrderByDescending instead.");
        return [.. ReadRows().OrderByDescending(row => row.Value).ThenBy(row => row.Key).Take(count).Select(Decode)];
    }

    /// <inheritdoc/>
    public override MimeBundle ToMimeBundle()
    {
        var isNumeric = default(TResult) is int or long or uint or ulong or float or double or decimal;
        var rows = isNumeric ? Top(MaxRows) : Pairs().Take(MaxRows);
        var selection = isNumeric ? "largest" : "first";
        var count = Reduces.RecordsOut;
        var caption = count > MaxRows ? $"The {selection} {MaxRows} of {count:N0} results" : "All results";
        return Table.Of(caption, rows, ("key", row => row.Key), ("result", row => ToCell(row.Value)))
            .ToMimeBundle();
    }

    private static bool HasOrder(Type type) => RecordType.IsTuple(type) || Nullable.GetUnderlyingType(type) is not null
        ? type.GenericTypeArguments.All(HasOrder)
        : type.IsAssignableTo(typeof(IComparable)) || type.IsAssignableTo(typeof(IComparable<>).MakeGenericType(type));

    /// <summary>A list or a record appears as in the output files.</summary>
    private object? ToCell(TResult result)
    {
        if (RecordType.IsScalar(typeof(TResult))) return result;
        var text = new ArrayBufferWriter<byte>();
        _resultCodec.Print(result, text);
        return ByteString.FromWriter(text).ToString();
    }

    private (TKey, TResult) Decode((ByteString Key, TResult Value) row) => (_keyCodec.Decode(row.Key.Span), row.Value);

    private IEnumerable<(ByteString Key, TResult Value)> ReadRows()
    {
        for (var reduce = 0; reduce < Files.Count; reduce++)
        {
            using var file = File.OpenRead(Path.Combine(PairsFolder, $"{reduce}"));
            var pairs = new SegmentReader(file);

            // Each result was written with its own copy of the key, so a key has one value here.
            while (pairs.NextKey() && pairs.NextValue(out var result))
                yield return (pairs.Key.Copy(), _resultCodec.Decode(result.Span));
        }
    }
}
