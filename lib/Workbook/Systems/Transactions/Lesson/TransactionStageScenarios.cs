using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Transactions;

/// <summary>The opening of a <see cref="TransactionStage"/>. A message takes 1 ms.</summary>
internal static class TransactionStageScenarios
{
    private const string CrashScript = "9.5ms crash B; 14ms restart B";

    public static StageScenario ForgottenPromise { get; } = new("A forgotten promise",
    [
        new("Two servers keep 20 dollars.",
            "A keeps account x, and B keeps y. Alice's transfer must change both accounts, or neither. So a "
            + "**coordinator**, tc, first asks both servers whether they can do their halves.")
        {
            Script = $"seed 1; without {nameof(TransactionRules.ForcePrepared)}",
        },
        new("Both servers vote yes.",
            "Each server has locked its account, but the dollar has not moved yet. A yes is a promise to move it "
            + "when tc says “commit”. To save time, the servers keep their promises only in memory.")
        {
            ButtonLabel = "Move a dollar to x",
            EquivalentPictureMove = "c1 transfer",
            Script = "1ms c1 transfer",
            Until = 9.4.Milliseconds(),
            MaxPlaybackSeconds = 8,
        },
        new("The bank has a dollar too many.",
            "tc got two yes votes and said “commit”, so A added its dollar. But B forgot its promise in the crash, "
            + "and will never subtract one.")
        {
            ButtonLabel = "Crash and restart B",
            EquivalentPictureMove = "crash B",
            Script = CrashScript,
            Guess = new(
                "Both votes are on their way to tc. Now B crashes and restarts. What will x and y add up to?",
                ["19", "20", "21"],
                "21"),
            Until = 20.Milliseconds(),
        },
        new("This time, B remembers.",
            "The rule: **save the promise on disk, then vote yes**. B restarts, finds its promise, and locks y "
            + "again. Nobody can read y while the transfer is half done.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; 1ms c1 transfer; {CrashScript}",
            SkipTo = 8.Milliseconds(),
            Until = 20.Milliseconds(),
        },
        new("Both accounts have changed.",
            "tc repeats “commit” until every server has answered, and B keeps its promise. First all servers vote, "
            + "and then all obey one decision. This is **two-phase commit**.")
        {
            ButtonLabel = "Wait for tc",
            Until = 66.Milliseconds(),
        },
    ]);
}
