using Workbook.Check;

namespace Workbook.Limits;

public sealed partial record ClockRules
{
    /// <summary>
    /// The rule, with a scenario that goes wrong without it. IR2 is its name in Lamport's paper.
    /// </summary>
    public static RuleTable<ClockRules> Table { get; } = new("Logical clocks", isShrunk: false)
    {
        { nameof(MergeOnReceive), "IR2", "a message's receipt has a lower stamp than its send",
            ClockScenarios.BusySender },
        new RuleExplanation(nameof(MergeOnReceive), "q raises its counter to the message's stamp, and then adds 1"),
    };
}
