using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Mutated.Cops;

public sealed partial record CopsRules
{
    /// <summary>
    /// Each rule, with its source and a scenario that goes wrong without it. L17 is lecture 17, and
    /// “ours” is not in the paper. A number after the scenario is the minimum number of seeds to
    /// explore.
    /// </summary>
    public static RuleTable<CopsRules> Table { get; } = new("COPS", scripted: FindScriptedStory)
    {
        { nameof(CheckDependencies), "§4.4",
            "a write is visible before its cause, like an album without its photo",
            CopsScenarios.Users },
        { nameof(CheckExactVersion), "§4.4",
            "an unrelated later version passes the check, and earlier causes are missing",
            CopsScenarios.Users, 50 },
        { nameof(DependOnGets), "§4.3", "an answer is visible before its question", CopsScenarios.Users },
        { nameof(LamportTime), "§4.4, L17",
            "a write from a fast clock beats the writes that follow it",
            CopsScenarios.Users },
        { nameof(ClockFromDependencies), "§3.3",
            "an effect gets a lower version than its cause, and readers disagree on the order",
            CopsScenarios.Users, 100 },
        { nameof(BreakTies), "§4.4", "two data centers pick different winners for the same key", CopsScenarios.Users },
        { nameof(RepeatWrites), "§4.2", "one lost write hides all the writes that depend on it", CopsScenarios.Users },
        { nameof(CheckContextAfterMove), "ours",
            "a user who travels no longer finds what they have already seen",
            CopsScenarios.Users },
        { nameof(SecondRound), "§4.6",
            "a client gets a new value together with an old version of its cause",
            CopsScenarios.Albums },
        { nameof(ExactVersion), "§4.6",
            "the second round returns a value that is too new for the others",
            CopsScenarios.Albums },
        { nameof(AllDependencies), "§4.3", "a get transaction overlooks an indirect dependency", CopsScenarios.Albums },
        { nameof(KeepOldVersions), "§5.1", "the second round waits for a version that is gone", CopsScenarios.Albums },
        new RuleExplanation(nameof(AllDependencies), "the value also lists its indirect dependencies")
        {
            When = record => record.Event is DependenciesLeftOut,
        },
        new RuleExplanation(nameof(BreakTies), "the servers' names break the tie, so both keep the same value")
        {
            When = record => record is { Kind: TraceKind.Delivered, Message: Replicate },
        },
        new RuleExplanation(nameof(ClockFromDependencies), "the second write gets a higher version than the first")
        {
            When = record => record.Message is Replicate { Stored.Value: "second" },
        },
        new RuleExplanation(
            nameof(DependOnGets), "y depends on x, so C hides y until x arrives") { When = IsWriteOfC2 },
        new RuleExplanation(
            nameof(LamportTime), "the write gets a version above the one that c2 has read") { When = IsWriteOfC2 },
        new RuleExplanation(nameof(ExactVersion), "the second round asks for exactly the version that it needs"),
    };

    private static bool IsWriteOfC2(TraceRecord record) => record.Message is PutAfter { Client: "c2" };

    private static Story? FindScriptedStory(string rule) => rule switch
    {
        nameof(CheckDependencies) => Table.TellStory(rule, CopsStories.PhotoAndAlbum),
        nameof(DependOnGets) => Table.TellStory(rule, CopsStories.ThirdPerson),
        nameof(CheckExactVersion) => Table.TellStory(rule, CopsRaces.UnrelatedLaterVersion),
        nameof(ClockFromDependencies) => Table.TellStory(rule, CopsRaces.CrossedWrites),
        nameof(BreakTies) => Table.TellStory(rule, CopsRaces.TiedVersions),
        nameof(RepeatWrites) => Table.TellStory(rule, CopsRaces.LostPhoto),
        nameof(LamportTime) => Table.TellStory(rule, CopsRaces.FastClock),
        _ => null,
    };
}
