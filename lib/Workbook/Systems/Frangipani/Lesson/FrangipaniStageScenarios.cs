using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Frangipani;

/// <summary>The opening of a <see cref="FrangipaniStage"/>. A message takes 10 ms.</summary>
internal static class FrangipaniStageScenarios
{
    private const string FirstListScript = "10ms ws2 list";
    private const string CreateScript = "1000ms ws1 create f";
    private const string SecondListScript = "2000ms ws2 list";

    public static StageScenario StaleCopy { get; } = new("A stale copy",
    [
        new("Alice and Bob share a directory.",
            "The directory is on a network disk, **Petal**, and it is empty. For speed, each workstation works on a "
            + "copy in its own **cache**. A lock makes them take turns.")
        {
            Script = $"seed 1; without {nameof(FrangipaniRules.DropCacheOnRelease)}",
        },
        new("Bob has the lock and a copy.",
            "Bob got the lock, and read version 1 from the disk. He keeps both. As long as he has a copy, he "
            + "does not read the disk again.")
        {
            ButtonLabel = "Let Bob list the files",
            EquivalentPictureMove = "ws2 list",
            Script = FirstListScript,
            Until = 500.Milliseconds(),
        },
        new("The lock moves to Alice.",
            "The lock server took the lock back from Bob. Alice has created the file f, but only in her own cache so "
            + "far. She will save it when she gives up the lock.")
        {
            ButtonLabel = "Let Alice create f",
            EquivalentPictureMove = "ws1 create f",
            Script = CreateScript,
            Until = 1500.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("Bob can't see the new file.",
            "Alice saved version 2 on the disk, and gave up the lock. But Bob never read the disk, because he had a "
            + "copy. That copy is **stale**.")
        {
            ButtonLabel = "Let Bob list again",
            Guess = new(
                "Alice saves her change, and the lock goes back to Bob. What does he see in the directory?",
                ["Nothing", "The file f"],
                "Nothing"),
            EquivalentPictureMove = "ws2 list",
            Script = SecondListScript,
            Until = 2500.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("This time, Bob sees f.",
            "The rule: **give up the copy with the lock**. So Bob has to read the disk again, where Alice has just "
            + "saved her change. No cache shows old data: this is **cache coherence**.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {FirstListScript}; {CreateScript}; {SecondListScript}",
            SkipTo = 900.Milliseconds(),
            Until = 2500.Milliseconds(),
            MaxPlaybackSeconds = 10,
        },
    ]);
}
