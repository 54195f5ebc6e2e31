using Workbook.Check;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// Scenarios in which no session ends, so every request and every recipe has one right result.
/// </summary>
public static class RecipeScenarios
{
    private static readonly Property LastingSessions = new(
        "Lasting sessions", "Without faults, no session expires.", "A client must start over", PropertyKind.Cost);

    /// <summary>
    /// Three clients meet at a barrier, take locks and win an election in turn. Meanwhile they keep
    /// moving to other servers, so many replies are lost. The first lock request is lost, too.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    public static ScenarioRun LostReplies(Schedule schedule, ZooKeeperRules? rules = null)
    {
        var cluster = new ZooKeeperCluster(servers: 3, clients: 3, schedule, rules);
        var random = new Rng(schedule.Seed).Fork("moves");
        var arrivedCount = 0;
        var readers = 0;
        var writers = 0;
        var leavingCount = 0;
        var finishedCount = 0;
        return cluster.Play(_ =>
        {
            cluster.Create("/barrier").Create("/lock").RunFor(20.Milliseconds());
            var network = cluster.Run.Network;
            network.Hold(held => network.Held.Count == 0 && IsLockRequest(held.Message));
            foreach (var client in cluster.Clients) cluster.Do(client, RunRecipes);
            for (var move = 0; move < 60; move++)
            {
                cluster.RunFor(random.Next(TimeSpan.Zero, 12.Milliseconds()))
                    .Invoke<ZooKeeperClient>(random.Pick(cluster.Clients), client => client.Move());
            }

            cluster.Run.Eventually(
                Property.Answered, () => finishedCount == 3 ? null : "A recipe never ends", 5.Seconds());
        });

        async Task RunRecipes(ZooKeeperClient client)
        {
            await client.Sleep(client.ScriptRandom.Next(TimeSpan.Zero, 30.Milliseconds()));
            arrivedCount++;
            await client.EnterBarrier("/barrier", count: 3);
            Expect(cluster, arrivedCount == 3, $"{client.Self} passes the barrier before all have arrived");

            for (var turn = 0; turn < 3; turn++) await HoldLock(client, isWriter: client.ScriptRandom.Chance(0.5));
            var epoch = await client.WinElection($"/{client.Self}");
            Expect(cluster, epoch > 0, $"{client.Self} does not win without a rival");

            leavingCount++;
            await client.LeaveBarrier("/barrier");
            Expect(cluster, leavingCount == 3, $"{client.Self} leaves the barrier before all are done");
            finishedCount++;
        }

        async Task HoldLock(ZooKeeperClient client, bool isWriter)
        {
            var lockPath = await (isWriter ? client.WriteLock("/lock") : client.ReadLock("/lock"));
            Expect(cluster, lockPath is not null, $"{client.Self} gives up on the lock, although its session lives");
            var hasConflict = writers > 0 || (isWriter && readers > 0);
            Expect(cluster, !hasConflict, "A writer shares the lock");

            if (isWriter) writers++;
            else readers++;
            await client.Sleep(5.Milliseconds());
            if (isWriter) writers--;
            else readers--;
            if (lockPath is not null) await client.Leave(lockPath);
        }
    }

    /// <summary>
    /// Nothing fails. c1 sends requests that must be refused, and fills a queue. c2 waits for the
    /// queue's items and for an address. Then both are idle for longer than a session's timeout.
    /// </summary>
    /// <inheritdoc cref="LostReplies"/>
    public static ScenarioRun Calm(Schedule schedule, ZooKeeperRules? rules = null) =>
        new ZooKeeperCluster(servers: 3, clients: 2, schedule, rules).Play(cluster =>
        {
            cluster.Create("/queue").Create("/address").Create("/e", flags: CreateFlags.Ephemeral);
            List<string?> receivedValues = [];
            cluster.RunFor(20.Milliseconds()).Do("c2", async client =>
            {
                receivedValues.Add(await client.Rendezvous("/address"));
                while (receivedValues.Count < 4) receivedValues.Add(await client.Dequeue("/queue"));
            });
            cluster.RunFor(20.Milliseconds()).SetData("/address", "here", version: 0).RunFor(20.Milliseconds());
            cluster.DoAndWait("c1", client => Task.WhenAll(
                client.Enqueue("/queue", "a"), client.Enqueue("/queue", "b"), client.Enqueue("/queue", "c")));

            cluster.Create("/address/child");
            ExpectError(ErrorCode.NodeExists, client => client.Create("/queue"));
            ExpectError(ErrorCode.NoNode, client => client.Create("/missing/child"));
            ExpectError(ErrorCode.NoNode, client => client.GetChildren("/missing"));
            ExpectError(ErrorCode.NoChildrenForEphemerals, client => client.Create("/e/child"));
            ExpectError(ErrorCode.BadVersion, client => client.SetData("/address", "there", version: 0));
            ExpectError(ErrorCode.BadVersion, client => client.Delete("/e", version: 1));
            ExpectError(ErrorCode.NotEmpty, client => client.Delete("/address"));

            cluster.RunFor(2.Seconds());
            cluster.Run.Judge(LastingSessions, cluster.Checker.EndedSessionCount == 0 ? null : "A healthy session ends")
                .Eventually(Property.Answered, () => receivedValues.Count == 4 ? null : "c2 still waits", 1.Seconds())
                .RunToDeadlines();
            Expect(cluster, receivedValues is ["here", "a", "b", "c"],
                $"c2 gets “{string.Join(" ", receivedValues)}”, not “here a b c”");

            void ExpectError(ErrorCode error, Func<ZooKeeperClient, Task<ZooKeeperReply>> request)
            {
                var reply = cluster.DoAndWait("c1", request);
                Expect(cluster, reply.Error == error, $"c1 is told {reply.Error} instead of {error}");
            }
        });

    private static bool IsLockRequest(Message message) =>
        message is Packet { Content: Create create } && create.Flags.HasFlag(CreateFlags.Sequential);

    private static void Expect(ZooKeeperCluster cluster, bool condition, string failure) =>
        cluster.Run.Judge(ZooKeeperProperties.Specification, condition ? null : failure);
}
