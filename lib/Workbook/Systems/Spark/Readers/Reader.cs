namespace Workbook.Spark.Readers;

/// <summary>
/// Reads the records of one partition in batches. A chain of narrow transformations is a chain of
/// readers, so records stream through it (§2.2), and each reader holds only one batch. Batches also
/// save a virtual call per record and transformation.
/// </summary>
internal abstract class Reader<T> : IDisposable
{
    /// <summary>
    /// Reads from 1 to <see cref="Reader.BatchSize"/> records. They are valid until the next call.
    /// </summary>
    /// <returns>False when there are no more.</returns>
    public abstract bool Read(out ReadOnlySpan<T> batch);

    public virtual void Dispose()
    {
    }

    /// <summary>All records that are left.</summary>
    public T[] Drain()
    {
        var all = new RecordList<T>();
        while (Read(out var batch)) all.Add(batch);
        return all.TakeArray();
    }

    /// <summary>The records one at a time, for a function that takes a sequence.</summary>
    /// <param name="site">
    /// The function that consumes the records. It is marked as running after each read.
    /// </param>
    public IEnumerable<T> AsEnumerable(Site site)
    {
        var records = new T[Reader.BatchSize];
        while (true)
        {
            if (!Read(out var batch)) yield break;
            batch.CopyTo(records);
            var count = batch.Length;
            site.Begin();
            for (var at = 0; at < count; at++) yield return records[at];
        }
    }
}

internal static class Reader
{
    /// <summary>
    /// The largest batch: large enough to make the call cheap, and small enough for the processor's
    /// cache.
    /// </summary>
    public const int BatchSize = 1024;
}

/// <summary>Reads records that are already in memory, as slices of their array.</summary>
internal sealed class ArrayReader<T>(ReadOnlyMemory<T> records) : Reader<T>
{
    private int _at;

    public override bool Read(out ReadOnlySpan<T> batch)
    {
        var length = Math.Min(Reader.BatchSize, records.Length - _at);
        batch = records.Span.Slice(_at, length);
        _at += length;
        return length > 0;
    }
}

/// <summary>Reads several readers in turn. It opens each one when the previous one ends.</summary>
internal sealed class ConcatReader<T>(IEnumerable<Reader<T>> readers) : Reader<T>
{
    private readonly IEnumerator<Reader<T>> _readers = readers.GetEnumerator();
    private Reader<T>? _open;

    public override bool Read(out ReadOnlySpan<T> batch)
    {
        while (true)
        {
            if (_open is not null && _open.Read(out batch)) return true;
            _open?.Dispose();
            _open = _readers.MoveNext() ? _readers.Current : null;
            if (_open is not null) continue;
            batch = default;
            return false;
        }
    }

    public override void Dispose()
    {
        _open?.Dispose();
        _readers.Dispose();
    }
}
