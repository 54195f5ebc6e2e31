using Workbook.Data;

namespace Workbook.MapReduce;

public static partial class Jobs
{
    /// <summary>
    /// Sorts lines by their leading bytes (§5.3: the first ten of a hundred). Reduce task 0 gets
    /// the smallest keys, and so on, so concatenating the output files gives the sorted input.
    /// Lines with equal keys keep their order.
    /// </summary>
    /// <param name="borders">
    /// The R − 1 sorted keys that separate the reduce tasks. See
    /// <see cref="KeyRanges.ChooseBorders"/>.
    /// </param>
    /// <param name="keyLength">The key's length in bytes. A shorter line is its own key.</param>
    public static Job<ByteString, ByteString, ByteString> Sort(IReadOnlyList<ByteString> borders, int keyLength = 10) =>
        Job
            .Map((Line line, Emit<ByteString, ByteString> emit) =>
            {
                var key = line.Bytes.Slice(0, Math.Min(keyLength, line.Bytes.Length));
                emit(key, line.Bytes);
            })
            .PartitionBy((key, reducers) => KeyRanges.RangeOf(key, borders, reducers))
            .Identity() // The reduce function writes each line unchanged.
            .WithoutKeys()
            .AsParallel();
}
