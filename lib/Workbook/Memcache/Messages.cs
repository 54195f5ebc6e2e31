using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>A row of the database.</summary>
/// <param name="Value">What it holds.</param>
/// <param name="Version">Counts the changes of the whole database.</param>
public sealed record Row(string Value, long Version);

/// <summary>
/// A web server looks into a cache. The answer is a <see cref="Hit"/>, a <see cref="Miss"/>, or
/// <see cref="Wait"/>.
/// </summary>
/// <param name="Key">The key.</param>
/// <param name="IsForCopy">Whether another cluster asks, which will not fill this cache
/// (§4.3).</param>
public sealed record LeaseGet(string Key, bool IsForCopy = false) : Message;

/// <summary>It is there.</summary>
public sealed record Hit(Row Row) : Message;

/// <summary>The key is not cached, and the receiver may fill it.</summary>
/// <param name="Token">The lease (§3.2.1): it ends when the key is deleted.</param>
/// <param name="HasMarker">Somebody here has changed the key, and this region's database may not
/// know yet (§5).</param>
public sealed record Miss(ulong Token, bool HasMarker) : Message;

/// <summary>Tells a client to retry soon, because another client is filling the key.</summary>
public sealed record Wait : Message;

/// <summary>Fills a key.</summary>
/// <param name="Key">The key.</param>
/// <param name="Row">What the database said.</param>
/// <param name="Token">The lease; null for a copy from another cluster.</param>
public sealed record Fill(string Key, Row Row, ulong? Token) : Message;

/// <summary>Whether it was stored.</summary>
public sealed record Filled(bool IsStored) : Message;

/// <summary>
/// Puts another value in the place of what is there, whatever that is: no way to treat a cache.
/// </summary>
public sealed record Replace(string Key, Row Row) : Message;

/// <summary>Deletes a key from a cache.</summary>
/// <param name="Key">The key.</param>
/// <param name="AndMarker">The change that the marker stood for has arrived.</param>
public sealed record Delete(string Key, bool AndMarker = false) : Message;

/// <summary>Says that a key is being changed from this region.</summary>
public sealed record SetMarker(string Key) : Message;

/// <summary>Done.</summary>
public sealed record Done : Message;

/// <summary>Asks a database.</summary>
public sealed record Query(string Key) : Message;

/// <summary>The database's reply, with the row that it holds.</summary>
public sealed record Answer(Row Row) : Message;

/// <summary>A request to change a row; only the master region's database executes it.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="HasMarker">Whether there is a marker to be deleted.</param>
/// <param name="Client">Who writes.</param>
/// <param name="Number">Numbers the client's writes: one that comes twice is done once.</param>
public sealed record Write(string Key, string Value, bool HasMarker, string Client, int Number) : Message;

/// <summary>It is written.</summary>
public sealed record Committed(Row Row) : Message;

/// <summary>A line of the database's log: a write, and what came of it.</summary>
public sealed record Change(Write Write, Row Row);

/// <summary>The master's database tells the other one what has changed.</summary>
public sealed record Replicate(int From, IReadOnlyList<Change> Changes) : Message;
