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
    public static IReadOnlyList<ByteString> ChooseBorders(IEnumerable<ByteString> sample, int reducers)
    {
        Job.CheckReducers(reducers);
        var sortedKeys = sample.Order().ToList();
        return [.. Enumerable.Range(1, reducers - 1).Select(FirstKeyOf)];

        ByteString FirstKeyOf(int range)
        {
            var index = (long)range * sortedKeys.Count / reducers;
            return sortedKeys.Count == 0 ? default : sortedKeys[(int)index];
        }
    }

    /// <summary>The range of a key: the number of borders that are not greater than it.</summary>
    /// <exception cref="MapReduceException">There are not R − 1 borders.</exception>
    public static int RangeOf(ByteString key, IReadOnlyList<ByteString> borders, int reducers)
    {
        if (borders.Count != reducers - 1)
            throw new MapReduceException(
                $"The keys were cut into {borders.Count + 1} ranges, but the job has {reducers} reduce tasks: run it with {borders.Count + 1}.");

        // A binary search finds the first border that is greater than the key.
        var low = 0;
        var high = borders.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (borders[middle].CompareTo(key) <= 0) low = middle + 1;
            else high = middle;
        }

        return low;
    }
}
