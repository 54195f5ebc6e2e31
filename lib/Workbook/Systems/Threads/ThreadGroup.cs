using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>
/// Threads that share memory, in virtual time. Each access to something shared is a step, and the
/// schedule decides which thread takes the next step. The same seed gives the same run.
/// </summary>
/// <example><code>
/// var threads = new ThreadGroup(seed: 1);
/// var n = threads.Shared("n", 0);
/// async Task Add() { for (var i = 0; i &lt; 3; i++) await n.Write(await n.Read() + 1); }
/// threads.Go("T1", Add).Go("T2", Add).Run();
/// n.Value                                                // 6, or less
/// </code></example>
public sealed class ThreadGroup
{
    // A run with more steps than this is treated as an endless loop.
    private const int MaxSteps = 200_000;

    private const string ForeignWaitMessage =
        "waits for something that is no step of this group, such as real time: use Sleep, a lock or a channel";

    // The scheduler itself notices an endless loop and a deadlock, in any program.
    private static readonly Property Termination = new(
        "Termination", "The program comes to an end.", "A thread loops forever", PropertyKind.Liveness);

    // Exponential, so that every ready thread is equally likely to be next.
    private static readonly Delay StepTime = Delay.Exponential(TimeSpan.Zero, TimeSpan.FromMicroseconds(1));

    private readonly List<GroupThread> _threads = [];
    private readonly HashSet<string> _names = [];
    private readonly Queue<(GroupThread Thread, Func<Task> Code)> _threadsToStart = new();
    private readonly List<Race> _races = [];
    private readonly StepScheduler _scheduler;
    private GroupThread? _runningThread;

    /// <summary>A group without threads, at virtual time 0.</summary>
    /// <param name="seed">
    /// Decides which thread is next. A schedule may decide each step. 1 when left out.
    /// </param>
    public ThreadGroup(Schedule? seed = null)
    {
        Simulation = new Simulation(seed ?? 1UL) { View = new TraceView { Title = "Threads" } };
        _scheduler = new(Simulation, ForeignWaitMessage);
    }

    /// <summary>The simulation that runs the threads. Its trace has one line per step.</summary>
    public Simulation Simulation { get; }

    /// <summary>The number of steps so far, over all threads.</summary>
    public int Steps { get; private set; }

    /// <summary>The virtual time so far. A step takes a microsecond on average.</summary>
    public TimeSpan Time => Simulation.Now.SinceStart;

    /// <summary>The names of all threads, in the order they were started.</summary>
    public IReadOnlyList<string> Threads => [.. _threads.Select(thread => thread.Name)];

    /// <summary>
    /// Whether the run reached its end. The results of a run that was cut off mean nothing.
    /// </summary>
    public bool IsOver { get; private set; }

    /// <summary>
    /// The data races of this run, including harmless ones: one per variable and pair of threads.
    /// </summary>
    public IReadOnlyList<Race> Races => _races;

    /// <summary>A variable that threads share.</summary>
    public Shared<T> Shared<T>(string name, T value) => new(this, name, value);

    /// <summary>A lock.</summary>
    public Mutex Mutex(string name = "lock") => new(this, name);

    /// <summary>
    /// A condition variable, to wait for a change in the data that the lock protects.
    /// </summary>
    public Condition Condition(Mutex mutex, string name = "changed") => new(this, mutex, name);

    /// <summary>A wait group, which counts unfinished tasks.</summary>
    public WaitGroup WaitGroup(string name = "work") => new(this, name);

    /// <summary>Creates a channel, like Go's <c>make(chan T, capacity)</c>.</summary>
    /// <param name="capacity">The buffer's size. With 0, a sender waits for a receiver.</param>
    public Channel<T> Channel<T>(string name = "channel", int capacity = 0) => capacity >= 0
        ? new(this, name, capacity)
        : throw new ArgumentOutOfRangeException(nameof(capacity), capacity, "A channel has room for 0 things or more.");

    /// <summary>
    /// Starts a thread. The new thread begins when the calling code reaches its next step.
    /// </summary>
    /// <param name="name">The thread's name. A number is added if the name is taken.</param>
    /// <param name="code">The thread's code.</param>
    public ThreadGroup Go(string name, Func<Task> code) => StartThread(name, code, isMain: false);

    /// <summary>Starts a thread named by its number: T1, T2…</summary>
    public ThreadGroup Go(Func<Task> code) => Go($"T{_threads.Count + 1}", code);

    /// <summary>Runs the threads that were started until all have ended.</summary>
    /// <exception cref="SimulationException">
    /// A thread threw, or the threads are deadlocked. The message says what each thread waits for.
    /// </exception>
    public ThreadGroup Run() => RunUntil(() => _threads.TrueForAll(thread => thread.HasEnded));

