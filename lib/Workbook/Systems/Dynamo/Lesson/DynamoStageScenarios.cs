using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Dynamo;

/// <summary>The scenarios of a <see cref="DynamoStage"/>. A message takes 4 ms.</summary>
internal static class DynamoStageScenarios
{
    private const string SplitAndAddMilk = "1ms c1 split the network; 2ms c1 add milk";
    private const string AddEggs = "40ms c2 add eggs";
    private const string HealNetwork = "100ms c1 heal the network";
    private const string SplitAndRemoveMilk = "1ms c1 add milk; 40ms c1 split the network; 41ms c1 remove milk";
    private const string AddEggsToOldCart = "80ms c2 add eggs";
    private const string HealAndViewCart = "140ms c1 heal the network; 190ms c1 view cart";

    public static IReadOnlyList<StageScenario> All { get; } = [TwoCarts, MilkReturns, ReplicasAreDown];

    private static StageScenario TwoCarts => new("Two carts",
    [
        new("Alice and Bob share a cart.",
            "The cart has three replicas, on the darker arc: A, B and C. No node leads, and **any two nodes can take a "
            + "write**. If two versions meet, the later one wins.")
        {
            Script = $"seed 1; without {nameof(DynamoRules.KeepSiblings)}",
        },
        new("The network splits, and Alice adds milk.",
            "A and B are two of the cart's three replicas, so a Raft group of those three could take this write, too. "
            + "They store the milk, and Alice is told “done”.")
        {
            ButtonLabel = "Split, and add milk",
            Script = SplitAndAddMilk,
            Until = 36.Milliseconds(),
        },
        new("The other side says yes, too.",
            "C is the only replica on its side, so Raft would refuse. But a shop never turns a customer away: D and E "
            + "stand in for A and B, and store the eggs. Now two versions exist.")
        {
            ButtonLabel = "Let Bob add eggs",
            EquivalentPictureMove = "c2 add eggs",
            Script = AddEggs,
            Until = 96.Milliseconds(),
        },
        new("The milk is gone.",
            "The eggs travel to the replicas. They were written later, so they replace the milk. "
            + "**Last writer wins** makes the copies agree, but it loses Alice's write.")
        {
            ButtonLabel = "Heal the network",
            Script = HealNetwork,
            Guess = new(
                "The network heals, and Alice's version meets Bob's. What stays in the cart?",
                ["Only the eggs", "Only the milk", "Milk and eggs"], "Only the eggs"),
            Until = 190.Milliseconds(),
        },
        new("The same attack fails.",
            "The rule: **a version replaces only the versions that its writer had seen**. The small clock under each "
            + "version records that. Bob never saw the milk, so A and B keep both versions, as **siblings**.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {SplitAndAddMilk}; {AddEggs}; {HealNetwork}",
            SkipTo = 96.Milliseconds(),
            Until = 190.Milliseconds(),
        },
        new("The reader merges the siblings.",
            "Alice gets both versions, and unites their items. She adds tea, and writes the result back. That version "
            + "has seen both siblings, so it replaces them. Nothing is lost.")
        {
            ButtonLabel = "Let Alice add tea",
            EquivalentPictureMove = "c1 add tea",
            Script = "191ms c1 add tea",
            Until = 230.Milliseconds(),
        },
    ]);

    private static StageScenario MilkReturns => new("The milk comes back",
    [
        new("A cart is a set of items.",
            "Siblings are kept, and a reader merges them by **uniting their items**. That never loses an add. "
            + "But what about a remove?")
        {
            Script = $"seed 1; without {nameof(DynamoRules.ObservedRemove)}",
        },
        new("Alice removes the milk.",
            "The cart had milk when the network split. Then Alice changed her mind, so A and B have an empty cart. "
            + "C still has the old one.")
        {
            ButtonLabel = "Add milk, split, remove it",
            Script = SplitAndRemoveMilk,
            Until = 76.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("Bob adds eggs to the old cart.", "Bob knows nothing of the remove, so his version has eggs and milk.")
        {
            ButtonLabel = "Let Bob add eggs",
            EquivalentPictureMove = "c2 add eggs",
            Script = AddEggsToOldCart,
            Until = 136.Milliseconds(),
        },
        new("The milk is back.",
            "Alice unites “empty” with “eggs, milk”. The merge can't tell whether Alice removed the milk or Bob "
            + "added it. Amazon's real cart had this flaw.")
        {
            ButtonLabel = "Heal, and let Alice look",
            Script = HealAndViewCart,
            Until = 215.Milliseconds(),
        },
        new("The same attack fails.",
            "The rule: **a remove marks the adds that it has seen**, shown as “−milk”. The merge unites "
            + "the marks, too, so Alice sees only eggs. Data that merges safely is called a **CRDT**.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {SplitAndRemoveMilk}; {AddEggsToOldCart}; {HealAndViewCart}",
            SkipTo = 136.Milliseconds(),
            Until = 215.Milliseconds(),
        },
    ]);

    private static StageScenario ReplicasAreDown => new("Two replicas are down",
    [
        new("A put needs two nodes.",
            "Suppose that only the cart's replicas A, B and C may store it. What happens when two of them crash?")
        {
            Script = $"seed 1; without {nameof(DynamoRules.SloppyQuorum)}",
        },
        new("Alice can't add anything.",
            "A finds no second replica, so the request fails. Yet D and E are up, and idle.")
        {
            ButtonLabel = "Crash B and C, add milk",
            Script = "1ms crash B; 2ms crash C; 3ms c1 add milk",
            Until = 30.Milliseconds(),
        },
        new("D and E stand in.",
            "The rule: **if a replica does not answer, ask the next node on the ring**. This is a **sloppy quorum**. "
            + "Each dashed copy has a hint, which names the replica that it belongs to.")
        {
            ButtonLabel = "Try it with a rule",
            Script = "seed 1; 1ms crash B; 2ms crash C; 3ms c1 add milk",
            Until = 58.Milliseconds(),
        },
        new("The replicas catch up.",
            "D and E are **fallback nodes**. Each offers its copy until the replica has stored it, and then deletes "
            + "its own. This is **hinted handoff**.")
        {
            ButtonLabel = "Restart B and C",
            Script = "59ms restart B; 60ms restart C",
            Until = 100.Milliseconds(),
        },
    ]);
}
