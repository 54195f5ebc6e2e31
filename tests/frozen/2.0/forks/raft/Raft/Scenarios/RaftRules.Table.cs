using Workbook.Check;

namespace Workbook.Mutated.Raft;

public sealed partial record RaftRules
{
    /// <summary>
    /// The rules whose absence is visible in Raft alone, each with its scenario. The rules for
    /// reads, whose effects only clients can see, are in the key/value store's table. A number at
    /// the end of a row is the minimum number of seeds to explore.
    /// </summary>
    public static RuleTable<RaftRules> Table { get; } = new("Raft", scripted: RaftMistakes.TellStory)
    {
        { nameof(CommitOnlyOwnTerm), "§5.4.2",
            "a committed entry from an earlier term is overwritten (Figure 8)",
            RaftScenarios.Figure8, 100 },
        { nameof(ElectionRestriction), "§5.4.1",
            "a server with an outdated log wins and overwrites committed entries",
            RaftScenarios.Chaos },
        { nameof(OneVotePerTerm), "§5.2",
            "two candidates both get a majority, and one term has two leaders",
            RaftScenarios.VotersCrash, 100 },
        { nameof(PersistVote), "Figure 2",
            "a server forgets its vote in a crash, votes again, and elects a second leader",
            RaftScenarios.VotersCrash, 1000 },
        { nameof(PersistLog), "Figure 2", "a follower confirms an entry and loses it in a crash", RaftScenarios.Chaos },
        { nameof(ConsistencyCheck), "§5.3", "a follower executes a deposed leader's entries", RaftScenarios.Chaos },
        { nameof(TruncateOnlyOnConflict), "Figure 2",
            "a late AppendEntries erases entries that the follower has confirmed",
            RaftScenarios.Chaos },
        { nameof(IgnoreOldReplies), "Students' Guide",
            "a leader misreads an old reply and counts a copy that does not exist",
            RaftScenarios.Chaos },
        {
            nameof(RandomizedTimeouts), "§5.2",
            "all servers time out together, so every vote is split",
            (schedule, rules) => RaftScenarios.FirstElection(schedule, rules)
        },
        { nameof(ResetTimerSparingly), "Students' Guide",
            "hopeless candidates keep the only possible winner from timing out",
            RaftScenarios.OneCanWin, 100 },
        { nameof(IgnoreOldSnapshots), "§7",
            "a late snapshot rolls a follower back to an older state",
            RaftScenarios.LateSnapshots },
        { nameof(PersistSnapshotWithLog), "§7",
            "a crash during a snapshot loses both the log and the snapshot",
            RaftScenarios.CrashAfterSnapshot },
        { nameof(JointConsensus), "§6", "the old and the new group each have a leader", RaftScenarios.ChangingGroup },
        {
            nameof(CommitBeforeChange), "raft-dev 2015",
            "two leaders change the group in different ways, and their majorities do not overlap",
            RaftScenarios.SingleChanges, 100
        },
        { nameof(DenyVotesWhileLeaderIsHeard), "§6",
            "a removed server keeps deposing healthy leaders",
            RaftScenarios.RemovedServer },
        { nameof(CheckQuorum), "dissertation §6.2",
            "a leader without a majority keeps the others from electing a new one",
            RaftScenarios.MinorityLeader },
        { nameof(ConflictTermBackup), "§5.3",
            "repairing a log takes one round trip per entry",
            FastBackup.DescribeSavings },
        new RuleExplanation(nameof(DenyVotesWhileLeaderIsHeard), "servers that have a live leader ignore the request")
        {
            When = record => record.Message is RequestVote,
        },
        new RuleExplanation(nameof(CheckQuorum), "s1 has stepped down by now, so s4 is free to vote")
        {
            When = record => record.Message is AppendEntries,
        },
        new RuleExplanation(nameof(RandomizedTimeouts), "each server waits for a different time, so one asks first")
        {
            When = record => record is { Node.Name: "s2", Event: CandidateOfTerm },
        },
        new RuleExplanation(nameof(ResetTimerSparingly), "s1's timer keeps running, so s1 gets its turn")
        {
            When = record => record.Message is RequestVoteReply { VoteGranted: false },
        },
        new RuleExplanation(
            nameof(CommitOnlyOwnTerm), "s1 has not committed the old entry, so s3 may safely overwrite it"),
        new RuleExplanation(nameof(PersistLog), "s2 writes the entry to disk before it replies"),
        new RuleExplanation(nameof(ConsistencyCheck), "s1 refuses, and the leader replaces s1's entry"),
        new RuleExplanation(nameof(TruncateOnlyOnConflict), "s2 finds no conflict, and keeps entry 2"),
        new RuleExplanation(nameof(IgnoreOldReplies), "s1 counts only entry 1, which this reply is about"),
        new RuleExplanation(nameof(IgnoreOldSnapshots), "s2 ignores the old snapshot"),
        new RuleExplanation(nameof(PersistSnapshotWithLog), "the old log stays on disk until the snapshot is there"),
        new RuleExplanation(nameof(JointConsensus), "s1 cannot commit the change without s2 or s3"),
        new RuleExplanation(
            nameof(CommitBeforeChange), "a leader must first commit an entry of its term in the old group"),
    };
}
