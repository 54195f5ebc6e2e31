using Workbook.Draw;

namespace Workbook.Check;

/// <summary>The start or the commit of a transaction.</summary>
/// <param name="IsCommit">Whether it commits; otherwise it starts, and takes its snapshot.</param>
public sealed record SnapshotStep(RecordedTransaction Transaction, bool IsCommit)
{
    /// <summary><c>start T1</c>, <c>commit T1</c></summary>
    public override string ToString() => $"{(IsCommit ? "commit" : "start")} {Transaction.Name}";
}

/// <summary>
/// The verdict on snapshot isolation (Berenson and others 1995). It holds if the transactions'
/// starts and commits fit one order with two properties. Each transaction reads what was committed
/// before its start, and its own writes. Two transactions that write the same record do not
/// overlap. Strong snapshot isolation also requires that order to respect real time.
/// </summary>
[TypeFormatterSource]
public sealed record SnapshotIsolation : TransactionVerdict
{
    internal SnapshotIsolation(TransactionHistory history, bool isStrong)
        : base(history) => IsStrong = isStrong;

    /// <summary>Whether the order had to agree with real time.</summary>
    public bool IsStrong { get; }

    /// <summary>
    /// For a yes: the starts and commits of all transactions that count, in order.
    /// </summary>
    public IReadOnlyList<SnapshotStep> Steps { get; internal init; } = [];

    internal override bool IsInRealTime => IsStrong;

    internal override string Level => IsStrong ? "strongly snapshot-isolated" : "snapshot-isolated";

    internal override string OrderText => FormatOrder(Steps.Select(step => step.ToString()), ", ");

    /// <summary>
    /// For a yes, the transactions from their starts to their commits. For a no, the transactions
    /// over time, with the cycle.
    /// </summary>
    public override ClientTimeline Drawing() =>
        Verdict == Verdict.Yes ? TransactionPicture.OfSteps(this) : base.Drawing();

    private protected override TransactionVerdict CheckAtSameLevel(TransactionHistory other, SearchLimits? limits) =>
        IsStrong ? other.IsStronglySnapshotIsolated(limits) : other.IsSnapshotIsolated(limits);
}
