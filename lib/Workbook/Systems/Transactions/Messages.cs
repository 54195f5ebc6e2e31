using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>The kind of operation on a record.</summary>
public enum Verb
{
    /// <summary>Reads it.</summary>
    Get,

    /// <summary>Overwrites it.</summary>
    Put,

    /// <summary>Adds to its value.</summary>
    Add,
}

/// <summary>One step of a transaction.</summary>
public sealed record Step(Verb Verb, string Key, long Number = 0)
{
    /// <summary>The record as a transaction sees it after this step.</summary>
    /// <param name="before">The record as the transaction saw it before.</param>
    /// <param name="transaction">The transaction. It is the writer of a changed record.</param>
    public Cell Apply(Cell before, string transaction) => Verb switch
    {
        Verb.Put => new(Number, transaction),
        Verb.Add => new(before.Number + Number, transaction),
        _ => before,
    };

    /// <summary><c>add x 1</c></summary>
    public override string ToString()
    {
        var verb = Verb.ToString().ToLowerInvariant();
        return Verb == Verb.Get ? $"{verb} {Key}" : $"{verb} {Key} {Number}";
    }
}

/// <summary>A record's value, and the transaction that wrote it; null at first.</summary>
public sealed record Cell(long Number, string? Writer = null);

/// <summary>A client wants to begin a transaction.</summary>
public sealed record Begin : Message, IRequest<Begun>;

/// <summary>The coordinator gives it a name that is never used again.</summary>
public sealed record Begun(string Transaction) : Message;

/// <summary>The client sends each operation to the server that has the record.</summary>
/// <param name="Number">The operation's number at this server, from 1.</param>
/// <param name="Step">The operation.</param>
public sealed record Execute(string Transaction, int Number, Step Step) : Message;

/// <summary>The operation is done, but no other transaction can see it yet.</summary>
/// <param name="Result">The value that this transaction sees now.</param>
/// <param name="Before">The value before the operation.</param>
/// <param name="Session">
/// Names the server's memory of this transaction. It changes if the server forgets the transaction,
/// and a late copy of the first operation opens it again.
/// </param>
/// <param name="Request">The operation that this answers.</param>
public sealed record Executed(Cell Result, Cell Before, string Session, Execute Request) : Message;

/// <summary>The server has refused the operation, so the transaction must abort.</summary>
public sealed record Refused(string Why) : Message;

/// <summary>A transaction's work at one server, as its client knows it.</summary>
/// <param name="Session">The session of all its replies; null if they had different ones.</param>
/// <param name="Operations">The number of operations.</param>
public sealed record Share(string Server, string? Session, int Operations);

/// <summary>The client's code has finished, and it asks the coordinator to commit.</summary>
public sealed record TryToCommit(string Transaction, IReadOnlyList<Share> Shares) : Message, IRequest<Ended>;

/// <summary>The coordinator tells the client the outcome.</summary>
public sealed record Ended(bool IsCommitted, string Transaction) : Message;

/// <summary>Phase 1: the coordinator asks a server to promise that it can commit.</summary>
public sealed record Prepare(string Transaction, Share Share) : Message, IRequest<Vote>;

/// <summary>A yes is the book's PREPARED: the server keeps its word, even after a crash.</summary>
public sealed record Vote(bool IsYes) : Message;

/// <summary>Phase 2: the decision, which is the book's COMMIT or ABORT.</summary>
public sealed record Decide(string Transaction, bool IsCommitted) : Message, IRequest<Acknowledged>;

/// <summary>The server acknowledges the decision, and will not ask for it.</summary>
public sealed record Acknowledged : Message;

/// <summary>A server that has voted yes and hears nothing asks what was decided.</summary>
public sealed record Inquire(string Transaction) : Message, IRequest<Decide>;
