using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Readers;

/// <summary>The kind of work that a site does.</summary>
internal enum Work
{
    /// <summary>A partition of a dataset is computed.</summary>
    Dataset,

    /// <summary>A partition's records are placed, and perhaps combined, before a shuffle.</summary>
    Shuffle,

    /// <summary>An action looks at a partition's records.</summary>
    Action,
}

/// <summary>
/// One operation's functions at work on one partition. A site counts their records and explains
/// their failures. Accumulator updates are attributed to the site that is running.
/// </summary>
/// <param name="work">The kind of work.</param>
/// <param name="number">The number of the dataset, shuffle or job.</param>
/// <param name="operation">
/// The operation's name: <c>map</c>, <c>reduceByKey</c>, <c>collect</c>.
/// </param>
/// <param name="rdd">
/// The dataset being computed, or the one that a shuffle or an action reads.
/// </param>
/// <param name="partition">The dataset's partition.</param>
/// <param name="task">The task they run in.</param>
internal sealed class Site(Work work, int number, string operation, Rdd rdd, int partition, TaskContext task)
{
    public Rdd Rdd => rdd;

    public int Partition => partition;

    /// <summary>Identifies the site. Accumulators add up in the order of these keys.</summary>
    public (Work Work, int Number, int Partition) Key => (work, number, partition);

    /// <summary>The number of records processed so far.</summary>
    public long Records { get; private set; }

    private string What => $"{operation} ({(work == Work.Dataset ? "" : "on ")}{rdd.Label})";

    /// <summary>Marks this site as the one that is running.</summary>
    public void Begin() => task.Running = this;

    /// <summary>Counts processed records, and stops the task if it was cancelled.</summary>
    public void Had(int records)
    {
        Records += records;
        task.Cancel.ThrowIfCancellationRequested();
    }

    /// <summary>
    /// Marks the end of the partition, so this site's accumulator updates are complete.
    /// </summary>
    public void End() => task.Ended(this);

    /// <summary>Says where a function has failed.</summary>
    /// <param name="at">The record's index in the batch, which is not yet counted.</param>
    /// <param name="record">The record.</param>
    /// <param name="exception">The exception that the function threw.</param>
    public SparkException Failed(int at, object? record, Exception exception) =>
        new(
            $"The function of {What} failed at {Place(Records + at)}, {Shown(record)}: {SparkException.Of(exception)}.",
            exception)
        {
            Partition = partition,
            Record = Records + at,
        };

    /// <summary>
    /// Explains the failure of a function that works on several records at a time.
    /// </summary>
    public SparkException Failed(Exception exception) =>
        new($"The function of {What} failed in partition {partition}: {SparkException.Of(exception)}.", exception)
        {
            Partition = partition,
        };

    /// <summary>Says which record's key has no partition.</summary>
    public SparkException Unplaced(int at, object? record, Exception exception)
    {
        var reason = exception is ArgumentNullException
            ? "its key is null; filter such records out, or give them a key"
            : SparkException.Of(exception);
        return new($"{What} has no place for {Place(Records + at)}, {Shown(record)}: {reason}.", exception)
        {
            Partition = partition,
            Record = Records + at,
        };
    }

    /// <summary>
    /// Whether the program's function threw the exception. Spark's own errors and cancellations
    /// need no explanation.
    /// </summary>
    public bool IsOfTheFunction(Exception exception) => exception switch
    {
        SparkException or FetchFailedException => false,
        OperationCanceledException => !task.Cancel.IsCancellationRequested,
        _ => true,
    };

    private string Place(long record)
    {
        var place = $"record {record} of partition {partition}";
        if (work != Work.Dataset) return rdd.PlaceOf(partition, record) is { } its ? $"{its} ({place})" : place;
        if (rdd.Dependencies is not [NarrowDependency narrow] || narrow.ParentsOf(partition) is not [var from])
            return place;
        return narrow.Parent.PlaceOf(from, record) is { } line ? $"{line} ({place})" : place;
    }

    private static string Shown(object? record)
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

        return text.Length > 80 ? $"'{text[..80]}…'" : $"'{text}'";
    }
}

/// <summary>
/// Marks a site as running after each read, so failures and accumulator updates until the next read
/// belong to it.
/// </summary>
internal sealed class AttendedReader<T>(Reader<T> source, Site site) : Reader<T>
{
    public override bool Read(out ReadOnlySpan<T> batch)
    {
        var isMore = source.Read(out batch);
        site.Begin();
        return isMore;
    }

    public override void Dispose() => source.Dispose();
}
