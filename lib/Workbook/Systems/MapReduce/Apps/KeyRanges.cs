using Workbook.Data;

namespace Workbook.MapReduce;

/// <summary>
/// Range partitioning: each reduce task gets one range of the sorted keys. The borders come from a
/// sample, so the ranges are about equally full even when the keys are skewed (§5.3).
/// </summary>
public static class KeyRanges
{
    /// <summary>The borders that cut a sample of keys into equal parts.</summary>
    /// <param name="sample">Keys of the input, in any order.</param>
    /// <param name="reducers">The number of reduce tasks, R.</param>
    /// <returns>
    /// R − 1 sorted keys. Range r includes border r − 1, and ends before border r.
    /// </returns>
    public static IReadOnlyList<ByteString> Borders(IEnumerable<ByteString> sample, int reducers)
    {
        Job.CheckReducers(reducers);
        var sorted = sample.Order().ToList();
        return [.. Enumerable.Range(1, reducers - 1)
            .Select(range => sorted.Count == 0 ? default : sorted[(int)((long)range * sorted.Count / reducers)])];
    }

    /// <summary>The range of a key: the number of borders that are not greater than it.</summary>
    /// <exception cref="MapReduceException">There are not R − 1 borders.</exception>
    public static int RangeOf(ByteString key, IReadOnlyList<ByteString> borders, int reducers)
    {
        if (borders.Count != reducers - 1)
            throw new MapReduceException(
                $"The keys were cut into {borders.Count + 1} ranges, but the job has {reducers} reduce tasks: run it with {borders.Count + 1}.");
        int low = 0, high = borders.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (borders[middle].CompareTo(key) <= 0) low = middle + 1;
            else high = middle;
        }

        return low;
    }
}
