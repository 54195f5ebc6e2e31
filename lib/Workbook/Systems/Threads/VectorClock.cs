namespace Workbook.Threads;

/// <summary>
/// Counts, for each thread, the steps that are known to have happened before now (Lamport 1978;
/// Fidge and Mattern 1988).
/// </summary>
internal sealed class VectorClock
{
    private int[] _steps = [];

    /// <summary>The number of known steps of that thread.</summary>
    public int this[int thread] => thread < _steps.Length ? _steps[thread] : 0;

    /// <summary>The thread itself takes a step.</summary>
    public void Tick(int thread)
    {
        Grow(thread + 1);
        _steps[thread]++;
    }

    /// <summary>
    /// Merges the other clock into this one, so every step that it knows happened before now.
    /// </summary>
    public void Learn(VectorClock other)
    {
        Grow(other._steps.Length);
        for (var thread = 0; thread < other._steps.Length; thread++)
            _steps[thread] = Math.Max(_steps[thread], other._steps[thread]);
    }

    /// <summary>A snapshot of the clock, to be merged into another clock later.</summary>
    public VectorClock Copy() => new() { _steps = [.. _steps] };

    private void Grow(int length)
    {
        if (length > _steps.Length) Array.Resize(ref _steps, length);
    }
}
