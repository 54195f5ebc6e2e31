using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// One transaction must come before another in every order. Under snapshot isolation, the first
/// must commit before the second starts. There, <see cref="PrecedenceKind.ReadWrite"/> says less:
/// the first must start before the second commits.
/// </summary>
/// <param name="First">The earlier one.</param>
/// <param name="Second">The later one.</param>
/// <param name="Kind">The kind of constraint.</param>
/// <param name="Reason">The reason, as a sentence.</param>
public sealed record Precedence(
    RecordedTransaction First, RecordedTransaction Second, PrecedenceKind Kind, string Reason)
{
    /// <summary>The record that both use; empty if only real time orders them.</summary>
    internal string Key { get; init; } = "";

    public override string ToString() => Reason;
}

/// <summary>
/// The verdict on a history of transactions, at one level of isolation: yes with an order, no with
/// the anomaly, or unknown with the limit that was reached.
/// </summary>
public abstract record TransactionVerdict : IDisplay
{
    private const int MaxListedSteps = 40;

    private protected TransactionVerdict(TransactionHistory history) => History = history;

    /// <summary>Yes, no or unknown.</summary>
    public Verdict Verdict { get; internal init; } = Verdict.Unknown;

    /// <summary>The history that was checked.</summary>
    public TransactionHistory History { get; }

    /// <summary>
    /// For a yes: all transactions that count, in the order of their commits. Those of unknown
    /// outcome count only if a committed one saw something of theirs.
    /// </summary>
    public IReadOnlyList<RecordedTransaction> Order { get; init; } = [];

    /// <summary>
    /// For a no: the anomaly's name in the literature. It is <c>impossible</c>,
    /// <c>G1a aborted read</c>, <c>G1b intermediate read</c>, <c>G0 write cycle</c>,
    /// <c>G1c circular information</c>, <c>lost update</c>, <c>G-single read skew</c>,
    /// <c>G2-item write skew</c> or <c>G2-item</c>. If the cycle needs real time to close, the name
    /// says so, as in <c>G-single in real time</c>. Snapshot isolation has <c>write conflict</c>,
    /// <c>G-nonadjacent long fork</c> and <c>G-nonadjacent</c> in place of G2-item.
    /// </summary>
    public string Anomaly { get; init; } = "";

    /// <summary>
    /// For a no: the anomaly in plain words, such as <c>An update of x is lost</c>.
    /// </summary>
    public string Headline =>
        Verdict == Verdict.No ? Anomalies.WriteHeadline(this, transaction => transaction.Name) : "";

    /// <summary>
    /// For a no: a cycle of constraints, as short as bounded effort can find; empty if the reason
    /// is not a cycle.
    /// </summary>
    public IReadOnlyList<Precedence> Cycle { get; init; } = [];

    /// <summary>For a no: the transactions that make it impossible.</summary>
    public IReadOnlyList<RecordedTransaction> Core { get; init; } = [];

    /// <summary>
    /// For a no: the reason why there is no order, one sentence per step of the cycle. For an
    /// unknown: the limit that was reached, or the input that is not understood.
    /// </summary>
    public string Reason { get; init; } = "";

    /// <summary>
    /// Whether the verdict is unknown because the history uses a record both as a list and as a
    /// register.
    /// </summary>
    public bool IsUnsupported { get; init; }

    /// <summary>
    /// For a no: a value that was read and that nobody wrote, if that is the reason.
    /// </summary>
    internal string? UnwrittenValue { get; init; }

    /// <summary>For a no: why the cycle is forbidden, where its steps do not show that.</summary>
    internal string? Conclusion { get; init; }

    /// <summary>For a no: the <see cref="Reason"/> in its parts.</summary>
    internal IEnumerable<string> Sentences => Cycle.Count == 0
        ? [Reason]
        : Cycle.Select(step => step.Reason).Append(Conclusion).OfType<string>();

    /// <summary>Whether the order had to agree with real time.</summary>
    internal abstract bool IsInRealTime { get; }

    /// <summary>The level, as the end of “This history is …”.</summary>
    internal abstract string Level { get; }

    /// <summary>For a yes: the order in words, cut short if it is long.</summary>
    internal virtual string OrderText => FormatOrder(Order.Select(transaction => transaction.Name), " ");

    /// <summary>
    /// For a no: the fewest transactions with the same anomaly, to show to others.
    /// <see cref="TransactionHistory.Excerpt"/> writes them down.
    /// </summary>
    /// <param name="limits">
    /// The search's limits; 30 seconds by default. At a limit, the result is the smallest found so
    /// far.
    /// </param>
    public IReadOnlyList<RecordedTransaction> Shrink(SearchLimits? limits = null)
    {
        if (Verdict != Verdict.No) return [];

        limits ??= new();
        var transactions = History.Transactions.Reverse().ToList();
        var clock = new SearchClock(limits.Time);
        DeltaDebugging.Minimize(transactions, HasSameAnomalyWithout, clock.HasEnded);
        return transactions;

        // Removing a writer leaves a read of a value that nobody wrote, which is a new problem. It
        // may have the same name as an anomaly without a cycle, so for those we also compare the
        // reasons.
        bool HasSameAnomalyWithout(IReadOnlyList<RecordedTransaction> group)
        {
            var verdict = CheckAtSameLevel(History.WithTransactions(transactions.Except(group)), limits);
            return verdict.Anomaly == Anomaly && (Cycle.Count > 0 || verdict.Reason == Reason);
        }
    }

    /// <summary>
    /// For a no: an initial value of the registers that would allow an order; null if none was
    /// found. See <see cref="TransactionHistory.StartingAt"/>.
    /// </summary>
    /// <param name="limits">The search's limits; 30 seconds by default.</param>
    public string? FindInitialValue(SearchLimits? limits = null)
    {
        if (UnwrittenValue is null) return null;

        // If somebody also writes the value, nobody can say which of the two was read.
        var isWritten = History.Transactions
            .SelectMany(transaction => transaction.Operations)
            .Any(operation => operation.Function == TransactionFunction.Write && operation.Value == UnwrittenValue);
        if (isWritten) return null;

        var otherHistory = History.StartingAt(Texts.Quote(UnwrittenValue));
        return CheckAtSameLevel(otherHistory, limits).Verdict == Verdict.Yes ? UnwrittenValue : null;
    }

    /// <summary>
    /// The transactions over time: with their order for a yes, with the cycle for a no.
    /// </summary>
    public virtual ClientTimeline Drawing() => TransactionPicture.Of(this);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => Drawing().ToMimeBundle();

    /// <summary>
    /// <c>yes: T1 T2</c>; <c>no: An update of x is lost …</c>; <c>unknown: …</c>.
    /// </summary>
    public sealed override string ToString() => Verdict switch
    {
        Verdict.Yes => $"yes: {OrderText}",
        Verdict.No => $"no: {Headline} ({Anomaly}). {Reason}",
        _ => $"unknown: {Reason}",
    };

    /// <summary>The verdict on another history, at the same level.</summary>
    private protected abstract TransactionVerdict CheckAtSameLevel(TransactionHistory other, SearchLimits? limits);

    private protected string FormatOrder(IEnumerable<string> steps, string separator)
    {
        var text = string.Join(separator, steps.Take(MaxListedSteps));
        var hasMoreSteps = steps.Skip(MaxListedSteps).Any();
        return hasMoreSteps ? $"{text} … ({Words.Count(Order.Count, "transaction")})" : text;
    }
}
