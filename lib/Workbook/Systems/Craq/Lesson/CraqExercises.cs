using Workbook.Clusters;
using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>
/// Checks the exercises about CRAQ. Each check says what is wrong, not just that something is.
/// </summary>
public static class CraqExercises
{
    private const int IncrementsPerClient = 5;
    private const int TotalIncrements = 2 * IncrementsPerClient;
    private const int MaxRequests = 100;

    /// <summary>
    /// Test yourself: which version does a server return if it has versions 3, 4 and 5, with 3
    /// clean, and the tail says "as of 4"? Before that reply arrives, 5 becomes clean.
    /// </summary>
    /// <param name="version">The number of the version.</param>
    public static ExerciseResult CheckReturnedVersion(long version) => version switch
    {
        3 => ExerciseResult.NotYet(
            "The tail has said that 4 counts, so somebody may have seen that. And 3 is deleted since a later one is on all servers."),
        4 => ExerciseResult.NotYet(
            "The tail means this one, but it is gone: when 5 was on all servers, everything older was deleted."),
        5 => ExerciseResult.Right(
            "4 is deleted, and 5 was committed before the read ends, so the client may see it."),
        _ => ExerciseResult.NotYet($"s2 has no version {version}."),
    };

    /// <summary>Exercise 1: two clients use your code to add 1 to x, five times each.</summary>
    /// <param name="increment">Adds 1 to x, which holds a number.</param>
    public static ExerciseResult CheckCounter(Func<StoreClient, Task> increment)
    {
        var craq = new CraqCluster(servers: 3, clients: 3, seed: 2).Put("x", "0", "c3");
        var doneCount = 0;
        foreach (var name in craq.Clients.Take(2))
        {
            craq.Do(name, async client =>
            {
                for (var round = 0; round < IncrementsPerClient; round++)
                {
                    await increment(client);
                    doneCount++;
                }
            });
        }

        craq.Run.RunUntil(() => doneCount == TotalIncrements || CountRequests() > MaxRequests, 10.Seconds());
        if (doneCount < TotalIncrements)
        {
            return ExerciseResult.NotYet(
                $"After 10 s, or {MaxRequests} requests, only {doneCount} of {TotalIncrements} times are over: "
                + "does it end when it has written?");
        }

        var finalValue = craq.Get("x", "c3");
        return finalValue == $"{TotalIncrements}"
            ? ExerciseResult.Right(
                $"x is {finalValue}. A client that loses the race notices, reads again, and adds to what is there now.")
            : ExerciseResult.NotYet(
                $"The clients added 1 ten times, but x is {finalValue}. "
                + "Both read the same number, and one overwrote the other's result.");

        long CountRequests() => craq.Client("c1").RequestCount + craq.Client("c2").RequestCount;
    }
}
