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
        var parts = OfAll("collect", (records, _) => records.ToArray());
        var count = parts.Sum(part => (long)part.Length);
        if (count > Array.MaxLength)
            throw new SparkException(
                $"{Label} has {count:N0} records, more than an array can have: use Take, or SaveAsTextFile.");
        var all = new T[count];
        var at = 0;
        foreach (var part in parts)
        {
            part.CopyTo(all, at);
            at += part.Length;
        }

        return all;
    }

    /// <summary>Counts the records.</summary>
    public long Count() => OfAll("count", (records, _) => records.LongCount()).Sum();

    /// <summary>Combines all records with a function that is associative and commutative.</summary>
    /// <remarks>The function must not change its arguments, because they may be records.</remarks>
    /// <exception cref="SparkException">There are no records.</exception>
    public T Reduce(Func<T, T, T> reduce)
    {
        ArgumentNullException.ThrowIfNull(reduce);
        var sums = OfAll("reduce", (records, _) => Reduced(records, reduce)).Where(sum => sum.Any).ToList();
        if (sums.Count == 0)
            throw new SparkException(
                $"Reduce on {Label} found no records: use Aggregate, which begins with a value of yours.");
        return Merged("reduce", () => sums.Select(sum => sum.Value).Aggregate(reduce));
    }

    /// <summary>Combines all records into a value of another type.</summary>
    /// <param name="zero">
    /// Makes a new start value for each partition's sum, and for the final merge.
    /// </param>
    /// <param name="add">Adds a record to a sum. It may change the sum, not the record.</param>
    /// <param name="merge">Merges the sums of two partitions. It may change the first.</param>
    public TSum Aggregate<TSum>(Func<TSum> zero, Func<TSum, T, TSum> add, Func<TSum, TSum, TSum> merge)
    {
        ArgumentNullException.ThrowIfNull(zero);
        ArgumentNullException.ThrowIfNull(add);
        ArgumentNullException.ThrowIfNull(merge);
        var sums = OfAll("aggregate", (records, _) => records.Aggregate(zero(), add));
        return Merged("aggregate", () => sums.Aggregate(zero(), merge));
    }

    /// <summary>
    /// Returns up to <paramref name="count"/> records from the start. It computes more partitions
    /// only while records are missing.
    /// </summary>
    public T[] Take(int count)
    {
        if (count < 0) throw new SparkException($"Take cannot give {count} records.");
        var taken = new List<T>();
        var tried = 0;
        for (var next = 1; taken.Count < count && tried < Partitions; next *= 4)
        {
            var missing = count - taken.Count;
            var some = Enumerable.Range(tried, Math.Min(next, Partitions - tried));
            var found = Context.Run("take", this, some, (records, _) => records.Take(missing).ToArray());
            foreach (var records in found) taken.AddRange(records.Take(count - taken.Count));
            tried += next;
        }

        return [.. taken];
    }

    /// <summary>The first record.</summary>
    /// <exception cref="SparkException">There is none.</exception>
    public T First() =>
        Take(1) is [var first] ? first : throw new SparkException($"{Label} has no records, so there is no first one.");

    /// <summary>
    /// Writes one line of text per record, to files <c>part-00000</c> and so on in a new folder.
    /// The folder appears only when it is complete.
    /// </summary>
    /// <exception cref="SparkException">
    /// The folder already exists, or cannot be written.
    /// </exception>
    public void SaveAsTextFile(string folder)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        Real.TextOutput.Save(this, folder);
    }

    internal IReadOnlyList<TResult> OfAll<TResult>(string action, Func<IEnumerable<T>, OperationScope, TResult> body) =>
        Context.Run(action, this, Enumerable.Range(0, Partitions), body);

    private static (bool Any, T Value) Reduced(IEnumerable<T> records, Func<T, T, T> reduce) => records.Aggregate(
        (Any: false, Value: default(T)!), (sum, record) => (true, sum.Any ? reduce(sum.Value, record) : record));

    /// <summary>Merges the partitions' results in the program, and explains a failure.</summary>
    private TResult Merged<TResult>(string action, Func<TResult> merge)
    {
        try
        {
            return merge();
        }
        catch (Exception e) when (e is not SparkException)
        {
            throw new SparkException(
                $"The function of {action} (on {Label}) failed on the results of partitions: {SparkException.Of(e)}.",
                e);
        }
    }
}
