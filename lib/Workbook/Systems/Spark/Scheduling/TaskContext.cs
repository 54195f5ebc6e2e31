using System.Globalization;
using Workbook.Spark.Shuffle;
using Workbook.Spark.Storage;

namespace Workbook.Spark.Scheduling;

/// <summary>
/// One running attempt at a task: its machine, its metrics and its accumulator updates.
/// </summary>
internal sealed class TaskContext(IExecutor executor, CancellationToken cancel)
{
    [ThreadStatic]
    private static TaskContext? s_current;

    private static readonly AsyncLocal<bool> IsInTaskFlow = new();

    private readonly List<OperationScope> _scopes = [];
    private readonly HashSet<OperationScope> _endedScopes = [];
    private readonly Dictionary<(Accumulator Accumulator, OperationScope Scope), object> _updates = [];

    /// <summary>
    /// The task that this thread is running. Null outside tasks, where actions may be called.
    /// </summary>
    public static TaskContext? Current => s_current;

    /// <summary>
    /// Whether this code belongs to a task, even on a thread or continuation that the task started.
    /// </summary>
    public static bool IsInsideTask => IsInTaskFlow.Value;

    public IExecutor Executor => executor;

    public CancellationToken Cancel => cancel;

    public TaskMetrics Metrics { get; } = new();

    /// <summary>The scope whose function is running.</summary>
    public OperationScope RunningScope { get; set; } = null!;

    /// <summary>Creates the scope that computes a partition of a dataset.</summary>
    public OperationScope CreateScope(Rdd rdd, int partition)
    {
        var scope = new OperationScope(ScopeKind.Dataset, rdd.Id, rdd.Operation, rdd, partition, this);
        _scopes.Add(scope);
        return scope;
    }

    /// <summary>
    /// Creates and starts the scope of a shuffle or an action, which consumes a partition.
    /// </summary>
    public OperationScope BeginScope(ScopeKind kind, int number, string operation, Rdd rdd, int partition)
    {
        var scope = new OperationScope(kind, number, operation, rdd, partition, this);
        scope.Begin();
        return scope;
    }

    public void EndScope(OperationScope scope) => _endedScopes.Add(scope);

    /// <summary>
    /// Runs the task on this thread in the invariant culture, so that results are the same in every
    /// country.
    /// </summary>
    public TResult Run<TResult>(Func<TaskContext, TResult> work)
    {
        var previousTask = s_current;
        var wasInside = IsInTaskFlow.Value;
        var previousCulture = CultureInfo.CurrentCulture;

        s_current = this;
        IsInTaskFlow.Value = true;
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        try
        {
            var result = work(this);
            Metrics.Records = _scopes.Sum(scope => scope.RecordCount);
            return result;
        }
        catch (Exception e) when (RunningScope is { } scope && scope.IsUserError(e))
        {
            throw scope.CreateFunctionError(e);
        }
        finally
        {
            s_current = previousTask;
            IsInTaskFlow.Value = wasInside;
            CultureInfo.CurrentCulture = previousCulture;
        }
    }

    /// <summary>The extra time that the functions declare for the simulated cluster.</summary>
    public TimeSpan SumDeclaredCosts() =>
        _scopes.Aggregate(TimeSpan.Zero, (sum, scope) => sum + (scope.RecordCount * scope.Rdd.TimePerRecord));

    /// <summary>The running function's updates to an accumulator so far.</summary>
    public T? GetUpdate<T>(Accumulator accumulator)
        where T : class => _updates.GetValueOrDefault((accumulator, RunningScope)) as T;

    public void SetUpdate(Accumulator accumulator, object sum) => _updates[(accumulator, RunningScope)] = sum;

    /// <summary>Commits the accumulator updates after the task has succeeded.</summary>
    public void CommitUpdates()
    {
        foreach (var ((accumulator, scope), sum) in _updates)
            accumulator.Commit(scope, sum, isComplete: _endedScopes.Contains(scope));
    }
}

/// <summary>
/// A task's access to the data on its machine, which is this one or a simulated worker.
/// </summary>
internal interface IExecutor
{
    /// <summary>
    /// The outputs of a shuffle's map tasks, in the order of the parent's partitions.
    /// </summary>
    /// <exception cref="FetchFailedException">An output is missing.</exception>
    IReadOnlyList<MapOutput> FetchMapOutputs(WideDependency shuffle, int partition);

    /// <summary>A kept partition. Null if it was never kept, or was evicted.</summary>
    Block? FindCachedBlock(Rdd rdd, int partition);

    /// <summary>Keeps a partition as the dataset's storage level says, if there is room.</summary>
    void CacheBlock(Rdd rdd, int partition, Block block);

    /// <summary>A partition from the checkpoint.</summary>
    Block ReadCheckpoint(Rdd rdd, int partition);

    bool HasCheckpoint(Rdd rdd, int partition);

    /// <summary>Writes a partition to stable storage.</summary>
    void WriteCheckpoint(Rdd rdd, int partition, Block block);
}

/// <summary>
/// A task needs a shuffle block that is missing. The block's map task must run (again) first.
/// </summary>
internal sealed class FetchFailedException(WideDependency shuffle, int map)
    : Exception($"Block {map} of shuffle {shuffle.Shuffle} is not there.");
