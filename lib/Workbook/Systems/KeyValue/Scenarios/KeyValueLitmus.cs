using Workbook.Check;
using Workbook.Litmus;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>Runs litmus tests on the store of lab 3, with three servers.</summary>
internal sealed class KeyValueLitmus : LitmusSystem
{
    public override string Name => "Raft store";

    public override IReadOnlyList<LitmusVerb> Verbs =>
        [LitmusVerb.Put, LitmusVerb.Get, LitmusVerb.Append, LitmusVerb.After];

    internal override IRuleTable RuleTable => KeyValueRules.Table;

    internal override TimeSpan RecoveryTime => 400.Milliseconds();

    internal override ConsistencyModel ModelFor(LitmusQuestion question) => ConsistencyModel.Linearizable;

    internal override IEnumerable<string> ListNotes(LitmusQuestion question)
    {
        yield return "The store has three servers. A client repeats a request until it gets an answer.";
        if (ListReadModes(question).Contains(ReadMode.ReadIndex))
            yield return "Gets may bypass the log with a read index, so that the missing rule can matter.";
        if (ListReadModes(question).Contains(ReadMode.Lease))
            yield return "Gets may bypass the log under a lease, so that the missing rule can matter.";
        if (HasSlowClock(question))
            yield return "The first leader's clock runs at a quarter of the true speed.";
        if (TakesSnapshots(question))
            yield return "The servers take snapshots all the time, so that the missing rule can matter.";
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        // Some rules matter only with snapshots, or with reads that bypass the log.
        var options = new KeyValueOptions
        {
            Rules = question.CreateRules<KeyValueRules>(),
            Raft = new() { Rules = question.CreateRules<RaftRules>() },
            // A limit of one byte forces a snapshot after every command.
            MaxRaftState = TakesSnapshots(question) ? 1 : null,
            Reads = new Rng(schedule.Seed).Fork("reads").Pick(ListReadModes(question)),
        };
        var store = new KeyValueCluster(
            servers: 3, clients: question.Test.Programs.Count, schedule, options, trace: schedule.Trace);
        store.Raft.StartElection("s1").TryRunUntilLeader();
        store.RunFor(ReplicationTime);

        // This drift leaves a quarter of the true speed.
        if (HasSlowClock(question)) store.Run["s1"].Clock.SetDrift(-0.75);
        return new(store.Run, store.Clients, store.Servers, RunStepOnStore);
    }

    private static bool TakesSnapshots(LitmusQuestion question) =>
        question.RulesOff.Contains(nameof(KeyValueRules.DuplicateTableInSnapshot));

    private static bool HasSlowClock(LitmusQuestion question) =>
        question.RulesOff.Contains(nameof(RaftOptions.ClockDriftBound));

    /// <summary>The kind of read that each missing rule needs. A run uses one of them.</summary>
    private static List<ReadMode> ListReadModes(LitmusQuestion question) =>
        [.. question.RulesOff.Select(ReadModeFor).DefaultIfEmpty(ReadMode.Log)];

    private static ReadMode ReadModeFor(string rule) => rule switch
    {
        nameof(RaftRules.ConfirmBeforeRead) or nameof(RaftRules.NoOpAtTermStart) => ReadMode.ReadIndex,
        nameof(RaftRules.DenyVotesWhileLeaderIsHeard) or nameof(RaftOptions.ClockDriftBound) => ReadMode.Lease,
        _ => ReadMode.Log,
    };
}
