using Workbook.Sim;

namespace Workbook.Check;

/// <summary>The result of one call in <see cref="Explore.MeasureRuns"/>.</summary>
public sealed class MeasuredRun<T>
{
    private readonly Func<T> _measure;

    private MeasuredRun(Func<T> measure, T? value, string? failure)
    {
        _measure = measure;
        Value = value;
        Failure = failure;
    }

    /// <summary>The function's result; the default value if it has thrown.</summary>
    public T? Value { get; }

    /// <summary>
    /// The first line of its exception, or null. The exception itself would keep its whole
    /// simulation in memory.
    /// </summary>
    public string? Failure { get; }

    /// <summary>Calls the function again, and returns its last simulation with a whole trace.</summary>
    /// <exception cref="InvalidOperationException">The result differs, or there is no simulation.</exception>
    public Simulation Repeat()
    {
        var scope = new TraceScope(TraceLimit.Unlimited);
        var second = Play(_measure, scope, out _);
        if (!Equals(Value, second.Value) || (Failure is null) != (second.Failure is null))
        {
            throw new InvalidOperationException("This seed now gives another result. Take all random numbers from the "
                + "seed, and measure again after a change of a variable that the function reads.");
        }

        return scope.LastRun ?? throw new InvalidOperationException("The measured function creates no simulation.");
    }

    internal static MeasuredRun<T> Play(Func<T> measure, TraceScope scope, out Exception? error)
    {
        try
        {
            error = null;
            return new(measure, scope.Run(measure), failure: null);
        }
        catch (Exception thrown)
            when (thrown is not OutOfMemoryException && !LongWork.Interrupt.IsCancellationRequested)
        {
            error = thrown;
            return new(measure, value: default, thrown.Message.Split('\n')[0]);
        }
    }
}
