using Workbook.Gfs;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.ZooKeeper;

namespace Workbook.Tests.Systems;

/// <summary>
/// The lectures teach these limits of correct systems. If a protocol loses one, its page must
/// change.
/// </summary>
public sealed class LectureSurprisesTests
{
    [Fact]
    public void A_GFS_reader_goes_back_in_time_during_a_write_that_succeeds()
    {
        var gfs = new GfsCluster(chunkservers: 3).Write("/x", 0, "old");
        var behind = gfs.CopiesOf("/x").First(copy => copy.Role == "secondary").Server;
        Message? reply = null;
        gfs.Run.Network.Hold(held => held.Message is Apply && held.To == behind);
        gfs.Do("c2", async writer => reply = await writer.Write("/x", 0, [.. "new"u8])).RunFor(20.Milliseconds());

        Assert.Equal(("new", "old"), (ReadAt(gfs.PrimaryOf("/x")), ReadAt(behind)));

        gfs.Run.Network.ReleaseAll();
        gfs.RunFor(20.Milliseconds());
        Assert.IsType<Written>(reply);

        string ReadAt(NodeId? server) =>
            gfs.Invoke<GfsClient>("c1", reader => reader.Nearest = server).Read("/x", 0, 3);
    }

    [Fact]
    public void The_GFS_master_outwaits_a_lease_whose_grant_arrived_late()
    {
        var gfs = new GfsCluster(chunkservers: 3, options: new() { Lease = 2.Seconds() });
        gfs.Run.Network.Hold(held => held.Message is GrantLease);
        gfs.Do("c1", client => client.Append("/log", "a")).RunFor(0.9.Seconds());
        gfs.Run.Network.ReleaseAll();
        var primary = gfs.RunFor(20.Milliseconds()).PrimaryOf("/log")!.Value;

        var master = gfs.Run.Process<GfsMaster>(GfsCluster.Master);
        var chunk = master.ChunksOf("/log")[0];
        var ends = gfs.Run.Process<GfsChunkserver>(primary).LeaseEndOf(chunk);
        Assert.InRange(ends.SinceStart, 2.9.Seconds(), master.LatestLeaseEndOf(chunk).SinceStart);
    }

    [Fact]
    public void A_Raft_leader_that_only_sends_commits_nothing_and_is_not_replaced()
    {
        var group = new RaftCluster(servers: 5, seed: 7, RaftRules.Paper).RunUntilLeader().RunFor(1.Seconds());
        var leader = group.Leader!;
        foreach (var server in group.Servers.Where(server => server != leader.Self))
            group.CutOneWay(server, leader.Self);

        group.Start("x=1").RunFor(5.Seconds());

        Assert.Same(leader, group.Leader);
        Assert.All(group.Up, server => Assert.Equal((2, 1), (server.Log.LastIndex, server.CommitIndex)));
    }

    [Fact]
    public void Of_two_ZooKeeper_clients_that_write_and_then_look_at_least_one_finds_the_other() =>
        Assert.Equal(["c1", "c1 c2", "c2"], Enumerable.Range(1, 60).Select(Finders).Distinct().Order());

    [Fact]
    public void Our_ZooKeeper_answers_reads_during_an_election()
    {
        var group = new ZooKeeperCluster(servers: 3, clients: 2, seed: 7).Create("/x", "1").RunFor(50.Milliseconds());

        group.Crash("s1").Crash("s3").RunFor(400.Milliseconds());

        Assert.Equal("1", group.GetData("/x"));
    }

    private static string Finders(int seed)
    {
        var (group, finders) = (new ZooKeeperCluster(3, 2, (ulong)seed), new List<string>());
        foreach (var (name, mine, other) in new[] { ("c1", "/a", "/b"), ("c2", "/b", "/a") })
        {
            group.Do(name, async client =>
            {
                await client.Sleep(client.ScriptRandom.Next(10.Milliseconds(), 20.Milliseconds()));
                await client.Create(mine);
                if ((await client.Exists(other)).IsOk) finders.Add(name);
            });
        }

        group.RunFor(100.Milliseconds());
        return string.Join(' ', finders.Order(StringComparer.Ordinal));
    }
}
