using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Blockstack;

/// <summary>The scenarios of a <see cref="BlockstackStage"/>. A message takes one second.</summary>
internal static class BlockstackStageScenarios
{
    public static IReadOnlyList<StageScenario> All { get; } = [FrontRunner];

    private static StageScenario FrontRunner => new("Eve copies a claim",
    [
        new("Ann wants the name pizza.id.",
            "Nobody hands out names here. People write their claims into Bitcoin's chain, and **the first claim "
            + "in the chain wins**. Everybody reads the chain, and works out who owns the name.")
        {
            Script = $"seed 1; without {nameof(BlockstackRules.PreorderFirst)}",
        },
        new("Eve reads the claim, and copies it.",
            "Ann's claim must wait for a block, and meanwhile every peer can read it. Eve likes the name, too. She "
            + "sends her own claim, and offers the miner ten times the fee.")
        {
            ButtonLabel = "Send Ann's claim",
            EquivalentPictureMove = "ann claim",
            Script = "1ms ann claim; 4000ms eve claim",
            Until = 9.Seconds(),
        },
        new("Eve owns Ann's name.",
            "Bob puts the highest fee first, so Eve's claim comes before Ann's. With a second block on top, it "
            + "counts. This theft is called **front-running**.")
        {
            ButtonLabel = "Mine two blocks",
            Guess = new(
                "Ann's claim reached Bob first. But a miner chooses the order in its block, and wants to earn "
                + "fees. Who gets the name?",
                ["Ann", "Eve", "Neither"], "Eve"),
            EquivalentPictureMove = "bob mine",
            Script = "10000ms bob mine; 15000ms bob mine",
            Until = 21.Seconds(),
        },
        new("Ann first sends only a hash.",
            "The rule: **a claim counts only if an earlier block holds its hash**. That hash is the **preorder**. "
            + "It covers the name and its owner, but Eve can't read the name from it.")
        {
            ButtonLabel = "Try it with a rule",
            Script = "seed 1; 1ms ann preorder; 5000ms bob mine",
            Until = 10.Seconds(),
        },
        new("Ann gets her name.",
            "Ann reveals the name, and Eve copies it again. Eve's claim still comes first in the block. But she has "
            + "no preorder, so everybody ignores her claim.")
        {
            ButtonLabel = "Reveal the name",
            EquivalentPictureMove = "ann claim",
            Script = "11000ms ann claim; 15000ms eve claim; 20000ms bob mine; 25000ms bob mine",
            Until = 30.Seconds(),
            MaxPlaybackSeconds = 8,
        },
    ]);
}
