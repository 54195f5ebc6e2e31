using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>A read of a record as of some time has missed the write of this transaction.</summary>
internal sealed record MissedWrite(string Key, TimeSpan ReadAt, string? Writer);

/// <summary>
/// Checks from outside that the past does not change. Once a record was read as of some time, no
/// write to it may get a timestamp up to that time.
/// </summary>
internal sealed class ServedVersions(Simulation run, long initialValue)
{
    private readonly Dictionary<string, List<ServedRead>> _readsByKey = [];
    private readonly HashSet<(string Key, TimestampedValue Value)> _storedVersions = [];

    /// <param name="HighestAt">The highest timestamp of the record's reads up to this one.</param>
    private sealed record ServedRead(TimeSpan At, TimeSpan Version, TimeSpan HighestAt);

    public IEnumerable<TimeSpan> Timestamps => _storedVersions.Select(version => version.Value.At);

    /// <summary>The first violation, or null.</summary>
    public Violation? FirstViolation { get; private set; }

    /// <summary>The read that went wrong, and the transaction that it missed.</summary>
    public MissedWrite? MissedWrite { get; private set; }

    public ServedVersions Watch()
    {
        run.Observe<VersionStored>((replica, stored) => OnStored(replica.Self, stored.Key, stored.Value));
        run.Network.Sending += delivery =>
        {
            if (delivery.Message is not SnapshotReply(var values, var read)) return;
            foreach (var (key, value) in read.Keys.Zip(values)) OnServed(key, read.At, value);
        };
        return this;
    }

    /// <summary>Compares a client's result with the versions that any replica has stored.</summary>
    public Violation? CheckSnapshot(IReadOnlyList<string> keys, TimeSpan at, IReadOnlyList<long> numbers)
    {
        var expectedNumbers = keys.Select(FindNumber).ToList();
        if (numbers.SequenceEqual(expectedNumbers)) return null;
        var sentence = $"As of {FormatTime(at)}, a client reads {string.Join(", ", keys)} = "
            + $"{string.Join(", ", numbers)} instead of {string.Join(", ", expectedNumbers)}.";
        return new(SpannerProperties.StableSnapshots, sentence) { Headline = "A read of the past is wrong" };

        long FindNumber(string key)
        {
            var versions = _storedVersions.Where(version => version.Key == key).Select(version => version.Value);
            var newest = versions.Where(version => version.At <= at).MaxBy(version => version.At);
            return newest?.Number ?? initialValue;
        }
    }

    private static string FormatTime(TimeSpan time) => TrueTime.Format(time);

    private void OnServed(string key, TimeSpan at, TimestampedValue value)
    {
        if (!_readsByKey.ContainsKey(key)) _readsByKey[key] = [];
        var reads = _readsByKey[key];
        var highestAt = reads is [.., var last] && last.HighestAt > at ? last.HighestAt : at;
        reads.Add(new(at, value.At, highestAt));
    }

    /// <summary>
    /// Checks a new version against the earlier reads. Once a read has missed a write, the writes
    /// to that record are noted in the trace, for the explanation.
    /// </summary>
    public void OnStored(NodeId replica, string key, TimestampedValue value)
    {
        _storedVersions.Add((key, value));
        CheckEarlierReads(key, value);
        if (MissedWrite?.Key != key) return;
        run.Record(TraceKind.Note, replica, FormattableString.Invariant(
            $"stores {value.Writer}'s {key} = {value.Number} at {FormatTime(value.At)}"));
    }

    private void CheckEarlierReads(string key, TimestampedValue value)
    {
        if (FirstViolation is not null || !_readsByKey.TryGetValue(key, out var reads)) return;
        var olderCount = reads.FindLastIndex(read => read.HighestAt < value.At) + 1;
        var staleRead = reads.Skip(olderCount).FirstOrDefault(read => read.Version < value.At && value.At <= read.At);
        if (staleRead is null) return;
        MissedWrite = new MissedWrite(key, staleRead.At, value.Writer);
        var sentence = $"A client has already read {key} as of {FormatTime(staleRead.At)}, "
            + $"and did not get this version from {FormatTime(value.At)}.";
        FirstViolation = new(SpannerProperties.StableSnapshots, sentence);
    }
}
