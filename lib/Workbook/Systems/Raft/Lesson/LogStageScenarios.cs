using Workbook.Stages;

namespace Workbook.Raft;

/// <summary>
/// The scenarios of a <see cref="LogStage"/>. Their scripts hold only moves that a reader can make,
/// too. Real servers decide the votes, the erasing and the commits. A message takes 10 ms.
/// </summary>
internal static class LogStageScenarios
{
    // Figure 8, from (a) to (c). A server that has missed a term needs two timeouts to win, because
    // the others have already voted in the term that it tries first.
    private const string TwoCopies = "1ms cut s1 s3; 1ms cut s1 s4; 1ms cut s1 s5; 2ms s1 add entry";
    private const string Rival = "30ms crash s1; 31ms s5 time out; 75ms isolate s5; 76ms s5 add entry";
    private const string Comeback =
        "100ms crash s5; 100ms reconnect s5; 100ms heal s1 s3; 101ms restart s1; 102ms s1 time out; 125ms s1 time out";
    private const string ThirdCopy = "190ms isolate s1; 191ms s1 add entry";
    private const string UpToThirdCopy = $"set start term-2; {TwoCopies}; {Rival}; {Comeback}; {ThirdCopy}";

    // Its ending (d).
    private const string RivalWins =
        "210ms crash s1; 210ms reconnect s1; 211ms restart s5; 212ms s5 time out; 235ms s5 time out";
    private const string Overwrite = "257ms restart s1";

    public static IReadOnlyList<StageScenario> All { get; } =
        [OrdinaryDay, LeaderCutOff, StaleCandidate, Figure7, Figure8, Figure8WithoutRule, SafeEnding];

    private static StageScenario OrdinaryDay => new("An ordinary day",
    [
        CreateStep("", "seed 1", untilMs: 0,
            "Five servers keep the same list.",
            "One server alone could crash and lose your data. So five servers each keep a list of all commands, "
            + "the **log**. Each row is one log. Its first **entry**, x=1, is already safe: **committed**."),
        CreateStep("Send the command x=2", "1ms s1 add entry", untilMs: 6,
            "The leader decides the order.",
            "One elected server, the **leader**, gives each command the next position, or **index**, and sends out "
            + "copies. Each election starts a numbered **term**, and an entry records the term of its leader."),
        CreateStep("Let one copy arrive",
            "7ms hold message 4 from s1 to s3; 7ms hold message 4 from s1 to s4; 7ms hold message 4 from s1 to s5",
            untilMs: 25,
            "Two of five are not enough.",
            "If s1 and s2 crashed now, the other three could elect a leader that has never seen x=2. "
            + "So the entry is dashed: it may still be erased.") with
        {
            Guess = new("s2 will store x=2, and then two servers have it. May s1 tell its client “done”?",
                ["Yes, it has a backup", "No, not yet"], "No, not yet"),
        },
        CreateStep("Let one more arrive", "30ms release message 4 from s1 to s3", untilMs: 50,
            "Three of five: committed.",
            "Three servers stored x=2 in the term that made it. (That detail matters later.) Every later leader needs "
            + "a vote from one of them. So x=2 is **committed**: it stays forever, and s1 may answer “done”."),
        CreateStep("Let the rest arrive",
            "60ms release message 4 from s1 to s4; 60ms release message 4 from s1 to s5",
            untilMs: 80,
            "The slow servers catch up.",
            "Nobody had to wait for them. Five servers keep working while any two are slow or dead. "
            + "Now choose a worse day, or click a server to crash it."),
    ]);

