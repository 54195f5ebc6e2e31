using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Ends a script's run if its events, loops or calls go on without end.</summary>
internal sealed class ScriptLimits
{
    private const int MaxEvents = 100_000, MaxTurnsPerEvent = 250_000;

    [ThreadStatic]
    private static ScriptLimits? _current;

    private long _turns;

    /// <exception cref="EndlessRunException">The run has exceeded a limit.</exception>
    public static ScenarioRun Watch(Simulation run, Func<ScenarioRun> play)
    {
        // Workbook.Cells/Running/CellLoops.cs calls this.
        AppContext.SetData("Workbook.LoopTurns", new Action<int>(turns => _current?.Count(turns)));
        var (outer, limits) = (_current, new ScriptLimits());
        run.AfterEach += () => limits.EndEvent(run.Events);
        _current = limits;
        try
        {
            var played = play();
            // The loop's exception may have ended only a process or a task.
            limits.Count(0);
            return run.Failure?.InnerException is InsufficientExecutionStackException recursion
                ? throw new EndlessRunException(recursion.Message)
                : played;
        }
        finally
        {
            _current = outer;
        }
    }

    private void Count(int turns)
    {
        _turns += turns;
        if (_turns <= MaxTurnsPerEvent) return;
        throw new EndlessRunException($"A loop turned {Words.Number(MaxTurnsPerEvent)} times while virtual time stood "
            + "still: give it an end, or let it wait with await Sleep(…).");
    }

    private void EndEvent(long events)
    {
        Count(0);
        _turns = 0;
        if (events <= MaxEvents) return;
        throw new EndlessRunException($"A run had more than {Words.Number(MaxEvents)} events: look for messages or "
            + "timers that cause each other without end.");
    }
}

/// <summary>A run has exceeded a limit of <see cref="ScriptLimits"/>.</summary>
internal sealed class EndlessRunException(string message) : Exception(message);
