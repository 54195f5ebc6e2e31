using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The store's mistakes, each scripted by hand in a few messages. Every scenario begins with three
/// servers, s1 as the leader, and x = “old”.
/// </summary>
public static class KeyValueMistakes
{
    private static readonly TimeSpan ShortWait = 5.Milliseconds();
    private static readonly TimeSpan RetryAfter = 100.Milliseconds();

    /// <summary>Tells what goes wrong without a rule; null for an unknown name.</summary>
    internal static Story? TellStory(string rule) =>
        PlayScenario(rule, isOn: false)?.Story(PlayScenario(rule, isOn: true));

    internal static ScenarioRun? PlayScenario(string rule, bool isOn)
    {
        var rules = KeyValueRules.All;
        var raft = RaftRules.All;
        if (!isOn)
        {
            // The rule belongs to the store, to Raft, or to neither.
            rules = RuleTable<KeyValueRules>.SwitchOffRule(rule) ?? rules;
            raft = RuleTable<RaftRules>.SwitchOffRule(rule) ?? raft;
        }

        return rule switch
        {
            nameof(rules.ReplyAfterCommit) => PlayEarlyReply(rules),
            nameof(rules.CheckEntryIsMine) => PlayTakenIndex(rules),
            nameof(rules.SameSequenceOnRetry) or nameof(rules.DuplicateTable) => RepeatedAppend(rules),
            nameof(rules.DuplicateTableInSnapshot) => RepeatedAppend(rules, reboots: true),
            nameof(rules.RememberReply) => PlayRepeatedGet(rules),
            nameof(rules.CheckWhenApplied) => PlayTwiceInLog(rules),
            nameof(raft.NoOpAtTermStart) => PlayUninformedLeader(raft),
            nameof(rules.ConfirmGets) => PlayStaleRead(ReadMode.Log, rules, raft),
            nameof(raft.ConfirmBeforeRead) => PlayStaleRead(ReadMode.ReadIndex, rules, raft),
            nameof(raft.DenyVotesWhileLeaderIsHeard) => PlayStaleRead(ReadMode.Lease, rules, raft),
            // Leases allow for a clock that is 10 % slow. This rule is “off” if it is slower.
            nameof(RaftOptions.ClockDriftBound) => PlayStaleRead(ReadMode.Lease, rules, raft, slowBy: isOn ? 0.1 : 0.4),
            _ => null,
        };
    }

    /// <summary>s1 takes a put while it is cut off, and crashes. Then c2 reads.</summary>
    private static ScenarioRun PlayEarlyReply(KeyValueRules rules) => Play(CreateOptions(rules), store =>
    {
        store.Explain(record => record is { Kind: TraceKind.Delivered, Message: Put }
            ? "c1 asks s1 to set x to “new”. s1 adds the put to its log, but cannot copy it."
            : CaptionEvent(record, "Its log does not have the put."));
        store.Partition("s1", "c1").Do("c1", client => client.Put("x", "new")).RunFor(ShortWait).Crash("s1");
        ElectS2(store).Get("x", "c2");
    });

