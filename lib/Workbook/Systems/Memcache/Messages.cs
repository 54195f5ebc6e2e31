using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>A row of the database.</summary>
/// <param name="Value">The row's value.</param>
/// <param name="Version">
/// The number of the change that wrote it, counted over the whole database.
/// </param>
public sealed record Row(string Value, long Version);

/// <summary>
/// A web server looks into a cache. The answer is a <see cref="Hit"/>, a <see cref="Miss"/>, or
/// <see cref="Wait"/>.
/// </summary>
/// <param name="IsForCopy">
/// Whether a cold cluster asks for a copy (§4.3). It will not fill this cache, so it gets no lease.
/// </param>
public sealed record LeaseGet(string Key, bool IsForCopy = false) : Message;

/// <summary>The key is cached.</summary>
public sealed record Hit(Row Row) : Message;

/// <summary>The key is not cached, and the receiver may fill it.</summary>
/// <param name="Token">The lease (§3.2.1): it ends when the key is deleted.</param>
/// <param name="HasMarker">
/// Whether a web server here has written the key, so that this region's database may be behind
/// (§5).
/// </param>
public sealed record Miss(ulong Token, bool HasMarker) : Message;

/// <summary>Tells a client to retry soon, because another client is filling the key.</summary>
public sealed record Wait : Message;

/// <summary>Fills a key.</summary>
/// <param name="Row">The row from the database, or from a warm cache.</param>
/// <param name="Token">The lease; null for a copy from another cluster.</param>
public sealed record Fill(string Key, Row Row, ulong? Token) : Message, IRequest<Filled>;

/// <summary>Says whether the cache has stored the value.</summary>
public sealed record Filled(bool IsStored) : Message;

/// <summary>
/// Overwrites a cached value unconditionally. This is unsafe, and is used only when a rule is off.
/// </summary>
public sealed record Replace(string Key, Row Row) : Message, IRequest<Done>;

/// <summary>Deletes a key from a cache.</summary>
/// <param name="AndMarker">
/// Whether to remove the remote marker, too, because its write has arrived.
/// </param>
public sealed record Delete(string Key, bool AndMarker = false) : Message, IRequest<Done>;

/// <summary>
/// Sets a remote marker, which says that a web server in this region is writing the key (§5).
/// </summary>
public sealed record SetMarker(string Key) : Message, IRequest<Done>;

/// <summary>An acknowledgment.</summary>
public sealed record Done : Message;

/// <summary>Asks a database for a row.</summary>
public sealed record Query(string Key) : Message, IRequest<Answer>;

/// <summary>The database's reply, with the row that it holds.</summary>
public sealed record Answer(Row Row) : Message;

/// <summary>A request to change a row; only the master region's database executes it.</summary>
/// <param name="HasMarker">Whether there is a marker to be deleted.</param>
/// <param name="Client">The web server that writes.</param>
/// <param name="Number">
/// The number of the client's write, so that the database can detect a duplicate.
/// </param>
public sealed record Write(string Key, string Value, bool HasMarker, string Client, int Number)
    : Message, IRequest<Committed>;

/// <summary>The database has committed the write.</summary>
public sealed record Committed(Row Row) : Message;

/// <summary>An entry in the database's log: a write, and the resulting row.</summary>
public sealed record Change(Write Write, Row Row);

/// <summary>The master database sends its new log entries to the follower.</summary>
/// <param name="From">The log index of the first of these entries.</param>
public sealed record Replicate(int From, IReadOnlyList<Change> Changes) : Message, IRequest<Done>;
