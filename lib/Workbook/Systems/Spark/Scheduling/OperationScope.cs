namespace Workbook.Spark.Scheduling;

/// <summary>The kind of work that a scope does.</summary>
internal enum ScopeKind
{
    /// <summary>A partition of a dataset is computed.</summary>
    Dataset,

    /// <summary>A partition's records are placed, and perhaps combined, before a shuffle.</summary>
    Shuffle,

    /// <summary>An action looks at a partition's records.</summary>
    Action,
}

/// <summary>
/// One operation's functions at work on one partition. A scope counts their records and explains
/// their failures. Accumulator updates are attributed to the scope that is running.
/// </summary>
/// <param name="kind">The kind of work.</param>
/// <param name="number">The number of the dataset, shuffle or job.</param>
/// <param name="operation">
/// The operation's name: <c>map</c>, <c>reduceByKey</c>, <c>collect</c>.
/// </param>
/// <param name="rdd">
/// The dataset being computed, or the one that a shuffle or an action reads.
/// </param>
/// <param name="partition">The dataset's partition.</param>
/// <param name="task">The task they run in.</param>
internal sealed class OperationScope(
    ScopeKind kind, int number, string operation, Rdd rdd, int partition, TaskContext task)
{
    private const int MaxQuoteLength = 80;

    /// <summary>Returns the record that is being processed. Null if there is none.</summary>
    private Func<object?>? _getCurrentRecord;

    public Rdd Rdd => rdd;

    public int Partition => partition;

    /// <summary>Identifies the scope. Accumulators add up in the order of these keys.</summary>
    public (ScopeKind Kind, int Number, int Partition) Key => (kind, number, partition);

    /// <summary>The number of records so far, including the one that is being processed.</summary>
    public long RecordCount { get; private set; }

    private string Description =>
        kind == ScopeKind.Dataset ? $"{operation} ({rdd.Label})" : $"{operation} (on {rdd.Label})";

    /// <summary>The error for a function that returns null instead of a sequence.</summary>
    public static InvalidOperationException CreateNullSequenceError() =>
        new("it gave null instead of a sequence; for no records give an empty one, []");

    /// <summary>Marks this scope as running, and stops the task if it was canceled.</summary>
    public void Begin()
    {
        task.RunningScope = this;
        task.Cancel.ThrowIfCancellationRequested();
    }

    /// <summary>
    /// Passes the input records to the operation, and counts them. Fetching a record runs the
    /// earlier operations, so this scope marks itself as running again after each fetch.
    /// </summary>
    public IEnumerable<T> Consume<T>(IEnumerable<T> input)
    {
        var currentRecord = default(T);
        foreach (var record in input)
        {
            currentRecord = record;
            _getCurrentRecord ??= () => currentRecord;
            RecordCount++;
            Begin();
            yield return record;
        }

        _getCurrentRecord = null;
        Begin();
        End();
    }

    /// <summary>
    /// For a <c>using</c> around a <c>yield</c>. Later operations run during the yield. Disposing
    /// the result marks this scope as running again, because the program's iterator goes on then:
    /// with its next step, or with its <c>finally</c> blocks if the consumer has stopped early.
    /// </summary>
    public Resumption Suspend()
    {
        task.Cancel.ThrowIfCancellationRequested();
        return new(task, this);
    }

    /// <summary>Hands on the records of a source.</summary>
    public IEnumerable<T> Produce<T>(Func<IEnumerable<T>> source)
    {
        Begin();
        var records = source() ?? throw CreateNullSequenceError();
        foreach (var record in records)
        {
            RecordCount++;
            using (Suspend()) yield return record;
        }

        End();
    }

    /// <summary>
    /// Marks the end of the partition, so this scope's accumulator updates are complete.
    /// </summary>
    public void End() => task.EndScope(this);

    /// <summary>Says where a function has failed, and on which record if there is one.</summary>
    public SparkException CreateFunctionError(Exception exception)
    {
        var place = _getCurrentRecord is null
            ? $"in partition {partition}"
            : $"at {DescribePlace(RecordCount - 1)}, {QuoteRecord(_getCurrentRecord())}";
        return new($"The function of {Description} failed {place}: {SparkException.Describe(exception)}.", exception)
        {
            Partition = partition,
            Record = _getCurrentRecord is null ? null : RecordCount - 1,
        };
    }

    /// <summary>Says which record's key has no partition.</summary>
    public SparkException CreatePartitioningError(object? record, Exception exception)
    {
        var reason = exception is ArgumentNullException
            ? "its key is null; filter such records out, or give them a key"
            : SparkException.Describe(exception);
        var place = DescribePlace(RecordCount - 1);
        return new($"{Description} has no place for {place}, {QuoteRecord(record)}: {reason}.", exception)
        {
            Partition = partition,
            Record = RecordCount - 1,
        };
    }

    /// <summary>
    /// Whether the program's function threw the exception. Spark's own errors and cancellations
    /// need no explanation, and short memory is not the fault of one record.
    /// </summary>
    public bool IsUserError(Exception exception) => exception switch
    {
        SparkException or FetchFailedException or OutOfMemoryException => false,
        OperationCanceledException => !task.Cancel.IsCancellationRequested,
        _ => true,
    };

    private string DescribePlace(long record)
    {
        var place = $"record {record} of partition {partition}";
        return FindOrigin(record) is { } origin ? $"{origin} ({place})" : place;
    }

    /// <summary>The file and line of an input record, if it comes straight from a file.</summary>
    private string? FindOrigin(long record)
    {
        if (kind != ScopeKind.Dataset) return rdd.DescribeOrigin(partition, record);
        if (rdd.Dependencies is not [NarrowDependency dependency]) return null;
        if (dependency.ParentsOf(partition) is not [var parentPartition]) return null;
        return dependency.Parent.DescribeOrigin(parentPartition, record);
    }

    private static string QuoteRecord(object? record)
    {
        string text;
        try
        {
            text = $"{record ?? "null"}".ReplaceLineEndings("⏎");
        }
        catch (Exception e)
        {
            text = $"whose ToString throws {e.GetType().Name}";
        }

        return text.Length > MaxQuoteLength ? $"'{text[..MaxQuoteLength]}…'" : $"'{text}'";
    }

    /// <summary>Makes a scope the running one again when it is disposed.</summary>
    internal readonly struct Resumption(TaskContext task, OperationScope scope) : IDisposable
    {
        public void Dispose() => task.RunningScope = scope;
    }
}
