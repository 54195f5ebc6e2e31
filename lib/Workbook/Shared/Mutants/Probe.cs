using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>
/// Watches one run of a mutant, whose compiled code calls the static methods. Fuel counts steps and
/// not time, so an endless run stops at the same place on every machine.
/// </summary>
/// <param name="switchedOn">
/// The number of a mechanical mutant, whose run ends at a false assertion. It is null for a
/// reader's edit, whose run goes on to show the harm.
/// </param>
internal sealed class Probe(int? switchedOn)
{
    /// <summary>
    /// The fuel between two messages. Each round of a loop and each call burns some.
    /// </summary>
    private const int Fuel = 4_000_000;

    /// <summary>The longest honest run needs less than half of these messages.</summary>
    private const int MostMessages = 150_000;

    [ThreadStatic]
    private static Probe? s_current;

    private long _burnt;

    /// <summary>The messages that the mutant's processes have received.</summary>
    public int Messages { get; private set; }

    public bool HasReachedEdit { get; private set; }

    /// <summary>The sentence that says why the run was stopped; null if it was not.</summary>
    public string? Stopped { get; private set; }

    public bool IsOutOfMessages => Messages > MostMessages;

    public AssertionException? FalseAssertion { get; private set; }

    private int? SwitchedOn => switchedOn;

    /// <summary>The switch of one mutant among the many of an assembly.</summary>
    public static bool IsOn(int mutant) => s_current?.SwitchedOn == mutant && Reach();

    public static bool Reach()
    {
        s_current?.HasReachedEdit = true;
        return true;
    }

    public static bool Burn(int fuel)
    {
        if (s_current is not { } probe) return true;
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack()) probe.Stopped ??= "The code calls itself for ever.";
        if ((probe._burnt += fuel) > Fuel) probe.Stopped ??= "The code goes round a loop for ever.";
        return probe.Stopped is null ? true : throw new InvalidOperationException(probe.Stopped);
    }

    public static bool Received()
    {
        if (s_current is not { } probe) return true;
        probe._burnt = 0;
        if (++probe.Messages > MostMessages) probe.Stopped ??= "The machines flood the network with messages.";
        return Burn(1);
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
        if (probe.SwitchedOn is not null) throw probe.FalseAssertion;
    }

    /// <summary>Lets this probe watch a run on this thread.</summary>
    public T Watch<T>(Func<T> play)
    {
        s_current = this;
        try
        {
            return play();
        }
        finally
        {
            s_current = null;
        }
    }
}
