using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Checks that a web server reads its own writes. Each boot gets a new judge.</summary>
/// <param name="server">The web server.</param>
/// <param name="getLog">Returns the master database's changes, oldest first.</param>
internal sealed class WebServerJudge(NodeId server, Func<IReadOnlyList<Change>> getLog)
{
    /// <summary>A cache that must be told the same thing this often may be dead.</summary>
    private const int AttemptsAtSilentCache = 3;

    private readonly Dictionary<string, Row> _ownWriteByKey = [];
    private readonly Dictionary<long, int> _attemptsByCall = [];
    private readonly Dictionary<string, int> _silencesByKey = [];

    /// <summary>The latest read that missed the server's own write.</summary>
    public StaleValue? MissedWrite { get; private set; }

    public void WatchRead(ReadCall read)
    {
        // Only a write that was over before the read began must show.
        var ownWrite = _ownWriteByKey.GetValueOrDefault(read.Key);
        read.OnReturn += row =>
        {
            if (ownWrite is not null && !IsCurrent(read.Key, row.Value, ownWrite))
                MissedWrite = new(server, read.Key, row, ownWrite);
        };
    }

    /// <summary>A write need not show if the server has tried in vain to tell its cache.</summary>
    public void WatchWrite(WriteCall write)
    {
        var silencesBefore = _silencesByKey.GetValueOrDefault(write.Key);
        write.OnReturn += row =>
        {
            var hasCacheAnswered = _silencesByKey.GetValueOrDefault(write.Key) == silencesBefore;
            var latestVersion = _ownWriteByKey.GetValueOrDefault(write.Key)?.Version ?? 0;
            if (hasCacheAnswered && row.Version > latestVersion) _ownWriteByKey[write.Key] = row;
        };
    }

    public void WatchMessage(Delivery sent)
    {
        var key = (sent.Message as Delete)?.Key ?? (sent.Message as SetMarker)?.Key;
        if (key is null || sent.Kind != DeliveryKind.Request) return;
        var attempts = _attemptsByCall.GetValueOrDefault(sent.CallNumber) + 1;
        _attemptsByCall[sent.CallNumber] = attempts;
        if (attempts == AttemptsAtSilentCache) _silencesByKey[key] = _silencesByKey.GetValueOrDefault(key) + 1;
    }

    /// <summary>
    /// Whether the key has had this value at or after the server's own write. A user sees only the
    /// value, so the version that the protocol claims for it does not count.
    /// </summary>
    private bool IsCurrent(string key, string value, Row ownWrite) => value == ownWrite.Value
        || getLog().Reverse().Where(change => change.Write.Key == key)
            .TakeWhile(change => change.Row.Version >= ownWrite.Version)
            .Any(change => change.Row.Value == value);
}
