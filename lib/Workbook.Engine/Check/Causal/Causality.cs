using Workbook.Draw;

namespace Workbook.Check;

/// <summary>Whether a history is causal+, and why not.</summary>
[TypeFormatterSource]
public sealed record Causality : IDisplay
{
    internal Causality(string anomaly = "", string reason = "", string guarantee = "") =>
        (Anomaly, Reason, Guarantee) = (anomaly, reason, guarantee);

    /// <summary>Yes or no; unknown for an empty history.</summary>
    public Verdict Verdict => Anomaly.Length > 0 ? Verdict.No : Reason.Length > 0 ? Verdict.Unknown : Verdict.Yes;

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
        ("value from nowhere", _) => "A client reads a value that nobody wrote",
        ("cyclic causality", _) => "A write is its own cause",
        ("divergent order", _) => "Clients disagree on the order of writes",
        (_, "read your writes") => $"{Evidence[^1].Session} misses its own write",
        (_, "monotonic reads") => $"{Evidence[^1].Session} sees an old value come back",
        _ => $"{Evidence[^1].Session} sees an effect without its cause",
    };

    /// <summary>The steps from a missed write to the read that misses it, one key each.</summary>
    internal IReadOnlyList<CausalOperation> Evidence { get; init; } = [];

    /// <summary>Two verdicts are equal if they say the same.</summary>
    public bool Equals(Causality? other) => ToString() == other?.ToString();

    /// <inheritdoc/>
    public override int GetHashCode() => Reason.Length;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary><c>no: c2 misses its own write (missing put, read your writes). …</c></summary>
    public override string ToString() => Verdict == Verdict.Yes ? "yes, causal+"
        : Verdict == Verdict.Unknown ? $"unknown: {Reason}"
        : $"no: {Headline} ({Anomaly}{(Guarantee.Length > 0 ? $", {Guarantee}" : "")}). {Reason}";
}
