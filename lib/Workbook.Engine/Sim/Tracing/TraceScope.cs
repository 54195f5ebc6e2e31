namespace Workbook.Sim;

/// <summary>
/// Decides on the traces of the runs that a function creates, although that function gets only a
/// seed and returns only a number.
/// </summary>
/// <param name="limit">The limit for all those runs; null leaves each its own.</param>
internal sealed class TraceScope(TraceLimit? limit)
{
    [field: ThreadStatic]
    public static TraceScope? Current { get; private set; }

    /// <summary>Is called while a run is being created.</summary>
    public Action<Simulation>? OnRunCreated { get; init; }

    /// <summary>The last run that the function has created.</summary>
    public Simulation? LastRun { get; private set; }

    /// <summary>Whether somebody has looked into a trace that this scope had switched off.</summary>
    public bool IsTraceMissed { get; private set; }

    public T Run<T>(Func<T> function)
    {
        var outerScope = Current;
        Current = this;
        try
        {
            return function();
        }
        finally
        {
            Current = outerScope;
        }
    }

    /// <summary>Adds a new run, and returns the schedule that it must use.</summary>
    /// <param name="onTraceRead">Its trace must call this when somebody reads it.</param>
    public Schedule AddRun(Simulation run, Schedule schedule, out Action? onTraceRead)
    {
        LastRun = run;
        OnRunCreated?.Invoke(run);
        var isSwitchedOff = limit == TraceLimit.Off && schedule.Trace != limit;
        onTraceRead = isSwitchedOff ? () => IsTraceMissed = true : null;
        return schedule with { Trace = limit ?? schedule.Trace };
    }
}
