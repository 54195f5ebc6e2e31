using Workbook.Check;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// Movers die, are cut off, or compete, while clients write to x, which is in shard 0. A value
/// begins with its version, as in “1 old”.
/// </summary>
public static class DrivenScenarios
{
    private const string Key = "x";
    private const int ShardOfX = 0;
    private const int OtherShard = 5;

    private static readonly TimeSpan RunTime = 1.Seconds();

    /// <summary>
    /// m1 is cut off while it moves x to group 2. m2 finishes that, and moves x back to group 1.
    /// Then m1 is heard again.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    public static ScenarioRun DeposedMover(Schedule schedule, DrivenRules? rules = null) =>
        Play(schedule, rules, (store, random) =>
            store.StartMover("m1", mover => mover.Move(ShardOfX, group: 2))
                .RunFor(random.Next(6.Milliseconds(), 16.Milliseconds()))
                .Partition("m1")
                .StartMover("m2", mover => mover.Move(ShardOfX, group: 1))
                .RunFor(200.Milliseconds())
                .Heal());

    /// <summary>
    /// m1 moves x to group 2, and its order to delete is delayed. m2 moves x back. Group 1 takes a
    /// snapshot and reboots from it, and only then does m1's order arrive. In the end m2 moves x
    /// once more.
    /// </summary>
    /// <inheritdoc cref="DeposedMover"/>
    public static ScenarioRun LateOrderAfterReboot(Schedule schedule, DrivenRules? rules = null) =>
        new DrivenCluster(groups: 2, clients: 1, schedule, rules).Play(store =>
        {
            var network = store.Run.Network;
            store.Run.SometimesInTheEnd("a mover was refused", () => store.RefusedOrderCount > 0);
            store.CompareAndSet(Key, "", "1 old");
            network.Hold(held => held is { From.Name: "m1", Message: DeleteShard });
            store.StartMover("m1", mover => mover.Move(ShardOfX, group: 2));
            store.Run.RunUntil(() => network.Held.Count > 0, 5.Seconds());
            store.TryRunMover("m2", mover => mover.Move(ShardOfX, group: 1));

            // This value alone reaches the log's limit of 4,000 bytes, and so causes a snapshot.
            store.CompareAndSet(Key, "1 old", $"2 {new string('x', 4000)}");
            store.RunFor(100.Milliseconds());
            foreach (var server in store.Groups[0].Servers) store.Crash(server).Restart(server);
            network.ReleaseAll();
            store.RunFor(RunTime).Quiesce([Key]);

            var isMoved = false;
            store.StartMover("m2", async mover => isMoved = await mover.Move(ShardOfX, group: 2));
            store.Run.Eventually(ShardedKeyValueCluster.Migration, () => isMoved ? null : "m2 can't move x", RunTime);
        });

    /// <summary>
    /// m1 dies while it moves x to group 2. Later, m2 looks for the unfinished move.
    /// </summary>
    /// <inheritdoc cref="DeposedMover"/>
    public static ScenarioRun DyingMover(Schedule schedule, DrivenRules? rules = null) =>
        Play(schedule, rules, (store, random) =>
            store.StartMover("m1", mover => mover.Move(ShardOfX, group: 2))
                .RunFor(random.Next(6.Milliseconds(), 16.Milliseconds()))
                .Crash("m1")
                .RunFor(50.Milliseconds())
                .StartMover("m2", mover => mover.FinishPendingChange()));

    /// <summary>
    /// At the same time m1 moves x to group 2, and m2 moves it to group 3. Messages take 1 to 20
    /// ms.
    /// </summary>
    /// <inheritdoc cref="DeposedMover"/>
    public static ScenarioRun TwoMovers(Schedule schedule, DrivenRules? rules = null) => Play(
        schedule,
        rules,
        (store, _) => store
            .StartMover("m1", mover => mover.Move(ShardOfX, group: 2))
            .StartMover("m2", mover => mover.Move(ShardOfX, group: 3)),
        new NetworkOptions { Delay = Delay.Uniform(1.Milliseconds(), 20.Milliseconds()) });

