using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>Scripted stories about moving shards.</summary>
public static class ShardedKeyValueStories
{
    /// <summary>Every group hears of a new configuration within this time.</summary>
    private static readonly TimeSpan PropagationTime = 300.Milliseconds();

    /// <summary>
    /// A put for x enters its group's log right behind the configuration that gives x away.
    /// </summary>
    public static ScenarioRun LatePut(ShardedKeyValueRules? rules = null) =>
        new ShardedKeyValueCluster(groups: 2, clients: 1, seed: 3, rules).Play(store =>
        {
            store.Join(1, 2).Move(shard: 0, group: 1).RunFor(1.Seconds());
            store.Put("x", "old").RunFor(10.Milliseconds());
            var leaders = FindLeaders(store);
            var network = store.Run.Network;
            var nextNum = store.LatestConfiguration.Num + 1;
            store.DrawFromNow(["c1", .. leaders]).Explain(record => ExplainLatePut(record, leaders[0], nextNum));

            // Keep group 1's leader from committing the new configuration until the put has
            // arrived.
            network.Hold(held => held.From == leaders[0] && held.Message is AppendEntries { Entries.Count: > 0 });
            store.Move(shard: 0, group: 2);
            store.Run.RunUntil(() => network.Held.Count > 0, 1.Seconds());
            store.Do("c1", client => client.Put("x", "new")).RunFor(3.Milliseconds());
            network.ReleaseAll();
            store.RunFor(200.Milliseconds()).Get("x");
        });

    /// <summary>
    /// Ten clients each get one of the keys 0 to 9. How many have an answer after half a second?
    /// </summary>
    internal static int CountAnsweredGets(ShardedKeyValueCluster store, int firstClient = 0)
    {
        var answers = new List<string>();
        for (var key = 0; key < 10; key++)
        {
            var name = $"{key}";
            store.Do(store.Clients[firstClient + key], async client =>
            {
                await client.Get(name);
                answers.Add(name);
            });
        }

        store.RunFor(500.Milliseconds());
        return answers.Count;
    }

