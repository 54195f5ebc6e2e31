using Workbook.Sim;

namespace Workbook.Threads;

// The scheduler: threads take turns, and only one runs at a time, from one step to its next.
public sealed partial class ThreadGroup
{
    private const string NoStep =
        "waits for something that is no step of this group, such as real time: use Sleep, a lock or a channel";

    /// <summary>
    /// The running thread announces its next step, and pauses until its turn comes.
    /// </summary>
    internal Task<T> Step<T>(
        string what, SharedObject on, Func<GroupThread, T> effect, bool changes = true, Wait? wait = null) =>
        Ask(new ThreadStep<T>(Caller($"{what} {on}"), $"{what} {on}", on, effect, changes, wait));

    internal void Note(Race race)
    {
        if (!_races.Exists(
            known => (known.Variable, known.First, known.Second) == (race.Variable, race.First, race.Second)))
        {
            _races.Add(race);
        }
    }

    /// <summary>Performs a step, and runs the thread's code up to its next step.</summary>
    internal void Do(ThreadStep step)
    {
        var thread = step.Thread;
        Steps++;
        thread.Clock.Tick(thread.Number);
        thread.Next = null;
        var result = step.Act();
        if (Simulation.IsRecording)
        {
            Simulation.Record(
                TraceKind.Note,
                thread.Name,
                result is null ? step.What : $"{step.What}: {ThreadPictures.Said(result)}");
        }

        Enter(thread, step.GoOn);
        GoOn();
    }

    private ThreadGroup Start(string name, Func<Task> code, bool isMain)
    {
        var (unique, copies) = (name, 1);
        while (_threads.Exists(thread => thread.Name == unique)) unique = $"{name} {++copies}";
        var thread = new GroupThread(this, unique, _threads.Count, Simulation.Random.Fork(unique)) { IsMain = isMain };
        if (_running is not null) thread.Clock.Learn(_running.Clock);
        _threads.Add(thread);
        _starting.Enqueue((thread, code));
        return this;
    }

    private ThreadGroup RunUntil(Func<bool> isOver)
    {
        GoOn();
        while (!isOver() && Simulation.Step())
        {
            if (Steps > MostSteps)
                Simulation.Judge(new Violation(
                    ThreadGuarantees.Termination, $"The program is still running after {MostSteps:N0} steps."));
        }

        // If a step is still scheduled, the run was cut off, and that is no deadlock.
        IsOver = isOver();
        var isStuck = !IsOver && !_threads.Exists(thread => thread.Next is { IsPlanned: true });
        Simulation.Judge(isStuck ? Deadlock() : null);
        return this;
    }

    private Violation Deadlock()
    {
        var stuck = _threads.FindAll(thread => thread.Next is not null);
        foreach (var thread in stuck) Simulation.Record(TraceKind.Note, thread.Name, "is stuck");
        var waits = stuck.Select(thread => $"{thread} waits for {thread.Next!.WaitsFor}");
        return new(ThreadGuarantees.NoDeadlock, $"No thread can continue, because {string.Join("; ", waits)}.");
    }

    /// <summary>
    /// Starts the new threads, and schedules the next step of every thread that is not blocked.
    /// </summary>
    private void GoOn()
    {
        while (_starting.TryDequeue(out var next)) Enter(next.Thread, () => Observe(next.Thread, next.Code));
        foreach (var thread in _threads)
        {
            if (thread.Next is not { } step || step.MayHappen == step.IsPlanned) continue;
            if (step.IsPlanned)
            {
                Simulation.Cancel(step);
            }
            else
            {
                Simulation.Replan(
                    Simulation.Now
                        + step.Sleep
                        + (Simulation.Chosen is null ? StepTime.Draw(thread.Random) : TimeSpan.Zero), step);
            }
        }
    }

    private Task<T> Ask<T>(ThreadStep<T> step)
    {
        step.Thread.Next = step;
        return step.Task;
    }

    /// <summary>The running thread. It must have awaited its previous step.</summary>
    private GroupThread Caller(string what)
    {
        if (_running is not { } thread)
            throw new InvalidOperationException(
                $"Nobody {what}: only code that was started by Go or Run takes steps. From outside look at Value.");
        if (thread.Next is not { } open) return thread;
        throw Failed(thread,
            $"it {what} while it still {open.What}: an await is missing. What is to run beside it is started by Go");
    }

    private void Enter(GroupThread thread, Action code)
    {
        _running = thread;
        (_context ??= new(this)).Run(code);
        _running = null;
        if (thread.HasEnded == (thread.Next is null)) return;
        Failed(thread, thread.HasEnded
            ? $"it ends while it still {thread.Next!.What}: an await is missing"
            : $"it {NoStep}");
    }

    private InvalidOperationException Failed(GroupThread thread, string why)
    {
        var exception = new InvalidOperationException(why);
        if (Simulation.Failure is null) Simulation.Fail(thread.Name, exception);
        return exception;
    }

    private async void Observe(GroupThread thread, Func<Task> code)
    {
        try
        {
            await code();
            thread.HasEnded = true;
        }
        catch (Exception exception)
        {
            Simulation.Fail(thread.Name, exception);
        }
    }

    /// <summary>
    /// Keeps all the threads' code on one real thread. Code after an await runs on the thread that
    /// completes the step.
    /// </summary>
    private sealed class OwnContext(ThreadGroup group) : RunContext(group.Simulation)
    {
        private readonly Queue<Action> _posted = new();

        protected override NodeId Owner => group._running?.Name ?? default(NodeId);

        public void Run(Action code)
        {
            for (var next = code; next is not null; _posted.TryDequeue(out next))
            {
                using var visit = Begin();
                next();
            }
        }

        protected override void Resume(Action code) => _posted.Enqueue(code);

        protected override void Fail(EscapeException escape) =>
            Simulation.Fail(Owner, new EscapeException(NoStep, escape.Stack, escape.Code));
    }
}
