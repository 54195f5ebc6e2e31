using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Check;

// The short way to test a protocol: a script gets a fresh simulation, and a failure is drawn.
public static partial class Explore
{
    /// <summary>
    /// Plays a script with seeds 0, 1, 2… As a cell's result, it draws the smallest counterexample.
    /// If the script itself throws, or exceeds a limit, the verdict is unknown, unless another seed
    /// breaks a property. The search ends after three runs that exceed a limit.
    /// </summary>
    /// <remarks>
    /// A run that misses a deadline gets ten times as long before it counts as stuck. The verdict
    /// is unknown if the runs change a static field or a notebook's variable. That test looks into
    /// collections and your own classes. It can't see into other objects, and it misses an object
    /// that two processes of one run share through a message or a constructor.
    /// </remarks>
    /// <param name="count">The number of seeds; 1 or more.</param>
    /// <param name="script">Adds the nodes, the faults and the properties, and lets time pass. Runs
    /// use all cores, so it must keep its state in local variables. A run may have 100,000 events,
    /// and a cell's loops 250,000 iterations per event; <see cref="Seeds"/> has no such
    /// limits.</param>
    /// <param name="expression">Leave it out: the compiler fills it in.</param>
    public static Exploration Runs(
        int count, Action<Simulation> script, [CallerArgumentExpression(nameof(script))] string expression = "") =>
        Scripted(count, schedule => ScenarioRun.Play(schedule, script), expression);

    /// <summary>
    /// Plays a script with seeds 0, 1, 2…, and also checks that the calls in its recorder are
    /// linearizable. As a cell's result, it draws the smallest counterexample.
    /// </summary>
    /// <inheritdoc cref="Runs" path="/param"/>
    public static Exploration Histories(
        int count,
        Action<Simulation, HistoryRecorder> script,
        [CallerArgumentExpression(nameof(script))] string expression = "") =>
        Scripted(count, schedule => ScenarioRun.Play(schedule, script), expression);

    private static Exploration Scripted(int count, Func<Schedule, ScenarioRun> scenario, string script)
    {
        try
        {
            var found = Seeds(count, scenario, $"_schedule => ScenarioRun.Play(_schedule, {script})");
            return found.Exercised.Sent > 0 ? found : found with { Doubt = new("No process sent a message.") };
        }
        catch (ScenarioException failure) when (!failure.IsCancellation)
        {
            var reason = failure.InnerException is EndlessRunException endless ? endless.Message : failure.Message;
            return new(count, TimeSpan.Zero, [], new Dictionary<string, int>()) { Doubt = new(reason) };
        }
    }
}
