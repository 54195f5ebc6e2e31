using Workbook.Sim;
using Workbook.Spark.Lineage;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark;

/// <content>Table 2's transformations of records of any type; those of pairs are in
/// <see cref="PairRdd"/>.</content>
public abstract partial class Rdd<T>
{
    /// <summary>Turns each record into one new record.</summary>
    public Rdd<TResult> Map<TResult>(Func<T, TResult> map) => Map("map", map);

    /// <summary>Keeps the records that pass a test.</summary>
    public Rdd<T> Filter(Func<T, bool> predicate)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        return MapPartitions("filter", (records, _) => records.Where(predicate), keepsPartitioner: true);
    }

    /// <summary>Turns each record into any number of records.</summary>
    public Rdd<TResult> FlatMap<TResult>(Func<T, IEnumerable<TResult>> map)
    {
        ArgumentNullException.ThrowIfNull(map);
        return MapPartitions("flatMap", FlattenResults);

        IEnumerable<TResult> FlattenResults(IEnumerable<T> records, OperationScope scope)
        {
            foreach (var record in records)
            {
                var results = map(record) ?? throw OperationScope.CreateNullSequenceError();
                foreach (var result in results)
                {
                    // Later operations run during the yield. After it, this one is running again.
                    using (scope.Suspend()) yield return result;
                }
            }
        }
    }

    /// <summary>
    /// Turns each record into any number of records, handed over one by one: <c>FlatMap&lt;(string,
    /// int)&gt;((line, emit) => …)</c>.
    /// </summary>
    /// <exception cref="SparkException">The function is <c>async</c>.</exception>
    public Rdd<TResult> FlatMap<TResult>(Action<T, Action<TResult>> map)
    {
        ArgumentNullException.ThrowIfNull(map);
        if (Simulation.IsAsync(map))
            throw new SparkException(
                "The function of FlatMap cannot be async, because whatever it emits after an await would be lost: "
                + "remove async, and wait for each task with .GetAwaiter().GetResult().");

        return MapPartitions("flatMap", (records, _) => EmitResults(records));

        IEnumerable<TResult> EmitResults(IEnumerable<T> records)
        {
            var results = new List<TResult>();
            Action<TResult> emit = results.Add;
            foreach (var record in records)
            {
                results.Clear();
                map(record, emit);
                foreach (var result in results) yield return result;
            }
        }
    }

    /// <summary>
    /// Concatenates two datasets and keeps duplicates. This dataset's partitions come first.
    /// </summary>
    public Rdd<T> Union(Rdd<T> other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new UnionRdd<T>([this, other]);
    }

    /// <summary>
    /// Removes duplicates. A shuffle brings equal records together.
    /// </summary>
    /// <param name="partitions">The number of partitions. The default is this dataset's.</param>
    public Rdd<T> Distinct(int? partitions = null)
    {
        // Each record becomes a key. The value means nothing.
        var pairs = Map("distinct", record => (Key: record, Value: false));
        return pairs.ReduceByKey((first, _) => first, partitions).Keys();
    }

    /// <summary>Draws a random sample. Each record is chosen independently.</summary>
    /// <param name="fraction">The probability of each record, from 0 to 1.</param>
    /// <param name="seed">
    /// The same seed draws the same records, even when a lost partition is computed again (§2.1).
    /// </param>
    public Rdd<T> Sample(double fraction, ulong seed)
    {
        if (!(fraction >= 0 && fraction <= 1))
            throw new SparkException($"The fraction must be between 0 and 1; it is {fraction}.");
        return MapPartitions("sample", DrawSample, keepsPartitioner: true);

        IEnumerable<T> DrawSample(IEnumerable<T> records, OperationScope scope)
        {
            var random = new Rng(seed).Fork($"partition {scope.Partition}");
            return records.Where(_ => random.NextDouble() < fraction);
        }
    }

    /// <summary>All pairs of a record of this dataset and a record of the other one.</summary>
    public Rdd<(T Left, TOther Right)> Cartesian<TOther>(Rdd<TOther> other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new CartesianRdd<T, TOther>(this, other);
    }

    internal Rdd<TResult> Map<TResult>(string operation, Func<T, TResult> map, bool keepsPartitioner = false)
    {
        ArgumentNullException.ThrowIfNull(map);
        return MapPartitions(operation, (records, _) => records.Select(map), keepsPartitioner);
    }

    /// <summary>A map whose function neither changes nor keeps a record.</summary>
    internal Rdd<TResult> MapWithoutCopying<TResult>(Func<T, TResult> map) =>
        new NarrowRdd<T, TResult>(this, "map", (records, _) => records.Select(map), keepsPartitioner: false)
        {
            OnlyReads = true,
        };

    internal Rdd<TResult> MapPartitions<TResult>(
        string operation, Func<IEnumerable<T>, OperationScope, IEnumerable<TResult>> transform,
        bool keepsPartitioner = false) =>
        new NarrowRdd<T, TResult>(this, operation, transform, keepsPartitioner);
}
