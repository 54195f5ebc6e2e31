using Workbook.Spark.Scheduling;

namespace Workbook.Spark;

/// <summary>
/// The part of <see cref="Accumulator{T}"/> that does not depend on the value's type.
/// </summary>
public abstract class Accumulator
{
    private protected Accumulator()
    {
    }

    internal abstract void Commit(OperationScope scope, object told, bool isWhole);
}

/// <summary>
/// A shared variable that tasks may only add to, and only the program may read (§2.2.2 of the first
/// Spark paper, HotCloud 2010).
/// </summary>
/// <remarks>
/// A function's additions count once per partition, even if the partition is computed again after a
/// failure or an eviction. If an action reads only part of a partition (<c>Take</c>), the longest
/// part that was read counts. The sum is taken in the order of datasets and partitions, so it
/// is the same bit for bit with any number of threads. Today's Spark promises this for actions
/// only.
/// </remarks>
public sealed class Accumulator<T> : Accumulator
{
    private readonly Lock _lock = new();
    private readonly Func<T, T, T> _add;
    private readonly Func<T, T> _beginSum;
    private readonly bool _countsOnce;
    private readonly SortedDictionary<(Work, int, int), (T Sum, long Extent)> _counted = [];
    private T _start;

    internal Accumulator(T zero, Func<T, T, T> add, Func<T, T> beginSum, bool countsOnce) =>
        (_start, _add, _beginSum, _countsOnce) = (zero, add, beginSum, countsOnce);

    /// <summary>The sum so far.</summary>
    /// <exception cref="SparkException">
    /// A task reads the value. A task sees only its own partition, so it cannot know the sum.
    /// </exception>
    public T Value
    {
        get
        {
            if (TaskContext.IsInside)
                throw new SparkException(
                    "An accumulator cannot be read inside a transformation, where others add to it: read it in the program, after an action.");
            lock (_lock) return _counted.Values.Aggregate(_beginSum(_start), (sum, each) => _add(sum, each.Sum));
        }
    }

    /// <summary>Adds an amount to the sum.</summary>
    public void Add(T amount)
    {
        if (TaskContext.Current is { } task)
        {
            var told = task.Told<Sum>(this);
            if (told is null) task.Tell(this, new Sum(_beginSum(amount)));
            else (told.Value, told.Additions) = (_add(told.Value, amount), told.Additions + 1);
            return;
        }

        lock (_lock) _start = _add(_start, amount);
    }

    internal override void Commit(OperationScope scope, object told, bool isWhole)
    {
        var (sum, extent) = (((Sum)told).Value, isWhole ? long.MaxValue : ((Sum)told).Additions);
        lock (_lock)
        {
            if (!_counted.TryGetValue(scope.Key, out var known)) _counted[scope.Key] = (sum, extent);
            else if (!_countsOnce) _counted[scope.Key] = (_add(known.Sum, sum), extent);
            else if (extent > known.Extent) _counted[scope.Key] = (sum, extent);
        }
    }

    private sealed class Sum(T value)
    {
        public T Value { get; set; } = value;

        public long Additions { get; set; } = 1;
    }
}
