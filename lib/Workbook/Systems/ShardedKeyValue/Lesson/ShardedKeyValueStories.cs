using Workbook.Check;
using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>Scripted stories about moving shards.</summary>
public static partial class ShardedKeyValueStories
{
    /// <summary>x is in shard 0. Group 2 joins while c1 appends to x again and again.</summary>
    /// <param name="rules">The precautions.</param>
    public static ShardedKeyValueCluster Handover(ShardedKeyValueRules? rules = null)
    {
        var store = new ShardedKeyValueCluster(2, 2, seed: 7, rules, replicas: 1).Join(1).Put("x", "1");
        return store.RunFor(200.Milliseconds()).FromNow("c1", "1a", "2a", "admin").Join(2).RunFor(120.Milliseconds());
    }

    /// <summary>
    /// A put for x enters its group's log right behind the configuration that gives x away.
    /// </summary>
    /// <param name="rules">The precautions.</param>
    public static SceneRun LatePut(ShardedKeyValueRules? rules = null) =>
        new ShardedKeyValueCluster(2, 1, seed: 3, rules).Play(store =>
        {
            store.Join(1, 2).Move(0, 1).RunFor(1.Seconds()).Put("x", "old").RunFor(10.Milliseconds());
            var leaders = Leaders(store);
            var (network, next) = (store.Run.Network, store.Latest.Num + 1);
            store.FromNow(["c1", .. leaders]).Explain(record => LatePutCaption(record, leaders[0], next));
            network.Hold(held => held.From == leaders[0] && held.Message is AppendEntries { Entries.Count: > 0 });
            store.Move(0, 2).Run.RunUntil(() => network.Held.Count > 0, 1.Seconds());
            store.Do("c1", client => client.Put("x", "new")).RunFor(3.Milliseconds());
            network.ReleaseAll();
            store.RunFor(200.Milliseconds()).Get("x");
        });

    /// <summary>
    /// Counts how many of ten gets are answered after group 1 dies, after it leaves, and after it
    /// reboots. Groups 1 and 2 share the ten keys.
    /// </summary>
    /// <param name="rules">The precautions.</param>
    public static IReadOnlyList<int> DeadOwner(ShardedKeyValueRules? rules = null)
    {
        var store = new ShardedKeyValueCluster(2, 31, rules: rules).Join(1, 2);
        for (var key = 0; key < 10; key++) store.Put($"{key}", "1", "c31");
        var dead = Answered(store.CrashGroup(1));
        var gone = Answered(store.Leave(1).RunFor(500.Milliseconds()), 10);
        return [dead, gone, Answered(store.RestartGroup(1).RunFor(1.Seconds()), 20)];
    }

    /// <summary>
    /// Ten clients each get one of the keys 0 to 9. How many have an answer after half a second?
    /// </summary>
    internal static int Answered(ShardedKeyValueCluster store, int firstClient = 0)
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

    private static string? LatePutCaption(TraceRecord record, NodeId old, long next) =>
        (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, Configuration found) when record.Node == old && found.Num == next =>
                $"{old} learns that x moves to group 2, and adds that configuration to its log.",
            (TraceKind.Delivered, Put) when record.Node == old =>
                $"The put arrives while x is still {old}'s. It enters the log behind the configuration.",
            (TraceKind.Note, _) when record.Node == old =>
                $"{old} applies the configuration, and sets the shard aside for group 2 with x = “old”.",
            (TraceKind.Delivered, KeyValueReply { Err: Err.Ok, Value: var value }) => value is null
                ? $"{record.Peer} applies the put, and answers “done”."
                : $"c1 reads “{value}” from group 2.",
            _ => null,
        };
}
