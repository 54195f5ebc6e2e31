using Workbook.Check;
using Workbook.Draw;
using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

// One short move per rule. Each begins with x = “old” in shard 0, which group 1 serves.
public static partial class ShardedKeyValueStories
{
    /// <summary>Every group hears of a new configuration within this time.</summary>
    private static readonly TimeSpan Round = 300.Milliseconds();

    /// <summary>The story of a rule, where one is staged; null for the others.</summary>
    internal static Story? Of(string rule) =>
        Scene(rule) is { } scene ? ShardedKeyValueRules.Table.Tell(rule, scene) : null;

    internal static Func<ShardedKeyValueRules?, SceneRun>? Scene(string rule) => rule switch
    {
        nameof(ShardedKeyValueRules.ConfigureThroughLog) => DeafLeader,
        nameof(ShardedKeyValueRules.CheckShardWhenApplied) => LatePut,
        nameof(ShardedKeyValueRules.OneConfigurationAtATime) => SleepingOwner,
        nameof(ShardedKeyValueRules.FinishBeforeNext) => TwoMoves,
        nameof(ShardedKeyValueRules.ServeOnlyArrivedShards) => SlowShard,
        nameof(ShardedKeyValueRules.MoveDuplicateTable) => LostReply,
        nameof(ShardedKeyValueRules.KeepUntilInstalled) => LostShard,
        _ => null,
    };

    private static SceneRun DeafLeader(ShardedKeyValueRules? rules) => Play(rules, replicas: 3, script: store =>
    {
        var leaders = Leaders(store);
        foreach (var server in store.Controller) store.Run.Network.Cut(leaders[0], server);
        store.Explain(record => record.Text?.Split(' ')[0] switch
        {
            "cut" => $"{leaders[0]}, the leader of group 1, can't reach the controller.",
            "gives" when record.Node != leaders[0] => "A follower hears that x moves, and gives the shard away.",
            "installs" => "Group 2 installs the shard.",
            _ => Caption(record),
        });
        store.Move(0, 2).RunFor(2 * Round).Put("x", "new").Heal().RunFor(Round).Get("x");
    });

    private static SceneRun SleepingOwner(ShardedKeyValueRules? rules) => Play(rules, store => store
        .Explain(record => record.Event is NodeRestarted
            ? "2a restarts. Configuration 2 gave it shard 0, and 3 passed it on. "
                + (rules?.OneConfigurationAtATime == false ? "2a jumps straight to 3." : "2a works through both.")
            : Caption(record, "gives", "awaits"))
        .Crash("2a").Move(0, 2).RunFor(Round).Move(0, 3).RunFor(Round).Restart("2a"));

    private static SceneRun TwoMoves(ShardedKeyValueRules? rules) => Play(rules, store =>
    {
        store.Explain(record => record.Node == "2a" ? Caption(record, "awaits", "gives") : Caption(record, "installs"));
        store.Partition("1a").Move(0, 2).RunFor(Round).Move(0, 3).RunFor(Round).Heal().RunFor(Round).Get("x");
    });

    private static SceneRun SlowShard(ShardedKeyValueRules? rules) => Play(rules, store =>
    {
        store.Explain(record => Caption(record, "gives", "awaits")).Run.Network.Cut("1a", "2a");
        store.Move(0, 2).RunFor(Round).Do("c1", client => client.Get("x")).RunFor(Round).Heal();
    });

    private static SceneRun LostReply(ShardedKeyValueRules? rules) => Play(rules, store =>
    {
        store.Explain(record => Caption(record, "gives", "installs")).Run.Network.Cut("1a", "c1");
        store.Do("c1", client => client.Append("x", "!")).RunFor(5.Milliseconds()).Move(0, 2).RunFor(Round).Get("x");
    });

    private static SceneRun LostShard(ShardedKeyValueRules? rules) => Play(rules, store =>
    {
        store.Explain(record => Caption(record, "gives", "awaits", "deletes")).Run.Network.Cut("1a", "2a");
        store.Move(0, 2).RunFor(Round).Heal();
    });

    private static SceneRun Play(
        ShardedKeyValueRules? rules, Action<ShardedKeyValueCluster> script, int replicas = 1) =>
        new ShardedKeyValueCluster(3, 1, seed: 3, rules, replicas: replicas).Play(store =>
        {
            script(store.Join(1, 2, 3).RunFor(3 * Round).Put("x", "old").RunFor(Round).FromNow());
            store.Run.Eventually(ShardedKeyValueCluster.Migration, store.Unmoved, 2.Seconds());
        });

    private static NodeId[] Leaders(ShardedKeyValueCluster store) =>
        [.. store.Groups.SelectMany(group => group.Servers)
            .Where(server => store.Run.Process<Replica>(server).Raft.GetState().IsLeader)];

    /// <summary>Explains answers, losses, and the moves that begin with one of the verbs.</summary>
    private static string? Caption(TraceRecord record, params string[] verbs) => (record.Kind, record.Message) switch
    {
        (TraceKind.Note, _) when verbs.Contains(record.Text!.Split(' ')[0]) =>
            $"{ShardedKeyValuePictures.View.Narrates(record)}.",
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
