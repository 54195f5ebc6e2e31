using Workbook.Check;
using Workbook.KeyValue;
using Workbook.Raft;

namespace Workbook.Limits;

public sealed partial record LimitsRules
{
    /// <summary>
    /// The lecture's own rules, and two from earlier lectures that cope with a limit. Each has a
    /// scenario that goes wrong without it.
    /// </summary>
    public static RuleTable<LimitsRules> Table { get; } = new("The limits", isShrunk: false)
    {
        { nameof(GrowTimeout), "Chandra and Toueg", "a slow server is suspected again and again",
            LimitsScenarios.SlowServer },
        {
            nameof(KeyValueRules.ConfirmGets), "CAP", "a server that is cut off answers with an old value",
            (schedule, isOn) =>
                LimitsScenarios.ReadBehindTheCut(schedule, KeyValueRules.All with { ConfirmGets = isOn })
        },
        {
            nameof(RaftRules.RandomizedTimeouts), "FLP", "split votes repeat, even without an adversary",
            (schedule, isOn) => LimitsScenarios.EvenStart(schedule, RaftRules.All with { RandomizedTimeouts = isOn })
        },
        new RuleExplanation(nameof(GrowTimeout), "the timeout doubles to 40 ms, and the mistakes stop")
        {
            When = record => record.Event is SuspicionDropped,
        },
        new RuleExplanation(nameof(KeyValueRules.ConfirmGets), "s1 can't reach a majority, so c2 waits"),
        new RuleExplanation(nameof(RaftRules.RandomizedTimeouts), "one server times out first, and wins"),
    };
}
