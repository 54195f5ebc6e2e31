namespace Workbook.Sim;

// A script's callbacks run in the middle of a handler, but they are no part of that process.
public sealed partial class Simulation
{
    /// <summary>
    /// Runs a script's callback outside the process that has set it off. So the callback goes on if
    /// it crashes that process, and neither the crash nor a <c>catch</c> can hide its errors.
    /// </summary>
    internal void RunCallback(Action callback)
    {
        if (SynchronizationContext.Current is not SimulatedHost host)
        {
            callback();
            return;
        }

        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            callback();
        }
        catch (Exception exception) when (exception is not SimulationException)
        {
            Fail(host.Self, exception);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(host);
        }
    }

    /// <summary>The same for a condition. The library's own conditions only look at the run.</summary>
    internal Func<T, bool> AsCallback<T>(Func<T, bool> condition)
    {
        if (CodePlace.IsLibraryCode(condition.Method.DeclaringType)) return condition;
        return value =>
        {
            var holds = false;
            RunCallback(() => holds = condition(value));
            return holds;
        };
    }
}
