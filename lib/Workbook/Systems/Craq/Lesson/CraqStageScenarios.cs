using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Craq;

/// <summary>The scenarios of a <see cref="CraqStage"/>. A message takes 1 ms.</summary>
internal static class CraqStageScenarios
{
    private const string SlowUpdate = "1ms c1 put x; 3.5ms hold message 2 from s2 to s3";

    public static IReadOnlyList<StageScenario> All { get; } = [BackInTime, Cleaning];

    private static StageScenario BackInTime => new("Bob asks two servers",
    [
        new("Let every server answer gets.",
            "In a plain chain, the tail answers all gets. Three servers could answer three times as many, so let "
            + "each return its newest value. Alice’s x = 1 is stuck on its way to the tail.")
        {
            Script = $"seed 1; without {nameof(CraqRules.HideDirtyVersions)}; {SlowUpdate}",
            Until = 5.Milliseconds(),
        },
        new("s1 tells Bob x = 1.",
            "That is its newest value. But the tail has not acknowledged it yet, so this version is called "
            + "**dirty**. An acknowledged version is **clean**.")
        {
            ButtonLabel = "Get x at s1",
            EquivalentPictureMove = "c2 get at s1",
            Script = "6ms c2 get at s1",
            Until = 9.Milliseconds(),
        },
        new("x goes back in time.",
            "Bob has read x = 1, and now he reads the older x = 0. A single server would never do that, so this is "
            + "not linearizable.")
        {
            ButtonLabel = "Get x at s3",
            Guess = new(
                "Bob has just read x = 1 at s1. Now he asks s3. What does he get?",
                ["x = 0", "x = 1", "No answer yet"],
                "x = 0"),
            EquivalentPictureMove = "c2 get at s3",
            Script = "12ms c2 get at s3",
            Until = 15.Milliseconds(),
        },
        new("s1 asks the tail first.",
            "The rule: **a server with a dirty version asks the tail** which version counts. s1 has kept the old "
            + "version, too, so it can return either one.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {SlowUpdate}; 6ms c2 get at s1",
            Until = 7.5.Milliseconds(),
        },
        new("The same attack fails.",
            "The tail names the old version, so s1 says x = 0, and so does s3. Any server may now answer, and "
            + "each gives the answer that the tail would give.")
        {
            ButtonLabel = "Now get x at s3",
            EquivalentPictureMove = "c2 get at s3",
            Script = "12ms c2 get at s3",
            Until = 15.Milliseconds(),
        },
    ]);

    private static StageScenario Cleaning => new("Dirty becomes clean",
    [
        new("Does the tail still do all the work?",
            "While x = 1 is dirty, s1 and s2 must ask the tail about every get. But a version is dirty only for a "
            + "short time.")
        {
            Script = $"seed 1; {SlowUpdate}",
            Until = 5.Milliseconds(),
        },
        new("Acks travel back up the chain.",
            "The tail has x = 1, so that version counts. Each server that gets the acknowledgment, or **ack**, "
            + "marks it clean and drops the older version.")
        {
            ButtonLabel = "Release the update",
            EquivalentPictureMove = "release message 2 from s2 to s3",
            Script = "6ms release message 2 from s2 to s3",
            Until = 8.Milliseconds(),
        },
        new("A clean server answers alone.",
            "Every update passes s1 before it reaches the tail. s1 has no dirty version, so the tail can't have a "
            + "newer one. When puts are rare, nearly all gets are like this one.")
        {
            ButtonLabel = "Get x at s1",
            EquivalentPictureMove = "c2 get at s1",
            Script = "12ms c2 get at s1",
            Until = 15.Milliseconds(),
        },
    ]);
}