    /// <summary>Two leaders give the same index to the puts of two clients.</summary>
    private static ScenarioRun PlayTakenIndex(KeyValueRules rules) => Play(CreateOptions(rules), store =>
    {
        store.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
        {
            (TraceKind.Delivered, "s1", Put) => "c1 asks s1 to set x to “mine”. s1 logs the put and waits for it.",
            (TraceKind.Delivered, "s1", AppendEntries { Entries.Count: > 0 }) =>
                "The network has healed. s2 overwrites that entry with c2's put, and s1 executes it.",
            (TraceKind.Delivered, "s2", Put { Value: "other" }) =>
                "s1 and c1 are cut off, and s2 now leads. c2 asks s2 to set x to “other”.",
            (_, "c1", _) => CaptionEvent(record),
            _ => null,
        });
        store.Partition("s1", "c1");
        ElectS2(store).Put("x", "other", "c2");
        store.Do("c1", client => client.Put("x", "mine")).RunFor(ShortWait);
        store.Heal().RunFor(RetryAfter).Get("x", "c1");
    });

    /// <summary>The reply to c1's append is lost, so c1 sends the append again.</summary>
    /// <param name="rules">The store's rules.</param>
    /// <param name="reboots">Whether all servers restart from snapshots in between.</param>
    public static ScenarioRun RepeatedAppend(KeyValueRules rules, bool reboots = false) =>
        // A limit of one byte forces a snapshot after every command.
        Play(CreateOptions(rules) with { MaxRaftState = reboots ? 1 : null }, store =>
        {
            LoseReply(store, client => client.Append("x", "!"));
            if (reboots)
            {
                foreach (var server in store.Servers) store.Crash(server).RunFor(ShortWait).Restart(server);
                store.Raft.StartElection("s1");
            }

            store.RunFor(RetryAfter).Get("x", "c2");
        });

    /// <summary>The reply to c1's get is lost, so c1 asks again.</summary>
    private static ScenarioRun PlayRepeatedGet(KeyValueRules rules) =>
        Play(CreateOptions(rules), store => LoseReply(store, client => client.Get("x")).RunFor(RetryAfter));

    /// <summary>c1 repeats an append that s1 has logged, but could not commit yet.</summary>
    private static ScenarioRun PlayTwiceInLog(KeyValueRules rules) => Play(CreateOptions(rules), store =>
    {
        store.Explain(record => record is { Kind: TraceKind.Delivered, Message: AppendEntries { Entries.Count: 2 } }
            ? "The network has healed. s1's log holds the append twice, and both entries get committed."
            : CaptionAttempt(store, record) ?? CaptionEvent(record));

        // After three timeouts, c1 has tried s1, s2 and s3, and asks s1 again.
        store.Partition("s1", "c1").Do("c1", client => client.Append("x", "!")).RunFor(3.2 * RetryAfter);
        store.Heal().RunFor(RetryAfter).Get("x", "c2");
    });

    /// <summary>s1 commits a put and crashes before the followers learn of the commit.</summary>
    private static ScenarioRun PlayUninformedLeader(RaftRules rules) =>
        Play(CreateOptions(new(), rules) with { Reads = ReadMode.ReadIndex }, store =>
        {
            store.Explain(record => record is { Kind: TraceKind.Delivered, Node.Name: "c1" }
                ? "c1 sets x to “new”. s1 commits the put, and answers “done”."
                : CaptionEvent(record, "It has the put, but does not know that the put is committed."));
            store.Put("x", "new", "c1").Crash("s1").RunFor(2 * RetryAfter);
            ElectS2(store).Get("x", "c2");
        });

    /// <summary>s1 is cut off with c1. s2 takes over, c2 writes there, and then c1 reads.</summary>
    private static ScenarioRun PlayStaleRead(
        ReadMode reads, KeyValueRules rules, RaftRules raftRules, double slowBy = 0)
    {
        var options = CreateOptions(rules, raftRules) with { Reads = reads, RetryAfter = 2 * ShortWait };
        return Play(options, store =>
        {
            if (slowBy > 0) store.Run["s1"].Clock.SetDrift(-slowBy);
            store.Partition("s1", "c1").RunFor(ShortWait);
            if (raftRules.DenyVotesWhileLeaderIsHeard) store.RunFor(options.Raft.ElectionTimeoutMin);
            ElectS2(store);

            var electionRemark = "s1 does not hear of it.";
            if (reads == ReadMode.Lease && store.Raft["s1"].HasLease)
            {
                electionRemark = slowBy > 0
                    ? "By s1's slow clock, s1's lease is still running."
                    : "s3 has voted at once, although s1's lease is still running.";
            }

            store.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
            {
                (TraceKind.Delivered, "c2", _) => "c2 sets x to “new”. s2 commits the put, and answers “done”.",
                (TraceKind.Delivered, "s1", Get) => "c1 asks s1 for x. s1 still believes that it leads.",
                _ => CaptionEvent(record, electionRemark),
            });
            store.Put("x", "new", "c2").Do("c1", client => client.Get("x")).RunFor(ShortWait);
        });
    }

    /// <summary>No server times out by itself, but leases have their usual length.</summary>
    private static KeyValueOptions CreateOptions(KeyValueRules rules, RaftRules? raftRules = null) => new()
    {
        Rules = rules,
        Raft = new() { ElectionTimeoutMax = TimeSpan.FromDays(1000), Rules = raftRules ?? RaftRules.All.AsInFigure2() },
        RetryAfter = RetryAfter,
        Backoff = TimeSpan.Zero,
    };

    private static ScenarioRun Play(KeyValueOptions options, Action<KeyValueCluster> story)
    {
        var network = RaftCluster.ScriptedNetwork;
        return new KeyValueCluster(servers: 3, clients: 2, seed: 1, options, network: network).Play(store =>
        {
            store.Raft.StartElection("s1").RunFor(ShortWait);

            // Each client makes a request, so that both know the leader.
            store.Put("x", "old", "c2").Put("x", "old", "c1");
            store.Run.View = store.Run.View with { Shows = message => message is not RaftMessage };
            store.RunFor(ShortWait).DrawFromNow("c1", "s1", "s2", "c2");
            story(store);
        });
    }

    private static KeyValueCluster ElectS2(KeyValueCluster store)
    {
        store.Raft.StartElection("s2");
        return store.RunFor(ShortWait);
    }

    private static KeyValueCluster LoseReply(KeyValueCluster store, Func<StoreClient, Task> request)
    {
        store.Explain(record => CaptionAttempt(store, record) ?? CaptionEvent(record)).CutOneWay("s1", "c1");

        // The link heals before c1 retries.
        store.Do("c1", request).RunFor(0.6 * RetryAfter).HealOneWay("s1", "c1");
        return store;
    }

    private static string? CaptionAttempt(KeyValueCluster store, TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Peer.Name: "c1", Message: KeyValueRequest request }) return null;

        // c1 first sends when the picture begins, and retries no sooner than RetryAfter later.
        var isFirstAttempt = record.Time.SinceStart < store.Run.View.StartTime + RetryAfter;
        if (isFirstAttempt) return $"c1 sends a request: {StoreWords.Of(request)}.";
        if (record.Node == "s1") return "c1's retry reaches s1, which does not recognize it and logs the append again.";

        var number = store.Options.Rules.SameSequenceOnRetry ? "the same number" : "a new number";
        return $"c1 has heard nothing. It sends the request again, with {number}.";
    }

    private static string? CaptionEvent(TraceRecord record, string electionRemark = "") => record switch
    {
        { Event: NodeRestarted } => "All servers crash, and restart from their snapshots.",
        { Node.Name: "s2", Event: LeaderOfTerm } => $"s2 becomes the new leader. {electionRemark}",
        { Event: NetworkPartitioned } => "s1 and c1 are cut off from the others.",
        { Kind: TraceKind.Dropped, Message: KeyValueReply } => $"{record.Peer} executes it, but the reply is lost.",
        { Kind: TraceKind.Delivered, Message: KeyValueReply { Value: { } value } } =>
            $"{record.Peer} tells {record.Node} that x is “{value}”.",
        { Kind: TraceKind.Delivered, Message: KeyValueReply { Err: Err.Ok } } =>
            $"{record.Peer} answers {record.Node} with “done”.",
        _ => null,
    };
}
