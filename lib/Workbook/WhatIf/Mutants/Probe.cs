using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>
/// Watches one run of a mutant, whose compiled code calls the static methods. Fuel counts steps and
/// not time, so an endless run stops at the same place on every machine.
/// </summary>
/// <remarks>
/// Generated code calls the static methods by name. Some always return true, so that a call fits
/// inside an expression.
/// </remarks>
/// <param name="mutantNumber">The number of a mechanical mutant; null for a reader's edit.</param>
internal sealed class Probe(int? mutantNumber)
{
    /// <summary>
    /// The fuel between two messages. Each round of a loop and each call burns some.
    /// </summary>
    private const int MaxFuel = 4_000_000;

    /// <summary>The longest honest run needs less than half of these messages.</summary>
    private const int MaxMessages = 150_000;

    /// <summary>
    /// A step that checks a signature costs as much as a thousand others. The bytes that a run
    /// allocates measure such work, and depend on no machine's speed.
    /// </summary>
    private const long MaxBytes = 4L << 30;

    /// <summary>The bytes that a run may allocate between two messages.</summary>
    private const long MaxBytesPerMessage = 1L << 30;

    /// <summary>Outside the edit, the bytes are looked up once for this much fuel.</summary>
    private const int FuelPerMemoryCheck = 256;

    [ThreadStatic]
    private static Probe? s_current;

    private readonly long _bytesBefore = GC.GetAllocatedBytesForCurrentThread();
    private long _bytesAtMessage;
    private long _fuelUsed;
    private int _messages;
    private Instant _lastSeenTime;

    public bool HasReachedEdit { get; private set; }

    /// <summary>The sentence that says why the run was stopped; null if it was not.</summary>
    public string? StopReason { get; private set; }

    /// <summary>Whether the run was stopped because its messages did not end.</summary>
    public bool IsOutOfMessages { get; private set; }

    /// <summary>The run that was out of messages. Its scenario may not have returned it.</summary>
    public Simulation? FloodedRun { get; private set; }

    /// <summary>The first false assertion. It is only noted, and the run goes on.</summary>
    public AssertionException? FalseAssertion { get; private set; }

    private int? MutantNumber => mutantNumber;

    private long AllocatedBytes => GC.GetAllocatedBytesForCurrentThread() - _bytesBefore;

    /// <summary>The switch of one mutant among the many of an assembly.</summary>
    public static bool IsOn(int mutant)
    {
        var isOn = s_current?.MutantNumber == mutant;
        if (isOn) Reach();
        return isOn;
    }

    /// <summary>Notes that the run has reached the edit.</summary>
    public static bool Reach()
    {
        s_current?.HasReachedEdit = true;
        return true;
    }

    /// <summary>Uses up fuel, and throws if the run must stop.</summary>
    public static bool Burn(int fuel)
    {
        if (s_current is not { } probe) return true;
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack()) probe.StopReason ??= "The code calls itself forever.";
        probe._fuelUsed += fuel;

        // A lone server works without messages. Its work counts as some, so the run still ends.
        if (probe._fuelUsed > MaxFuel / 10 && probe.TryAdvanceLastSeenTime())
            probe.RefillFuel(messages: MaxMessages / 100);

        var checksMemory = fuel > 1 || probe._fuelUsed % FuelPerMemoryCheck == 0;
        var allocatesTooMuch = checksMemory && probe.AllocatedBytes - probe._bytesAtMessage > MaxBytesPerMessage;
        if (probe._fuelUsed > MaxFuel || allocatesTooMuch)
            probe.StopReason ??= "The code goes round a loop forever.";
        if (probe.StopReason is not null) throw new InvalidOperationException(probe.StopReason);
        return true;
    }

    /// <summary>Refills the fuel, because a process has received a message.</summary>
    public static bool Received()
    {
        s_current?.RefillFuel(messages: 1);
        return Burn(1);
    }

    /// <summary>Stops a run that would block its only thread until this task has ended.</summary>
    public static T Ended<T>(T task) where T : Task
    {
        if (!task.IsCompleted)
            s_current?.StopReason ??= "The code blocks the only thread, so nothing else can run: write await.";
        Burn(1);
        return task;
    }

    /// <summary>Stands in for <see cref="Process.Assert"/>.</summary>
    public static void Assert(
        bool assertion,
        [CallerArgumentExpression(nameof(assertion))] string text = "",
        [CallerMemberName] string method = "",
        [CallerFilePath] string path = "",
        [CallerLineNumber] int line = 0)
    {
        if (assertion || s_current is not { } probe) return;
        probe.FalseAssertion ??= new AssertionException(text, method, path, line);
    }

    /// <summary>Lets this probe watch a run on this thread.</summary>
    public T Watch<T>(Func<T> play)
    {
        s_current = this;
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
        _fuelUsed = 0;
        _bytesAtMessage = AllocatedBytes;
        _messages += messages;
        IsOutOfMessages = _messages > MaxMessages || _bytesAtMessage > MaxBytes;
        if (!IsOutOfMessages) return;
        StopReason ??= "The machines flood the network with messages.";
        FloodedRun ??= (SynchronizationContext.Current as SimulatedHost)?.Simulation;
    }

    private bool TryAdvanceLastSeenTime()
    {
        if (SynchronizationContext.Current is not SimulatedHost { Simulation.Now: var now } || now == _lastSeenTime)
            return false;
        _lastSeenTime = now;
        return true;
    }
}
