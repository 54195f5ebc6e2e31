namespace Workbook.Sim;

// A script's callbacks run in the middle of a handler, but they are no part of that process.
public sealed partial class Simulation
{
    /// <summary>The one hook of <see cref="Observe"/>; null while nobody listens.</summary>
    internal Action<Process, object>? Observers { get; private set; }

    /// <summary>
    /// Hears of each event of this type that a process notes, records or announces, even if the run
    /// keeps no trace. So a checker can watch a protocol that knows nothing of it.
    /// </summary>
    /// <example><c>run.Observe&lt;Elected&gt;((server, elected) => leaders.Add(elected.Term, server))</c></example>
    /// <param name="observer">Gets the process and its event. It should only look at the run.</param>
    public Simulation Observe<TEvent>(Action<Process, TEvent> observer)
    {
        Observers += (process, happened) =>
        {
            if (happened is TEvent wanted) Notify(process, wanted);
        };
        return this;

        void Notify(Process process, TEvent wanted) => RunCallback(() => observer(process, wanted));
    }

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
