using Workbook.Check;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>Scripted runs in which a read by lease is stale.</summary>
public static class KeyValueStories
{
    /// <summary>
    /// Tests lease-based reads when the leader's clock runs slow. In each of five rounds, the
    /// leader and a reading client are cut off, while the others elect a new leader and write. The
    /// run fails if the read is stale, which requires a slower clock than
    /// <see cref="RaftOptions.ClockDriftBound"/> allows.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    /// <param name="slow">At least 0 and below 1. With 0.3, the clock counts 70 ms of 100.</param>
    /// <param name="reads">The way in which the leader confirms that it still leads.</param>
    public static ScenarioRun SlowClock(Schedule schedule, double slow, ReadMode reads = ReadMode.Lease)
    {
        if (slow is < 0 or >= 1)
            throw new ArgumentException($"A clock cannot be slow by {slow}; give a share from 0 to just below 1.");
        var options = KeyValueOptions.Paper with
        {
            Reads = reads,
            RetryAfter = 25.Milliseconds(),
            Backoff = 5.Milliseconds(),
            RequestTimeout = 400.Milliseconds(),
        };
        var store = new KeyValueCluster(servers: 5, clients: 2, schedule, options);
        var random = new Rng(schedule.Seed).Fork("story");
        return store.Play(_ =>
        {
            for (var round = 1; round <= 5; round++)
            {
                var leader = ElectLeaderAndPutOld(store);
                store.Run[leader].Clock.SetDrift(-slow);
                store.RunFor(random.Next(100.Milliseconds(), 200.Milliseconds()));
                store.Partition(leader, "c1");
                var until = store.Run.Now + 600.Milliseconds();
                store.Do("c1", client => ReadAgainAndAgain(client, until))
                    .Do("c2", client => client.Put("x", $"{round}"));
                store.RunFor(1.1.Seconds()).Heal();
                store.Run[leader].Clock.SetDrift(0);
                store.RunFor(0.4.Seconds());
            }

            RequireAllAnswers(store);
        });
    }

    /// <summary>Tests lease-based reads with a leader whose clock is 10 % or 40 % slow.</summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    /// <param name="withinBound">True picks 10 %, which the lease allows for.</param>
    public static ScenarioRun SlowClock(Schedule schedule, bool withinBound) =>
        SlowClock(schedule, withinBound ? 0.1 : 0.4);

    /// <summary>
    /// A lease relies on a promise: servers that hear their leader vote for nobody else (§6). Here
    /// one server is cut off from the leader only, and starts elections while the others still hear
    /// the leader. c2 sends its writes to that server, and c1 reads from the leader. The run fails
    /// if a read is stale.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    /// <param name="denyVotes">Off: the others vote at once, and do not wait until the lease is
    /// over.</param>
    public static ScenarioRun BrokenPromise(Schedule schedule, bool denyVotes = true)
    {
        var options = new KeyValueOptions
        {
            Reads = ReadMode.Lease,
            Raft = new RaftOptions { Rules = RaftRules.All with { DenyVotesWhileLeaderIsHeard = denyVotes } },
            RetryAfter = 10.Milliseconds(),
            Backoff = TimeSpan.Zero,
            RequestTimeout = 600.Milliseconds(),
        };
        var store = new KeyValueCluster(servers: 5, clients: 2, schedule, options);
        return store.Play(_ =>
        {
            for (var round = 1; round <= 5; round++)
            {
                var leader = ElectLeaderAndPutOld(store);
                var other = store.Servers.First(server => server != leader);
                store.Cut(other, leader);
                foreach (var server in store.Servers.Where(server => server != other)) store.Cut(server, "c2");
                var until = store.Run.Now + 600.Milliseconds();
                store.Do("c1", client => ReadAgainAndAgain(client, until))
                    .Do("c2", client => client.Put("x", $"{round}"));
                store.RunFor(1.Seconds()).Heal().RunFor(0.5.Seconds());
            }

            RequireAllAnswers(store);
        });
    }

    /// <summary>There is a leader, both clients know it, and x is <c>old</c>.</summary>
    internal static NodeId ElectLeaderAndPutOld(KeyValueCluster store)
    {
        store.RunUntilLeader().RunFor(100.Milliseconds());
        store.Put("x", "old", store.Clients[0]);
        foreach (var client in store.Clients.Skip(1)) store.Get("x", client);
        return store.Leader?.Self ?? throw new TimeoutException("There is no leader.");
    }

    private static async Task ReadAgainAndAgain(StoreClient client, Instant until)
    {
        while (client.Time < until)
        {
            await client.Get("x");
            await client.Sleep(3.Milliseconds());
        }
    }

    /// <summary>
    /// Normally the deadline factor is 1, and all answers are due now. A search raises the factor
    /// to tell a slow run from a stuck one, and then the clients get extra time.
    /// </summary>
    private static void RequireAllAnswers(KeyValueCluster store)
    {
        var extraTime = (store.Run.Schedule.DeadlineFactor - 1) * 100.Milliseconds();
        store.Run.Eventually(Property.Answered, store.DescribeUnanswered, within: extraTime);
    }
}
