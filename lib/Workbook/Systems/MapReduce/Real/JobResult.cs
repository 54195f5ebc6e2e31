using Workbook.Draw;

namespace Workbook.MapReduce;

/// <summary>Map or reduce.</summary>
public enum TaskKind
{
    /// <summary>A map task.</summary>
    Map,

    /// <summary>A reduce task.</summary>
    Reduce,
}

/// <summary>The time and worker of one task: a bar of the job's Gantt chart.</summary>
/// <param name="Kind">Map or reduce.</param>
/// <param name="Number">Its number, from 0.</param>
/// <param name="Worker">The number of the worker that ran it, from 0.</param>
/// <param name="Start">Its start, measured from the start of the job.</param>
/// <param name="End">Its end, measured from the start of the job.</param>
/// <param name="Counters">Its input and output.</param>
public sealed record TaskTiming(
    TaskKind Kind, int Number, int Worker, TimeSpan Start, TimeSpan End, TaskCounters Counters);

/// <summary>The result of running a job on this machine.</summary>
/// <param name="Folder">The output folder.</param>
/// <param name="Files">The output files in it, <c>mr-out-0</c> to <c>mr-out-(R−1)</c>.</param>
/// <param name="Tasks">Every task, in the order in which they began.</param>
/// <param name="Workers">The number of workers.</param>
/// <param name="Elapsed">Real time from the call to the output being in place.</param>
[TypeFormatterSource]
public record JobResult(
    string Folder, IReadOnlyList<string> Files, IReadOnlyList<TaskTiming> Tasks, int Workers, TimeSpan Elapsed)
    : IDisplay
{
    /// <summary>The total input and output of the map tasks.</summary>
    public TaskCounters Maps => SumCounters(TaskKind.Map);

    /// <summary>The total input and output of the reduce tasks.</summary>
    public TaskCounters Reduces => SumCounters(TaskKind.Reduce);

    /// <summary>Megabytes (10⁶ bytes) of input per second of the whole job.</summary>
    public double MegabytesPerSecond => Maps.BytesIn / 1e6 / Elapsed.TotalSeconds;

    /// <summary>A temporary folder with the output as bytes, one file per reduce task.</summary>
    internal string PairsFolder { get; init; } = "";

    /// <summary>All output lines, file by file, read on demand.</summary>
    public IEnumerable<string> Lines() => Files.SelectMany(file => File.ReadLines(file));

    /// <summary>
    /// A sentence that describes the first difference from the sequential program's output; null if
    /// there is none.
    /// </summary>
    public string? DifferenceFrom(SequentialResult oracle) =>
        oracle.DifferenceFrom([.. Files.Select(File.ReadAllBytes)]);

    /// <inheritdoc/>
    public virtual MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <inheritdoc/>
    public sealed override string ToString()
    {
        var maps = Tasks.Count(task => task.Kind == TaskKind.Map);
        return $"""
            {Files.Count} output files in {Folder}
            {maps} map tasks: {Maps.BytesIn:N0} bytes, {Maps.RecordsIn:N0} lines in; {Maps.RecordsOut:N0} pairs, {Maps.BytesOut:N0} bytes out
            {Files.Count} reduce tasks: {Reduces.RecordsIn:N0} values of {Reduces.Keys:N0} keys in; {Reduces.RecordsOut:N0} lines, {Reduces.BytesOut:N0} bytes out
            {Elapsed.TotalSeconds:0.00} s on {Words.Count(Workers, "core")}, {MegabytesPerSecond:0} MB/s
            """;
    }

    private TaskCounters SumCounters(TaskKind kind) =>
        Tasks.Where(task => task.Kind == kind).Aggregate(TaskCounters.Zero, (sum, task) => sum + task.Counters);
}
