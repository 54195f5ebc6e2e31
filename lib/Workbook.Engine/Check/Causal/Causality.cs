using Workbook.Draw;

namespace Workbook.Check;

/// <summary>Whether a history is causal+, and why not.</summary>
[TypeFormatterSource]
public sealed record Causality : IDisplay
{
    internal const string ValueFromNowhere = "value from nowhere";
    internal const string CyclicCausality = "cyclic causality";
    internal const string MissingPut = "missing put";
    internal const string OverwrittenValue = "overwritten value";
    internal const string DivergentOrder = "divergent order";

    internal const string ReadYourWrites = "read your writes";
    internal const string MonotonicReads = "monotonic reads";
    internal const string MonotonicWrites = "monotonic writes";
    internal const string WritesFollowReads = "writes follow reads";

    /// <summary>
    /// With an anomaly, the verdict is no. With only a reason, it is unknown. With neither, it is
    /// yes.
    /// </summary>
    internal Causality(string anomaly = "", string reason = "", string guarantee = "")
    {
        Anomaly = anomaly;
        Reason = reason;
        Guarantee = guarantee;
    }

    /// <summary>Yes or no; unknown for an empty history, or if the check reached a limit.</summary>
    public Verdict Verdict
    {
        get
        {
            if (Anomaly.Length > 0) return Verdict.No;
            return Reason.Length > 0 ? Verdict.Unknown : Verdict.Yes;
        }
    }

    /// <summary>
    /// The anomaly: <c>value from nowhere</c>, <c>cyclic causality</c>, <c>missing put</c>,
    /// <c>overwritten value</c>, or <c>divergent order</c>, which is causal but not causal+.
    /// </summary>
    public string Anomaly { get; }

    /// <summary>
    /// The session guarantee that a missing put or an overwritten value breaks: <c>read your
    /// writes</c>, <c>monotonic reads</c>, <c>monotonic writes</c>, or <c>writes follow reads</c>.
    /// </summary>
    public string Guarantee { get; }

    /// <summary>The reason, step by step.</summary>
    public string Reason { get; }

    /// <summary>The anomaly in plain words; empty if there is none.</summary>
    public string Headline => (Anomaly, Guarantee) switch
    {
        ("", _) => "",
        (ValueFromNowhere, _) => "A client reads a value that nobody wrote",
        (CyclicCausality, _) => "A write is its own cause",
        (DivergentOrder, _) => "Clients disagree on the order of writes",
        (_, ReadYourWrites) => $"{Evidence[^1].Session} misses its own write",
        (_, MonotonicReads) => $"{Evidence[^1].Session} sees an old value come back",
        _ => $"{Evidence[^1].Session} sees an effect without its cause",
    };

    /// <summary>
    /// The steps from a missed write to the read that misses it, one key each. So the last step
    /// belongs to the reader. For a divergent order, they are the writes of the cycle.
    /// </summary>
    internal IReadOnlyList<CausalOperation> Evidence { get; init; } = [];

    /// <summary>Two verdicts are equal if they say the same.</summary>
    public bool Equals(Causality? other) => ToString() == other?.ToString();

    /// <inheritdoc/>
    public override int GetHashCode() => Reason.Length;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary><c>no: c2 misses its own write (missing put, read your writes). …</c></summary>
    public override string ToString() => Verdict switch
    {
        Verdict.Yes => "yes, causal+",
        Verdict.Unknown => $"unknown: {Reason}",
        _ when Guarantee.Length > 0 => $"no: {Headline} ({Anomaly}, {Guarantee}). {Reason}",
        _ => $"no: {Headline} ({Anomaly}). {Reason}",
    };
}
