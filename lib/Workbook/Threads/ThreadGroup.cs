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
public sealed partial class ThreadGroup
{
    // More than that is a loop that asks for ever, not a run.
    private const int MostSteps = 200_000;

    // Exponential, so that every ready thread is equally likely to be next.
    private static readonly Delay StepTime = Delay.Exponential(TimeSpan.Zero, TimeSpan.FromMicroseconds(1));

    private readonly List<GroupThread> _threads = [];
    private readonly Queue<(GroupThread Thread, Func<Task> Code)> _starting = new();
    private readonly List<Race> _races = [];
    private readonly OwnContext _context = new();
    private GroupThread? _running;

    /// <summary>A group without threads, at virtual time 0.</summary>
    /// <param name="seed">Decides who is next; a schedule may do so step by step. 1 when left
    /// out.</param>
    public ThreadGroup(Schedule? seed = null) =>
        Simulation = new Simulation(seed ?? 1UL) { View = new TraceView { Title = "Threads" } };

    /// <summary>The run that the threads are in: its trace has a line for each step.</summary>
    public Simulation Simulation { get; }

    /// <summary>How many steps there were, of all threads.</summary>
    public int Steps { get; private set; }

    /// <summary>How much virtual time has passed. A step takes a microsecond on average.</summary>
    public TimeSpan Time => Simulation.Now.SinceStart;

    /// <summary>The names of all threads, in the order they were started.</summary>
    public IReadOnlyList<string> Threads => [.. _threads.Select(thread => thread.Name)];

    /// <summary>The threads that are still running when the main thread ends.</summary>
    public IReadOnlyList<string> Unfinished =>
        [.. _threads.Where(thread => !thread.HasEnded).Select(thread => thread.Name)];

    /// <summary>
    /// Whether the run came to its end; one that is cut off did not, and nothing can be said of
    /// what it left.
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

    /// <summary>A place to wait for a change of what the lock protects.</summary>
    public Condition Condition(Mutex mutex, string name = "changed") => new(this, mutex, name);

    /// <summary>A count of what is still to be done.</summary>
    public WaitGroup WaitGroup(string name = "work") => new(this, name);

    /// <summary>A channel.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="capacity">How many things it has room for; with 0 a sender waits until somebody
    /// receives.</param>
    public Channel<T> Channel<T>(string name = "channel", int capacity = 0) => capacity >= 0
        ? new(this, name, capacity)
        : throw new ArgumentOutOfRangeException(nameof(capacity), capacity, "A channel has room for 0 things or more.");

    /// <summary>
    /// Starts a thread. The new thread begins when the calling code reaches its next step.
    /// </summary>
    /// <param name="name">Its name; a number is added where there is one of that name.</param>
    /// <param name="code">What it does.</param>
    public ThreadGroup Go(string name, Func<Task> code) => Start(name, code, isMain: false);

    /// <summary>Starts a thread named by its number: T1, T2…</summary>
    public ThreadGroup Go(Func<Task> code) => Go($"T{_threads.Count + 1}", code);

    /// <summary>Runs the threads that were started until all have ended.</summary>
    /// <exception cref="SimulationException">A thread threw, or nobody can go on: the sentence says
    /// who waits for what.</exception>
    public ThreadGroup Run() => RunUntil(() => _threads.TrueForAll(thread => thread.HasEnded));

    /// <summary>
    /// Runs a main thread, with all that it starts, until it ends; the others are dropped then.
    /// </summary>
    /// <inheritdoc cref="Run()"/>
    public ThreadGroup Run(Func<Task> main)
    {
        Start("main", main, isMain: true);
        var thread = _threads[^1];
        RunUntil(() => thread.HasEnded);
        foreach (var dropped in _threads.Where(other => other.Next is { IsPlanned: true }))
            Simulation.Cancel(dropped.Next!);
        return this;
    }

    /// <summary>
    /// Runs the threads as a scene that can be explored. The scene fails on an exception, a
    /// deadlock, or a wrong result.
    /// </summary>
    /// <param name="property">The promise that must hold in the end.</param>
    /// <param name="wrong">Says in one sentence with a full stop what is wrong in the end; null
    /// when nothing is.</param>
    /// <param name="main">The main thread, with which the run ends; when left out it ends with the
    /// last of those that were started.</param>
    public SceneRun Play(Guarantee property, Func<string?> wrong, Func<Task>? main = null) =>
        SceneRun.Play(Simulation, run =>
        {
            _ = main is null ? Run() : Run(main);
            if (IsOver && wrong() is { } sentence) run.Judge(new Violation(property, sentence));
        });

    /// <summary>
    /// Runs the threads as a scene that fails only on a deadlock or an exception.
    /// </summary>
    /// <param name="main">The main thread, with which the run ends; when left out it ends with the
    /// last of those that were started.</param>
    public SceneRun Play(Func<Task>? main = null) => Play(ThreadGuarantees.Termination, () => null, main);

    /// <summary>Lets that much time pass; the others go on meanwhile.</summary>
    public Task Sleep(TimeSpan length) => Ask(new ThreadStep<object?>(
        Caller("sleeps"),
        FormattableString.Invariant($"sleeps {length.TotalMilliseconds:0.###} ms"),
        null,
        _ => null,
        false,
        null)
    { Sleep = Life.Ahead(length) });

    /// <summary>Waits until a thread has ended; what it did happened before.</summary>
    /// <param name="thread">Its name.</param>
    /// <exception cref="ArgumentException">No thread of that name was started.</exception>
    public Task Join(string thread)
    {
        var other = _threads.Find(one => one.Name == thread)
            ?? throw new ArgumentException(
                $"There is no thread {thread} to wait for; there are {string.Join(", ", Threads)}.");
        return Ask(new ThreadStep<object?>(Caller($"joins {thread}"), $"joins {thread}", null, self =>
        {
            self.Clock.Learn(other.Clock);
            return null;
        }, false, new(() => other.HasEnded, () => $"the end of {thread}")));
    }
}
