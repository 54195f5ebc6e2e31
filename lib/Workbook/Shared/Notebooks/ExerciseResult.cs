using Workbook.Draw;

namespace Workbook.Notebooks;

/// <summary>The verdict on a reader's answer, with its reason.</summary>
/// <param name="IsRight">Whether the answer is right.</param>
/// <param name="Reason">One or two sentences for the reader.</param>
[TypeFormatterSource]
public sealed record ExerciseResult(bool IsRight, string Reason) : IDisplay
{
    /// <summary>A right answer.</summary>
    public static ExerciseResult Right(string reason) => new(IsRight: true, reason);

    /// <summary>An answer that is not right yet.</summary>
    public static ExerciseResult NotYet(string reason) => new(IsRight: false, reason);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString()).AsCheck("answer", IsRight);

    public override string ToString() => (IsRight ? "✓ " : "✗ ") + Reason;
}
