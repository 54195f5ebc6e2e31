using Workbook.Draw;

namespace Workbook.Check;

/// <summary>The outcome of a transaction, as far as its client knows.</summary>
public enum TransactionOutcome
{
    /// <summary>It was done, and what it read is known.</summary>
    Committed,

    /// <summary>It was certainly not done: nobody may have seen what it wrote.</summary>
    Aborted,

    /// <summary>
    /// The client got no answer. The transaction counts as committed if a committed one read one of
    /// its writes, and as never done otherwise.
    /// </summary>
    Unknown,
}

/// <summary>The ways in which a transaction can access a record.</summary>
public enum TransactionFunction
{
    /// <summary>It reads a register, or a whole list.</summary>
    Read,

    /// <summary>It gives a register another value.</summary>
    Write,

    /// <summary>It puts an element at the end of a list.</summary>
    Append,
}

/// <summary>One operation of a transaction, with what it saw.</summary>
/// <param name="Function">The kind of access.</param>
/// <param name="Key">The record.</param>
/// <param name="Value">
/// The value read from a register, written or appended; null for nothing, and for a read of a list.
/// </param>
public sealed record TransactionOperation(TransactionFunction Function, string Key, string? Value = null)
{
    /// <summary>The name for the writer of initial values.</summary>
    public const string Initially = "initially";

    private readonly string[]? _elements;

    /// <summary>
    /// The elements of the list that was read, the oldest first; null for all other operations.
    /// </summary>
    public IReadOnlyList<string>? Elements
    {
        get => _elements;
        init => _elements = value as string[] ?? value?.ToArray();
    }

    /// <summary>
    /// The name of the transaction that wrote the value read, or <see cref="Initially"/>. It is
    /// null if the store doesn't say. In that case, no two transactions may write the same value to
    /// this register.
    /// </summary>
    public string? Writer { get; init; }

    internal ReadOnlySpan<string> ElementSpan => _elements;

    /// <summary>
    /// As <see cref="TransactionHistory.Parse"/> reads it: <c>r x 10</c>, <c>w x 11</c>, <c>a log
    /// 3</c>, <c>r log [1 3]</c>.
    /// </summary>
    public override string ToString()
    {
        var letter = Function switch { TransactionFunction.Read => "r", TransactionFunction.Write => "w", _ => "a" };
        var writerPhrase = Writer is null ? "" : $" by {Texts.Quote(Writer)}";
        return $"{letter} {Texts.Quote(Key)} {ValueText}{writerPhrase}";
    }

    /// <summary>The value, or the whole list.</summary>
    internal string ValueText =>
        Elements is null ? Texts.Quote(Value) : $"[{string.Join(' ', Elements.Select(Texts.Quote))}]";

    /// <summary>
    /// The value for a sentence or a picture. A list of more than six elements shows only its last
    /// four, and other texts are cut to 40 characters.
    /// </summary>
    internal string ShortValue => _elements is { Length: > 6 } list
        ? $"[… {string.Join(' ', list[^4..].Select(Texts.Quote))}]"
        : Words.Cut(ValueText, 40);
}

/// <summary>A transaction as its client saw it.</summary>
/// <param name="Name">Its name, which is unique in the history.</param>
/// <param name="Client">The client's name. A client has one transaction open at a time.</param>
/// <param name="Invoked">The time at which it began.</param>
/// <param name="Returned">When the client knew the outcome, or gave up;
/// <see cref="Operation.Never"/> when neither came.</param>
public sealed record RecordedTransaction(string Name, string Client, long Invoked, long Returned)
{
    /// <summary>Its outcome, as far as the client knows.</summary>
    public TransactionOutcome Outcome { get; init; }

    /// <summary>Its operations, in order.</summary>
    public IReadOnlyList<TransactionOperation> Operations { get; init; } = [];

    /// <summary>Its line in the parsed text, from 1; 0 if the history was not parsed.</summary>
    public int Line { get; init; }

    /// <summary>
    /// Whether it was over before the other one began. One whose outcome is unknown is never over:
    /// it may be done at any later time.
    /// </summary>
    public bool Precedes(RecordedTransaction other) =>
        Outcome != TransactionOutcome.Unknown && Returned < other.Invoked;

    /// <summary>The name and the operations: <c>T1: r x 10, w x 11</c>.</summary>
    public override string ToString() => $"{Name}: {string.Join(", ", Operations)}{OutcomeSuffix}";

    internal string OutcomeSuffix =>
        Outcome switch { TransactionOutcome.Aborted => " aborted", TransactionOutcome.Unknown => " ?", _ => "" };
}
