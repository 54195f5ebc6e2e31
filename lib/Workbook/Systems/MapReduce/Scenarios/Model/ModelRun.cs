using System.Globalization;
using Workbook.Draw;
using Workbook.MapReduce.Cluster;
using Workbook.Sim;

namespace Workbook.MapReduce.Model;

/// <summary>Bytes moved, second by second of virtual time.</summary>
public sealed class ByteRate
{
    private const double MinTransferSeconds = 1e-6;

    private readonly List<double> _bytesBySecond = [];

    /// <summary>
    /// The mean rate over each span of the given number of seconds, in MB/s (10⁶ bytes). Each pair
    /// is (middle of the span in seconds, rate).
    /// </summary>
    public IEnumerable<(double Seconds, double MegabytesPerSecond)> AverageOver(int span) =>
        _bytesBySecond.Chunk(span).Select((rates, index) =>
        {
            var middle = index * span + rates.Length / 2.0;
            return (middle, rates.Average() / 1e6);
        });

    /// <summary>Spreads the bytes of one transfer evenly over its time.</summary>
    internal void Add(Instant from, Instant to, double bytes)
    {
        var start = from.SinceStart.TotalSeconds;
        var end = Math.Max(to.SinceStart.TotalSeconds, start + MinTransferSeconds);
        for (var second = (int)start; second < end; second++)
        {
            while (_bytesBySecond.Count <= second) _bytesBySecond.Add(0);
            var overlap = Math.Min(end, second + 1) - Math.Max(start, second);
            var share = overlap / (end - start);
            _bytesBySecond[second] += bytes * share;
        }
    }
}

/// <summary>The bytes that moved during a run.</summary>
public sealed class ByteCounters
{
    /// <summary>Input read by map tasks: the top graphs of Figure 3.</summary>
    public ByteRate Input { get; } = new();

    /// <summary>Intermediate data sent from maps to reduces: the middle graphs.</summary>
    public ByteRate Shuffle { get; } = new();

    /// <summary>Output written by reduce tasks, without extra copies: the bottom graphs.</summary>
    public ByteRate Output { get; } = new();

    /// <summary>
    /// Bytes that crossed the network: non-local input, the shuffle, and extra copies of the
    /// output.
    /// </summary>
    public double Network { get; internal set; }
}

/// <summary>A workload's run on a modeled cluster.</summary>
/// <param name="Workload">The job that ran.</param>
/// <param name="Elapsed">Virtual time until the last reduce had finished.</param>
/// <param name="Attempts">Every execution of a task: the bars of the Gantt chart.</param>
/// <param name="Bytes">The bytes that moved, second by second.</param>
[TypeFormatterSource]
public sealed record ModelRun(
    ClusterModel Cluster, Workload Workload, TimeSpan Elapsed, IReadOnlyList<TaskAttempt> Attempts, ByteCounters Bytes)
    : IDisplay
{
    /// <summary>The time at which the last map task finished.</summary>
    public TimeSpan MapsDone => Attempts
        .Where(attempt => attempt is { Kind: TaskKind.Map, Outcome: AttemptOutcome.Completed })
        .Max(attempt => attempt.End!.Value.SinceStart);

    /// <summary>The share of task executions that were backups.</summary>
    public double BackupShare => Attempts.Count(attempt => attempt.IsBackup) / (double)Attempts.Count;

    /// <summary>The fraction of map executions whose input was on the machine's own disk.</summary>
    public double LocalShare
    {
        get
        {
            var maps = Attempts.Where(attempt => attempt.Kind == TaskKind.Map).ToList();
            return maps.Count(attempt => attempt.IsLocal) / (double)maps.Count;
        }
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Workload.Name}: {Elapsed.TotalSeconds:0} s on {Cluster.Machines:N0} machines, {LocalShare:P0} of the maps local, {BackupShare:P1} backups");
}
