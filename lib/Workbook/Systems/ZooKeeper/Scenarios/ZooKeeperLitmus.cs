using Workbook.Check;
using Workbook.Litmus;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>Runs litmus tests on three servers. Each key is a znode.</summary>
internal sealed class ZooKeeperLitmus : LitmusSystem
{
    public override string Name => "ZooKeeper";

    public override IReadOnlyList<LitmusVerb> Verbs =>
        [LitmusVerb.Put, LitmusVerb.Get, LitmusVerb.Sync, LitmusVerb.After];

    internal override IRuleTable RuleTable => ZooKeeperRules.Table;

    internal override IReadOnlyList<string> UnusedRules =>
    [
        nameof(ZooKeeperRules.NotifyFirst), nameof(ZooKeeperRules.FenceOutsideStore),
        nameof(ZooKeeperRules.LookAgainAfterEvent), nameof(ZooKeeperRules.WatchOnlyPredecessor),
    ];

    internal override TimeSpan RecoveryTime => 400.Milliseconds();

    internal override ConsistencyModel ModelFor(LitmusQuestion question) => ConsistencyModel.LinearizableWrites;

    internal override IEnumerable<string> ListNotes(LitmusQuestion question)
    {
        yield return "Each key is a znode that already exists. A client waits for each answer, and sets no watch.";
        if (question.Test.Steps.Any(step => step.Verb == LitmusVerb.Sync))
            yield return "Our rules add a check to sync: the leader confirms that it still leads. The real ZooKeeper "
                + "trusts its timeouts, so after a failure, even a read after a sync can be stale.";
        if (!question.CreateRules<ZooKeeperRules>().ConfirmLeaderOnSync)
            yield return "Check quorum is off too, so a leader that is cut off doesn't step down.";
        if (question.Failures)
            yield return "After a lost connection, a client repeats a get or a sync. A put then has no clear answer, "
                + "and neither has any step after the session expires.";
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        var rules = question.CreateRules<ZooKeeperRules>();
        var options = rules.ConfirmLeaderOnSync ? null : ZooKeeperOptions.WithoutCheckQuorum;

        // A spare client lets the programs use any of the servers, the leader too.
        var clients = question.Test.Programs.Count + 1;
        var zk = new ZooKeeperCluster(servers: 3, clients, schedule, rules, options);
        foreach (var key in question.Test.Keys) zk.Create($"/{key}", LitmusTest.InitialValue);
        zk.RunFor(ReplicationTime);
        return new(zk.Run, zk.Clients, zk.Servers, RunStep) { ShowsMessage = IsShown };
    }

    private static bool IsShown(Message message) => message switch
    {
        Packet { Content: ActiveSessions or Ping } => false,
        Packet => true,
        AppendEntries append => append.Entries.Count > 0,
        _ => false,
    };

    /// <summary>
    /// A client repeats a read or a sync after it has lost its connection. It cannot repeat a
    /// write, because that may have taken effect.
    /// </summary>
    private static async Task<string?> RunStep(Process process, LitmusStep step)
    {
        var client = (ZooKeeperClient)process;
        var path = $"/{step.Key}";
        var reply = step.Verb switch
        {
            LitmusVerb.Put => await client.SetData(path, step.Value),
            LitmusVerb.Sync => await Recipes.Retry(() => client.Sync()),
            _ => await Recipes.Retry(() => client.GetData(path)),
        };
        if (!reply.IsOk) return null;
        return reply.Data ?? "";
    }
}