    private static string? ExplainLatePut(TraceRecord record, NodeId oldOwner, long nextNum) =>
        (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, Configuration reply) when record.Node == oldOwner && reply.Num == nextNum =>
                $"{oldOwner} learns that x moves to group 2, and adds that configuration to its log.",
            (TraceKind.Delivered, Put) when record.Node == oldOwner =>
                $"The put arrives while x is still {oldOwner}'s. It enters the log behind the configuration.",
            (TraceKind.Note, _) when record.Node == oldOwner =>
                $"{oldOwner} applies the configuration, and sets the shard aside for group 2 with x = “old”.",
            (TraceKind.Delivered, KeyValueReply { Err: Err.Ok, Value: null }) =>
                $"{record.Peer} applies the put, and answers “done”.",
            (TraceKind.Delivered, KeyValueReply { Err: Err.Ok } reply) => $"c1 reads “{reply.Value}” from group 2.",
            _ => null,
        };

    // One short move per rule. Each begins with x = “old” in shard 0, which group 1 serves.

    /// <summary>The story of a rule, where one is scripted; null for the others.</summary>
    internal static Story? FindStory(string rule) =>
        FindScenario(rule) is { } scenario ? ShardedKeyValueRules.Table.TellStory(rule, scenario) : null;

    internal static Func<ShardedKeyValueRules?, ScenarioRun>? FindScenario(string rule) => rule switch
    {
        nameof(ShardedKeyValueRules.ConfigureThroughLog) => PlayCutOffLeader,
        nameof(ShardedKeyValueRules.CheckShardWhenApplied) => LatePut,
        nameof(ShardedKeyValueRules.OneConfigurationAtATime) => PlayCrashedOwner,
        nameof(ShardedKeyValueRules.FinishBeforeNext) => PlayTwoMoves,
        nameof(ShardedKeyValueRules.ServeOnlyArrivedShards) => PlaySlowShard,
        nameof(ShardedKeyValueRules.MoveDuplicateTable) => PlayLostReply,
        nameof(ShardedKeyValueRules.KeepUntilInstalled) => PlayLostShard,
        _ => null,
    };

    private static ScenarioRun PlayCutOffLeader(ShardedKeyValueRules? rules) =>
        Play(rules, replicas: 3, script: store =>
        {
            var leaders = FindLeaders(store);
            foreach (var server in store.ControllerServers) store.CutOneWay(leaders[0], server);
            store.Explain(record => record.Event switch
            {
                LinkCut => $"{leaders[0]}, the leader of group 1, can't reach the controller.",
                ShardsGivenAway when record.Node != leaders[0] =>
                    "A follower hears that x moves, and gives the shard away.",
                ShardInstalled => "Group 2 installs the shard.",
                _ => CaptionOf(record),
            });
            store.Move(shard: 0, group: 2).RunFor(2 * PropagationTime);
            store.Put("x", "new").Heal().RunFor(PropagationTime);
            store.Get("x");
        });

    private static ScenarioRun PlayCrashedOwner(ShardedKeyValueRules? rules) => Play(rules, store =>
    {
        var reaction = rules is { OneConfigurationAtATime: false } ? "jumps straight to 3" : "works through both";
        store.Explain(record => record.Event is NodeRestarted
            ? $"2a restarts. Configuration 2 gave it shard 0, and 3 passed it on. 2a {reaction}."
            : CaptionOf(record, step => step is ShardsGivenAway or ShardsAwaited));
        store.Crash("2a").Move(shard: 0, group: 2).RunFor(PropagationTime);
        store.Move(shard: 0, group: 3).RunFor(PropagationTime);
        store.Restart("2a");
    });

    private static ScenarioRun PlayTwoMoves(ShardedKeyValueRules? rules) => Play(rules, store =>
    {
        store.Explain(record => record.Node == "2a"
            ? CaptionOf(record, step => step is ShardsGivenAway or ShardsAwaited)
            : CaptionOf(record, step => step is ShardInstalled));
        store.Partition("1a").Move(shard: 0, group: 2).RunFor(PropagationTime);
        store.Move(shard: 0, group: 3).RunFor(PropagationTime);
        store.Heal().RunFor(PropagationTime);
        store.Get("x");
    });

    private static ScenarioRun PlaySlowShard(ShardedKeyValueRules? rules) => Play(rules, store =>
    {
        store.Explain(record => CaptionOf(record, step => step is ShardsGivenAway or ShardsAwaited));
        store.CutOneWay("1a", "2a");
        store.Move(shard: 0, group: 2).RunFor(PropagationTime);
        store.Do("c1", client => client.Get("x")).RunFor(PropagationTime);
        store.Heal();
    });

    private static ScenarioRun PlayLostReply(ShardedKeyValueRules? rules) => Play(rules, store =>
    {
        store.Explain(record => CaptionOf(record, step => step is ShardsGivenAway or ShardInstalled));
        store.CutOneWay("1a", "c1");
        store.Do("c1", client => client.Append("x", "!")).RunFor(5.Milliseconds());
        store.Move(shard: 0, group: 2).RunFor(PropagationTime);
        store.Get("x");
    });

    private static ScenarioRun PlayLostShard(ShardedKeyValueRules? rules) => Play(rules, store =>
    {
        store.Explain(record => CaptionOf(record, step => step is ShardsGivenAway or ShardsAwaited or ShardDeleted));
        store.CutOneWay("1a", "2a");
        store.Move(shard: 0, group: 2).RunFor(PropagationTime);
        store.Heal();
    });

    private static ScenarioRun Play(
        ShardedKeyValueRules? rules, Action<ShardedKeyValueCluster> script, int replicas = 1) =>
        new ShardedKeyValueCluster(groups: 3, clients: 1, seed: 3, rules, replicas: replicas).Play(store =>
        {
            store.Join(1, 2, 3).RunFor(3 * PropagationTime);
            store.Put("x", "old").RunFor(PropagationTime);
            store.DrawFromNow();
            script(store);
            store.Run.Eventually(ShardedKeyValueCluster.Migration, store.DescribePendingMove, 2.Seconds());
        });

    /// <summary>The leader of each group, group 1's first.</summary>
    private static NodeId[] FindLeaders(ShardedKeyValueCluster store) =>
        [.. store.Groups.SelectMany(group => group.Servers)
            .Where(server => store.Run.Process<Replica>(server).Raft.GetState().IsLeader)];

    /// <summary>Explains answers, losses, and the steps of a move that the story picks.</summary>
    private static string? CaptionOf(TraceRecord record, Func<MoveStep, bool> isRelevant) =>
        record.Event is MoveStep step && isRelevant(step)
            ? $"{ShardedKeyValueDiagrams.View.Describes(record)}."
            : CaptionOf(record);

    private static string? CaptionOf(TraceRecord record) => (record.Kind, record.Message) switch
    {
        (TraceKind.Fault, _) when record.Event is NodeCrashed => $"{record.Node} crashes.",
        (TraceKind.Dropped, FetchShard) => $"{record.Peer} can't reach {record.Node} to fetch the shard.",
        (TraceKind.Dropped, ShardContents) => $"{record.Peer} sends the shard, with x in it, but the message is lost.",
        (TraceKind.Dropped, KeyValueReply { Err: Err.Ok }) =>
            $"{record.Peer} executes c1's append, but its answer is lost. c1 keeps trying.",
        (TraceKind.Delivered, KeyValueReply { Err: Err.Ok, Value: null }) =>
            $"{record.Peer} tells c1 that its write is done.",
        (TraceKind.Delivered, KeyValueReply { Err: Err.Ok or Err.NoKey } reply) =>
            $"c1 reads {StoreWords.Of(reply)} at {record.Peer}.",
        _ => null,
    };
}
