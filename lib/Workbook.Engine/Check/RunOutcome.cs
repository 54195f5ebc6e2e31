using Workbook.Sim;

namespace Workbook.Check;

/// <summary>How one run has ended: yes, no or unknown, with the reason.</summary>
/// <param name="Verdict">The answer to “did all properties hold?”</param>
/// <param name="Reason">One or two sentences; empty for a yes.</param>
internal sealed record RunOutcome(Verdict Verdict, string Reason)
{
    public static RunOutcome Passed { get; } = new(Verdict.Yes, "");

    /// <summary>The broken property, or the mistake of a script; null if there is neither.</summary>
    public Violation? Violation { get; private init; }

    /// <summary>Whether the verdict is unknown because a checker could not decide.</summary>
    public bool IsUndecided { get; private init; }

    /// <summary>
    /// Whether the run has something to report. A script that has missed its situation proves
    /// nothing about the system, but it fails a test all the same.
    /// </summary>
    public bool HasFinding => Verdict == Verdict.No || Violation is not null;

    /// <param name="message">What went wrong; null if nothing did.</param>
    /// <param name="violation">The property that this has broken, if any.</param>
    public static RunOutcome Of(string? message, Violation? violation = null)
    {
        if (message is null) return Passed;
        var verdict = violation is { IsInconclusive: true } ? Verdict.Unknown : Verdict.No;
        return new(verdict, message) { Violation = violation };
    }

    public static RunOutcome Undecided(string reason) => new(Verdict.Unknown, reason) { IsUndecided = true };

    /// <summary>The outcome for a run that needs a verdict. A checker's doubt then fails it.</summary>
    public RunOutcome RequireVerdict()
    {
        if (!IsUndecided || HasFinding) return this;
        var violation = new Violation("the checker gives a verdict", Reason)
        {
            Headline = "The checker gave up",
            IsInconclusive = true,
        };
        return this with { Reason = violation.ToString(), Violation = violation };
    }
}
