using Workbook.Spark.Readers;

namespace Workbook.Spark.Shuffle;

/// <summary>
/// Finds the partition of each record in a map task's batches. After a failure, it looks for the
/// record that caused it.
/// </summary>
/// <param name="partitioner">Assigns keys to partitions.</param>
/// <param name="site">Counts the records, and explains failures.</param>
internal sealed class Placer<TKey, TValue>(Partitioner partitioner, Site site)
{
    private int[] _places = [];

    public int Partitions => partitioner.Partitions;

    /// <summary>The partition of each record's key.</summary>
    /// <exception cref="SparkException">
    /// A key is null, or has the wrong type for the partitioner.
    /// </exception>
    public ReadOnlySpan<int> Place(ReadOnlySpan<(TKey Key, TValue Value)> batch)
    {
        if (_places.Length < batch.Length) _places = new int[batch.Length];
        try
        {
            partitioner.Place(batch, _places);
        }
        catch (Exception e) when (e is SparkException || site.IsOfTheFunction(e))
        {
            var at = FirstUnplaced(batch);
            throw site.Unplaced(at, batch[at], e);
        }

        site.Had(batch.Length);
        return _places;
    }

    private int FirstUnplaced(ReadOnlySpan<(TKey Key, TValue Value)> batch)
    {
        var at = 0;
        try
        {
            while (at < batch.Length - 1)
            {
                _ = partitioner.PartitionOf(batch[at].Key);
                at++;
            }
        }
        catch (Exception e) when (e is SparkException || site.IsOfTheFunction(e))
        {
        }

        return at;
    }
}