    private static StageScenario LeaderCutOff => new("The leader is cut off",
    [
        CreateStep("",
            "seed 1; 1ms cut s1 s3; 1ms cut s1 s4; 1ms cut s1 s5; 1ms cut s2 s3; 1ms cut s2 s4; 1ms cut s2 s5",
            untilMs: 2,
            "The network splits in two.",
            "The leader, s1, can now reach only s2. Nobody tells it that, so it goes on leading."),
        CreateStep("Send two commands", "10ms s1 add entry; 12ms s1 add entry", untilMs: 35,
            "Two of five can't commit.",
            "s1 stores both commands, and copies them to s2. That is no majority, so the entries stay dashed, and "
            + "the clients get no answer."),
        CreateStep("Let s3 time out", "40ms s3 time out", untilMs: 85,
            "Now two servers wear a crown.",
            "s3 hears nothing from its leader, so it **times out** and asks for votes. Three of five elect it for "
            + "term 2. s1 has not heard of that term."),
        CreateStep("Send s3 a command", "90ms s3 add entry", untilMs: 115,
            "Only the majority can commit.",
            "Index 2 now holds two different entries. But only x=4 has three copies, so only x=4 is committed."),
        CreateStep("Heal the links", "116ms reconnect s1; 116ms reconnect s2", untilMs: 305,
            "The later leader's log wins.",
            "s1 hears of term 2, and steps down. s1 and s2 erase x=2 and x=3, which leave ghosts here. "
            + "Neither was committed, so no client was told “done”."),
    ]);

    private static StageScenario StaleCandidate => new("A stale server wants to lead",
    [
        CreateStep("", "seed 1; 1ms cut s1 s4; 1ms cut s1 s5; 2ms s1 add entry; 4ms s1 add entry", untilMs: 30,
            "s4 and s5 have missed two entries.",
            "Both entries are committed. A leader forces its own log on everybody, so s5 would destroy them "
            + "if it led. What stops it?"),
        CreateStep("Crash the leader", "40ms crash s1; 41ms s5 time out", untilMs: 65,
            "s2 and s3 refuse to vote for s5.",
            "s5 times out first. But a voter refuses a log that is behind its own. It compares the terms of the last "
            + "entries, and then the lengths. s5 gets two votes, and needs three."),
        CreateStep("Let s2 time out", "70ms s2 time out", untilMs: 91,
            "s2 wins term 3.",
            "Any three voters include a server that has the committed entries. So only a server that has them, too, "
            + "can win."),
        CreateStep("Let s2 copy its log", "", untilMs: 135,
            "Nothing is lost.",
            "The new leader finds out where each log ends, and fills the gaps."),
    ]);

    private static StageScenario Figure7 => new("Figure 7: seven logs that differ",
    [
        CreateStep("", "seed 1; set start figure-7", untilMs: 0,
            "Many crashes have left a mess.",
            "This is Figure 7 of the Raft paper. Compare with s1: s2 and s3 lack entries, s4 and s5 have extra ones, "
            + "and s6 and s7 have both faults. All have rebooted, and forgotten what is committed."),
        CreateStep("Let s1 time out", "1ms s1 time out", untilMs: 22,
            "s1 wins with five of seven votes.",
            "s4 refuses because its log is longer, and s5 because its log ends in a later term. "
            + "A leader needs every committed entry, but not the longest log."),
        CreateStep("Let s1 copy its log", "", untilMs: 85,
            "The leader's log wins.",
            "s1 finds the last entry that it shares with each follower, and sends everything after it. s6 and s7 "
            + "erase what conflicts. Nothing conflicts with the extra entries of s4 and s5 yet."),
        CreateStep("Send s1 a command", "90ms s1 add entry", untilMs: 115,
            "All seven logs are equal.",
            "The new entry takes index 11, so s4 and s5 erase their extra entries. It is from the leader's own term. "
            + "So its copies commit it, and every entry before it."),
    ]);

