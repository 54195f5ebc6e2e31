using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>What a transaction does to a record.</summary>
public enum Verb
{
    /// <summary>Reads it.</summary>
    Get,

    /// <summary>Puts a number there.</summary>
    Put,

    /// <summary>Adds to what is there.</summary>
    Add,
}

/// <summary>One step of a transaction.</summary>
public sealed record Step(Verb Verb, string Key, long Number = 0)
{
    /// <summary><c>add x 1</c></summary>
    public override string ToString() =>
        $"{Verb.ToString().ToLowerInvariant()} {Key}{(Verb == Verb.Get ? "" : $" {Number}")}";
}

/// <summary>
/// A number, and the transaction that wrote it; null for what was there before all of them.
/// </summary>
public sealed record Cell(long Number, string? Writer = null);

/// <summary>A client wants to begin a transaction.</summary>
public sealed record Begin : Message;

/// <summary>The coordinator gives it a name that is never used again.</summary>
public sealed record Begun(string Transaction) : Message;

/// <summary>The client sends each operation to the server that has the record.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Number">Numbers its operations at this server, from 1.</param>
/// <param name="Step">What it does.</param>
public sealed record Execute(string Transaction, int Number, Step Step) : Message;

/// <summary>
/// The server has executed the operation, but no other transaction can see it yet.
/// </summary>
/// <param name="Result">The value that this transaction sees now.</param>
/// <param name="Before">The value before the operation.</param>
/// <param name="Life">Which life of the server this was.</param>
/// <param name="Request">The operation that this answers.</param>
public sealed record Executed(Cell Result, Cell Before, long Life, Execute Request) : Message;

/// <summary>It was not done, and the transaction cannot go on.</summary>
public sealed record Refused(string Why) : Message;

/// <summary>What a server has had to do for a transaction, as its client knows it.</summary>
/// <param name="Server">The server.</param>
/// <param name="Life">In which of its lives.</param>
/// <param name="Operations">How many operations.</param>
public sealed record Share(string Server, long Life, int Operations);

/// <summary>
/// Asks the coordinator to commit on all servers or on none, once the client's code has finished.
/// </summary>
public sealed record TryToCommit(string Transaction, IReadOnlyList<Share> Shares) : Message;

/// <summary>The coordinator tells the client the outcome.</summary>
public sealed record Ended(bool IsCommitted, string Transaction) : Message;

/// <summary>The first phase: can you promise to do your share, whatever happens?</summary>
public sealed record Prepare(string Transaction, Share Share) : Message;

/// <summary>A participant that votes yes keeps its word, even after a crash.</summary>
public sealed record Vote(bool IsYes) : Message;

/// <summary>The second phase.</summary>
public sealed record Decide(string Transaction, bool IsCommitted) : Message;

/// <summary>The server knows, and will not ask.</summary>
public sealed record Acknowledged : Message;

/// <summary>
/// A server that has voted yes and hears nothing asks what was decided. The answer is a
/// <see cref="Decide"/>.
/// </summary>
public sealed record Inquire(string Transaction) : Message;
