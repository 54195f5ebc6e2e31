using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>The servers that a web server uses.</summary>
/// <param name="Cache">Its cluster's cache.</param>
/// <param name="Gutter">The server that takes over when that cache fails.</param>
/// <param name="WarmCache">The warm cache from which a cold cluster copies.</param>
/// <param name="Database">Its region's database.</param>
/// <param name="Master">The database that accepts writes.</param>
internal sealed record WebServerBackends(
    NodeId Cache, NodeId? Gutter, NodeId? WarmCache, NodeId Database, NodeId Master);

/// <summary>
/// A web server with the client library (§2, §3.1). It asks its cluster's cache first, and the
/// database after a miss. Overlapping calls run side by side, and may take effect in any order.
/// </summary>
public sealed partial class WebServer : ScriptedProcess<WebServer>
{
    // After this many timeouts, the web server assumes that the cache is dead.
    private const int MaxTimeouts = 3;

    private readonly WebServerBackends _backends;
    private readonly MemcacheRules _rules;
    private readonly MemcacheOptions _options;
    private int _writeCount;

    internal WebServer(WebServerBackends backends, MemcacheRules rules, MemcacheOptions options)
    {
        _backends = backends;
        _rules = rules;
        _options = options;
    }

    /// <summary>The number of reads that gave up on the cache.</summary>
    internal int CacheBypassCount { get; private set; }

    /// <summary>
    /// A write changes the database first, then deletes the cached value, and only then returns
    /// (§2).
    /// </summary>
    private async Task<Row> WriteRow(string key, string value)
    {
        var hasMarker = _backends.Database != _backends.Master && _rules.RemoteMarkers;
        if (hasMarker) await TellCache(new SetMarker(key));
        if (!_rules.WriteBeforeDelete) await Invalidate(key);

        _writeCount++;
        var write = new Write(key, value, hasMarker, UniqueName, _writeCount);
        var row = (await CallDatabase(_backends.Master, write)).Row;

        if (!_rules.DeleteInOwnCluster) Note(new OwnDeleteSkipped(key, _backends.Cache));
        if (_rules.WriteBeforeDelete) await Invalidate(key);
        if (!_rules.DeleteRatherThanSet) await TellCache(new Replace(key, row));
        return row;
    }

    private async Task Invalidate(string key)
    {
        if (_rules.DeleteInOwnCluster && _rules.DeleteRatherThanSet) await TellCache(new Delete(key));
    }

    /// <summary>
    /// Sends the cache a message, and gives up if it stays silent. Nobody waits for a dead cache,
    /// because the database repeats all deletes (§4.1).
    /// </summary>
    private async Task TellCache(IRequest<Done> message)
    {
        // This ties the attempts together, so that a late reply to an earlier one still counts.
        var attempts = new AttemptGroup();
        for (var timeouts = 0; timeouts < MaxTimeouts; timeouts++)
        {
            var reply = await Call(_backends.Cache, message, _options.RepeatAfter, attempts);
            if (reply is not null) return;
        }
    }

    /// <summary>
    /// A look-aside read (§2). After a miss, the web server queries the database and fills the
    /// cache. While another reader has the lease, it waits and asks again (§3.2.1). If the cache
    /// stays silent, it tries the gutter (§3.3), and finally goes straight to the database.
    /// </summary>
    private async Task<Row> FetchRow(string key)
    {
        var cache = _backends.Cache;
        var attempts = new AttemptGroup();
        var timeouts = 0;
        var deadline = Now + _options.WaitAtMost;
        while (Now < deadline && timeouts < MaxTimeouts)
        {
            var reply = await Call<Message>(cache, new LeaseGet(key), _options.GetTimeout, attempts);
            switch (reply)
            {
                case Hit hit:
                    return hit.Row;
                case Miss miss:
                    return await FillAfterMiss(cache, key, miss);
                case Wait:
                    // This request has its answer. The next one must not accept its late replies.
                    attempts = new AttemptGroup();
                    await Sleep(_options.AskAgainAfter);
                    break;
                default:
                    timeouts++;
                    var isCacheDead = timeouts == MaxTimeouts;
                    if (_rules.UseGutter && isCacheDead && _backends.Gutter is { } gutter && cache != gutter)
                    {
                        cache = gutter;
                        attempts = new AttemptGroup();
                        timeouts = 0;
                    }

                    break;
            }
        }

        // Without a token, the database's answer is not cached (§3.1).
        CacheBypassCount++;
        return (await CallDatabase(_backends.Master, new Query(key))).Row;
    }

    private async Task<Row> FillAfterMiss(NodeId cache, string key, Miss miss)
    {
        if (_backends.WarmCache is { } warmCache && cache == _backends.Cache)
        {
            // A cold cluster first tries to copy the value from a warm one (§4.3).
            var warmReply = await Call<Message>(warmCache, new LeaseGet(key, IsForCopy: true), _options.GetTimeout);
            if (warmReply is Hit hit)
            {
                var fillReply = await Call(cache, new Fill(key, hit.Row, Token: null), _options.RepeatAfter);
                if (fillReply is { IsStored: true }) return hit.Row;
            }
        }

        var database = miss.HasMarker ? _backends.Master : _backends.Database;
        var row = (await CallDatabase(database, new Query(key))).Row;
        await Call(cache, new Fill(key, row, miss.Token), _options.RepeatAfter);
        return row;
    }

    private Task<TReply> CallDatabase<TReply>(NodeId node, IRequest<TReply> request)
        where TReply : Message => CallWithRetry(node, request, _options.RepeatAfter);
}
