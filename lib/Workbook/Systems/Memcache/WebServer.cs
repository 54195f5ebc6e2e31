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
/// database after a miss. Overlapping calls run side by side, and may take effect in any order.
/// </summary>
public sealed class WebServer : ScriptedProcess<WebServer>
{
    // After this many timeouts, the web server assumes that the cache is dead.
    private const int MaxTimeouts = 3;

    private readonly WebServerBackends _backends;
    private readonly MemcacheRules _rules;
    private readonly MemcacheOptions _options;
    private int _writeCount;
    private int _valueCount;

    internal WebServer(
        WebServerBackends backends, MemcacheRules rules, MemcacheOptions options, IWebServerObserver observer)
    {
        _backends = backends;
        _rules = rules;
        _options = options;
        Observer = observer;
    }

    /// <summary>The number of user requests that are still running.</summary>
    public int OpenRequests { get; private set; }

    /// <summary>The observer of this server's reads and writes.</summary>
    internal IWebServerObserver Observer { get; }

    /// <summary>The number of reads that gave up on the cache.</summary>
    internal int CacheBypassCount { get; private set; }

    /// <summary>A value that nobody has written before: <c>c1.14</c></summary>
    public string NewValue()
    {
        _valueCount++;
        return $"{UniqueName}.{_valueCount}";
    }

    /// <summary>Reads a key.</summary>
    public async Task<string> Read(string key)
    {
        CheckText(key);
        OpenRequests++;
        var endRead = Observer.BeginRead(key);
        var row = await FetchRow(key);
        OpenRequests--;
        endRead(row);
        RecordAnswer();
        return row.Value;
    }

    /// <summary>
    /// Writes a key. It changes the database first, then deletes the cached value, and only then
    /// returns (§2).
    /// </summary>
    public async Task Write(string key, string value)
    {
        CheckText(key);
        CheckText(value);
        OpenRequests++;
        var reportCommit = Observer.BeginWrite(key, value);
        var hasMarker = _backends.Database != _backends.Master && _rules.RemoteMarkers;

        var hasCacheAnswered = true;
        if (hasMarker) hasCacheAnswered = await TryCallCache(new SetMarker(key));
        if (!_rules.WriteBeforeDelete) hasCacheAnswered &= await TryInvalidate(key);

        _writeCount++;
        var write = new Write(key, value, hasMarker, UniqueName, _writeCount);
        var row = (await CallDatabase<Committed>(_backends.Master, write)).Row;
        reportCommit(row);

        if (!_rules.DeleteInOwnCluster) Note(new OwnDeleteSkipped(key, _backends.Cache));
        if (_rules.WriteBeforeDelete) hasCacheAnswered &= await TryInvalidate(key);
        if (!_rules.DeleteRatherThanSet) await TryCallCache(new Replace(key, row));
        if (hasCacheAnswered) Observer.OnWritten(key, row);
        RecordAnswer();
        OpenRequests--;
    }

    /// <summary>
    /// Deletes a key from the cache, and returns false only if the cache stays silent. With either
    /// of two rules off, a writer sends no delete. Then no answer is missing, so this returns true.
    /// </summary>
    private async Task<bool> TryInvalidate(string key)
    {
        var skipsDelete = !_rules.DeleteInOwnCluster || !_rules.DeleteRatherThanSet;
        if (skipsDelete) return true;
        return await TryCallCache(new Delete(key));
    }

    /// <summary>
    /// Sends the cache a message, and returns false if it stays silent. Nobody waits for a dead
    /// cache, because the database repeats all deletes (§4.1).
    /// </summary>
    private async Task<bool> TryCallCache(Message message)
    {
        // This ties the attempts together, so that a late reply to an earlier one still counts.
        var attempts = new AttemptGroup();
        for (var timeouts = 0; timeouts < MaxTimeouts; timeouts++)
        {
            var reply = await Call<Done>(_backends.Cache, message, _options.RepeatAfter, attempts);
            if (reply is not null) return true;
        }

        return false;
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
                    if (isCacheDead && _rules.UseGutter && _backends.Gutter is { } gutter && cache != gutter)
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
        return (await CallDatabase<Answer>(_backends.Master, new Query(key))).Row;
    }

    private async Task<Row> FillAfterMiss(NodeId cache, string key, Miss miss)
    {
        if (_backends.WarmCache is { } warmCache && cache == _backends.Cache)
        {
            // A cold cluster first tries to copy the value from a warm one (§4.3).
            var warmReply = await Call<Message>(warmCache, new LeaseGet(key, IsForCopy: true), _options.GetTimeout);
            if (warmReply is Hit hit)
            {
                var fillReply = await Call<Filled>(cache, new Fill(key, hit.Row, Token: null), _options.RepeatAfter);
                if (fillReply is { IsStored: true }) return hit.Row;
            }
        }

        var database = miss.HasMarker ? _backends.Master : _backends.Database;
        var row = (await CallDatabase<Answer>(database, new Query(key))).Row;
        await Call<Filled>(cache, new Fill(key, row, miss.Token), _options.RepeatAfter);
        return row;
    }

    private Task<TReply> CallDatabase<TReply>(NodeId node, Message request)
        where TReply : Message => CallWithRetry<TReply>(node, request, _options.RepeatAfter);
}
