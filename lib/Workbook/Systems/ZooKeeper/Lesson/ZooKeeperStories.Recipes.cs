using Workbook.Sim;

namespace Workbook.ZooKeeper;

// The cost of recipes (§2.4): time, notifications and tries.
public static partial class ZooKeeperStories
{
    /// <summary>
    /// c1 joins the queue for a lock, but its server crashes and the reply is lost. c1 tries again.
    /// With a marker in the znode's name, c1 finds its existing place. Without one, it waits behind
    /// itself until its session ends.
    /// </summary>
    /// <param name="isMarked">Whether the znode's name has a random marker.</param>
    /// <returns>The time that c1 waited. The story stops waiting after 3 s.</returns>
    public static TimeSpan LostCreate(bool isMarked = true)
    {
        var cluster = Begin(1, null).Create("/lock").RunFor(50.Milliseconds());
        var (began, isDone) = (cluster.Run.Now, false);
        cluster.Run.Network.Hold(held => held.Message is Packet { Content: ZooKeeperReply { Path: not null } });
        cluster.Do("c1", async session => isDone = await session.Lock("/lock", isMarked: isMarked) is not null)
            .RunFor(30.Milliseconds())
            .Crash("s2");
        cluster.Run.Network.Hold(null);
        cluster.Run.RunUntil(() => isDone, 3.Seconds());
        return cluster.Run.Now - began;
    }

    /// <summary>One client holds a lock and others wait. Each releases it after 20 ms.</summary>
    /// <param name="waiting">The number of waiting clients.</param>
    /// <param name="rules">With <see cref="ZooKeeperRules.WatchOnlyPredecessor"/> everybody watches
    /// the one before; without, all watch the lock.</param>
    /// <returns>The number of notifications until every client has had the lock.</returns>
    public static int Notifications(int waiting, ZooKeeperRules? rules = null)
    {
        var cluster = new ZooKeeperCluster(3, waiting + 1, 1, rules, trace: TraceLimit.Off).Create("/lock");
        var held = cluster.Ask("c1", session => session.Lock("/lock", rules));
        var done = 0;
        foreach (var client in cluster.Clients.Skip(1))
        {
            cluster.Do(client, async session =>
            {
                var mine = await session.Lock("/lock", rules);
                await session.Pause(20.Milliseconds());
                await session.Leave(mine!);
                done++;
            });
        }

        cluster.RunFor(200.Milliseconds())
            .Do("c1", session => session.Leave(held!)).Run
            .RunUntil(() => done == waiting, 30.Seconds());
        return cluster.Up.Sum(server => server.Notifications);
    }

    /// <summary>
    /// Clients repeatedly add 1 to a number. Returns the sum, its version, and the number of tries.
    /// </summary>
    /// <param name="clients">The number of clients.</param>
    /// <param name="additions">The number of additions per client.</param>
    /// <param name="isVersioned">
    /// If false, a client does not check whether another one wrote in between.
    /// </param>
    /// <param name="seed">Decides the run.</param>
    public static (long Sum, int Version, int Tries) Counter(
        int clients = 10, int additions = 10, bool isVersioned = true, ulong seed = 1)
    {
        var (tries, left) = (0, clients);
        var cluster = new ZooKeeperCluster(3, clients, seed, trace: TraceLimit.Off).Create("/n", "0");
        foreach (var client in cluster.Clients)
        {
            cluster.Do(client, async session =>
            {
                for (var time = 0; time < additions; time++)
                {
                    var (_, needed) = await session.Add("/n", isVersioned: isVersioned);
                    tries += needed;
                }

                left--;
            });
        }

        cluster.Run.RunUntil(() => left == 0, 60.Seconds());
        var node = cluster.RunFor(100.Milliseconds()).Server("s1").Tree["/n"]!;
        return (long.Parse(node.Data, System.Globalization.CultureInfo.InvariantCulture), node.Version, tries);
    }
}
