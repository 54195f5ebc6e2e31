using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.KeyValue;

/// <summary>The opening of a <see cref="KeyValueStage"/>. A message takes about 10 ms.</summary>
internal static class KeyValueStageScenarios
{
    private const string Request = "1ms c1 append";
    private const string Attack = "37ms lose message 2 from s1 to c1";

    public static StageScenario LostAnswer { get; } = new("An answer is lost",
    [
        new("Three servers store a text, x.",
            "Each request goes into Raft’s log, and every server executes the log. So far, x is “A”. A client "
            + "that gets no answer simply asks again.")
        {
            Script = $"seed 1; without {nameof(KeyValueRules.DuplicateTable)}",
        },
        new("x is now “AB”.",
            "The append is committed, and s1 has executed it. The answer is on its way, so Alice’s bar is still open.")
        {
            ButtonLabel = "Append B",
            EquivalentPictureMove = "c1 append",
            Script = Request,
            Until = 36.Milliseconds(),
        },
        new("One append happens twice.",
            "Alice can’t tell a lost answer from a lost request, so she asks again. Raft has made no mistake: it "
            + "faithfully logs both copies.")
        {
            ButtonLabel = "Lose the answer",
            EquivalentPictureMove = "lose message 2 from s1 to c1",
            Script = Attack,
            Until = 720.Milliseconds(),
            Guess = new("Alice will never get this answer. What will x be in the end?", ["A", "AB", "ABB"], "ABB"),
        },
        new("The same attack fails.",
            "The rule: a **duplicate table** has each client’s last request number and answer. Alice tries s2, which "
            + "finds #2 there, and repeats the answer.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {Request}; {Attack}",
            Until = 700.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("The store acts like one machine.",
            "The log gives all requests one order, and the table lets each count once. So Bob’s get, which begins "
            + "after the append has ended, finds exactly one B.")
        {
            ButtonLabel = "Let Bob get x",
            EquivalentPictureMove = "c2 get x",
            Script = "710ms c2 get x",
            Until = 770.Milliseconds(),
        },
    ]);
}
