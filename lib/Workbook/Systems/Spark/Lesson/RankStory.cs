using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Spark.PageRankStage;

namespace Workbook.Spark;

/// <summary>The guided steps of <see cref="PageRankStage"/>: first the ranks, then Spark.</summary>
internal static class RankStory
{
    public static StageScenario Opening { get; } = new(
        "PageRank",
        new("A link is a vote.",
            "A search engine must put the best page first. So each page starts with **rank** 1, and **shares it "
            + "among the pages that it links to.** Which will grow largest?")
        {
            Script = "seed 1",
        },
        new("Rank has flowed along the links.",
            "Rank is how often a surfer visits a page. The surfer follows a link 85% of the time, and otherwise "
            + "**jumps to a random page.** So a new rank is 85% of what flows in, plus 0.15 for jumps.")
        {
            ButtonLabel = "Run a round",
            Script = $"1ms driver {RunOneMove}",
            SkipTo = 1.Milliseconds(),
            Until = 400.Milliseconds(),
        },
        new("News catches up, with two links.",
            "Seven pages link to Wiki, and only two to News. But one of the two is Wiki, which passes on all "
            + "its rank. **One link from a large page is worth many from small ones.**")
        {
            ButtonLabel = "Run five more",
            Script = $"401ms driver {RunFiveMove}",
            Until = 1800.Milliseconds(),
        },
        new("Spark splits the work.",
            "The real web is too large for one machine. **Spark** runs the program on many: a **driver** gives each "
            + "**worker** some pages, a **partition**. Each round's ranks stay in memory: fast, but risky.")
        {
            ButtonLabel = "Who computes this?",
            Script = $"1801ms driver {ReadRanksMove}",
            Until = 1900.Milliseconds(),
            MaxPlaybackSeconds = 1,
        },
        new("Three ranks are gone.",
            "No other worker has a copy of w2's partition. But the driver remembers the recipe: read the links, "
            + "and run six rounds. This recipe is the partition's **lineage**.")
        {
            ButtonLabel = "Crash worker w2",
            Script = "1901ms crash w2",
            Guess = new(
                "w2 crashes, and its memory is gone. How many of the eight ranks are lost?",
                ["None", "Three", "All eight"], "Three"),
            Until = 2900.Milliseconds(),
            MaxPlaybackSeconds = 0.6,
        },
        new("The same ranks are back.",
            "w3 followed the lineage, and **computed the lost partition again**, round by round. So a recipe can "
            + "replace a copy.")
        {
            ButtonLabel = "Ask for the ranks",
            Script = $"2901ms driver {ReadRanksMove}",
            Until = 4500.Milliseconds(),
            MaxPlaybackSeconds = 6,
        },
        new("One link doubles your rank.",
            "Yours has grown from 0.41 to 0.97, and the others have paid for it: the total is still 8. Now try "
            + "your own links. **Press one page, and then another.**")
        {
            ButtonLabel = "Link News to Yours",
            Script = $"4501ms driver {NameToggleMove("News", "Yours")}",
            Until = 6000.Milliseconds(),
        });
}