    private static StageScenario Figure8 => new("Figure 8: are three copies safe?",
    [
        CreateStep("", $"seed 1; set start term-2; {TwoCopies}", untilMs: 25,
            "Is an entry safe once a majority has it?",
            "This is Figure 8 of the Raft paper. Watch x=2. s1 leads term 2, and three of its links are cut. "
            + "So this entry has reached only s2."),
        CreateStep("Crash the leader", Rival, untilMs: 90,
            "s5 makes a rival entry.",
            "s3 and s4 have never seen x=2, so they elect s5 for term 3. It puts x=3 at the same index, "
            + "but is cut off before it can send a copy."),
        CreateStep("Crash s5, restart s1", Comeback, untilMs: 146,
            "s1 is back, and wins term 4.",
            "s3 has already voted in term 3, so s1 tries again. s2 and s3 elect it. "
            + "Its old entry, x=2, is still on only two servers."),
        CreateStep("Let s1 copy x=2", ThirdCopy, untilMs: 205,
            "Three of five have x=2, but s1 does not commit it.",
            "x=2 is from an old term, and Raft is strict about that: a leader **counts copies "
            + "only for entries of its own term.** s1 adds one, x=4, but is cut off again."),
        CreateStep("Crash s1, restart s5", RivalWins, untilMs: 256,
            "s5 wins term 5 without x=2.",
            "Voters compare the terms of the last entries. s5's log ends in term 3, and theirs end in term 2 or 1. "
            + "So even s2 and s3 vote for s5.") with
        {
            Guess = new("s5 will ask s2, s3 and s4 for their votes. Compare the logs: who says yes?",
                ["All three", "Only s4", "Nobody"], "All three"),
        },
        CreateStep("Let s5 copy its log", Overwrite, untilMs: 300,
            "An entry with three copies is erased.",
            "The rule did not save x=2. But it kept s1 from committing x=2, so no client was told “done”. "
            + "By the same rule, s5 can't commit x=3 yet."),
        CreateStep("Send s5 a command", "310ms s5 add entry", untilMs: 335,
            "An entry of term 5 commits both.",
            "x=5 is from the leader's own term, so its copies count. That commits it, and every entry before it. "
            + "The next scenario switches the rule off."),
    ]);

    private static StageScenario Figure8WithoutRule => new("Figure 8: break a rule, lose data",
    [
        CreateStep("", $"seed 1; without {nameof(RaftRules.CommitOnlyOwnTerm)}; {UpToThirdCopy}", untilMs: 205,
            "This time, s1 commits x=2.",
            "The crashes are the same, but now a leader counts the copies of old entries, too. "
            + "s1 leads term 4, finds x=2 on three of five servers, and may answer “done”."),
        CreateStep("Crash s1, restart s5", RivalWins, untilMs: 256,
            "s5 wins term 5 without x=2.",
            "Its log ends in term 3, which beats the voters' terms 2 and 1. They can't know that x=2 is committed."),
        CreateStep("Let s5 copy its log", Overwrite, untilMs: 300,
            "A committed entry is lost.",
            "s1 has carried out x=2, and now no log has it. s5 carries out x=3 in its place. "
            + "That is why a leader counts copies only for entries of its own term."),
    ]);

    private static StageScenario SafeEnding => new("Figure 8: the safe ending",
    [
        CreateStep("", $"seed 1; {UpToThirdCopy}", untilMs: 370,
            "Three copies, and s1 still waits.",
            "The rule is on again. s1 leads term 4, so only the copies of x=4 count. "
            + "The crashed s5 still holds the rival entry from term 3."),
        CreateStep("Heal two links", "371ms heal s1 s2; 371ms heal s1 s3", untilMs: 590,
            "x=4 commits x=2, too.",
            "An entry of the leader's own term has three copies. That commits it, and every entry before it."),
        CreateStep("Crash s1, restart s5",
            "600ms crash s1; 600ms reconnect s1; 601ms restart s5; 602ms s5 time out; 625ms s5 time out",
            untilMs: 650,
            "The same attack fails.",
            "The logs of s2 and s3 now end in term 4, which beats s5's term 3. They say no, so s5 can never get "
            + "three votes."),
        CreateStep("Let s2 time out", "660ms s2 time out", untilMs: 745,
            "x=2 survives, and its rival goes.",
            "s2 has every committed entry. It wins, and repairs the other logs. "
            + "x=3 was never committed, so it may go."),
    ]);

    private static GuidedStep CreateStep(string button, string script, int untilMs, string headline, string text) =>
        new(headline, text) { ButtonLabel = button, Script = script, Until = TimeSpan.FromMilliseconds(untilMs) };
}
