using Workbook.Sim;

namespace Workbook.Spark.Cluster;

/// <summary>
/// The pairs of workers that cannot fetch from each other, because one reported that the other did
/// not answer. A fetch needs a request and a reply, so it would fail for either worker. The link
/// may heal, so an entry expires. If the pair is then reported again, its new entry lasts twice as
/// long, up to a limit.
/// </summary>
/// <param name="initialDuration">The duration after the first report.</param>
internal sealed class SilentPairs(TimeSpan initialDuration)
{
    private const int MaxBackoffFactor = 64;

    private readonly Dictionary<(string First, string Second), (Instant Until, TimeSpan Duration)> _cutByPair = [];

    public bool IsEmpty => _cutByPair.Count == 0;

    public void Add(string asker, string silentWorker, Instant now)
    {
        var pair = PairOf(asker, silentWorker);
        if (!_cutByPair.TryGetValue(pair, out var cut))
        {
            _cutByPair[pair] = (now + initialDuration, initialDuration);
        }
        else if (cut.Until <= now)
        {
            var duration = ExtendDuration(cut.Duration);
            _cutByPair[pair] = (now + duration, duration);
        }
    }

    public bool CanTalk(string worker, string other, Instant now) => ExpiryOf(worker, other) <= now;

    /// <summary>The time until which the driver assumes that the two are cut off.</summary>
    public Instant ExpiryOf(string worker, string other) => _cutByPair.GetValueOrDefault(PairOf(worker, other)).Until;

    /// <summary>Forgets a lost worker's pairs, because its crash may explain its silence.</summary>
    public void Forget(string worker)
    {
        var pairs = _cutByPair.Keys.Where(pair => pair.First == worker || pair.Second == worker).ToList();
        foreach (var pair in pairs) _cutByPair.Remove(pair);
    }

    private TimeSpan ExtendDuration(TimeSpan duration) =>
        duration < MaxBackoffFactor * initialDuration ? 2 * duration : duration;

    private static (string, string) PairOf(string worker, string other) =>
        string.CompareOrdinal(worker, other) < 0 ? (worker, other) : (other, worker);
}
