using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Ends a script's run if its events, loops or calls go on without end.</summary>
internal sealed class ScriptLimits
{
    private const int MaxEvents = 100_000;
    private const int MaxIterationsPerEvent = 250_000;

    /// <summary>The iterations of a cell's loops since the last event ended.</summary>
    private long _iterations;

    /// <exception cref="EndlessRunException">The run has exceeded a limit.</exception>
    public static ScenarioRun Enforce(Simulation run, Func<ScenarioRun> play)
    {
        var limits = new ScriptLimits();
        run.AfterEach += () => limits.EndEvent(run.Events);
        var result = LoopIterations.Watch(play, limits.CountIterations);

        // An endless loop has thrown already, but a process or a task may have swallowed that
        // exception. So check again.
        limits.ThrowIfLoopIsEndless();
        if (run.Failure?.InnerException is InsufficientExecutionStackException recursion)
            throw new EndlessRunException(recursion.Message);
        return result;
    }

    private void CountIterations(int iterations)
    {
        _iterations += iterations;
        ThrowIfLoopIsEndless();
    }

    private void ThrowIfLoopIsEndless()
    {
        if (_iterations <= MaxIterationsPerEvent) return;
        throw new EndlessRunException($"A loop turned {Words.Number(MaxIterationsPerEvent)} times while "
            + "virtual time stood still: give it an end, or let it wait with await Sleep(…).");
    }

    private void EndEvent(long events)
    {
        ThrowIfLoopIsEndless();
        _iterations = 0;
        if (events <= MaxEvents) return;
        throw new EndlessRunException($"A run had more than {Words.Number(MaxEvents)} events: look for messages or "
            + "timers that cause each other without end.");
    }
}

/// <summary>A run has exceeded a limit of <see cref="ScriptLimits"/>.</summary>
internal sealed class EndlessRunException(string message) : Exception(message);
