using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Paxos;

public sealed partial record PaxosRules
{
    /// <summary>Each rule, with a scenario that goes wrong without it.</summary>
    public static RuleTable<PaxosRules> Table { get; } = new("Paxos", scripted: CreateStory)
    {
        { nameof(AdoptAcceptedValue), "§2.2", "a later proposer overwrites the chosen value",
            PaxosScenarios.SecondProposer },
        { nameof(AdoptHighest), "§2.2", "a value that had lost comes back, and is chosen as well",
            PaxosScenarios.TwoReports },
        { nameof(KeepPromise), "§2.2", "an old proposal is chosen behind the back of a newer proposer",
            PaxosScenarios.Overtaken },
        { nameof(RaisePromiseOnAccept), "MIT's notes", "a late, older proposal replaces the chosen one at an acceptor",
            PaxosScenarios.MissedPrepare },
        { nameof(PersistPromise), "§2.5", "an acceptor breaks its promise after a restart",
            PaxosScenarios.RestartAfterPromise },
        { nameof(PersistAccepted), "§2.5", "a restart hides the chosen value from the next proposer",
            PaxosScenarios.RestartAfterAccept },
        { nameof(CountOneNumber), "§2.3", "a learner believes in one value, and another is chosen",
            PaxosScenarios.MixedMajority },
        { nameof(MatchReplies), "§2.5", "a proposer relies on old promises, and overlooks the chosen value",
            PaxosScenarios.LatePromises },
        { nameof(CountAcceptorsOnce), "§2.1", "one acceptor's doubled promise passes for a majority",
            PaxosScenarios.DoubledPromise },
        { nameof(NeverReuseNumber), "§2.5", "a restarted proposer gets a second value chosen under the same number",
            PaxosScenarios.RestartedProposer },
        { nameof(BackOff), "§2.4", "two proposers interrupt each other forever", PaxosScenarios.Duel },
        new RuleExplanation(nameof(BackOff), "each loser waits for a random time, and soon one wait is long enough"),
    };

    private static Story CreateStory(string rule)
    {
        const ulong seed = 1;
        var runWithoutRule = PlayScenario(isRuleOn: false);
        var runWithRule = PlayScenario(isRuleOn: true);
        return runWithoutRule.Story(runWithRule);

        ScenarioRun PlayScenario(bool isRuleOn) => Table[rule].Scenario!(seed, isRuleOn);
    }
}
