using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.MapReduce;

/// <summary>The stories with which <see cref="MapReduceStage"/> opens.</summary>
internal static class WordCountScenarios
{
    /// <summary>Each split has eight words, four for each partition.</summary>
    public const string DefaultText = "The ship is small, the sea is cold. The wind is strong, and the ship sails. "
        + "The sea is wide, and the ship sails.";

    private const string HoldReport = "1268ms hold message 4 from w3 to coordinator";
    private const string ReleaseReport = "5150ms release message 4 from w3 to coordinator";

    private static readonly TimeSpan HalfWrittenAt = 2950.Milliseconds();

    public static StageScenario NormalRun => new(
        "Count the words",
        CreateStep("Too much for one machine.",
            "One machine needs nine hours to read a terabyte. So we cut the text into **splits**, one per worker. "
            + "But “ship” is in all three splits. Who adds it up?") with
        {
            Script = "seed 1",
        },
        CreateStep("Each word becomes a pair.",
            "A **mapper** writes **(ship, 1)** for each “ship”. A hash turns the word into a number, and "
            + "**hash(word) % 2** picks one of two **partitions**. So every mapper puts “ship” into "
            + "partition 0.") with
        {
            ButtonLabel = "Map the splits",
            Until = 1400.Milliseconds(),
            MaxPlaybackSeconds = 4,
        },
        CreateStep("Equal words meet.",
            "w4 has fetched partition 0 from every mapper, and w5 partition 1. This is the **shuffle**. "
            + "Now all copies of a word lie on one pile, on one machine.") with
        {
            ButtonLabel = "Shuffle the pairs",
            Guess = new(
                "w4 fetches partition 0 from every mapper, and w5 partition 1. Where do the pairs for “ship” end up?",
                ["All on w4", "All on w5", "Some on each"], "All on w4"),
            Until = 1800.Milliseconds(),
            MaxPlaybackSeconds = 3,
        },
        CreateStep("Each pile becomes a number.",
            "w4 and w5 are the **reducers**. They add up the 1s, and write the sums into **temporary files**, "
            + "line by line. Both are still writing.") with
        {
            ButtonLabel = "Reduce the piles",
            Until = HalfWrittenAt,
            MaxPlaybackSeconds = 2.5,
        },
        CreateStep("The piles are the answer.",
            "A file gets its real name only when it is complete, in one **atomic rename**. So nobody reads half of it. "
            + "No machine has seen the whole text. Now try your own!") with
        {
            ButtonLabel = "Finish the files",
            Until = 3500.Milliseconds(),
            MaxPlaybackSeconds = 2,
        });

    public static StageScenario WorkerCrash => new(
        "A worker crashes",
        CreateStep("Some machine always fails.",
            "Among a thousand machines, one fails every day. Here w5 has written only a part of its file. "
            + "What if it dies now?") with
        {
            Script = "seed 1",
            Until = HalfWrittenAt,
        },
        CreateStep("w5's work is lost.",
            "Its half file keeps the temporary name, so nobody will read it. But the mappers' disks still hold "
            + "every pair. The **coordinator**, which hands out the tasks, still waits for w5's report.") with
        {
            ButtonLabel = "Crash w5",
            Script = "2960ms crash w5",
            Until = 3500.Milliseconds(),
            MaxPlaybackSeconds = 1.5,
        },
        CreateStep("One crash, and the same answer.",
            "The coordinator gave w5's task to w4, which fetched partition 1 again. A task gives the same result "
            + "wherever it runs. So the fix for a crash is simple: **run the task again**.") with
        {
            ButtonLabel = "Let the job go on",
            Until = 5600.Milliseconds(),
            MaxPlaybackSeconds = 6,
        },
        CreateStep("Finished files survive.",
            "Output goes to a **shared file system**, which keeps copies on other machines. "
            + "So a finished reduce task never has to run again.") with
        {
            ButtonLabel = "Crash w4, too",
            Script = "5610ms crash w4",
            Until = 5700.Milliseconds(),
            MaxPlaybackSeconds = 0.5,
        });

    public static StageScenario DoubleCount => new(
        "A word is counted twice",
        CreateStep("Dead, or only late?",
            "w3 has finished, but its report is stuck in the network. The coordinator can't tell that from a crash. "
            + "Suppose that it simply accepts every report.") with
        {
            Script = $"seed 1; without FirstCompletionOnly; {HoldReport}",
            Until = 2.Seconds(),
        },
        CreateStep("Split 2 is mapped twice.",
            "The coordinator gave w3's task to w1 as well. Now two disks hold the same pairs. "
            + "And w3's old report is still on its way.") with
        {
            ButtonLabel = "Wait for w3",
            Until = 5140.Milliseconds(),
        },
        CreateStep("“ship” is counted 4 times, not 3.",
            "The coordinator accepted both reports, so the reducers fetched the pairs of split 2 from both disks. "
            + "The crossed tiles are the copies. Nothing crashed, and nobody saw an error.") with
        {
            ButtonLabel = "Deliver the late report",
            Script = ReleaseReport,
            Guess = new(
                "“ship” is once in each of the three splits. The late report arrives. Which count will “ship” get?",
                ["3", "4", "6"], "4"),
            Until = 7500.Milliseconds(),
        },
        CreateStep("The first report wins.",
            "The same report is just as late. But the coordinator **accepts only the first report** for each task, "
            + "so the reducers never hear of the second copy.") with
        {
            ButtonLabel = "Switch the rule on",
            Script = $"seed 1; {HoldReport}; {ReleaseReport}",
            SkipTo = 5140.Milliseconds(),
            Until = 8700.Milliseconds(),
        });

    /// <summary>The box for the reader's own text is there from the first step on.</summary>
    private static GuidedStep CreateStep(string headline, string text) => new(headline, text) { ShowsControls = true };
}
