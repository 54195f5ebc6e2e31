using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>The timeouts and delays of a site.</summary>
public sealed record MemcacheOptions
{
    /// <summary>The time that the database needs for a query; 5 ms by default.</summary>
    public TimeSpan QueryTakes { get; init; } = 5.Milliseconds();

    /// <summary>
    /// The delay from a commit until the daemon reads it in the log; 20 ms by default.
    /// </summary>
    public TimeSpan LogReadAfter { get; init; } = 20.Milliseconds();

    /// <summary>The replication lag of the other region's database; 1 s by default.</summary>
    public TimeSpan ReplicationLag { get; init; } = 1.Seconds();

    /// <summary>
    /// The length of a lease, during which only one web server may fill a key (§3.2.1); 10 s by
    /// default.
    /// </summary>
    public TimeSpan LeaseFor { get; init; } = 10.Seconds();

    /// <summary>
    /// The delay before a web server asks again, after the cache has told it to wait; 3 ms by
    /// default.
    /// </summary>
    public TimeSpan AskAgainAfter { get; init; } = 3.Milliseconds();

    /// <summary>
    /// The longest time that a web server waits for a key's lease holder, before it asks the
    /// database itself. The paper does not say what happens if the holder has crashed. The default
    /// is 100 ms.
    /// </summary>
    public TimeSpan WaitAtMost { get; init; } = 100.Milliseconds();

    /// <summary>The timeout of a cache lookup; 10 ms by default.</summary>
    public TimeSpan GetTimeout { get; init; } = 10.Milliseconds();

    /// <summary>
    /// The timeout after which any other message is sent again; 50 ms by default.
    /// </summary>
    public TimeSpan RepeatAfter { get; init; } = 50.Milliseconds();

    /// <summary>
    /// The time after a delete for which a cold cluster accepts no copies (§4.3); 2 s by default.
    /// </summary>
    public TimeSpan HoldOff { get; init; } = 2.Seconds();

    /// <summary>
    /// The time for which the gutter, a spare cache that stands in for a dead one, keeps a value.
    /// The paper gives no number. The default is 10 s.
    /// </summary>
    public TimeSpan GutterFor { get; init; } = 10.Seconds();
}
