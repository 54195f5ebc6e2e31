using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>
/// A cache server. It keeps values in memory, and knows nothing of the database. All web servers of
/// its cluster use it.
/// </summary>
/// <param name="isCold">Whether it was empty a short time ago, and is filled from another cluster
/// (§4.3).</param>
/// <param name="isGutter">
/// Whether it is a gutter server, which replaces failed caches and expires values soon (§3.3).
/// </param>
/// <param name="options">The timeouts and delays.</param>
public sealed class MemcachedServer(bool isCold, bool isGutter, MemcacheRules rules, MemcacheOptions options) : Process
{
    private static readonly Instant Never = new(long.MaxValue);

    private readonly SortedDictionary<string, (Row Row, Instant ExpiresAt)> _items = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (ulong Token, Instant IssuedAt)> _leases = [];

    /// <summary>
    /// After a delete, a cold cache refuses copies of the key until this time (§4.3).
    /// </summary>
    private readonly Dictionary<string, Instant> _holdOffEndByKey = [];

    /// <summary>
    /// The keys with a remote marker: this region's database may lack their write (§5).
    /// </summary>
    private readonly HashSet<string> _markers = [];

    /// <summary>The end of the hold-off for keys that have none of their own.</summary>
    private Instant _defaultHoldOffEnd;

    /// <summary>The cached values that have not expired.</summary>
    public IEnumerable<(string Key, Row Row)> Items =>
        _items.Where(item => item.Value.ExpiresAt > Now).Select(item => (item.Key, item.Value.Row));

    /// <summary>When the lease on a key was given out; null when there is none.</summary>
    internal Instant? LeasedAt(string key) => _leases.TryGetValue(key, out var lease) ? lease.IssuedAt : null;

    protected override bool AreAllRulesOn { get; } = rules == MemcacheRules.All;

    /// <summary>
    /// A crash loses the hold-offs, so a cold cache that reboots assumes one for every key.
    /// </summary>
    protected override void Start()
    {
        if (Incarnation > 1 && rules.HoldOffInColdCluster) _defaultHoldOffEnd = Now + options.HoldOff;
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case LeaseGet get:
                from.Reply(OnLeaseGet(get));
                break;
            case Fill fill:
                var isStored = TryFill(fill);
                from.Reply(new Filled(isStored));
                break;
            case Delete delete:
                _items.Remove(delete.Key);
                _leases.Remove(delete.Key);
                if (delete.AndMarker) _markers.Remove(delete.Key);
                if (isCold && rules.HoldOffInColdCluster) _holdOffEndByKey[delete.Key] = Now + options.HoldOff;
                from.Reply(new Done());
                break;
            case Replace replace:
                _items[replace.Key] = (replace.Row, Never);
                from.Reply(new Done());
                break;
            case SetMarker mark:
                _markers.Add(mark.Key);
                from.Reply(new Done());
                break;
        }
    }

    /// <summary>
    /// Looks up a key. A miss grants a lease, unless a cold cluster only wants a copy.
    /// </summary>
    private Message OnLeaseGet(LeaseGet get)
    {
        var key = get.Key;
        if (_items.TryGetValue(key, out var item) && item.ExpiresAt > Now) return new Hit(item.Row);
        if (get.IsForCopy) return new Miss(Token: 0, HasMarker: false);

        var isLeased = _leases.TryGetValue(key, out var lease) && Now - lease.IssuedAt < options.LeaseFor;
        if (isLeased && rules.LimitTokens) return new Wait();
        if (!isLeased) _leases[key] = (Random.NextUInt64(), Now);
        return new Miss(_leases[key].Token, _markers.Contains(key));
    }

    private bool HasValidLease(Fill fill) =>
        !rules.CheckTokenOnSet || (_leases.TryGetValue(fill.Key, out var lease) && lease.Token == fill.Token);

    private bool TryFill(Fill fill)
    {
        var isAllowed = fill.Token is null ? CanAcceptCopy(fill.Key) : HasValidLease(fill);
        if (!isAllowed) return false;

        // A delete cancels the lease, so a fill with a lease has seen no delete (§3.2.1).
        AssertInvariant(fill.Token is null || _leases.ContainsKey(fill.Key));
        var expiresAt = isGutter && rules.ExpireInGutter ? Now + options.GutterFor : Never;
        _items[fill.Key] = (fill.Row, expiresAt);
        _leases.Remove(fill.Key);
        return true;
    }

    /// <summary>A copy from a warm cache has no lease, so the hold-off guards it (§4.3).</summary>
    private bool CanAcceptCopy(string key)
    {
        var holdOffEnd = _holdOffEndByKey.GetValueOrDefault(key, _defaultHoldOffEnd);
        return !_items.ContainsKey(key) && holdOffEnd <= Now;
    }
}
