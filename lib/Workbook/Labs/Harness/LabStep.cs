using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// An optional step that a test has taken: a crash, a disconnection, or a round of its loop. It is
/// recorded so that shrinking can leave it out.
/// </summary>
/// <param name="At">When it was done.</param>
/// <param name="Number">Its number in the test, from 0.</param>
/// <param name="What">A description of the step: <c>crash s1</c>.</param>
public sealed record LabStep(TimeSpan At, int Number, string What) : PlannedFault(At)
{
    /// <summary>Does nothing, because the test's own script carries out the step.</summary>
    internal override void Apply(Simulation run)
    {
    }

    /// <summary><c>1.2s crash s1</c></summary>
    public override string ToString() => FormattableString.Invariant($"{At.TotalSeconds:0.###}s {What}");
}
