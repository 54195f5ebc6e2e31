using Workbook.Sim;

namespace Workbook.Spark.Shuffle;

/// <summary>
/// Samples a dataset's keys evenly, so that they can be cut into ranges of similar size.
/// </summary>
internal static class KeySample
{
    private const int KeysPerRange = 60;
    private const int MaxKeysPerPartition = 1_000_000;
    private const ulong Seed = 6824;

    public static TKey[] Of<TKey, TValue>(Rdd<(TKey Key, TValue Value)> pairs, int ranges)
    {
        var wantedKeys = (long)KeysPerRange * ranges;
        var keysPerPartition = (int)Math.Clamp(wantedKeys / pairs.Partitions, KeysPerRange, MaxKeysPerPartition);
        var samples = pairs.RunOnAllPartitions(
            "sample for sortByKey", (records, scope) => SamplePartition(records, scope.Partition, keysPerPartition));

        // Each partition contributes keys in proportion to its number of records, picked at even
        // distances from its sample.
        var maxRecordCount = samples.Max(sample => sample.RecordCount);
        var chosenKeys = new List<TKey>();
        foreach (var (keys, recordCount) in samples)
        {
            if (recordCount == 0) continue;
            var share = Math.Clamp(recordCount * keysPerPartition / maxRecordCount, 1, keys.Length);
            for (var index = 0L; index < share; index++) chosenKeys.Add(keys[index * keys.Length / share]);
        }

        return [.. chosenKeys];
    }

    /// <summary>
    /// Draws up to <paramref name="capacity"/> keys, each record with the same probability
    /// (reservoir sampling, Vitter's algorithm R).
    /// </summary>
    private static (TKey[] Keys, long RecordCount) SamplePartition<TKey, TValue>(
        IEnumerable<(TKey Key, TValue Value)> records, int partition, int capacity)
    {
        var random = new Rng(Seed).Fork($"sample of partition {partition}");
        var keys = new List<TKey>();
        var recordCount = 0L;
        foreach (var (key, _) in records)
        {
            recordCount++;
            if (keys.Count < capacity)
            {
                keys.Add(key);
                continue;
            }

            var slot = (long)(random.NextDouble() * recordCount);
            if (slot < capacity) keys[(int)slot] = key;
        }

        return ([.. keys], recordCount);
    }
}

/// <summary>
/// The natural order of keys, and its reverse. Strings compare by code unit, in every culture. Each
/// order is a single object, so that partitioners can be equal.
/// </summary>
internal sealed class KeyOrder<TKey> : IComparer<TKey>
{
    private KeyOrder()
    {
    }

    public static IComparer<TKey> Ascending { get; } = typeof(TKey) == typeof(string)
        ? (IComparer<TKey>)StringComparer.Ordinal
        : Comparer<TKey>.Default;

    public static IComparer<TKey> Descending { get; } = new KeyOrder<TKey>();

    int IComparer<TKey>.Compare(TKey? x, TKey? y) => Ascending.Compare(y, x);
}
