using Workbook.Check;
using Workbook.Sim;
using Workbook.ZooKeeper;

namespace Workbook.Tests.ZooKeeper;

public sealed class ZooKeeperLessonTests
{
    [Theory]
    [InlineData(false, Verdict.No)]
    [InlineData(true, Verdict.Yes)]
    public void Only_a_sync_makes_a_read_linearizable(bool sync, Verdict verdict)
    {
        var zk = new ZooKeeperCluster().Create("/x", "1").RunFor(50.Milliseconds());
        zk.SlowOneWay("s1", "s3", 30.Milliseconds()).SetData("/x", "2");

        zk.GetData("/x", "c2", sync);

        Assert.Equal(verdict, zk.History.IsLinearizable().Verdict);
    }

    [Fact]
    public void A_replaced_coordinator_overwrites_a_file_without_fencing()
    {
        var run = CutOffCoordinator(2.Seconds(), isFenced: false);

        Assert.Contains("accepts c1's write", run.Message, StringComparison.Ordinal);
        Assert.Contains("s1 no longer hears from c1, and ends its session.", ListCaptions(run));
    }

    [Fact]
    public void Fencing_refuses_a_replaced_coordinator()
    {
        var run = CutOffCoordinator(2.Seconds(), isFenced: true);

        Assert.Null(run.Message);
        Assert.Contains("refuses a write of c1", string.Join(' ', ListCaptions(run)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_coordinator_keeps_its_session_through_a_short_outage()
    {
        var run = CutOffCoordinator(0.5.Seconds(), isFenced: false);

        Assert.Null(run.Message);
        Assert.DoesNotContain("c2 hears that it has created /mr/c.", ListCaptions(run));
    }

    [Theory]
    [InlineData(true, "3")]
    [InlineData(false, "1")]
    public void Only_versions_keep_every_addition(bool isVersioned, string sum)
    {
        var zk = new ZooKeeperCluster(3, 3, 1).Create("/n", "0").RunFor(50.Milliseconds());
        foreach (var name in zk.Clients) zk.Do(name, client => client.Add("/n", isVersioned: isVersioned));
        Assert.Equal(sum, zk.RunFor(1.Seconds()).GetData("/n"));
    }

    [Fact]
    public void A_place_in_the_line_whose_answer_was_lost_is_found_again_by_its_mark()
    {
        Assert.True(ZooKeeperExamples.MeasureLostCreate() < 1.Seconds());
        Assert.True(ZooKeeperExamples.MeasureLostCreate(isMarked: false) >= 3.Seconds());
    }

    [Fact]
    public void The_fence_outlasts_a_crash_of_the_file_server()
    {
        var zk = new ZooKeeperCluster().AddFileServer();
        Assert.True(Write(epoch: 8));
        zk.Crash(FileServer.Machine).Restart(FileServer.Machine);
        Assert.False(Write(epoch: 5));

        bool Write(long epoch)
        {
            FileReply? reply = null;
            zk.DoAndWait("c1", async client =>
                reply = await client.CallOutside(FileServer.Machine, new WriteFile("tasks", epoch)));
            return reply!.IsOk;
        }
    }

    [Fact]
    public void A_rendezvous_at_a_path_without_a_slash_is_refused() => Assert.Throws<ArgumentException>(
        () => new ZooKeeperCluster().DoAndWait("c1", client => client.Rendezvous("address")));

    private static ScenarioRun CutOffCoordinator(TimeSpan outage, bool isFenced)
    {
        var rules = ZooKeeperRules.All with { FenceOutsideStore = isFenced };
        return new ZooKeeperCluster(clients: 2, rules: rules).AddFileServer().Play(zk =>
        {
            zk.Create("/mr");
            zk.Do("c1", Coordinate).RunFor(50.Milliseconds());
            zk.Do("c2", Coordinate).RunFor(50.Milliseconds());
            zk.DrawElectionFromNow();
            zk.Cut("c1", zk.Servers).RunFor(outage);
            zk.Heal().RunFor(1.Seconds());
        });
    }

    private static async Task Coordinate(ZooKeeperClient client)
    {
        var epoch = await client.WinElection("/mr/c");
        while (true)
        {
            await client.CallOutside<FileReply>(FileServer.Machine, new WriteFile("tasks", epoch));
            await client.Sleep(1.5.Seconds());
        }
    }

    private static List<string?> ListCaptions(ScenarioRun run) =>
        [.. run.Run.Trace.Records.Select(run.Run.View.Explains)];
}