    /// <summary>
    /// Runs a main thread, and the threads that it starts, until the main thread ends. The other
    /// threads are then dropped.
    /// </summary>
    /// <inheritdoc cref="Run()"/>
    public ThreadGroup Run(Func<Task> main)
    {
        StartThread("main", main, isMain: true);
        var thread = _threads[^1];
        RunUntil(() => thread.HasEnded);
        foreach (var droppedThread in _threads.Where(other => other.NextStep is { IsScheduled: true }))
            _scheduler.Cancel(droppedThread.NextStep!);
        return this;
    }

    /// <summary>
    /// Runs the threads as a scenario that can be explored. The scenario fails on an exception, a
    /// deadlock, or a wrong result.
    /// </summary>
    /// <param name="property">The property that must hold in the end.</param>
    /// <param name="wrong">
    /// Checks the final state. Returns one sentence with a full stop that says what is wrong, or
    /// null.
    /// </param>
    /// <param name="main">
    /// The main thread, whose end ends the run. When left out, the run ends when all threads have
    /// ended.
    /// </param>
    public ScenarioRun Play(Property property, Func<string?> wrong, Func<Task>? main = null) =>
        ScenarioRun.Play(Simulation, run =>
        {
            if (main is null) Run();
            else Run(main);

            if (IsOver && wrong() is { } sentence) run.Judge(new Violation(property, sentence));
        });

    /// <summary>
    /// Runs the threads as a scenario that fails only on a deadlock or an exception.
    /// </summary>
    /// <param name="main">
    /// The main thread, whose end ends the run. When left out, the run ends when all threads have
    /// ended.
    /// </param>
    public ScenarioRun Play(Func<Task>? main = null) => Play(Termination, () => null, main);

    /// <summary>Pauses only the calling thread, for a virtual time of 0 or more.</summary>
    public Task Sleep(TimeSpan length)
    {
        var caller = GetCallingThread("sleeps");
        if (length < TimeSpan.Zero)
            throw new ArgumentOutOfRangeException(
                nameof(length), length, "Time only goes forward; give a length of 0 or more.");

        var description = FormattableString.Invariant($"sleeps {length.TotalMilliseconds:0.###} ms");
        var step = new ThreadStep<object?>(
            caller, StepKind.Sleep, description, target: null, effect: _ => null, isWrite: false, wait: null)
        {
            SleepTime = length,
        };
        return AnnounceStep(step);
    }

    /// <summary>
    /// Waits until a thread has ended. All its steps happen before the caller's next step.
    /// </summary>
    /// <param name="thread">Its name.</param>
    /// <exception cref="ArgumentException">No thread of that name was started.</exception>
    public Task Join(string thread)
    {
        var other = _threads.Find(started => started.Name == thread)
            ?? throw new ArgumentException(
                $"There is no thread {thread} to wait for; there are {string.Join(", ", Threads)}.");

        var description = $"joins {thread}";
        var caller = GetCallingThread(description);
        var effect = WithNullResult(self => self.MergeClock(other.Clock));
        var wait = new WaitCondition(() => other.HasEnded, () => $"the end of {thread}");
        var step = new ThreadStep<object?>(
            caller, StepKind.Join, description, target: null, effect, isWrite: false, wait);
        return AnnounceStep(step);
    }

    // The scheduler: threads take turns, and only one runs at a time, from one step to its next.

    /// <summary>
    /// The running thread announces its next step, and pauses until its turn comes.
    /// </summary>
    internal Task<T> TakeStep<T>(
        StepKind kind,
        string action,
        SharedObject target,
        Func<GroupThread, T> effect,
        bool isWrite = true,
        WaitCondition? wait = null)
    {
        var description = $"{action} {target}";
        var caller = GetCallingThread(description);
        return AnnounceStep(new ThreadStep<T>(caller, kind, description, target, effect, isWrite, wait));
    }

    /// <summary>The running thread announces a step that has no result.</summary>
    internal Task TakeStep(
        StepKind kind,
        string action,
        SharedObject target,
        Action<GroupThread> effect,
        bool isWrite = true,
        WaitCondition? wait = null) =>
        TakeStep(kind, action, target, WithNullResult(effect), isWrite, wait);

    internal void RecordRace(Race race)
    {
        var isKnown = _races.Exists(
            other => (other.Variable, other.First, other.Second) == (race.Variable, race.First, race.Second));
        if (!isKnown) _races.Add(race);
    }

