using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Aurora;

/// <summary>The scenarios of an <see cref="AuroraStage"/>. A message takes 0.2 ms.</summary>
internal static class AuroraStageScenarios
{
    private const string PutOnThreeScript = "0.1ms crash B2; 0.1ms crash C1; 0.1ms crash C2; 0.2ms c1 put x";

    private const string ZoneFireScript = "1.4ms crash A1; 1.4ms crash A2; 1.4ms crash B1; 1.4ms crash db1; "
        + "1.7ms restart C1; 1.7ms restart C2; 2ms restart db1";

    public static IReadOnlyList<StageScenario> All { get; } = [ThreeCopies];

    private static StageScenario ThreeCopies => new("Three copies or four",
    [
        new("Six disks keep the database's log.",
            "They are in three data centers, called **zones**. The database, db1, sends each change to all six. "
            + "Some disk is always slow or down, so let's say “done” when any three have it.")
        {
            Script = $"seed 1; without {nameof(AuroraRules.WriteQuorumOfFour)}",
        },
        new("Three copies, and Alice hears “done”.",
            "B2, C1 and C2 are rebooting, so they miss x=1. After a crash, db1 rebuilds its log from the first "
            + "three disks that answer.")
        {
            ButtonLabel = "Stop three, and put x",
            Script = PutOnThreeScript,
            Until = 1.2.Milliseconds(),
        },
        new("The put is lost.",
            "A fire takes zone A, and B1 and db1 crash. The other three disks are back, but they never saw x=1. "
            + "So db1 ends its log at x=0.")
        {
            ButtonLabel = "Crash the other three",
            Guess = new(
                "A1, A2, B1 and db1 crash, and the other disks come back. What does db1 find after its restart?",
                ["x=1", "Too few disks", "x=0"],
                "x=0"),
            Script = $"{ZoneFireScript}; 1.7ms restart B2",
            Until = 14.Milliseconds(),
        },
        new("The same attack fails.",
            "The rule: **a put is done only when four disks have it**. That is the **write quorum**. db1 drops x=1 "
            + "again, but this time Alice never heard “done”, so no promise is broken.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {PutOnThreeScript}; {ZoneFireScript}; 1.7ms restart B2",
            Until = 14.Milliseconds(),
        },
        new("One of any three disks has the put.",
            "Only zone C missed this put. After the same fire, B2 still has it, and db1 copies it "
            + "to zone C. Out of six disks, **any four and any three overlap**.")
        {
            ButtonLabel = "Try it with four copies",
            Script = $"seed 1; 0.1ms crash C1; 0.1ms crash C2; 0.2ms c1 put x; {ZoneFireScript}; 6ms restart B1; "
                + "24ms c1 get x",
            Until = 50.Milliseconds(),
            MaxPlaybackSeconds = 8,
        },
    ]);
}
