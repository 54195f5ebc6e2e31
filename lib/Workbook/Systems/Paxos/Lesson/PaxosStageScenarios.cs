using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Paxos;

/// <summary>The scenarios of a <see cref="PaxosStage"/>. A message takes 10 ms.</summary>
internal static class PaxosStageScenarios
{
    private const string CutOffA3 = "0ms cut p1 a3";

    private const string CrashA1AndBookForBob = "50ms crash a1; 55ms p2 book";

    private const string AliceIsLate =
        "1ms p1 book; 25ms hold message 2 from p1 to a1; 26ms lose message 2 from p1 to a2";

    private const string BobWins = "35ms p2 book; 40ms lose message 1 from p2 to a1; 60ms lose message 2 from p2 to a2";

    private const string ReleaseSlowProposal = "85ms release message 2 from p1 to a1";

    public static IReadOnlyList<StageScenario> All { get; } = [SoldTwice, CommonMisreading];

    private static StageScenario SoldTwice => new("Two agents, one seat",
    [
        new("One seat is left.",
            "The agent p1 books for Alice, and p2 for Bob. Three servers, the **acceptors**, keep the booking. Any "
            + "two of them may decide. Each attempt to book gets a column. Right now, p1 can't reach a3.")
        {
            Script = $"seed 1; without {nameof(PaxosRules.AdoptAcceptedValue)}; {CutOffA3}",
        },
        new("Alice has the seat.",
            "p1 gave its attempt the number 1. Two acceptors promised to refuse lower numbers, and then accepted "
            + "Alice. That is a majority, so Alice is **chosen**. But each agent insists on its own customer.")
        {
            ButtonLabel = "Book for Alice",
            EquivalentPictureMove = "p1 book",
            Script = "1ms p1 book",
            Until = 45.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("The seat is sold twice.",
            "p2 found a majority, too. a2 told it about Alice, but p2 proposed Bob anyway. a2 can't know that Alice "
            + "has won, so it lets the higher number replace her.")
        {
            ButtonLabel = "Crash a1, and book for Bob",
            Guess = new(
                "a1 crashes. Then p2 tries to book for Bob at a2 and a3, with the higher number 2. Who is chosen in "
                + "the end?",
                ["Only Alice", "Alice and Bob", "Only Bob"], "Alice and Bob"),
            Script = CrashA1AndBookForBob,
            Until = 90.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("Now the seat is sold once.",
            "The rule: **a proposer that hears of an accepted value must propose that value**. Any two majorities "
            + "share an acceptor, here a2. So p2 hears of Alice, completes her booking, and tells Bob.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {CutOffA3}; 1ms p1 book; {CrashA1AndBookForBob}",
            SkipTo = 45.Milliseconds(),
            Until = 100.Milliseconds(),
            MaxPlaybackSeconds = 8,
        },
    ]);

    private static StageScenario CommonMisreading => new("A common misreading",
    [
        new("These acceptors have a common bug.",
            "Each remembers the **last** proposal that it accepted, where the paper says the **highest**. And only a "
            + "prepare raises its promise. That sounds harmless, but messages get lost.")
        {
            Script = $"seed 1; without {nameof(PaxosRules.RaisePromiseOnAccept)}; {CutOffA3}",
        },
        new("Proposal 1 is stuck on its way.",
            "a1 and a2 have promised number 1. One copy of p1's proposal is lost, and the copy for a1 is very slow.")
        {
            ButtonLabel = "Book for Alice",
            Script = AliceIsLate,
            Until = 30.Milliseconds(),
        },
        new("Bob is chosen.",
            "a2 and a3 promised number 2, and then a1 and a3 accepted Bob. Look at a1: it missed the prepare, so its "
            + "promise is still number 1.")
        {
            ButtonLabel = "Book for Bob",
            Script = BobWins,
            Until = 80.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("a1 goes backwards.",
            "Proposal 1 does not break a1's promise, so a1 accepts it and forgets Bob. Only a3 still remembers the "
            + "chosen value.")
        {
            ButtonLabel = "Release the slow proposal",
            EquivalentPictureMove = "release message 2 from p1 to a1",
            Script = ReleaseSlowProposal,
            Until = 102.Milliseconds(),
        },
        new("The seat is sold twice.",
            "p1 asks a majority, as it should. But a1 reports Alice, and a2 reports nothing. So p1 proposes Alice, and "
            + "she is chosen as well.")
        {
            ButtonLabel = "Let p1 try again",
            EquivalentPictureMove = "p1 book",
            Script = "105ms p1 book",
            Until = 140.Milliseconds(),
            MaxPlaybackSeconds = 7,
        },
        new("The same attack fails.",
            "The rule: **accepting a number also promises it**. Now a1 refuses the slow proposal and reports Bob, so "
            + "p1 completes Bob's booking. Keeping the highest proposal would work, too.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {CutOffA3}; {AliceIsLate}; {BobWins}; {ReleaseSlowProposal}; 105ms p1 book",
            SkipTo = 80.Milliseconds(),
            Until = 150.Milliseconds(),
            MaxPlaybackSeconds = 8,
        },
    ]);
}
