namespace Workbook.Memcache;

/// <summary>
/// The rules of a look-aside cache, all on. Switch one off and look for a run that goes
/// wrong.
/// </summary>
public sealed partial record MemcacheRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly MemcacheRules All = new();

    /// <summary>
    /// A cache accepts a value only with a lease that is still valid (§3.2.1). Otherwise an old
    /// value arrives after the delete and stays in the cache.
    /// </summary>
    public bool CheckTokenOnSet { get; init; } = true;

    /// <summary>
    /// The database sends a delete to every cluster for each write in its log (§4.1). Otherwise the
    /// other clusters never hear of a write and stay stale.
    /// </summary>
    public bool DeleteFromCommitLog { get; init; } = true;

    /// <summary>
    /// The database repeats a delete until the cache acknowledges it (§4.1). Otherwise one lost
    /// delete leaves a stale value forever.
    /// </summary>
    public bool RepeatLostDeletes { get; init; } = true;

    /// <summary>
    /// A writer deletes the key in its own cluster at once (§4.1). Otherwise a user still finds the
    /// old value in the cache after their own write.
    /// </summary>
    public bool DeleteInOwnCluster { get; init; } = true;

    /// <summary>
    /// A writer changes the database first, and then deletes the cached value (§2). Otherwise a
    /// reader refills the cache before the database has changed.
    /// </summary>
    public bool WriteBeforeDelete { get; init; } = true;

    /// <summary>
    /// A writer deletes the cached value instead of replacing it (§2). Otherwise two values reach
    /// the cache in the wrong order, and the older one stays.
    /// </summary>
    public bool DeleteRatherThanSet { get; init; } = true;

    /// <summary>
    /// A region deletes a key only after its own database has the write (§5). Otherwise a remote
    /// region refills its cache from a database that lags behind.
    /// </summary>
    public bool DeletesFollowData { get; init; } = true;

    /// <summary>
    /// A cold cluster accepts no copies of a key for a while after a delete (§4.3). Otherwise a
    /// stale value is copied from the warm cluster and stays.
    /// </summary>
    public bool HoldOffInColdCluster { get; init; } = true;

    /// <summary>
    /// A writer in a remote region marks the key, so that readers ask the primary region (§5).
    /// Otherwise a user in a remote region reads the old value after their own write.
    /// </summary>
    public bool RemoteMarkers { get; init; } = true;

    /// <summary>
    /// Values in the gutter expire soon (§3.3). Otherwise the gutter keeps stale values until the
    /// next failure brings them back.
    /// </summary>
    public bool ExpireInGutter { get; init; } = true;

    /// <summary>
    /// Only one web server at a time may fill a key (§3.2.1). Otherwise every reader of a deleted
    /// key queries the database at once.
    /// </summary>
    public bool LimitTokens { get; init; } = true;

    /// <summary>
    /// Idle gutter servers take over from a dead cache (§3.3). Otherwise the database gets the
    /// whole load of a dead cache.
    /// </summary>
    public bool UseGutter { get; init; } = true;
}
