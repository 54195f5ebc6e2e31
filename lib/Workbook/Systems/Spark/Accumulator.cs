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

    /// <summary>Counts the additions that one operation of a successful task has made.</summary>
    /// <param name="isComplete">Whether the operation has seen its whole partition.</param>
    internal abstract void Commit(OperationScope scope, object update, bool isComplete);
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

    /// <summary>
    /// Starts a sum from its first amount. If adding changes a sum in place, this makes a separate
    /// object, so that the caller's amount is not changed.
    /// </summary>
    private readonly Func<T, T> _beginSum;

    /// <summary>If false, a partition that is computed again adds its amounts again.</summary>
    private readonly bool _countsOnce;

    /// <summary>
    /// One sum per operation and partition. Progress tells which of two runs has read more of the
    /// partition: it is the number of additions, or long.MaxValue if the run has read all of it.
    /// </summary>
    private readonly SortedDictionary<(ScopeKind Kind, int Number, int Partition), (T Sum, long Progress)>
        _sumByScope = [];

    /// <summary>The initial value, plus the amounts that were added outside tasks.</summary>
    private T _driverSum;

    internal Accumulator(T zero, Func<T, T, T> add, Func<T, T> beginSum, bool countsOnce)
    {
        _driverSum = zero;
        _add = add;
        _beginSum = beginSum;
        _countsOnce = countsOnce;
    }

    /// <summary>The sum so far.</summary>
    /// <exception cref="SparkException">
    /// A task reads the value. A task sees only its own partition, so it cannot know the sum.
    /// </exception>
    public T Value
    {
        get
        {
            if (TaskContext.IsInsideTask)
                throw new SparkException(
                    "An accumulator cannot be read inside a transformation, where others add to it: read it in the program, after an action.");

            lock (_lock)
            {
                var total = _beginSum(_driverSum);
                foreach (var (sum, _) in _sumByScope.Values) total = _add(total, sum);
                return total;
            }
        }
    }

    /// <summary>Adds an amount to the sum.</summary>
    public void Add(T amount)
    {
        if (TaskContext.Current is not { } task)
        {
            lock (_lock) _driverSum = _add(_driverSum, amount);
        }
        else if (task.GetUpdate<TaskUpdate>(this) is { } update)
        {
            update.Value = _add(update.Value, amount);
            update.Additions++;
        }
        else
        {
            task.SetUpdate(this, new TaskUpdate(_beginSum(amount)));
        }
    }

    internal override void Commit(OperationScope scope, object update, bool isComplete)
    {
        var sum = ((TaskUpdate)update).Value;
        var progress = isComplete ? long.MaxValue : ((TaskUpdate)update).Additions;
        lock (_lock)
        {
            if (!_sumByScope.TryGetValue(scope.Key, out var previous)) _sumByScope[scope.Key] = (sum, progress);
            else if (!_countsOnce) _sumByScope[scope.Key] = (_add(previous.Sum, sum), progress);
            else if (progress > previous.Progress) _sumByScope[scope.Key] = (sum, progress);
        }
    }

    private sealed class TaskUpdate(T value)
    {
        public T Value { get; set; } = value;

        public long Additions { get; set; } = 1;
    }
}
