using Workbook.Draw;

namespace Workbook.Check;

/// <summary>One transaction must come before another in every order.</summary>
/// <param name="First">The earlier one.</param>
/// <param name="Second">The later one.</param>
/// <param name="Because">The kind of constraint.</param>
/// <param name="Sentence">The reason, as a sentence.</param>
public sealed record Precedence(
    RecordedTransaction First, RecordedTransaction Second, PrecedenceKind Because, string Sentence)
{
    /// <summary>The record that both use; empty if only real time orders them.</summary>
    internal string Key { get; init; } = "";

    public override string ToString() => Sentence;
}

/// <summary>
/// The verdict on serializability: whether the transactions appear to have run one at a time.
/// Strict serializability also requires that order to respect real time.
/// </summary>
[TypeFormatterSource]
public sealed record Serializability : IDisplay
{
    internal Serializability(Verdict verdict, TransactionHistory history, bool isStrict) =>
        (Verdict, History, IsStrict) = (verdict, history, isStrict);

    /// <summary>Yes, no or unknown.</summary>
    public Verdict Verdict { get; }

    /// <summary>The history that was checked.</summary>
    public TransactionHistory History { get; }

    /// <summary>Whether the order had to agree with real time.</summary>
    public bool IsStrict { get; }

    /// <summary>
    /// Yes: an order of all transactions that count. Those of unknown outcome count only if a
    /// committed one saw something of theirs.
    /// </summary>
    public IReadOnlyList<RecordedTransaction> Order { get; init; } = [];

    /// <summary>
    /// No: what went wrong, as the literature calls it: <c>impossible</c>, <c>G1a aborted read</c>,
    /// <c>G1b intermediate read</c>, <c>G0 write cycle</c>, <c>G1c circular information</c>,
    /// <c>lost update</c>, <c>G-single read skew</c>, <c>G2-item write skew</c>, <c>G2-item</c>;
    /// <c>G-single in real time</c> and the like when it is one only because some transactions were
    /// over before others began.
    /// </summary>
    public string Anomaly { get; init; } = "";

    /// <summary>No: the anomaly in plain words, such as <c>An update of x is lost</c>.</summary>
    public string Headline => Verdict == Verdict.No ? AnomalyWords.Headline(this, transaction => transaction.Name) : "";

    /// <summary>
    /// No: a cycle of constraints, as short as bounded effort can find; empty if the reason is not
    /// a cycle.
    /// </summary>
    public IReadOnlyList<Precedence> Cycle { get; init; } = [];

    /// <summary>No: the transactions that make it impossible.</summary>
    public IReadOnlyList<RecordedTransaction> Core { get; init; } = [];

    /// <summary>
    /// No: the reason why there is no order, one sentence per step of the cycle. Unknown: the limit
    /// that was reached, or the input that is not understood.
    /// </summary>
    public string Reason { get; init; } = "";

    /// <summary>
    /// Unknown because the history uses a record both as a list and as a register; not because of a
    /// limit.
    /// </summary>
    public bool IsRefused { get; init; }

    /// <summary>No: a value that was read and that nobody wrote, if that is the reason.</summary>
    internal string? Nowhere { get; init; }

    /// <summary>
    /// No: the fewest transactions with the same anomaly, to show to others.
    /// <see cref="TransactionHistory.Excerpt"/> writes them down.
    /// </summary>
    /// <param name="limits">
    /// The search's limits; 30 seconds by default. At a limit, the result is the smallest found so
    /// far.
    /// </param>
    public IReadOnlyList<RecordedTransaction> Smallest(SearchLimits? limits = null)
    {
        if (Verdict != Verdict.No) return [];
        var (kept, clock) = (History.Transactions.Reverse().ToList(), new SearchClock((limits ?? new()).Time));
        Thinning.Thin(
            kept,
            group => IsAlike(new SerializabilityCheck(History.Only(kept.Except(group)), IsStrict, limits ?? new())
                .Run()),
            clock.HasEnded);
        return kept;

        // Without its writer a value is read that nobody wrote, which is another anomaly, or
        // another sentence.
        bool IsAlike(Serializability fewer) => fewer.Anomaly == Anomaly && (Cycle.Count > 0 || fewer.Reason == Reason);
    }

    /// <summary>
    /// No: an initial value of the registers that would allow an order; null if none was found. See
    /// <see cref="TransactionHistory.StartingAt"/>.
    /// </summary>
    /// <param name="limits">The search's limits; 30 seconds by default.</param>
    public string? PossibleStart(SearchLimits? limits = null)
    {
        // If somebody also writes the value, nobody can say which of the two was read.
        if (Nowhere is null || History.Transactions.Any(transaction => transaction.Operations.Any(operation =>
            operation.Function == TransactionFunction.Write && operation.Value == Nowhere)))
        {
            return null;
        }

        var other = History.StartingAt(Texts.Quoted(Nowhere));
        var verdict = IsStrict ? other.IsStrictlySerializable(limits) : other.IsSerializable(limits);
        return verdict.Verdict == Verdict.Yes ? Nowhere : null;
    }

    /// <summary>
    /// The transactions over time: with their order for a yes, with the circle for a no.
    /// </summary>
    public ClientTimeline Drawing() => SerializabilityPicture.Of(this);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => Drawing().ToMimeBundle();

    /// <summary>
    /// <c>yes: T1 T2</c>; <c>no: An update of x is lost …</c>; <c>unknown: …</c>.
    /// </summary>
    public override string ToString() => Verdict switch
    {
        Verdict.Yes => $"yes: {string.Join(' ', Order.Take(MostNamed).Select(transaction => transaction.Name))}"
            + (Order.Count > MostNamed ? $" … ({Words.Count(Order.Count, "transaction")})" : ""),
        Verdict.No => $"no: {Headline} ({Anomaly}). {Reason}",
        _ => $"unknown: {Reason}",
    };

    private const int MostNamed = 40;
}
