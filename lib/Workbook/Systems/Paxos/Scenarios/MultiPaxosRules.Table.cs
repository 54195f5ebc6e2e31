using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Paxos;

public sealed partial record MultiPaxosRules
{
    /// <summary>Each rule, with a scenario that goes wrong without it.</summary>
    public static RuleTable<MultiPaxosRules> Table { get; } = new("Multi-Paxos", scripted: CreateStory)
    {
        { nameof(FillGaps), "§3", "one empty slot stops the store forever", MultiPaxosScenarios.Gap },
        { nameof(ApplyInOrder), "§3", "two servers apply the same commands, and end with different data",
            MultiPaxosScenarios.LateNews },
        { nameof(ReadThroughLog), "MIT's notes", "a leader that has been replaced answers with an old value",
            MultiPaxosScenarios.OldLeader },
        { nameof(FilterDuplicates), "ours", "an append that is sent again takes effect twice",
            MultiPaxosScenarios.LostReply },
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
