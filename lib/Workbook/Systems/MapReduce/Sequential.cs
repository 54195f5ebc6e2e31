using System.Buffers;
using Workbook.Data;

namespace Workbook.MapReduce;

/// <summary>An input file in memory.</summary>
/// <param name="Bytes">Its text in UTF-8. These bytes are neither decoded nor checked.</param>
public sealed record InputFile(string Name, byte[] Bytes);

/// <summary>
/// The oracle: the simplest program that defines a job's output. It maps every line, puts all pairs
/// into one sorted dictionary, and reduces every key. It has no splits, tasks or combiner.
/// </summary>
internal static class Sequential
{
    public static SequentialResult Run<TKey, TValue, TResult>(
        Job<TKey, TValue, TResult> job, IEnumerable<InputFile> inputs, int reducers)
        where TKey : notnull
    {
        Job.CheckReducers(reducers);
        var byteOrder = Comparer<byte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b));
        var scratch = new ArrayBufferWriter<byte>();
        var pairs = new SortedDictionary<byte[], (TKey Key, List<TValue> Values)>(byteOrder);
        foreach (var file in inputs)
        {
            foreach (var line in LinesOf(file))
            {
                job.Mapper(line, (key, value) =>
                {
                    var bytes = ToBytes(job.KeyCodec.Encode, key);
                    if (!pairs.ContainsKey(bytes)) pairs[bytes] = (job.KeyCodec.Decode(bytes), []);
                    pairs[bytes].Values.Add(job.ValueCodec.Copy(value, scratch));
                });
            }
        }

        var outputs = new MemoryStream[reducers];
        for (var reduce = 0; reduce < reducers; reduce++) outputs[reduce] = new MemoryStream();
        foreach (var (bytes, (key, values)) in pairs)
        {
            var output = outputs[job.PartitionOf(new ByteString(bytes), reducers)];
            job.Reducer(key, values, result =>
            {
                if (job.WritesKeys) output.Write([.. ToBytes(job.KeyCodec.Print, key), (byte)' ']);
                var copy = job.ResultCodec.Copy(result, scratch);
                output.Write([.. ToBytes(job.ResultCodec.Print, copy), (byte)'\n']);
            });
        }

        return new SequentialResult([.. outputs.Select(output => output.ToArray())]);
    }

    private static IEnumerable<Line> LinesOf(InputFile file)
    {
        var start = 0;
        while (start < file.Bytes.Length)
        {
            var end = Array.FindIndex(file.Bytes, start, next => next is (byte)'\n' or (byte)'\r');
            if (end < 0) end = file.Bytes.Length;
            var hasByteOrderMark = start == 0 && file.Bytes is [0xEF, 0xBB, 0xBF, ..];
            var textStart = hasByteOrderMark ? 3 : start;
            yield return new Line(file.Name, start, new ByteString(file.Bytes, textStart, end - textStart));
            var lineBreakLength = file.Bytes.AsSpan(end).StartsWith("\r\n"u8) ? 2 : 1;
            start = end + lineBreakLength;
        }
    }

    private static byte[] ToBytes<T>(Action<T, IBufferWriter<byte>> write, T value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        write(value, bytes);
        return bytes.WrittenSpan.ToArray();
    }
}
