using Workbook.Spark.Scheduling;

namespace Workbook.Spark;

/// <content>Table 2's actions: each of them runs a job.</content>
public abstract partial class Rdd<T>
{
    /// <summary>
    /// Returns all records, in partition order. They must fit in the program's memory.
    /// </summary>
    public T[] Collect()
    {
        var parts = RunOnAllPartitions("collect", (records, _) => records.ToArray());
        var count = parts.Sum(part => (long)part.Length);
        if (count > Array.MaxLength)
            throw new SparkException(
                $"{Label} has {count:N0} records, more than an array can have: use Take, or SaveAsTextFile.");

        var allRecords = new T[count];
        var offset = 0;
        foreach (var part in parts)
        {
            part.CopyTo(allRecords, offset);
            offset += part.Length;
        }

        return allRecords;
    }

    /// <summary>Counts the records.</summary>
    public long Count() => RunOnAllPartitions("count", (records, _) => records.LongCount()).Sum();

    /// <summary>Combines all records with a function that is associative and commutative.</summary>
    /// <exception cref="SparkException">There are no records.</exception>
    public T Reduce(Func<T, T, T> reduce)
    {
        ArgumentNullException.ThrowIfNull(reduce);
        var sums = RunOnAllPartitions("reduce", (records, _) => ReducePartition(records, reduce))
            .Where(sum => sum.HasValue)
            .ToList();
        if (sums.Count == 0)
            throw new SparkException(
                $"Reduce on {Label} found no records: use Aggregate, which begins with a value of yours.");
        return MergeResults("reduce", () => sums.Select(sum => sum.Value).Aggregate(reduce));
    }

    /// <summary>Combines all records into a value of another type.</summary>
    /// <param name="zero">
    /// Makes a new start value for each partition's sum, and for the final merge.
    /// </param>
    /// <param name="add">Adds a record to a sum. It may change the sum.</param>
    /// <param name="merge">Merges the sums of two partitions. It may change the first.</param>
    public TSum Aggregate<TSum>(Func<TSum> zero, Func<TSum, T, TSum> add, Func<TSum, TSum, TSum> merge)
    {
        ArgumentNullException.ThrowIfNull(zero);
        ArgumentNullException.ThrowIfNull(add);
        ArgumentNullException.ThrowIfNull(merge);
        var sums = RunOnAllPartitions("aggregate", (records, _) => records.Aggregate(zero(), add));
        return MergeResults("aggregate", () => sums.Aggregate(zero(), merge));
    }

    /// <summary>
    /// Returns up to <paramref name="count"/> records from the start. It computes more partitions
    /// only while records are missing, and each job takes four times as many as the last.
    /// </summary>
    public T[] Take(int count)
    {
        if (count < 0) throw new SparkException($"Take cannot give {count} records.");

        var result = new List<T>();
        var scannedPartitions = 0;
        for (var batchSize = 1; result.Count < count && scannedPartitions < Partitions; batchSize *= 4)
        {
            var missingCount = count - result.Count;
            var batch = Enumerable.Range(scannedPartitions, Math.Min(batchSize, Partitions - scannedPartitions));
            var parts = Context.RunJob("take", this, batch, (records, _) => records.Take(missingCount).ToArray());
            foreach (var records in parts) result.AddRange(records.Take(count - result.Count));
            scannedPartitions += batchSize;
        }

        return [.. result];
    }

    /// <summary>The first record.</summary>
    /// <exception cref="SparkException">There is none.</exception>
    public T First() =>
        Take(1) is [var first] ? first : throw new SparkException($"{Label} has no records, so there is no first one.");

    /// <summary>
    /// Writes one line of text per record, to files <c>part-00000</c> and so on in a new folder.
    /// The folder appears only when it is complete.
    /// </summary>
    /// <remarks>
    /// Collections, records and classes are written as JSON, so a group looks like <c>(a, [1,2])</c>.
    /// To choose another format, map the records to strings first, or give them a <c>ToString</c>.
    /// </remarks>
    /// <exception cref="SparkException">
    /// The folder already exists or cannot be written, or a record holds something other than data.
    /// </exception>
    public void SaveAsTextFile(string folder)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        Real.TextOutput.Save(this, folder);
    }

    internal IReadOnlyList<TResult> RunOnAllPartitions<TResult>(
        string action, Func<IEnumerable<T>, OperationScope, TResult> body) =>
        Context.RunJob(action, this, Enumerable.Range(0, Partitions), body);

    private static (bool HasValue, T Value) ReducePartition(IEnumerable<T> records, Func<T, T, T> reduce)
    {
        var hasValue = false;
        var sum = default(T)!;
        foreach (var record in records)
        {
            sum = hasValue ? reduce(sum, record) : record;
            hasValue = true;
        }

        return (hasValue, sum);
    }

    /// <summary>Merges the partitions' results in the program, and explains a failure.</summary>
    private TResult MergeResults<TResult>(string action, Func<TResult> merge)
    {
        try
        {
            return merge();
        }
        catch (Exception e) when (e is not (SparkException or OutOfMemoryException))
        {
            var reason = SparkException.Describe(e);
            throw new SparkException(
                $"The function of {action} (on {Label}) failed on the results of partitions: {reason}.", e);
        }
    }
}
