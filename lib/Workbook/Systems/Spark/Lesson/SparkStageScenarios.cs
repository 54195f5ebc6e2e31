using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Spark;

/// <summary>The scenarios of a <see cref="SparkStage"/>.</summary>
internal static class SparkStageScenarios
{
    private const string ListErrors = "driver list errors";
    private const string ListErrorsTwice = $"1ms {ListErrors}; 1600ms {ListErrors}";

    public static IReadOnlyList<StageScenario> All { get; } = [LostPartition];

    private static StageScenario LostPartition => new("A partition is lost",
    [
        new("Only the log exists so far.",
            "A log is safe in the file system, in three pieces, or **partitions**. The other datasets are only "
            + "recipes: keep the errors, and count them by kind. The **driver** runs your program.")
        {
            Script = $"seed 1; without {SparkStage.Cache}",
        },
        new("The workers do everything twice.",
            "They read the log, find the errors, answer, and keep nothing. So the second question is as slow as the "
            + "first. A chain of MapReduce jobs works like this.")
        {
            ButtonLabel = "List the errors twice",
            EquivalentPictureMove = ListErrors,
            Script = ListErrorsTwice,
            Until = 3200.Milliseconds(),
        },
        new("The second answer comes from memory.",
            "The rule: **keep the errors in memory**. Now the log is read only once. But each partition of errors "
            + "is on just one worker, and there is no copy.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {ListErrorsTwice}",
            Until = 1850.Milliseconds(),
        },
        new("One partition is gone.",
            "It died with w2's memory. But the driver knows how it was made: by filtering the middle partition of "
            + "the log. This recipe is its **lineage**.")
        {
            ButtonLabel = "Crash w2",
            EquivalentPictureMove = "crash w2",
            Script = "1900ms crash w2",
            Until = 2.Seconds(),
        },
        new("The answer is the same.",
            "Another worker follows the lineage, and computes only the lost partition. The other two are still in "
            + "memory. Spark has survived a crash without any copy of the errors.")
        {
            ButtonLabel = "Ask again",
            EquivalentPictureMove = ListErrors,
            Script = $"3700ms {ListErrors}",
            SkipTo = 3600.Milliseconds(),
            Until = 5300.Milliseconds(),
        },
    ]);
}
