namespace Workbook.Transactions;

/// <summary>What a server writes down.</summary>
internal abstract record ServerEntry;

/// <summary>A new life begins.</summary>
internal sealed record ServerBegins : ServerEntry;

/// <summary>It has promised to do this when it is told to.</summary>
internal sealed record Promised(
    string Transaction, IReadOnlyDictionary<string, Cell> Writes, IReadOnlyList<string> Locks) : ServerEntry;

/// <summary>What became of a promise.</summary>
internal sealed record Settled(string Transaction, bool IsCommitted) : ServerEntry;
