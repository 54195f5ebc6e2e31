using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// The verdict on a history's sequential consistency (Lamport 1979). A history is sequentially
/// consistent if its operations fit one order that keeps each client's own order, and in which each
/// returns what the model says. The order need not respect real time between clients.
/// </summary>
[TypeFormatterSource]
public sealed record SequentialConsistency : IDisplay
{
    internal SequentialConsistency(Verdict verdict, History history)
    {
        Verdict = verdict;
        History = history;
    }

    /// <summary>Yes, no or unknown.</summary>
    public Verdict Verdict { get; }

    /// <summary>
    /// In plain English: for a no, why there is no order; for an unknown, which limit was reached
    /// or what is not understood.
    /// </summary>
    public string Reason { get; internal init; } = "";

    /// <summary>
    /// For a yes: an order of all operations that took effect. It leaves out failed operations, and
    /// unknown ones that need not have happened.
    /// </summary>
    public IReadOnlyList<Operation> Order { get; internal init; } = [];

    /// <summary>
    /// For a no: a part of the history that has no order either. Reads and unread writes are left
    /// out if they don't matter, unless the search reached a limit first.
    /// </summary>
    public IReadOnlyList<Operation> Core { get; internal init; } = [];

    /// <summary>
    /// Whether the verdict is unknown because the checker doesn't support the operations.
    /// </summary>
    internal bool IsRefused { get; init; }

    internal History History { get; }

    /// <summary>
    /// Whether the history was made from a <see cref="CausalHistory"/>, which has no times.
    /// </summary>
    internal bool IsUntimed { get; init; }

    /// <summary>
    /// The clients' operations: for a yes with their places in the order, for a no with those
    /// marked that have no order.
    /// </summary>
    public ClientTimeline Drawing() => SequentialPicture.Of(this);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => Drawing().ToMimeBundle();

    /// <summary>
    /// <c>yes: Wx1 Rx1</c>; <c>no: Client c1 calls Wx1 before Wx2. …</c>; <c>unknown: …</c>.
    /// </summary>
    public override string ToString() => Verdict switch
    {
        Verdict.Yes => $"yes: {Linearizability.FormatOrder(Order)}",
        Verdict.No => $"no: {Reason}",
        _ => $"unknown: {Reason}",
    };
}
