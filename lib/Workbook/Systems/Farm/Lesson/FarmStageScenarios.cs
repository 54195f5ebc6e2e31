using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Farm;

/// <summary>The opening of a <see cref="FarmStage"/>. A message takes 40 microseconds.</summary>
internal static class FarmStageScenarios
{
    private const string StartScript = "0.1ms C1 x = x+1";
    private const string OvertakeScript = "0.21ms hold message 2 from C1 to P1; 0.4ms C2 x = x+1";
    private const string ReleaseScript = "1.5ms release message 2 from C1 to P1";

    public static StageScenario LostUpdate { get; } = new("A lost update",
    [
        new("Alice and Bob like a post.",
            "The server P1 counts the post's likes in x. For speed, a client reads x straight from P1's memory, "
            + "without a lock. It adds 1, and locks x only to write the result.")
        {
            Script = $"seed 1; without {nameof(FarmRules.LockAtVersion)}",
        },
        new("Alice has read x = 0.", "She has added 1, and now asks for the lock. But her request is slow.")
        {
            ButtonLabel = "Let Alice add 1",
            EquivalentPictureMove = "C1 x = x+1",
            Script = StartScript,
            Until = 200.Microseconds(),
        },
        new("Bob is faster.",
            "He has read x, locked it, written 1, and unlocked it. Alice's request is still on its way.")
        {
            ButtonLabel = "Let Bob add 1",
            EquivalentPictureMove = "hold message 2 from C1 to P1",
            Script = OvertakeScript,
            Until = 1200.Microseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("Two likes, but x is 1.",
            "The lock was free, so Alice got it. But she had computed her result from the old x. Both clients "
            + "read 0 and wrote 1. This is a **lost update**.")
        {
            ButtonLabel = "Deliver Alice's request",
            EquivalentPictureMove = "release message 2 from C1 to P1",
            Script = ReleaseScript,
            Guess = new(
                "Alice's request reaches P1, and the lock is free. What is x when she has finished?",
                ["x = 0", "x = 1", "x = 2"],
                "x = 1"),
            Until = 2.Milliseconds(),
        },
        new("P1 refuses Alice's old read.",
            "Now each write raises x's **version**. The rule: **lock only the version that was read**. Alice read "
            + "v0, but Bob's write has made it v1. So her transaction aborts.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {StartScript}; {OvertakeScript}; {ReleaseScript}",
            SkipTo = 1400.Microseconds(),
            Until = 2.Milliseconds(),
        },
        new("Both likes count.",
            "Alice starts over, reads 1, and writes 2. Work first, check at the end, and retry after a conflict: "
            + "this is **optimistic concurrency control**.")
        {
            ButtonLabel = "Let Alice try again",
            EquivalentPictureMove = "C1 x = x+1",
            Script = "2.1ms C1 x = x+1",
            Until = 3.Milliseconds(),
        },
    ]);
}