    /// <summary>
    /// Movers make random changes, crash and are cut off. Each group has three servers, which crash
    /// too, and messages get lost.
    /// </summary>
    /// <inheritdoc cref="DeposedMover"/>
    public static ScenarioRun EverythingAtOnce(Schedule schedule, DrivenRules? rules = null)
    {
        var crashes = new FaultProfile { Until = RunTime, CrashEvery = 2.Seconds(), RestartAfter = 100.Milliseconds() };
        var network = new NetworkOptions { Loss = 0.05, Reordering = 0.1 };
        return Play(schedule, rules, MakeRandomChanges, network, replicas: 3, crashes);
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, with three movers that compete. As in the lab, the network
    /// duplicates no message. If it did, one copy of a put could succeed and the other be refused.
    /// The client, which has sent only one, would then wrongly report a failure.
    /// </summary>
    /// <inheritdoc cref="DeposedMover"/>
    public static ScenarioRun Hard(Schedule schedule, DrivenRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var store = new DrivenCluster(
            groups: random.Next(2, 4), clients: random.Next(2, 5), schedule, rules,
            replicas: random.Pick([1, 3]), raft: RaftScenarios.DrawOptions(random));
        string[] keys = [Key, ShardedKeyValueScenarios.DrawSecondKey(random)];
        store.Run.Operations =
        [
            .. keys.SelectMany(CreateRequests),
            .. CreateChanges("let a group join", (mover, group) => mover.Join(group)),
            .. CreateChanges("let a group leave", (mover, group) => mover.Leave(group.Id)),
            .. CreateChanges("move a shard", (mover, group) => mover.Move(PickShard(), group.Id)),
        ];
        store.Run.SometimesInTheEnd("a mover was refused", () => store.RefusedOrderCount > 0);
        var swarm = RaftScenarios.HardSwarm with { Kinds = FaultKinds.All & ~FaultKinds.Duplicates };
        return HardScenario.Play(store.ExpectFaultCoverage(), swarm);

        int PickShard() => Configuration.ShardOf(random.Pick(keys));

        IEnumerable<ClientOperation> CreateRequests(string key) =>
            store.Clients.SelectMany(client => DrivenCluster.CreateVersionedRequests(client, key));

        IEnumerable<ClientOperation> CreateChanges(string name, Func<ShardMover, Group, Task<bool>> change) =>
            store.Movers.Select(mover => new ClientOperation(mover, name, async process =>
            {
                var isDone = await change((ShardMover)process, random.Pick(store.Groups));
                return isDone ? "done" : "not done";
            }));
    }

    /// <summary>c1's put takes effect, its answer is lost, and c1 sends it again.</summary>
    internal static ScenarioRun PlayLostReply(DrivenRules rules) =>
        new DrivenCluster(groups: 1, clients: 1, rules: rules, replicas: 1).Play(store =>
        {
            store.CompareAndSet(Key, "", "1 old");
            store.RunFor(1.Milliseconds()).DrawFromNow("c1", "1a");
            var report = rules.RememberEarlierAttempt ? "that it does not know the outcome" : "that its put failed";
            store.Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Sent, CompareAndSet) => "c1 asks 1a to replace version 1 of x with “2 new”.",
                (TraceKind.Dropped, KeyValueReply) => "1a does so, but its answer is lost.",
                (TraceKind.Delivered, KeyValueReply { Value: "false" }) =>
                    $"c1 tries again, and hears that version 1 is gone. It reports {report}.",
                _ => null,
            });
            store.CutOneWay("1a", "c1");
            store.Do("c1", client => client.CompareAndSet(Key, "1 old", "2 new")).RunFor(10.Milliseconds());
            store.Heal().Get(Key);
        });

    private static void MakeRandomChanges(DrivenCluster store, Rng random)
    {
        store.Run.SometimesInTheEnd("a mover was refused", () => store.RefusedOrderCount > 0);
        store.Run.SometimesInTheEnd(
            "a put of which nobody knows whether it was done",
            () => store.History.Operations.Any(operation => operation.Outcome == Outcome.Unknown));
        while (store.Run.Now.SinceStart < RunTime && !store.Run.IsTruncated)
        {
            var mover = random.Pick(store.Movers);
            var group = random.Pick(store.Groups);
            var shard = random.Next(2) == 0 ? ShardOfX : OtherShard;

            // A quarter of the changes are joins, up to a quarter are leaves, and the rest are
            // moves. Group 1 never leaves, so some group is always there.
            var changeKind = random.Next(4);
            store.Restart(mover).StartMover(mover, process => changeKind switch
            {
                0 => process.Join(group),
                1 when group.Id != 1 => process.Leave(group.Id),
                _ => process.Move(shard, group.Id),
            });
            store.RunFor(random.Next(5.Milliseconds(), 80.Milliseconds()));
            if (random.Chance(0.3)) store.Crash(mover);
            else if (random.Chance(0.4)) store.Heal().Partition(mover);
        }
    }

    private static ScenarioRun Play(
        Schedule schedule,
        DrivenRules? rules,
        Action<DrivenCluster, Rng> story,
        NetworkOptions? network = null,
        int replicas = 1,
        FaultProfile? faults = null)
    {
        var store = new DrivenCluster(groups: 3, clients: 3, schedule, rules, network, replicas, KeepWriting);
        if (faults is not null) store.Run.Plan(faults.Draw(schedule.Seed, [.. store.Servers]));
        return store.Play(_ =>
        {
            store.RunFor(300.Milliseconds());
            story(store, new Rng(schedule.Seed).Fork("story"));
            store.RunFor(RunTime);
            if (!store.EndFaults([.. store.Servers, .. store.Movers])) return;
            store.StartMover("m3", mover => mover.FinishPendingChange()).Quiesce([Key]);
        });
    }

    /// <summary>Reads x and puts the next version there, again and again.</summary>
    private static async Task KeepWriting(StoreClient client)
    {
        for (var number = 1; ; number++)
        {
            await client.Sleep(client.ScriptRandom.Next(5.Milliseconds(), 40.Milliseconds()));
            if (client.Time.SinceStart > RunTime) return;
            var oldValue = (await client.Get(Key)).Value;
            var newValue = VersionClient.WithNextVersion(oldValue, $"{client.Self}.{number}");
            await client.CompareAndSet(Key, oldValue ?? "", newValue);
        }
    }
}
