namespace Workbook.Transactions;

/// <summary>An entry in a server's log.</summary>
internal abstract record ServerEntry;

/// <summary>The server has restarted, or its group has a new leader.</summary>
internal sealed record ServerBegins : ServerEntry;

/// <summary>
/// The server has prepared a transaction, and will obey the coordinator's decision.
/// </summary>
internal sealed record Promised(
    string Transaction, IReadOnlyDictionary<string, Cell> Writes, IReadOnlyList<string> Locks) : ServerEntry;

/// <summary>The outcome of a prepared transaction.</summary>
internal sealed record Settled(string Transaction, bool IsCommitted) : ServerEntry;
