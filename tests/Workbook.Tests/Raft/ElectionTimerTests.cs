using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Raft;

public sealed class ElectionTimerTests
{
    [Fact]
    public void No_server_waits_beyond_its_deadline() => Assert.All(Enumerable.Range(0, 50), seed =>
    {
        var cluster = new RaftCluster(servers: 5, seed: (ulong)seed).RunFor(1.Seconds());
        cluster.Crash(cluster.Leader!.Self);
        for (var step = 0; step < 400; step++)
        {
            var timers = cluster.RunFor(1.Milliseconds()).Up.Select(server => server.ElectionTimer);
            Assert.DoesNotContain(timers, timer => timer.Since + timer.Length < cluster.Run.Now);
        }
    });
}
