using Workbook.Sim;
using static Workbook.ZooKeeper.ZooKeeperStories;

namespace Workbook.ZooKeeper;

/// <summary>The notebook's example run, which goes the same way every time.</summary>
public static class ZooKeeperExamples
{
    /// <summary>
    /// c1 joins the queue for a lock, but its server crashes and the reply is lost. c1 tries again.
    /// With a marker in the znode's name, c1 finds its existing place. Without one, it waits behind
    /// itself until its session ends.
    /// </summary>
    /// <param name="isMarked">Whether the znode's name has a random marker.</param>
    /// <returns>The time that c1 waited. The story stops waiting after 3 s.</returns>
    public static TimeSpan MeasureLostCreate(bool isMarked = true)
    {
        var cluster = CreateCluster(schedule: 1, rules: null).Create("/lock").RunFor(50.Milliseconds());
        var start = cluster.Run.Now;
        var isDone = false;
        cluster.Run.Network.Hold(held => held.Message is Packet { Content: ZooKeeperReply { Path: not null } });
        cluster.Do("c1", async session =>
        {
            var lockPath = await session.Lock("/lock", isMarked: isMarked);
            isDone = lockPath is not null;
        });
        cluster.RunFor(30.Milliseconds()).Crash("s2");

        cluster.Run.Network.Hold(null);
        cluster.Run.RunUntil(() => isDone, 3.Seconds());
        return cluster.Run.Now - start;
    }
}
