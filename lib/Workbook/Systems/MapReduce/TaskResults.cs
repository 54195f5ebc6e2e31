namespace Workbook.MapReduce;

/// <summary>The amounts that a task read and wrote (§4.9).</summary>
/// <param name="BytesIn">Bytes read: of the split, or of the segments.</param>
/// <param name="RecordsIn">Map: lines. Reduce: values.</param>
/// <param name="Keys">The number of distinct keys.</param>
/// <param name="RecordsOut">Map: pairs emitted, before combining. Reduce: lines written.</param>
/// <param name="BytesOut">Bytes written: the segments, or the output file.</param>
public sealed record TaskCounters(long BytesIn, long RecordsIn, long Keys, long RecordsOut, long BytesOut)
{
    /// <summary>All counters at zero.</summary>
    public static TaskCounters Zero { get; } = new(0, 0, 0, 0, 0);

    /// <summary>Adds the counters of two tasks.</summary>
    public static TaskCounters operator +(TaskCounters a, TaskCounters b) => new(
        a.BytesIn + b.BytesIn, a.RecordsIn + b.RecordsIn, a.Keys + b.Keys,
        a.RecordsOut + b.RecordsOut, a.BytesOut + b.BytesOut);
}

/// <summary>The output of a map task: one sorted segment for each reduce task.</summary>
/// <param name="Segments">Segment r is for reduce task r; it may be empty.</param>
/// <param name="Counters">The amounts read and written.</param>
public sealed record MapTaskResult(IReadOnlyList<byte[]> Segments, TaskCounters Counters);

/// <summary>The output of a reduce task.</summary>
/// <param name="Output">The output file's bytes: one line per result, sorted by key.</param>
/// <param name="Counters">The amounts read and written.</param>
public sealed record ReduceTaskResult(byte[] Output, TaskCounters Counters);
