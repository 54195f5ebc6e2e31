using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Bitcoin;

/// <summary>The steps with which the mining stage opens.</summary>
internal static class MiningStory
{
    public static StageScenario Steps { get; } = new("Mining, and a forger",
        new("A block must win a lottery.",
            "Bitcoin has no bank. Strangers, the **miners**, record its payments in blocks. If blocks were free, "
            + "anybody could forge that record. So a block counts only if its **hash**, an unpredictable "
            + "number computed from it, is below a **target**.")
        {
            Script = "seed 220",
        },
        new("Nobody can aim a hash.",
            "A block has one number that a miner may change freely, the **nonce**. Each nonce gives a different "
            + "hash. This one is too large, so the miners must try again. That is all that mining is.")
        {
            ButtonLabel = "Try one hash",
            Script = "1ms miners try one nonce",
            Until = 1.Seconds(),
        },
        new("Hard to find, easy to check.",
            "Anybody can check the winner with one hash: it is a **proof of work**. Each block names the hash "
            + "before it, so they form a **chain**. In block 2, the miner eve paid a shop. She wants her coin back.")
        {
            ButtonLabel = "Mine block 4",
            Script = "1001ms miners mine a block",
            Until = 6.Seconds(),
        },
        new("The edit gives itself away.",
            "eve now pays herself. But new contents give a **new hash**. It misses the target, and block 3 still "
            + "names the old one. ann and bob refuse. eve must mine block 2 again, and every later block.")
        {
            ButtonLabel = "Let eve edit it",
            Script = "6001ms eve edit block 2",
            Until = 7.Seconds(),
        },
        new("The honest chain outgrows her.",
            "Everybody follows the **longest chain**, and ann and bob don’t wait for eve. She makes only 30% of "
            + "all attempts, so she falls further behind. Each new block makes the shop’s payment safer.")
        {
            ButtonLabel = "Let them race",
            Script = "7001ms miners mine ten blocks",
            Until = 49.Seconds(),
            MaxPlaybackSeconds = 12,
        },
        new("A majority can rewrite the past.",
            "With 70% of all attempts, eve overtakes the others. Her chain is valid and longer, so they switch to it. "
            + "This is the **51% attack**. Bitcoin is safe only while honest miners do most of the work.")
        {
            ButtonLabel = "Give eve 70%",
            Guess = new(
                "eve edits block 2 again, and starts from behind. But now she makes 70% of all attempts. Which "
                + "chain do ann and bob follow in the end?",
                ["eve’s chain", "Their own chain"], "eve’s chain"),
            Script = "seed 4; set power 7; 1ms eve edit block 2; 1000ms miners mine ten blocks",
            Until = 60.Seconds(),
            MaxPlaybackSeconds = 10,
        },
        new("The network sets the target.",
            "All miners share one target. In the real Bitcoin, fewer than 1 hash in 10²³ meets it. "
            + "Drag the **difficulty** and mine, or click a miner to crash it.")
        {
            ButtonLabel = "Make it harder",
            Script = "seed 57; set difficulty 8",
            ShowsControls = true,
        });
}
