using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// The verdict on serializability: whether the transactions appear to have run one at a time.
/// Strict serializability also requires that order to respect real time.
/// </summary>
[TypeFormatterSource]
public sealed record Serializability : TransactionVerdict
{
    internal Serializability(TransactionHistory history, bool isStrict)
        : base(history) => IsStrict = isStrict;

    /// <summary>Whether the order had to agree with real time.</summary>
    public bool IsStrict { get; }

    internal override bool IsInRealTime => IsStrict;

    internal override string Level => IsStrict ? "strictly serializable" : "serializable";

    private protected override TransactionVerdict CheckAtSameLevel(TransactionHistory other, SearchLimits? limits) =>
        IsStrict ? other.IsStrictlySerializable(limits) : other.IsSerializable(limits);
}
