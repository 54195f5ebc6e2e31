using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Spanner;

public sealed partial record SpannerRules
{
    /// <summary>
    /// Each rule, with a scenario that goes wrong without it. The source “L13” is lecture 13.
    /// </summary>
    public static RuleTable<SpannerRules> Table { get; } = new("Spanner", scripted: FindScriptedStory)
    {
        { nameof(CommitWait), "§4.1.2",
            "a read misses a write that finished before the read began",
            SpannerScenarios.Bank },
        { nameof(ReadAtLatest), "§4.1.4, L13",
            "a reader with a slow clock misses a finished write",
            SpannerScenarios.Bank },
        { nameof(WaitForSafeTime), "§4.1.3", "a replica that lags behind returns an old value", SpannerScenarios.Bank },
        { nameof(PreparedHoldsSafeTime), "§4.1.3",
            "a reader misses a prepared transaction that then commits with an earlier timestamp",
            SpannerScenarios.Bank },
        { nameof(CommitAfterPrepares), "§4.2.1",
            "a write gets a timestamp for which another group has already answered reads",
            SpannerScenarios.Bank },
        { nameof(MonotonicTimestamps), "§4.1.2",
            "a leader stamps a write with a time that has already been read",
            SpannerScenarios.Bank },
        { nameof(ReadSnapshots), "L13",
            "a reader sees one account before a transfer and the other after it",
            SpannerScenarios.Bank },
        { nameof(RefuseLostLocks), "L13",
            "two transactions change the same old value, and one update is lost",
            SpannerScenarios.Bank },
        { nameof(WoundWait), "§4.2.1", "two transactions wait for each other forever", SpannerScenarios.Bank },
        { nameof(AdvanceWhenIdle), "§4.2.4", "a reader waits for a write that never comes", SpannerScenarios.Bank },
        new RuleExplanation(nameof(ReadAtLatest), "the reader takes the latest time that it could be")
        {
            When = record => record.Event is OwnClockTrusted,
        },
        new RuleExplanation(nameof(ReadSnapshots), "c2 asks for y as of the same time as x")
        {
            When = record => record.Message is SnapshotRead { Keys: ["y"] },
        },
        new RuleExplanation(nameof(RefuseLostLocks), "the group aborts that transaction")
        {
            When = record => record.Event is LostLocksAccepted,
        },
        new RuleExplanation(nameof(WaitForSafeTime), "the replica waits until its log reaches that time")
        {
            When = record => record.Event is ServedBeyondLog,
        },
        new RuleExplanation(nameof(WoundWait), "the older transaction aborts the younger one, and takes its lock"),
    };

    private static Story? FindScriptedStory(string rule) => rule switch
    {
        nameof(CommitWait) => Table.TellStory(rule, SpannerStories.Late),
        nameof(ReadSnapshots) => Table.TellStory(rule, SpannerStories.SlowAudit),
        nameof(WoundWait) => Table.TellStory(rule, SpannerStories.PlayLockConflict),
        nameof(AdvanceWhenIdle) => Table.TellStory(rule, SpannerStories.PlayIdleGroup),
        _ => null,
    };
}
