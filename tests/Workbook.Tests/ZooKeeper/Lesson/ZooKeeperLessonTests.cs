using Workbook.Check;
using Workbook.Sim;
using Workbook.ZooKeeper;

namespace Workbook.Tests.ZooKeeper;

public sealed class ZooKeeperLessonTests
{
    [Fact]
    public void Only_a_sync_makes_a_read_linearizable()
    {
        Assert.Equal(Verdict.No, ZooKeeperExamples.PlayStaleRead().History.IsLinearizable().Verdict);
        Assert.Equal(Verdict.Yes, ZooKeeperExamples.PlayStaleRead(sync: true).History.IsLinearizable().Verdict);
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
}
