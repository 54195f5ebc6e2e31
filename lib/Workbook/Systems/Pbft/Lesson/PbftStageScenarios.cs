using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Pbft;

/// <summary>
/// The scenarios of a <see cref="PbftStage"/>. A message takes 1 ms. In a script, “set group 2”
/// picks three replicas with a quorum of two, and “set group 3” three with a quorum of three.
/// </summary>
internal static class PbftStageScenarios
{
    private const string ProposeBobScript = "1ms r0 tell r2 Bob; 1.1ms r0 tell r3 Bob";
    private const string ProposeAliceScript = "7ms r0 tell r1 Alice";

    public static IReadOnlyList<StageScenario> All { get; } = [TwoStories, ThreeReplicas];

    private static StageScenario TwoStories => new("You tell two stories",
    [
        new("You are the leader, and you lie.",
            "Alice and Bob both want the last seat. You are r0, the **primary**, and you decide who is first. "
            + "The three **backups** are honest. They obey you, as followers do in Raft.")
        {
            Script = $"seed 1; without {nameof(PbftRules.WaitForVotes)}",
        },
        new("r2 and r3 sell the seat to Bob.",
            "They have your word for it, with your signature. You have not told r1 anything yet.")
        {
            ButtonLabel = "Tell r2 and r3: Bob is first",
            Script = ProposeBobScript,
            Until = 6.Milliseconds(),
        },
        new("The seat is sold twice.",
            "Honest replicas now disagree for good, although no machine has crashed and no message was lost. "
            + "Telling different stories to different machines is called **equivocation**.")
        {
            ButtonLabel = "Tell r1: Alice is first",
            Guess = new(
                "r1 is honest, and follows every rule. You tell it that Alice is first. What does it do?",
                ["It sells to Alice", "It sells to Bob", "It catches your lie"], "It sells to Alice"),
            Script = ProposeAliceScript,
            Until = 12.Milliseconds(),
        },
        new("The same attack fails.",
            "The rule: **act only on three matching votes**. A backup's **prepare** tells all what you told it. After "
            + "three prepares, it sends a **commit**. Three commits sell the seat. Alice has only two prepares, and "
            + "Bob only two commits.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {ProposeBobScript}; {ProposeAliceScript}",
            Until = 14.Milliseconds(),
            MaxPlaybackSeconds = 9,
        },
        new("You are replaced.",
            "The backups time out, and r1 becomes primary. This is a **view change**. "
            + "r2's signed prepares are a **certificate** for Bob, so r1 must put him first again. "
            + "You could only delay the sale.")
        {
            ButtonLabel = "Let Alice complain",
            Script = "16ms Alice complain",
            Until = 90.Milliseconds(),
            MaxPlaybackSeconds = 12,
        },
    ]);

    private static StageScenario ThreeReplicas => new("Why not three replicas?",
    [
        new("Raft needs only three.",
            "Three replicas survive one crash, because any two of them are a majority. Can they survive one liar? "
            + "All rules are on, and two matching votes are enough.")
        {
            Script = "seed 1; set group 2",
        },
        new("You and r1 are a majority.",
            "r2 has heard nothing from you. r1 can't wait for it, "
            + "because r2 might be the faulty one, and never answer.")
        {
            ButtonLabel = "Sell it to Alice with r1",
            Script = "1ms r0 tell r1 Alice; 5ms r0 commit to r1",
            Until = 9.Milliseconds(),
        },
        new("You and r2 are a majority, too.",
            "Any two majorities share a replica. In Raft, that replica refuses to vote twice. "
            + "Here the shared replica is you.")
        {
            ButtonLabel = "Sell it to Bob with r2",
            Script = "10ms r0 tell r2 Bob; 14ms r0 commit to r2",
            Until = 18.Milliseconds(),
        },
        new("Waiting for all three gets stuck.",
            "Now every decision needs your vote, so you just stay silent. r1 and r2 want to replace you, "
            + "but that takes three votes as well. Alice waits forever.")
        {
            ButtonLabel = "Demand three votes",
            Script = "seed 1; set group 3; 1ms Alice complain",
            Until = 75.Milliseconds(),
        },
        new("Three out of four works.",
            "The three honest replicas can go on without you. And any two groups of three share two replicas, "
            + "so one of those is honest. In general, f liars call for **3f + 1** replicas.")
        {
            ButtonLabel = "Add a fourth replica",
            Script = "seed 1; 1ms Alice complain",
            Until = 75.Milliseconds(),
            MaxPlaybackSeconds = 10,
        },
    ]);
}
