using System.Diagnostics;

namespace Workbook.Check;

/// <summary>
/// The checker's only use of real time and real cores. Verdicts do not depend on them, unless a
/// search reaches its time limit.
/// </summary>
internal sealed class SearchClock(TimeSpan limit)
{
    /// <summary>
    /// With fewer operations in all, starting threads takes longer than the searches.
    /// </summary>
    private const int MinOperationsForThreads = 4_000;

    private readonly long _start = Stopwatch.GetTimestamp();
    private volatile int _lastNeededPartition = int.MaxValue;

    /// <summary>The time that is left; negative once it is over.</summary>
    public TimeSpan Remaining => limit - Stopwatch.GetElapsedTime(_start);

    /// <summary>Whether the time is over.</summary>
    /// <exception cref="OperationCanceledException">The cell was interrupted.</exception>
    public bool HasEnded()
    {
        LongWork.ThrowIfInterrupted();
        return Stopwatch.GetElapsedTime(_start) >= limit;
    }

    /// <summary>A search can't know how much work is left, so it shows its time.</summary>
    public string DescribeProgress() => $"searching for an order, {Stopwatch.GetElapsedTime(_start).TotalSeconds:N0} s";

    /// <summary>Whether an earlier partition has already decided the verdict.</summary>
    public bool CanSkip(int partition) => partition > _lastNeededPartition;

    /// <summary>Notes that the partitions after this one need no search any more.</summary>
    public void SkipAfter(int partition)
    {
        // This loop is an atomic minimum.
        var expected = _lastNeededPartition;
        while (partition < expected)
        {
            var actual = Interlocked.CompareExchange(ref _lastNeededPartition, partition, expected);
            if (actual == expected) return;
            expected = actual;
        }
    }

    /// <summary>Searches the partitions in turn, or in parallel if that pays.</summary>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="operations">The total number of operations.</param>
    /// <param name="workers">The maximum number of cores.</param>
    /// <param name="search">
    /// Searches one partition. It gets the partition's index and the number of cores in use.
    /// </param>
    public void SearchPartitions(int partitions, long operations, int? workers, Action<int, int> search)
    {
        var cores = Math.Min(partitions, Math.Max(1, workers ?? Environment.ProcessorCount));
        if (cores <= 1 || operations < MinOperationsForThreads)
        {
            for (var partition = 0; partition < partitions && !CanSkip(partition); partition++) search(partition, 1);
            return;
        }

        var lastClaimedPartition = -1;
        Parallel.For(0, cores, new ParallelOptions { MaxDegreeOfParallelism = cores }, _ =>
        {
            while (true)
            {
                var partition = Interlocked.Increment(ref lastClaimedPartition);
                if (partition >= partitions) return;
                if (!CanSkip(partition)) search(partition, cores);
            }
        });
    }
}
