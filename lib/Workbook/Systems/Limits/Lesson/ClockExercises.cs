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
        var events = StampExampleEvents();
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
            var answer = VectorClock.Parse(AddNodeNames(vector));
            var allNodes = answer.Merge(g.Vector).Entries.Select(entry => entry.Node);
            foreach (var node in allNodes)
            {
                if (answer[node] == g.Vector[node]) continue;
                return ExerciseResult.NotYet(
                    $"The Lamport stamp is right. But how many events of {node} are in g's past, counting g itself?");
            }

            return ExerciseResult.Right($"e has {e.Lamport} and {e.Vector}. r merges those, and counts g itself.");
        }
        catch (FormatException exception)
        {
            return ExerciseResult.NotYet(exception.Message);
        }
    }

    /// <summary>Checks that two events are concurrent, and have different Lamport stamps.</summary>
    /// <param name="firstName">A letter from a to g.</param>
    /// <param name="secondName">Another one.</param>
    public static ExerciseResult CheckConcurrent(string firstName, string secondName)
    {
        var events = StampExampleEvents();
        if (firstName == secondName || !events.ContainsKey(firstName) || !events.ContainsKey(secondName))
            return ExerciseResult.NotYet("Name two different events from a to g.");

        var first = events[firstName];
        var second = events[secondName];
        if (!first.IsConcurrentWith(second))
        {
            var (cause, effect) = first.HappensBefore(second) ? (firstName, secondName) : (secondName, firstName);
            return ExerciseResult.NotYet($"A chain of steps and messages leads from {cause} to {effect}.");
        }

        return first.Lamport == second.Lamport
            ? ExerciseResult.NotYet($"They are concurrent, but both have the Lamport stamp {first.Lamport}.")
            : ExerciseResult.Right($"Their Lamport stamps are {first.Lamport} and {second.Lamport}. Only their "
                + $"vectors, {first.Vector} and {second.Vector}, show that neither came first.");
    }

    /// <summary>The lecture's toy writes a vector without names, so a reader may, too.</summary>
    private static string AddNodeNames(string vector)
    {
        if (vector.Contains(':')) return vector;

        var counts = vector.Trim(' ', '[', ']').Split(',');
        return counts.Length == 3 ? $"[p:{counts[0]}, q:{counts[1]}, r:{counts[2]}]" : vector;
    }

    private static Dictionary<string, StampedEvent> StampExampleEvents()
    {
        // The events d and g are the receipts of b and e.
        var run = ClockScenarios.PlaySteps(
            schedule: 1,
            delay: 2.Milliseconds(),
            new(Millisecond: 1, "p", "a"),
            new(Millisecond: 2, "p", "b", To: "q"),
            new(Millisecond: 3, "q", "c"),
            new(Millisecond: 5, "q", "e", To: "r"),
            new(Millisecond: 6, "r", "f"));
        string[] names = ["a", "b", "c", "d", "e", "f", "g"];
        var events = LogicalClocks.Stamp(run.Trace.Records);
        return names.Zip(events).ToDictionary();
    }
}
