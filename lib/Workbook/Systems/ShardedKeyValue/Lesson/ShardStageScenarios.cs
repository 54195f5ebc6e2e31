using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.ShardedKeyValue;

/// <summary>The scenarios of a <see cref="ShardStage"/>. A message takes about 10 ms.</summary>
internal static class ShardStageScenarios
{
    private const string StuckMoveScript = "1ms cut 1a 2a; 10ms admin x to 2a";
    private const string ReadScript = "300ms c1 get x";

    public static IReadOnlyList<StageScenario> All { get; } = [OwnerWithoutData];

    private static StageScenario OwnerWithoutData => new("An owner without data",
    [
        new("Two groups share the keys.",
            "The keys are divided into ten **shards**, and x is in shard 0. The **controller**, s1, says which group "
            + "owns each shard. Let's keep it simple: a group answers for every shard that it owns.")
        {
            Script = $"seed 1; without {nameof(ShardedKeyValueRules.ServeOnlyArrivedShards)}",
        },
        new("Shard 0 has a new owner.",
            "Group 1 was too busy, so the controller gave shard 0 to group 2. Group 1 has stopped serving it. But the "
            + "link between the groups is cut, so the data has not moved.")
        {
            ButtonLabel = "Cut a link, and move x",
            Script = StuckMoveScript,
            Until = 290.Milliseconds(),
        },
        new("Alice hears that x does not exist.",
            "Group 1 sends Alice away, and the controller points to group 2. Group 2 looks into its empty shard, and "
            + "answers. For Alice, a finished write has vanished.")
        {
            ButtonLabel = "Get x",
            Guess = new(
                "Alice wrote x before the move. Now she asks for it. What does she get?",
                ["Her value", "“No such key”", "No answer yet"],
                "“No such key”"),
            EquivalentPictureMove = "c1 get x",
            Script = ReadScript,
            Until = 500.Milliseconds(),
        },
        new("The same attack fails.",
            "The rule: **serve a shard only after its data has arrived**. Now both groups send Alice away, and she "
            + "keeps trying. For a while, nobody serves x. That is slow, but never wrong.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {StuckMoveScript}; {ReadScript}",
            Until = 500.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("x arrives, and Alice reads it.",
            "Group 2 asks for the shard again, stores it, and starts to serve it. At no moment did both groups serve "
            + "x. The other nine shards never had to stop.")
        {
            ButtonLabel = "Heal the link",
            EquivalentPictureMove = "heal 1a 2a",
            Script = "510ms heal 1a 2a",
            Until = 1100.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
    ]);
}
