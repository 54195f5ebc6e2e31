using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Sundr;

/// <summary>The scenarios of a <see cref="SundrStage"/>. An operation takes 80 ms.</summary>
internal static class SundrStageScenarios
{
    private const string ChangesScript = "1ms Alice write login; 100ms Bob read login; 200ms Bob write net";
    private const string DropMove = "server drop Alice's write";

    public static IReadOnlyList<StageScenario> All { get; } = [HiddenFix];

    private static StageScenario HiddenFix => new("The server hides a fix",
    [
        new("An attacker controls the server.",
            "Alice, Bob and Carol keep their source code here, as a log of changes. Each user **signs** their own "
            + "lines, so the server can't forge any. But version 1 of the login program lets anybody in.")
        {
            Script = $"seed 1; without {nameof(SundrRules.SignWholeHistory)}",
        },
        new("Bob relies on Alice's fix.",
            "Alice writes login v2, which asks for a password. Bob reads it, and writes net v1, which allows logins "
            + "from the internet. That is safe only together with Alice's fix.")
        {
            ButtonLabel = "Let Alice and Bob work",
            EquivalentPictureMove = "Alice write login",
            Script = ChangesScript,
            Until = 290.Milliseconds(),
        },
        new("Carol's system lets anybody in.",
            "Carol's log lacks Alice's fix. But every signature in it is real, so she accepts the "
            + "new net and the old login. These two never existed together.")
        {
            ButtonLabel = "Hide the fix from Carol",
            Guess = new(
                "The server drops Alice's fix from the log that it sends to Carol. Carol checks the signature of "
                + "every line. Does she notice?",
                ["Yes, a check fails", "No, all checks pass"], "No, all checks pass"),
            EquivalentPictureMove = DropMove,
            Script = $"300ms {DropMove}; 350ms Carol read net; 450ms Carol read login",
            Until = 540.Milliseconds(),
        },
        new("The signatures form a chain.",
            "The rule: **a signature also covers all the lines before it**. Alice and Bob do the same work again. Now "
            + "each line is tied to the past that its signer has seen.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {ChangesScript}",
            Until = 290.Milliseconds(),
        },
        new("Carol catches the lie.",
            "Bob has signed a log with Alice's fix in it. Without the fix, Bob's signatures don't fit, so Carol stops "
            + "using the server. Is there a lie that still works?")
        {
            ButtonLabel = "Hide the fix again",
            EquivalentPictureMove = DropMove,
            Script = $"300ms {DropMove}; 350ms Carol read net",
            Until = 440.Milliseconds(),
        },
    ]);
}
