using Workbook.Sim;

namespace Workbook.ZooKeeper;

// What recipes cost (§2.4): time, notifications, tries.
public static partial class ZooKeeperStories
{
    /// <summary>
    /// c1 joins the queue for a lock, but its server crashes and the reply is lost. c1 tries again.
    /// With a marker in the znode's name, c1 finds its existing place. Without one, it waits behind
    /// itself until its session ends.
    /// </summary>
    /// <param name="isMarked">Whether its place bears a random number.</param>
    /// <returns>How long c1 waited, and for how long it went on waiting at most: 3 s.</returns>
    public static TimeSpan LostCreate(bool isMarked = true)
    {
        var zk = Begin(1, null).Create("/lock").RunFor(50.Milliseconds());
        var (began, isDone) = (zk.Run.Now, false);
        zk.Run.Network.Hold(held => held.Message is Packet { Content: ZooKeeperReply { Path: not null } });
        zk.Do("c1", async one => isDone = await one.Lock("/lock", isMarked: isMarked) is not null)
            .RunFor(30.Milliseconds())
            .Crash("s2");
        zk.Run.Network.Hold(null);
        zk.Run.RunUntil(() => isDone, 3.Seconds());
        return zk.Run.Now - began;
    }

    /// <summary>One client holds a lock and others wait. Each releases it after 20 ms.</summary>
    /// <param name="waiting">How many wait.</param>
    /// <param name="rules">With <see cref="ZooKeeperRules.WatchOnlyPredecessor"/> everybody watches
    /// the one before; without, all watch the lock.</param>
    /// <returns>How many notifications woke them until all had it.</returns>
    public static int Notifications(int waiting, ZooKeeperRules? rules = null)
    {
        var zk = new ZooKeeperCluster(3, waiting + 1, 1, rules, trace: TraceLimit.Off).Create("/lock");
        var held = zk.Ask("c1", one => one.Lock("/lock", rules));
        var done = 0;
        foreach (var client in zk.Clients.Skip(1))
        {
            zk.Do(client, async one =>
            {
                var mine = await one.Lock("/lock", rules);
                await one.Pause(20.Milliseconds());
                await one.Leave(mine!);
                done++;
            });
        }

        zk.RunFor(200.Milliseconds())
            .Do("c1", one => one.Leave(held!)).Run
            .RunUntil(() => done == waiting, 30.Seconds());
        return zk.Up.Sum(server => server.Notifications);
    }

    /// <summary>
    /// Clients repeatedly add 1 to a number. Returns the sum, its version, and the number of tries.
    /// </summary>
    /// <param name="clients">How many.</param>
    /// <param name="additions">How often each.</param>
    /// <param name="isVersioned">Off: nobody looks whether somebody else came in between.</param>
    /// <param name="seed">Decides the run.</param>
    public static (long Sum, int Version, int Tries) Counter(
        int clients = 10, int additions = 10, bool isVersioned = true, ulong seed = 1)
    {
        var (tries, left) = (0, clients);
        var zk = new ZooKeeperCluster(3, clients, seed, trace: TraceLimit.Off).Create("/n", "0");
        foreach (var client in zk.Clients)
        {
            zk.Do(client, async one =>
            {
                for (var time = 0; time < additions; time++)
                {
                    var (_, needed) = await one.Add("/n", isVersioned: isVersioned);
                    tries += needed;
                }

                left--;
            });
        }

        zk.Run.RunUntil(() => left == 0, 60.Seconds());
        var node = zk.RunFor(100.Milliseconds()).Server("s1").Tree["/n"]!;
        return (long.Parse(node.Data, System.Globalization.CultureInfo.InvariantCulture), node.Version, tries);
    }
}
