using System.Runtime.CompilerServices;
using Workbook.Sim;
using Workbook.Transactions;

namespace Workbook.Labs;

/// <summary>
/// The commit lab: a participant with two-phase locking, and a coordinator for two-phase commit.
/// Part A has no faults, and part B has lost messages and crashes. The tests run on the library's
/// two halves, or on your own; see <see cref="LabBank"/>.
/// </summary>
/// <example><code>
/// CommitLab.A.Run(new() { Participant = records => new MyParticipant(records) })
/// CommitLab.B.Test("TestLostDecision", new() { Coordinator = () => new MyCoordinator() }).Run(7)
/// </code></example>
public static partial class CommitLab
{
    /// <summary>The lab's number in the table of symptoms.</summary>
    internal const int Number = 6;

    /// <summary>Runs all tests of both parts, each from many seeds.</summary>
    /// <param name="bank">Participant and coordinator; the library's own when left out.</param>
    /// <param name="seeds">The number of seeds per test.</param>
    /// <param name="expression">The bank, as it was written; the compiler fills it in.</param>
    public static LabReport Run(
        LabBank? bank = null, int seeds = 20, [CallerArgumentExpression(nameof(bank))] string expression = "") =>
        LabReport.Of("The commit lab", Parts.Select(part => part.Run(bank, seeds, expression)));

    internal static IReadOnlyList<LabPart<LabBank>> Parts => [A, B];

    /// <summary>Moves 1 from x, on server A, to y, on server B.</summary>
    private static Task<LabTransaction> RunTransfer(CommitHarness harness, string client = "c1") =>
        harness.RunTransaction(client, Add("x", -1), Add("y", 1));

    private static Step Get(string key) => new(Verb.Get, key);

    private static Step Put(string key, long number) => new(Verb.Put, key, number);

    private static Step Add(string key, long number) => new(Verb.Add, key, number);

    /// <summary>Three clients run transfers and audits on all servers, each tried once.</summary>
    private static Task RunWorkload(CommitHarness harness, int rounds) =>
        harness.RunClientRounds(["c1", "c2", "c3"], rounds, async (client, random) =>
        {
            // Long timeouts are slow but not wrong, so they must not use up the test's time.
            if (harness.Run.Now.SinceStart > 30.Seconds()) return;
            await harness.Sleep(random.Next(TimeSpan.Zero, 30.Milliseconds()));
            var firstKey = random.Pick(CommitHarness.Keys);
            var secondKey = random.Pick(CommitHarness.Keys);
            Step[] steps = random.Next(4) switch
            {
                0 => [Get(firstKey), Get(secondKey)],
                1 => [Get(firstKey), Put(secondKey, random.Next(20))],
                _ => [Add(firstKey, -1), Add(secondKey, 1)],
            };

            var transaction = await harness.RunTransaction(client, steps);
            harness.MarkReached(transaction.IsCommitted == true ? "a commit under load" : "an abort under load");
        });
}
