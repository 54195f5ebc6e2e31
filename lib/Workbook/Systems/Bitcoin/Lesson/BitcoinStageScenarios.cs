using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Bitcoin;

/// <summary>The scenarios of a <see cref="BitcoinStage"/>. A message takes one second.</summary>
internal static class BitcoinStageScenarios
{
    private const string PayBoth = "1ms eve pay cafe; 100ms eve pay shop";

    public static IReadOnlyList<StageScenario> All { get; } = [DoubleSpend];

    private static StageScenario DoubleSpend => new("One coin, two sellers",
    [
        new("eve has one coin.",
            "To pay, she signs a message that gives the coin to a seller. Nobody likes to wait for coffee, so these "
            + "sellers check her signature and deliver at once.")
        {
            Script = $"seed 1; without {nameof(BitcoinRules.WaitForConfirmations)}",
        },
        new("One coin buys two things.",
            "Both signatures are good, and neither seller has heard of the other payment yet. This is **double "
            + "spending**. Only one of them can get the coin.")
        {
            ButtonLabel = "Pay both sellers",
            Guess = new(
                "eve signs two payments with her one coin, and sends one to each seller. How many sellers "
                + "deliver?",
                ["Neither", "Only the first", "Both"], "Both"),
            Script = PayBoth,
            Until = 1200.Milliseconds(),
        },
        new("Both sellers wait.",
            "The rule: **deliver only when the payment is two blocks deep in the chain**. A chain spends each coin "
            + "only once, so it will choose between the two payments.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {PayBoth}",
            Until = 5.Seconds(),
        },
        new("The chain forks.",
            "By bad luck, both sellers find a block at the same moment. Each block holds its miner's own payment. "
            + "So one block is not enough: each seller sees a chain in which it is paid.")
        {
            ButtonLabel = "Let both mine",
            Script = "6000ms cafe mine; 6100ms shop mine",
            Until = 11.Seconds(),
        },
        new("Only shop delivers.",
            "The next block breaks the tie, because every peer follows the **longest chain**. cafe abandons its "
            + "block, and its payment with it. But cafe has waited, so it still has its coffee.")
        {
            ButtonLabel = "Let shop mine again",
            EquivalentPictureMove = "shop mine",
            Script = "12000ms shop mine",
            Until = 19.Seconds(),
        },
    ]);
}
