using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// Checks from outside that the past does not change. Once a record was read as of some time, no
/// write to it may get a timestamp up to that time.
/// </summary>
internal sealed class ServedVersions(Simulation run, long initially) : IVersionObserver
{
    private readonly Dictionary<string, List<(TimeSpan At, TimeSpan Version)>> _served = [];
    private readonly HashSet<(string Key, TimestampedValue Value)> _stored = [];

    public IEnumerable<TimeSpan> Timestamps => _stored.Select(version => version.Value.At);

    /// <summary>The first violation, or null.</summary>
    public Violation? Wrong { get; private set; }

    /// <summary>The read that went wrong, and the transaction that it missed.</summary>
    public (string Key, TimeSpan At, string? Writer)? Missed { get; private set; }

    public void Served(string key, TimeSpan at, TimestampedValue value)
    {
        if (!_served.TryGetValue(key, out var served)) served = _served[key] = [];
        served.Add((at, value.At));
    }

    /// <summary>A write to the record whose past has changed goes into the trace.</summary>
    public void Stored(NodeId replica, string key, TimestampedValue value)
    {
        _stored.Add((key, value));
        Check(key, value);
        if (Missed?.Key != key) return;
        run.Record(TraceKind.Note, replica, FormattableString.Invariant(
            $"stores {value.Writer}'s {key} = {value.Number} at {Text(value.At)}"));
    }

    /// <summary>Compares a client's result with the versions that any replica has stored.</summary>
    public Violation? CheckSnapshot(IReadOnlyList<string> keys, TimeSpan at, IReadOnlyList<long> numbers)
    {
        var right = keys.Select(FindNumber).ToList();
        if (numbers.SequenceEqual(right)) return null;
        var sentence = $"As of {Text(at)}, a client reads {string.Join(", ", keys)} = {string.Join(", ", numbers)} "
            + $"instead of {string.Join(", ", right)}.";
        return new(SpannerProperties.StableSnapshots, sentence) { Headline = "A read of the past is wrong" };

        long FindNumber(string key) => _stored.Where(version => version.Key == key && version.Value.At <= at)
            .Select(version => version.Value).MaxBy(value => value.At)?.Number ?? initially;
    }

    private static string Text(TimeSpan time) => TrueTime.Text(time);

    private void Check(string key, TimestampedValue value)
    {
        if (Wrong is not null || !_served.TryGetValue(key, out var served)) return;
        var missed = served.Find(read => read.Version < value.At && value.At <= read.At);
        if (missed == default) return;
        Missed = (key, missed.At, value.Writer);
        Wrong = new(SpannerProperties.StableSnapshots, $"A client has already read {key} as of {Text(missed.At)}, "
            + $"and did not get this version from {Text(value.At)}.");
    }
}
