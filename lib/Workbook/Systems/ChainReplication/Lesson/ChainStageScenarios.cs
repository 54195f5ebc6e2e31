using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.ChainReplication;

/// <summary>The scenarios of a <see cref="ChainStage"/>. A message takes 1 ms.</summary>
internal static class ChainStageScenarios
{
    private const string HoldUpdateAndRead = "3.5ms hold message 2 from s2 to s3; 5ms c2 get x";

    public static IReadOnlyList<StageScenario> All { get; } = [EarlyDone, MiddleDies];

    private static StageScenario EarlyDone => new("An early “done”",
    [
        new("Three servers form a chain.",
            "Each has a copy of x. A put enters at the **head**, and passes down the chain. The last server, the "
            + "**tail**, answers gets. To save time, let s2 say “done”: two copies are a majority.")
        {
            Script = $"seed 1; without {nameof(ChainRules.ReplyFromTail)}",
        },
        new("s2 tells Alice “done”.",
            "Two of three servers have x = 1. The update is still on its way to the tail.")
        {
            ButtonLabel = "Put x = 1",
            EquivalentPictureMove = "c1 put x",
            Script = "1ms c1 put x",
            Until = 3.4.Milliseconds(),
        },
        new("Bob reads an outdated value.",
            "The put was done before the get began, but the tail still says x = 0. A single server would never do "
            + "that. One slow message has broken linearizability.")
        {
            ButtonLabel = "Hold it, and get x",
            Guess = new(
                "Alice has heard “done”, but the last message is slow. Now Bob asks for x. What does he get?",
                ["x = 1", "x = 0", "No answer yet"],
                "x = 0"),
            EquivalentPictureMove = "hold message 2 from s2 to s3",
            Script = HoldUpdateAndRead,
            Until = 8.Milliseconds(),
        },
        new("The same attack fails.",
            "The rule: **only the tail says “done”**. Bob reads x = 0 again, but this time that is correct, "
            + "because Alice is still waiting. The put has not happened yet.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; 1ms c1 put x; {HoldUpdateAndRead}",
            Until = 8.Milliseconds(),
        },
        new("“Done” now means “on every server”.",
            "The tail gets each update last, and it answers both puts and gets. So every server has whatever a "
            + "client has seen, and any one survivor can carry on.")
        {
            ButtonLabel = "Release it, and get x",
            EquivalentPictureMove = "release message 2 from s2 to s3",
            Script = "9ms release message 2 from s2 to s3; 12ms c2 get x",
            Until = 15.Milliseconds(),
        },
    ]);

    private static StageScenario MiddleDies => new("The middle server dies",
    [
        new("An update is on its way to s2.",
            "s1 keeps each update until an acknowledgment, or **ack**, comes back from the tail. Until then, we "
            + "draw it dashed. Why does s1 keep it?")
        {
            Script = "seed 1; 1ms c1 put x",
            Until = 2.4.Milliseconds(),
        },
        new("The chain is broken.",
            "The update never arrives, and Alice waits. The servers don't repair the chain by themselves. A separate "
            + "**master** listens to their heartbeats, and it alone decides who is in the chain.")
        {
            ButtonLabel = "Crash s2",
            EquivalentPictureMove = "crash s2",
            Script = "2.5ms crash s2",
            Until = 6.Milliseconds(),
        },
        new("s1 sends the update again.",
            "The master misses s2's heartbeats, and makes s3 the next server after s1. s1 resends every update "
            + "that has no ack yet. So the put finishes, and nothing is lost.")
        {
            ButtonLabel = "Wait for the master",
            Until = 110.Milliseconds(),
        },
    ]);
}
