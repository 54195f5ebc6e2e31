using Workbook.Spark.Lineage;

namespace Workbook.Spark;

/// <content>The sources, at which lineages begin.</content>
public sealed partial class SparkContext
{
    /// <summary>
    /// The lines of a text file, or of all files in a folder. Nothing is read until an action runs,
    /// and each action reads the input again unless a dataset derived from it is cached.
    /// </summary>
    /// <param name="path">The file or folder. UTF-8; lines end in LF or CR LF.</param>
    /// <param name="partitions">
    /// The minimum number of partitions. A partition has at most 64 MB.
    /// </param>
    /// <exception cref="SparkException">There is no such file.</exception>
    public Rdd<string> TextFile(string path, int? partitions = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new Real.TextFileRdd(this, Real.TextFileRdd.Cut(path, Checked(partitions)));
    }

    /// <summary>
    /// Cuts a collection into partitions of nearly equal size, and keeps its order.
    /// </summary>
    public Rdd<T> Parallelize<T>(IEnumerable<T> records, int? partitions = null)
    {
        ArgumentNullException.ThrowIfNull(records);
        return new CollectionRdd<T>(this, [.. records], Checked(partitions));
    }

    /// <summary>
    /// The numbers from <paramref name="start"/> up to, but not including, <paramref name="end"/>.
    /// </summary>
    public Rdd<long> Range(long start, long end, int? partitions = null)
    {
        var count = Int128.Max(0, (Int128)end - start);
        var parts = Checked(partitions);
        return new GeneratedRdd<long>(
            this, "range", parts, partition => Numbers(Begin(partition), Begin(partition + 1)), Bytes);

        long Bytes(int partition) => sizeof(long) * (Begin(partition + 1) - Begin(partition));

        long Begin(int partition) => start + (long)(count * partition / parts);

        static IEnumerable<long> Numbers(long from, long to)
        {
            for (var number = from; number < to; number++) yield return number;
        }
    }

    /// <summary>
    /// Creates a dataset from a function that returns each partition's records. The function must
    /// be deterministic.
    /// </summary>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="generate">The records of a partition.</param>
    /// <param name="bytes">
    /// A partition's size on disk, for the simulated cluster. By default, reading it costs nothing.
    /// </param>
    public Rdd<T> Generate<T>(int partitions, Func<int, IEnumerable<T>> generate, long bytes = 0)
    {
        ArgumentNullException.ThrowIfNull(generate);
        return new GeneratedRdd<T>(this, "generate", Checked(partitions), generate, _ => bytes);
    }

    private int Checked(int? partitions)
    {
        if (partitions < 1)
            throw new SparkException($"A dataset needs at least 1 partition; it was given {partitions}.");
        return partitions ?? Options.Partitions;
    }
}
