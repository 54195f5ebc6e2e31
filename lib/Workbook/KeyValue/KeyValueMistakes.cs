using Workbook.Check;
using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The store's mistakes, each staged by hand in a few messages. Every scene begins with three
/// servers, s1 as the leader, and x = “old”.
/// </summary>
public static class KeyValueMistakes
{
    private static readonly TimeSpan Pause = 5.Milliseconds(), Retry = 100.Milliseconds();

    /// <summary>s1 takes a put while it is cut off, and crashes. Then c2 reads.</summary>
    public static SceneRun EarlyReply(Schedule schedule, KeyValueRules rules) => Play(schedule, Options(rules), store =>
    {
        store.Explain(record => record is { Kind: TraceKind.Delivered, Message: Put }
            ? "c1 asks s1 to set x to “new”. s1 adds the put to its log, but cannot copy it."
            : Caption(record, "Its log does not have the put."));
        store.Partition("s1", "c1").Do("c1", client => client.Put("x", "new")).RunFor(Pause).Crash("s1");
        ElectS2(store).Get("x", "c2");
    });

    /// <summary>Two leaders give the same index to the puts of two clients.</summary>
    public static SceneRun TakenIndex(Schedule schedule, KeyValueRules rules) => Play(schedule, Options(rules), store =>
    {
        store.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
        {
            (TraceKind.Delivered, "s1", Put) => "c1 asks s1 to set x to “mine”. s1 logs the put, and waits at its index.",
            (TraceKind.Delivered, "s1", AppendEntries { Entries.Count: > 0 }) =>
                "The network has healed. s2 overwrites that index with c2's put, and s1 executes it.",
            (TraceKind.Delivered, "s2", Put { Value: "other" }) =>
                "s1 and c1 are cut off, and s2 now leads. c2 asks s2 to set x to “other”.",
            (_, "c1", _) => Caption(record),
            _ => null,
        });
        ElectS2(store.Partition("s1", "c1")).Put("x", "other", "c2");
        store.Do("c1", client => client.Put("x", "mine")).RunFor(Pause).Heal().RunFor(Retry).Get("x", "c1");
    });

    /// <summary>The reply to c1's append is lost, so c1 sends the append again.</summary>
    /// <param name="schedule">Decides the run; a seed is one.</param>
    /// <param name="rules">The store's rules.</param>
    /// <param name="reboots">Whether all servers restart from snapshots in between.</param>
    public static SceneRun RepeatedAppend(Schedule schedule, KeyValueRules rules, bool reboots = false) =>
        Play(schedule, Options(rules) with { MaxRaftState = reboots ? 1 : null }, store =>
        {
            LoseReply(store, client => client.Append("x", "!"));
            if (reboots)
            {
                foreach (var server in store.Servers) store.Crash(server).RunFor(Pause).Restart(server);
                store.Raft.Stand("s1");
            }

            store.RunFor(Retry).Get("x", "c2");
        });

    /// <summary>The reply to c1's get is lost, so c1 asks again.</summary>
    public static SceneRun RepeatedGet(Schedule schedule, KeyValueRules rules) =>
        Play(schedule, Options(rules), store => LoseReply(store, client => client.Get("x")).RunFor(Retry));

    /// <summary>c1 repeats an append that s1 has logged, but could not commit yet.</summary>
    public static SceneRun TwiceInLog(Schedule schedule, KeyValueRules rules) => Play(schedule, Options(rules), store =>
    {
        store.Explain(record => record is { Kind: TraceKind.Delivered, Message: AppendEntries { Entries.Count: 2 } }
            ? "The network has healed. s1's log holds the append twice, and both entries get committed."
            : Attempt(store, record) ?? Caption(record));
        store.Partition("s1", "c1").Do("c1", client => client.Append("x", "!")).RunFor(3.2 * Retry);
        store.Heal().RunFor(Retry).Get("x", "c2");
    });

    /// <summary>s1 commits a put and crashes before the followers learn of the commit.</summary>
    public static SceneRun UninformedLeader(Schedule schedule, bool beginsWithNoOp) => Play(
        schedule,
        Options(new(), new() { NoOpAtTermStart = beginsWithNoOp, DenyVotesWhileLeaderIsHeard = false })
            with { Reads = ReadMode.ReadIndex },
        store => ElectS2(store
            .Explain(record => Caption(record, "Its log has the put, but s2 does not know that the put is committed."))
            .Put("x", "new", "c1")
            .Crash("s1")).Get("x", "c2"));

    /// <summary>s1 is cut off with c1. s2 takes over, c2 writes there, and then c1 reads.</summary>
    /// <param name="schedule">Decides the run; a seed is one.</param>
    /// <param name="reads">How a leader answers gets.</param>
    /// <param name="rules">The store's rules.</param>
    /// <param name="raftRules">Raft's rules.</param>
    /// <param name="slow">How slow s1's clock is: at 0.4 it counts 60 ms while 100 ms pass.</param>
    public static SceneRun StaleRead(
        Schedule schedule, ReadMode reads, KeyValueRules? rules = null, RaftRules? raftRules = null, double slow = 0)
    {
        var options = Options(rules ?? new(), raftRules ?? new()) with { Reads = reads, RetryAfter = 2 * Pause };
        return Play(schedule, options, store =>
        {
            if (slow > 0) store.Run["s1"].Clock.SetDrift(-slow);
            store.Partition("s1", "c1");
            while (store.Leader!.Self == "s1" && !store.Run.IsCutOff) ElectS2(store);
            var belief = reads != ReadMode.Lease || !store.Raft["s1"].HasLease ? "s1 does not hear of it."
                : slow > 0 ? "By s1's slow clock, s1's lease is still running."
                : "s3 has voted at once, although s1's lease is still running.";
            store.Explain(record => record is { Kind: TraceKind.Delivered, Node.Name: "s1", Message: Get }
                ? "c1 asks s1 for x. s1 still believes that it leads."
                : Caption(record, belief));
            store.Put("x", "new", "c2").Do("c1", client => client.Get("x")).RunFor(Pause);
        });
    }

    /// <summary>No server times out by itself, but leases have their usual length.</summary>
    private static KeyValueOptions Options(KeyValueRules rules, RaftRules? raftRules = null) => new()
    {
        Rules = rules,
        Raft = new() { ElectionTimeoutMax = TimeSpan.FromDays(1000), Rules = raftRules ?? RaftStories.Scripted.Rules },
        RetryAfter = Retry,
        Rest = TimeSpan.Zero,
    };

    private static SceneRun Play(Schedule schedule, KeyValueOptions options, Action<KeyValueCluster> story) =>
        new KeyValueCluster(3, 2, schedule, options, network: RaftStories.Even).Play(store =>
        {
            store.Raft.Stand("s1").RunFor(Pause);
            store.Put("x", "old", "c1").Get("x", "c2");
            store.Run.View = store.Run.View with { Shows = message => message is not RaftMessage };
            story(store.RunFor(Pause).FromNow("c1", "s1", "s2", "c2"));
        });

    private static KeyValueCluster ElectS2(KeyValueCluster store)
    {
        store.Raft.Stand("s2");
        return store.RunFor(Pause);
    }

    private static KeyValueCluster LoseReply(KeyValueCluster store, Func<StoreClient, Task> request)
    {
        store.Explain(record => Attempt(store, record) ?? Caption(record)).Run.Network.Cut("s1", "c1");
        store.Do("c1", request).RunFor(0.6 * Retry).Run.Network.Mend("s1", "c1");
        return store;
    }

    private static string? Attempt(KeyValueCluster store, TraceRecord record) => record switch
    {
        not { Kind: TraceKind.Delivered, Peer.Name: "c1" } => null,
        { Message: KeyValueRequest request } when record.Time.SinceStart < store.Run.View.Begins + Retry =>
            $"c1 sends request number {request.Sequence}: {StoreWords.Of(request)}.",
        { Message: KeyValueRequest request } when record.Node == "s1" || request is Get =>
            $"c1 has heard nothing. It sends the request again, as number {request.Sequence}.",
        _ => null,
    };

    private static string? Caption(TraceRecord record, string election = "") => record switch
    {
        { Text: "restart" } => "All servers crash, and restart from their snapshots.",
        { Node.Name: "s2", Text: { } state } when state.StartsWith("leader", StringComparison.Ordinal) =>
            $"s2 becomes the new leader. {election}",
        { Text: { } fault } when fault.StartsWith("partition", StringComparison.Ordinal) && record.Message is null =>
            "s1 and c1 are cut off from the others.",
        { Kind: TraceKind.Dropped, Message: KeyValueReply } => $"{record.Peer} executes it, but the reply is lost.",
        { Kind: TraceKind.Delivered, Message: KeyValueReply { Err: Err.Ok } reply } =>
            $"{record.Peer} tells {record.Node} that "
                + (reply.Value is { } value ? $"x is “{value}”." : "its request is done."),
        _ => null,
    };
}
