using Workbook.Check;
using Workbook.Raft;

namespace Workbook.KeyValue;

public sealed partial record KeyValueRules
{
    /// <summary>
    /// The store's rules with their scenarios, followed by Raft's rules for reads that bypass the
    /// log. A number at the end of a row is the minimum number of seeds to explore.
    /// </summary>
    public static RuleTable<KeyValueRules> Table { get; } = new("Key/value store", scripted: KeyValueMistakes.TellStory)
    {
        { nameof(ReplyAfterCommit), "lab 3",
            "a client hears “done”, and its write dies with the leader",
            (schedule, rules) => KeyValueScenarios.Workload(schedule, rules) },
        {
            nameof(CheckEntryIsMine), "lab 3", "a client whose entry was overwritten gets another client's answer",
            (schedule, rules) => KeyValueScenarios.Workload(schedule, rules), 120
        },
        {
            nameof(SameSequenceOnRetry), "lecture 7",
            "a retry looks like a new request, and is executed again",
            (schedule, rules) => KeyValueScenarios.Appends(schedule, rules)
        },
        { nameof(DuplicateTable), "lecture 7",
            "the servers do not recognize a retry, and execute it again",
            (schedule, rules) => KeyValueScenarios.Appends(schedule, rules) },
        {
            nameof(CheckWhenApplied), "lecture 7",
            "a request enters the log twice, and both entries are executed",
            (schedule, rules) => KeyValueScenarios.Appends(schedule, rules)
        },
        {
            nameof(RememberReply), "lecture 7",
            "a repeated get is answered without its value",
            (schedule, rules) => KeyValueScenarios.Workload(schedule, rules)
        },
        {
            nameof(DuplicateTableInSnapshot), "lab 3B",
            "a server restarts from a snapshot, and executes a retry again",
            (schedule, rules) => KeyValueScenarios.Snapshots(schedule, rules)
        },
        { nameof(ConfirmGets), "§8",
            "a get bypasses the log, and a deposed leader answers with a stale value",
            (schedule, rules) => KeyValueScenarios.Reads(schedule, ReadMode.Log, rules) },
        {
            nameof(RaftRules.ConfirmBeforeRead), "§8",
            "a deposed leader skips its round of heartbeats, and answers with a stale value",
            (schedule, isOn) => KeyValueScenarios.Reads(
                schedule, ReadMode.ReadIndex, raftRules: RaftRules.All with { ConfirmBeforeRead = isOn })
        },
        {
            nameof(RaftRules.NoOpAtTermStart), "§8",
            "a new leader answers a get before it has executed the last committed write",
            (schedule, isOn) => KeyValueScenarios.Reads(
                schedule, ReadMode.ReadIndex, raftRules: RaftRules.All with { NoOpAtTermStart = isOn })
        },
        {
            nameof(RaftRules.DenyVotesWhileLeaderIsHeard), "lecture 7",
            "a new leader writes while the old leader still reads under its lease",
            (schedule, isOn) => KeyValueStories.BrokenPromise(schedule, denyVotes: isOn)
        },
        {
            nameof(RaftOptions.ClockDriftBound), "lecture 7",
            "a leader with a slow clock trusts its lease for too long",
            (schedule, isOn) => KeyValueStories.SlowClock(schedule, withinBound: isOn)
        },
        new RuleExplanation(nameof(SameSequenceOnRetry), "the retry keeps its number, so the servers recognize it"),
        new RuleExplanation(
            nameof(DuplicateTable), "a server finds the retry in its table, and only repeats the reply"),
        new RuleExplanation(nameof(DuplicateTableInSnapshot), "the snapshot brings the duplicate table back"),
        new RuleExplanation(nameof(ConfirmGets), "s1 cannot commit the get, so it gives no answer"),
        new RuleExplanation(
            nameof(RaftRules.ConfirmBeforeRead), "no majority replies to s1's heartbeats, so s1 gives no answer"),
        new RuleExplanation(nameof(RaftRules.DenyVotesWhileLeaderIsHeard), "s2 cannot win until s1's lease is over"),
        new RuleExplanation(nameof(RaftOptions.ClockDriftBound), "s1's lease is over before s2 can win"),
    };
}
