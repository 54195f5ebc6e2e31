using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>
/// Watches one run of a mutant, and stops it if it never ends. Loops and calls burn fuel, and each
/// received message refills it. Fuel counts steps and not time, so an endless run stops at the same
/// place on every machine.
/// </summary>
/// <remarks>
/// Generated code calls the static methods by name. Some always return true, so that a call fits
/// inside an expression.
/// </remarks>
/// <param name="mutantNumber">The number of a mechanical mutant; null for a reader's edit.</param>
internal sealed class Probe(int? mutantNumber)
{
    /// <summary>The fuel that the code may burn between two messages.</summary>
    private const int MaxFuel = 4_000_000;

    /// <summary>The longest run of unedited code needs less than half as many messages.</summary>
    private const int MaxMessages = 150_000;

    /// <summary>
    /// The bytes that a whole run may allocate. Fuel misses costly steps, such as checking a
    /// signature. Allocated bytes reflect such work, and don't depend on the machine's speed.
    /// </summary>
    private const long MaxBytes = 4L << 30; // 4 GiB

    /// <summary>The bytes that a run may allocate between two messages.</summary>
    private const long MaxBytesPerMessage = 1L << 30; // 1 GiB

    /// <summary>Outside the edit, the bytes are looked up once for this much fuel.</summary>
    private const int FuelPerMemoryCheck = 256;

    [ThreadStatic]
    private static Probe? s_current;

    private long _bytesBefore = GC.GetAllocatedBytesForCurrentThread();
    private long _bytesAtMessage;
    private long _fuelUsed;
    private int _messages;
    private Instant _lastSeenTime;
    private Simulation? _lastSeenRun;

    /// <summary>Whether each simulation gets its own limits, as the runs of a sweep need.</summary>
    public bool AllowsManyRuns { get; init; }

    public bool HasReachedEdit { get; private set; }

    /// <summary>The numbers of the reader's changes that the run has come to.</summary>
    public HashSet<int> ReachedPlaces { get; } = [];

    /// <summary>The sentence that says why the run was stopped; null if it was not.</summary>
    public string? StopReason { get; private set; }

    /// <summary>
    /// Whether the run was stopped for too many messages, or too many bytes in all.
    /// </summary>
    public bool IsFlooded { get; private set; }

    /// <summary>
    /// The simulation that was stopped for that reason. Its scenario may never return it.
    /// </summary>
    public Simulation? FloodedRun { get; private set; }

    /// <summary>The first false assertion. It is only noted, and the run goes on.</summary>
    public AssertionException? FalseAssertion { get; private set; }

    /// <summary>The exception with which a scenario's own script has ended; null for none.</summary>
    public Exception? ScriptError { get; set; }

    private int? MutantNumber => mutantNumber;

    private long AllocatedBytes => GC.GetAllocatedBytesForCurrentThread() - _bytesBefore;

    /// <summary>The switch of one mutant among the many of an assembly.</summary>
    public static bool IsOn(int mutant)
    {
        var isOn = s_current?.MutantNumber == mutant;
        if (isOn) s_current!.HasReachedEdit = true;
        return isOn;
    }

    /// <summary>Notes that the run has reached one of the reader's changes.</summary>
    public static bool MarkReached(int place)
    {
        s_current?.ReachedPlaces.Add(place);
        s_current?.HasReachedEdit = true;
        return true;
    }

    /// <summary>Uses up fuel, and throws if the run must stop.</summary>
    public static bool BurnFuel(int fuel)
    {
        if (s_current is not { } probe) return true;
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack()) probe.StopReason ??= "The code calls itself forever.";
        probe._fuelUsed += fuel;

        // A server that works alone gets no messages, so we also refill its fuel if simulated time
        // has passed. Such a refill counts as 1% of the allowed messages, so the run still ends.
        if (probe._fuelUsed > MaxFuel / 10 && probe.TryAdvanceLastSeenTime())
            probe.RefillFuel(messages: MaxMessages / 100);

        // Only the edit's own loops and async functions, and any goto, burn more than one unit.
        var checksMemory = fuel > 1 || probe._fuelUsed % FuelPerMemoryCheck == 0;
        var allocatesTooMuch = checksMemory && probe.AllocatedBytes - probe._bytesAtMessage > MaxBytesPerMessage;
        if (probe._fuelUsed > MaxFuel || allocatesTooMuch)
            probe.StopReason ??= "The code goes round a loop forever.";
        if (probe.StopReason is not null) throw new InvalidOperationException(probe.StopReason);
        return true;
    }

    /// <summary>Refills the fuel, because a process has received a message.</summary>
    public static bool OnMessageReceived()
    {
        s_current?.RefillFuel(messages: 1);
        return BurnFuel(1);
    }

    /// <summary>Stops a run that would block its only thread until this task has ended.</summary>
    public static T RequireCompleted<T>(T task) where T : Task
    {
        if (!task.IsCompleted)
            s_current?.StopReason ??= "The code blocks the only thread, so nothing else can run: write await.";
        BurnFuel(1);
        return task;
    }

    /// <summary>Stands in for <see cref="Process.Assert"/> and <c>AssertInvariant</c>.</summary>
    public static void Assert(
        bool assertion,
        [CallerArgumentExpression(nameof(assertion))] string text = "",
        [CallerMemberName] string method = "",
        [CallerFilePath] string path = "",
        [CallerLineNumber] int line = 0,
        bool isChecked = true)
    {
        if (assertion || !isChecked || s_current is not { } probe) return;
        probe.FalseAssertion ??= new AssertionException(text, method, path, line);
    }

    /// <summary>Lets this probe watch a run on this thread.</summary>
    public T Watch<T>(Func<T> play)
    {
        s_current = this;

        // The probe sees only this thread, so an exploration inside the run must stay on it.
        Check.Explore.IsSerial = true;
        try
        {
            return play();
        }
        finally
        {
            s_current = null;
            Check.Explore.IsSerial = false;
        }
    }

    private void RefillFuel(int messages)
    {
        var run = (SynchronizationContext.Current as SimulatedHost)?.Simulation;
        if (AllowsManyRuns && run != _lastSeenRun && StopReason is null)
            (_lastSeenRun, _messages, _bytesBefore) = (run, 0, GC.GetAllocatedBytesForCurrentThread());

        _fuelUsed = 0;
        _bytesAtMessage = AllocatedBytes;
        _messages += messages;
        IsFlooded = _messages > MaxMessages || _bytesAtMessage > MaxBytes;
        if (!IsFlooded) return;
        StopReason ??= "The machines flood the network with messages.";
        FloodedRun ??= run;
    }

    private bool TryAdvanceLastSeenTime()
    {
        if (SynchronizationContext.Current is not SimulatedHost { Simulation.Now: var now } || now == _lastSeenTime)
            return false;
        _lastSeenTime = now;
        return true;
    }
}
