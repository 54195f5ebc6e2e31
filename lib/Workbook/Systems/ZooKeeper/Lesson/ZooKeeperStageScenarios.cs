using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.ZooKeeper;

/// <summary>The opening of a <see cref="ZooKeeperStage"/>. A message takes about 10 ms.</summary>
internal static class ZooKeeperStageScenarios
{
    private const string AllAsk = "1ms c1 lock/unlock; 100ms c2 lock/unlock; 220ms c3 lock/unlock";
    private const string HolderDies = "340ms crash c1";
    private const string HolderReturns = "1910ms restart c1; 2050ms c1 lock/unlock";
    private const string WaiterCrashes = "2260ms crash c3";

    public static StageScenario WaiterDies { get; } = new("One job, three people",
    [
        new("Somebody must pay the salaries.",
            "Any of these three can run that job, but two at once would pay everybody twice. And any computer may "
            + "crash. **ZooKeeper** helps them to agree: it keeps a few small facts safe on several servers.")
        {
            Script = $"seed 1; without {nameof(ZooKeeperRules.LookAgainAfterEvent)}",
        },
        new("Everybody takes a number.",
            "Each creates a numbered entry in ZooKeeper, a **znode**. The lowest number has the lock, and runs the "
            + "job. The others **watch** the znode just ahead of their own, and take over when it disappears.")
        {
            ButtonLabel = "Let all three ask",
            EquivalentPictureMove = "c1 lock/unlock",
            Script = AllAsk,
            Until = 330.Milliseconds(),
            MaxPlaybackSeconds = 8,
        },
        new("Bob takes over.",
            "These znodes are **ephemeral**: ZooKeeper deletes one when its owner falls silent. So Alice’s znode "
            + "disappears, and Bob’s watch wakes him up. The job goes on, and nobody had to call an administrator.")
        {
            ButtonLabel = "Crash Alice’s computer",
            EquivalentPictureMove = "crash c1",
            Script = HolderDies,
            Until = 1.9.Seconds(),
        },
        new("Alice goes to the back of the queue.",
            "She gets a new number, and watches Carol’s znode. ZooKeeper itself knows nothing about locks or jobs. "
            + "Its clients have built this lock from znodes and watches.")
        {
            ButtonLabel = "Bring Alice back",
            EquivalentPictureMove = "restart c1",
            Script = HolderReturns,
            Until = 2.25.Seconds(),
        },
        new("Two people pay the salaries.",
            "Carol’s znode disappears, so Alice believes that her turn has come. But Carol was only waiting, and "
            + "Bob has never let go.")
        {
            ButtonLabel = "Crash Carol’s computer",
            Guess = new(
                "Carol’s computer crashes while she waits. Who runs the job a little later?",
                ["Only Bob", "Only Alice", "Alice and Bob"],
                "Alice and Bob"),
            EquivalentPictureMove = "crash c3",
            Script = WaiterCrashes,
            Until = 3.9.Seconds(),
        },
        new("The same crash does no harm.",
            "The rule: **look at the queue again after waking up**. A watch says only that something has changed. "
            + "Alice finds that Bob is still ahead, and now watches his znode.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {AllAsk}; {HolderDies}; {HolderReturns}; {WaiterCrashes}",
            SkipTo = 2.25.Seconds(),
            Until = 3.9.Seconds(),
        },
    ]);
}
