using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Redis;

/// <summary>
/// The scenarios of a <see cref="TrialStage"/>. They have the same steps as the notebook's trial of
/// real Redis. A message takes 50 ms.
/// </summary>
internal static class TrialStageScenarios
{
    private const string WithoutWait = $"seed 1; without {TrialStage.WaitForReplica}";
    private const string TeaAndJam = "10ms c1 order; 250ms c1 order";
    private const string SlowPen = "500ms r1 slow link; 550ms c2 order";

    public static IReadOnlyList<StageScenario> All { get; } = [Failover];

    private static StageScenario Failover => new("A failover on trial",
    [
        new("Without faults, the test passes.",
            "This store is a simulated stand-in for Redis. r1 confirms each order, and then copies it to r2. "
            + "Each bar is one call: Alice and Bob order, and Carol reads. A **checker** sees only these bars, and "
            + "finds nothing wrong.")
        {
            Script = $"{WithoutWait}; {TeaAndJam}; 550ms c2 order; 700ms c2 order; 950ms c3 read",
            Until = 1100.Milliseconds(),
        },
        new("Now we break things on purpose.",
            "We run the test again, and make the link to r2 a second slower. The clients notice nothing: pen and "
            + "ink are confirmed as quickly as before.")
        {
            ButtonLabel = "Add a fault",
            Script = $"{WithoutWait}; {TeaAndJam}; {SlowPen}; 700ms c2 order",
            Until = 850.Milliseconds(),
        },
        new("The checker catches the bug.",
            "r2 takes over, and Carol reads. Pen and ink were confirmed before that read began, but it lacks them. "
            + "The two ringed calls are enough to prove it. Such a test with faults is a **trial**.")
        {
            ButtonLabel = "Crash r1, and read",
            EquivalentPictureMove = "crash r1",
            Script = "900ms crash r1; 950ms r2 take over; 1000ms c3 read",
            Guess = new(
                "r1 crashes now, and r2 takes over. Which orders does Carol read?",
                ["All four", "Only tea and jam", "None"], "Only tea and jam"),
            Until = 1200.Milliseconds(),
        },
        new("We change one setting.",
            "With **WAIT**, r1 confirms an order only when r2 has it. The link is as slow as before, and now Bob "
            + "feels that: his bars are longer. Again, we will crash r1 as soon as Bob has his answers.")
        {
            ButtonLabel = "Try it with WAIT",
            Script = $"seed 1; {TeaAndJam}; {SlowPen}; 1750ms c2 order",
            Until = 2920.Milliseconds(),
            MaxPlaybackSeconds = 8,
        },
        new("The same faults do no harm.",
            "Carol finds all four orders. This “yes” is worth more than the first one, because the same trial "
            + "failed without the fix. Further down, real Redis stands this trial, with the same two verdicts.")
        {
            ButtonLabel = "Crash r1, and read",
            EquivalentPictureMove = "crash r1",
            Script = "2950ms crash r1; 3000ms r2 take over; 3050ms c3 read",
            Until = 3250.Milliseconds(),
        },
    ]);
}
