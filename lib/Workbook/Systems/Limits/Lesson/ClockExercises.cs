using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>
/// Checks the exercises on logical clocks. In their run, p does a, and sends at b. q does c,
/// receives that message at d, and sends at e. r does f, and receives q's message at g.
/// </summary>
public static class ClockExercises
{
    /// <summary>Checks the two stamps of g.</summary>
    /// <param name="lamport">Its Lamport stamp.</param>
    /// <param name="vector">Its vector, such as <c>[p:1, q:0, r:2]</c> or <c>[1,0,2]</c>.</param>
    public static ExerciseResult CheckStamps(long lamport, string vector)
    {
        var events = Events();
        var e = events["e"];
        var f = events["f"];
        var g = events["g"];
        if (lamport != g.Lamport)
        {
            return ExerciseResult.NotYet(lamport == f.Lamport + 1
                ? "That counts only r's own events. A receipt must get a higher stamp than its send."
                : $"g's Lamport stamp is not {lamport}. Stamp b, d and e first. A receipt takes the maximum, plus 1.");
        }

        try
        {
            var given = VectorClock.Parse(Named(vector));
            var wrong = given.Merge(g.Vector).Entries.Select(entry => entry.Node)
                .FirstOrDefault(node => given[node] != g.Vector[node]);
            return wrong.Name is null
                ? ExerciseResult.Right($"e has {e.Lamport} and {e.Vector}. r merges those, and counts g itself.")
                : ExerciseResult.NotYet(
                    $"The Lamport stamp is right. But how many events of {wrong} are in g's past, counting g itself?");
        }
        catch (FormatException problem)
        {
            return ExerciseResult.NotYet(problem.Message);
        }
    }

    /// <summary>Checks that two events are concurrent, and have different Lamport stamps.</summary>
    /// <param name="one">A letter from a to g.</param>
    /// <param name="other">Another one.</param>
    public static ExerciseResult CheckConcurrent(string one, string other)
    {
        var events = Events();
        if (one == other || !events.TryGetValue(one, out var first) || !events.TryGetValue(other, out var second))
            return ExerciseResult.NotYet("Name two different events from a to g.");
        if (!first.IsConcurrentWith(second))
        {
            var (cause, effect) = first.HappensBefore(second) ? (one, other) : (other, one);
            return ExerciseResult.NotYet($"A chain of steps and messages leads from {cause} to {effect}.");
        }

        return first.Lamport == second.Lamport
            ? ExerciseResult.NotYet($"They are concurrent, but both have the Lamport stamp {first.Lamport}.")
            : ExerciseResult.Right($"Their Lamport stamps are {first.Lamport} and {second.Lamport}. Only their "
                + $"vectors, {first.Vector} and {second.Vector}, show that neither came first.");
    }

    /// <summary>The lecture's toy writes a vector without names, so a reader may, too.</summary>
    private static string Named(string vector) =>
        !vector.Contains(':') && vector.Trim(' ', '[', ']').Split(',') is [var p, var q, var r]
            ? $"[p:{p}, q:{q}, r:{r}]"
            : vector;

    private static Dictionary<string, StampedEvent> Events()
    {
        var run = ClockScenarios.Script(1, 2.Milliseconds(),
            (1, "p", "a", null), (2, "p", "b", "q"), (3, "q", "c", null), (5, "q", "e", "r"), (6, "r", "f", null));
        return "abcdefg".Zip(LogicalClocks.Stamp(run.Trace.Records))
            .ToDictionary(pair => $"{pair.First}", pair => pair.Second);
    }
}
