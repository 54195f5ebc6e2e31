using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Workbook.Sim;

/// <summary>
/// Notes something that a reader's code did in a run, and that the run could not follow: an
/// exception that reached nobody, or a real timer in the script. Such a run is no evidence.
/// </summary>
/// <remarks>
/// An <c>async</c> method keeps its exception in its task. If nobody awaits the task, .NET tells of
/// the exception only when it collects the task. So this object must not refer to its run.
/// </remarks>
internal sealed class BlindSpot
{
    private static readonly ConditionalWeakTable<Exception, Thrower> Thrown = [];

    [ThreadStatic]
    private static Simulation? s_scripted;

    private volatile string? _sentence;

    /// <summary>Whether this thread plays a reader's script.</summary>
    public static bool IsWatching => s_scripted is not null;

    /// <summary>Begins to listen for exceptions. A browser can't wait for its collector.</summary>
    public static void Listen()
    {
        if (OperatingSystem.IsBrowser()) return;
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) => OnThrown(thrown.Exception);
        TaskScheduler.UnobservedTaskException += (_, lost) => OnLost(lost.Exception);
    }

    /// <summary>Plays a reader's script, and watches the code outside the processes.</summary>
    public static void Watch(Simulation run, Action<Simulation> script)
    {
        RuntimeWatch.Start();
        var outer = s_scripted;
        s_scripted = run;
        try
        {
            script(run);
        }
        finally
        {
            s_scripted = outer;
        }
    }

    /// <summary>Code outside all processes has left this thread or its clock.</summary>
    /// <param name="what">A constant of <see cref="EscapeException"/>.</param>
    public static void OnEscape(string what)
    {
        if (s_scripted is not { BlindSpot: null or { _sentence: null } } run) return;
        // A checker may use all cores.
        if (!CodePlace.IsReadersCall(new StackTrace())) return;
        (run.BlindSpot ??= new())._sentence = $"{new EscapeException(what, new StackTrace(true)).Message}.";
    }

    /// <summary>A process has made a mistake that counts even if it catches the error.</summary>
    public static void OnMistake(Node node, string mistake)
    {
        var spot = node.Simulation.BlindSpot ??= new();
        spot._sentence ??= $"{node.Id}: {mistake} A catch or a task that nobody awaits has hidden this error.";
    }

    /// <summary>The first sentence about runs that nobody holds any more; null if none.</summary>
    public static string? FirstOf(IReadOnlyList<BlindSpot> spots)
    {
        if (spots.Count > 0 && !OperatingSystem.IsBrowser())
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }

        return spots.Select(spot => spot._sentence).OfType<string>().FirstOrDefault();
    }

    private static void OnThrown(Exception exception)
    {
        if (exception is LifeIsOverException or SimulationException or OutOfMemoryException) return;
        if (SynchronizationContext.Current is not SimulatedHost { IsReaders: true, Node: var node }) return;
        var spot = node.Simulation.BlindSpot ??= new();
        if (exception is AssertionException) OnMistake(node, exception.Message);
        else Thrown.AddOrUpdate(exception, new(spot, node.Id));
    }

    private static void OnLost(AggregateException lost)
    {
        foreach (var exception in lost.Flatten().InnerExceptions)
        {
            if (!Thrown.TryGetValue(exception, out var thrower)) continue;
            var place = CodePlace.Of(new StackTrace(exception, fNeedFileInfo: true)) ?? "its code";
            thrower.Spot._sentence ??= $"{thrower.Node} threw {exception.GetType().Name} in {place}, "
                + "in a task that nobody awaits. Await that task, or start it with Spawn.";
        }
    }

    private sealed record Thrower(BlindSpot Spot, NodeId Node);
}
