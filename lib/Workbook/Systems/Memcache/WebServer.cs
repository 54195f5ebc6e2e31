using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>The servers that a web server uses.</summary>
/// <param name="Cache">Its cluster's cache.</param>
/// <param name="Gutter">The server that takes over when that cache fails.</param>
/// <param name="Warm">The warm cache from which a cold cluster copies.</param>
/// <param name="Database">Its region's database.</param>
/// <param name="Master">The database that accepts writes.</param>
internal sealed record MemcachePlace(NodeId Cache, NodeId? Gutter, NodeId? Warm, NodeId Database, NodeId Master);

/// <summary>Watches a web server's reads and writes from outside.</summary>
internal interface IWebServerObserver
{
    /// <summary>A read begins. The web server passes its result to the returned action.</summary>
    Action<Row> BeginRead(string key);

    /// <summary>A write begins. The returned action gets the row that was committed.</summary>
    Action<Row> BeginWrite(string key, string value);

    /// <summary>A write is over, and the web server's own cache knows of it.</summary>
    void OnWritten(string key, Row row);
}

/// <summary>
/// A web server with the client library (§2, §3.1). It asks its cluster's cache first, and the
/// database after a miss.
/// </summary>
public sealed class WebServer : ScriptedProcess<WebServer>
{
    // After this many timeouts, the web server assumes that the cache is dead.
    private const int MaxSilence = 3;

    private readonly MemcachePlace _place;
    private readonly MemcacheRules _rules;
    private readonly MemcacheOptions _options;
    private int _count;
    private int _values;

    internal WebServer(
        MemcachePlace place, MemcacheRules rules, MemcacheOptions options, IWebServerObserver observer) =>
        (_place, _rules, _options, Observer) = (place, rules, options, observer);

    /// <summary>The number of user requests that are still running.</summary>
    public int Busy { get; private set; }

    /// <summary>The observer of this server's reads and writes.</summary>
    internal IWebServerObserver Observer { get; }

    /// <summary>The number of reads that gave up on the cache.</summary>
    internal int Bypasses { get; private set; }

    /// <summary>A value that nobody has written before: <c>c1.14</c></summary>
    public string NewValue() => $"{UniqueName}.{++_values}";

    /// <summary>Reads a key.</summary>
    public async Task<string> Read(string key)
    {
        Busy++;
        var endRead = Observer.BeginRead(key);
        var row = await Find(key);
        Busy--;
        endRead(row);
        return row.Value;
    }

    /// <summary>
    /// Writes a key. It changes the database first, then deletes the cached value, and only then
    /// returns (§2).
    /// </summary>
    public async Task Write(string key, string value)
    {
        Busy++;
        var reportCommit = Observer.BeginWrite(key, value);
        var hasMarker = _place.Database != _place.Master && _rules.RemoteMarkers;
        var isKnown = !hasMarker || await Tell(new SetMarker(key));
        if (!_rules.WriteBeforeDelete) isKnown &= await Forget(key);
        var write = new Write(key, value, hasMarker, UniqueName, ++_count);
        var row = (await Ask<Committed>(_place.Master, write)).Row;
        reportCommit(row);
        if (!_rules.DeleteInOwnCluster) Note(new OwnDeleteSkipped(key, _place.Cache));
        if (_rules.WriteBeforeDelete) isKnown &= await Forget(key);
        if (!_rules.DeleteRatherThanSet) await Tell(new Replace(key, row));
        if (isKnown) Observer.OnWritten(key, row);
        Busy--;
    }

    private async Task<bool> Forget(string key) =>
        !_rules.DeleteInOwnCluster || !_rules.DeleteRatherThanSet || await Tell(new Delete(key));

    /// <summary>
    /// Sends the cache a message, and returns false if it stays silent. Nobody waits for a dead
    /// cache, because the database repeats all deletes (§4.1).
    /// </summary>
    private async Task<bool> Tell(Message message)
    {
        var attempts = new RetriedCall();
        for (var silent = 0; silent < MaxSilence; silent++)
        {
            if (await Call<Done>(_place.Cache, message, _options.RepeatAfter, attempts) is not null) return true;
        }

        return false;
    }

    private async Task<Row> Find(string key)
    {
        var cache = _place.Cache;
        var attempts = new RetriedCall();
        var silent = 0;
        var until = Now + _options.WaitAtMost;
        while (Now < until && silent < MaxSilence)
        {
            switch (await Call<Message>(cache, new LeaseGet(key), _options.GetTimeout, attempts))
            {
                case Hit hit:
                    return hit.Row;
                case Miss miss:
                    return await FillFrom(cache, key, miss);
                case Wait:
                    attempts = new RetriedCall();
                    await Sleep(_options.AskAgainAfter);
                    break;
                default:
                    // The cache seems dead, so the gutter takes over.
                    if (++silent == MaxSilence && _place.Gutter is { } gutter && _rules.UseGutter && cache != gutter)
                        (cache, attempts, silent) = (gutter, new RetriedCall(), 0);
                    break;
            }
        }

        // Without a token, the database's answer is not cached (§3.1).
        Bypasses++;
        return (await Ask<Answer>(_place.Master, new Query(key))).Row;
    }

    private async Task<Row> FillFrom(NodeId cache, string key, Miss miss)
    {
        if (_place.Warm is { } warm && cache == _place.Cache
            && await Call<Message>(warm, new LeaseGet(key, IsForCopy: true), _options.GetTimeout) is Hit copy
            && await Call<Filled>(cache, new Fill(key, copy.Row, null), _options.RepeatAfter) is { IsStored: true })
        {
            return copy.Row;
        }

        var row = (await Ask<Answer>(miss.HasMarker ? _place.Master : _place.Database, new Query(key))).Row;
        await Call<Filled>(cache, new Fill(key, row, miss.Token), _options.RepeatAfter);
        return row;
    }

    private Task<TReply> Ask<TReply>(NodeId node, Message request)
        where TReply : Message => CallWithRetry<TReply>(node, request, _options.RepeatAfter);
}