    /// <summary>Performs a step, and runs the thread's code up to its next step.</summary>
    internal void ExecuteStep(ThreadStep step)
    {
        var thread = step.Thread;
        Steps++;
        thread.TickClock();
        thread.NextStep = null;
        var result = step.ApplyEffect();
        if (_scheduler.IsTraced) _scheduler.Note(thread.Name, new StepTaken(step.Kind, step.Description, result));
        RunAsThread(thread, step.ResumeThread);
        ScheduleThreads();
    }

    private static Func<GroupThread, object?> WithNullResult(Action<GroupThread> effect) => thread =>
    {
        effect(thread);
        return null;
    };

    private ThreadGroup StartThread(string name, Func<Task> code, bool isMain)
    {
        var uniqueName = name;
        for (var number = 2; _names.Contains(uniqueName); number++) uniqueName = $"{name} {number}";
        _names.Add(uniqueName);

        var random = Simulation.Random.Fork(uniqueName);
        var thread = new GroupThread(this, uniqueName, _threads.Count, random) { IsMain = isMain };
        if (_runningThread is not null) thread.MergeClock(_runningThread.Clock);
        _threads.Add(thread);
        _threadsToStart.Enqueue((thread, code));
        return this;
    }

    private ThreadGroup RunUntil(Func<bool> isOver)
    {
        ScheduleThreads();
        while (!isOver() && Simulation.Step())
        {
            if (Steps > MaxSteps)
                Simulation.Judge(new Violation(
                    Termination, $"The program is still running after {MaxSteps:N0} steps."));
        }

        // If a step is still scheduled, the run was cut off, and that is no deadlock.
        IsOver = isOver();
        var isStuck = !IsOver && !_threads.Exists(thread => thread.NextStep is { IsScheduled: true });
        Simulation.Judge(isStuck ? ReportDeadlock() : null);
        return this;
    }

    private Violation ReportDeadlock()
    {
        var stuckThreads = _threads.FindAll(thread => thread.NextStep is not null);
        foreach (var thread in stuckThreads) _scheduler.Note(thread.Name, new ThreadStuck());
        var waits = stuckThreads.Select(thread => $"{thread} waits for {thread.NextStep!.WaitsFor}");
        return new(Property.NoDeadlock, $"No thread can continue, because {string.Join("; ", waits)}.");
    }

    /// <summary>
    /// Starts the new threads, and schedules the next step of every thread that is not blocked.
    /// </summary>
    private void ScheduleThreads()
    {
        while (_threadsToStart.TryDequeue(out var next))
            RunAsThread(next.Thread, () => RunToCompletion(next.Thread, next.Code));

        foreach (var thread in _threads)
        {
            if (thread.NextStep is not { } step) continue;
            var isReady = step.IsReady;
            if (isReady && !step.IsScheduled)
                _scheduler.Schedule(thread.Name, step, step.SleepTime, DrawJitter(thread));
            else if (!isReady && step.IsScheduled)
                _scheduler.Cancel(step);
        }
    }

    private TimeSpan DrawJitter(GroupThread thread) =>
        _scheduler.UsesJitter ? StepTime.Draw(thread.Random) : TimeSpan.Zero;

    private Task<T> AnnounceStep<T>(ThreadStep<T> step)
    {
        step.Thread.NextStep = step;
        return step.Task;
    }

    /// <summary>The running thread. It must have awaited its previous step.</summary>
    private GroupThread GetCallingThread(string action)
    {
        if (_runningThread is not { } thread)
            throw new InvalidOperationException(
                $"Nobody {action}: only code that was started by Go or Run takes steps. From outside look at Value.");
        if (thread.NextStep is not { } pendingStep) return thread;
        throw FailThread(thread,
            $"it {action} while it still {pendingStep.Description}: an await is missing. "
            + "What is to run beside it is started by Go");
    }

    private void RunAsThread(GroupThread thread, Action code)
    {
        _runningThread = thread;
        _scheduler.Run(thread.Name, code);
        _runningThread = null;

        // Now the thread must either have ended, or wait for its next step.
        if (thread.HasEnded && thread.NextStep is not null)
            FailThread(thread, $"it ends while it still {thread.NextStep.Description}: an await is missing");
        else if (!thread.HasEnded && thread.NextStep is null)
            FailThread(thread, $"it {ForeignWaitMessage}");
    }

    private InvalidOperationException FailThread(GroupThread thread, string reason)
    {
        var exception = new InvalidOperationException(reason);
        _scheduler.Fail(thread.Name, exception);
        return exception;
    }

    private async void RunToCompletion(GroupThread thread, Func<Task> code)
    {
        try
        {
            await code();
            thread.HasEnded = true;
        }
        catch (Exception exception)
        {
            _scheduler.Fail(thread.Name, exception);
        }
    }
}
