using Workbook.Sim;
using Workbook.VirtualMachineFt;

namespace Workbook.Tests.VirtualMachineFt;

/// <summary>The mistakes that readers make first.</summary>
public sealed class FtCarelessTests
{
    [Fact]
    public void A_client_that_reboots_makes_new_requests()
    {
        var pair = new FtCluster();
        Assert.Equal((11, 12), (pair.Request("c1"), pair.Request("c1")));
        Assert.Equal(13, pair.Crash("c1").Restart("c1").Request("c1"));
    }

    [Fact]
    public void The_shared_disk_keeps_what_was_written_when_it_reboots()
    {
        var pair = new FtCluster(Programs.Ledger);
        Assert.Equal(11, pair.Request("c1"));
        Assert.Equal(12, pair.Crash(SharedDisk.Id).Restart(SharedDisk.Id).Request("c1"));
        Assert.Equal(
            13, pair.Crash("s1").RunFor(2.Seconds()).Crash(SharedDisk.Id).Restart(SharedDisk.Id).Request("c2"));
        Assert.Equal("s2", pair.Run.Process<SharedDisk>(SharedDisk.Id).WinnerByPair[1]);
    }

    [Fact]
    public void A_new_server_repeats_the_last_answer()
    {
        var pair = new FtCluster();
        pair.Ask("c1", "ask").RunFor(50.Milliseconds()).Crash("s1").Ask("c1", "ask the same again").RunFor(5.Seconds());
        Assert.Equal(["11", "11"], pair.Run.Requests.Select(request => request.Answer));
    }

    [Fact]
    public void Settings_that_cannot_work_are_refused_at_once()
    {
        FtOptions[] useless =
        [
            new() { Tick = default }, new() { LogBuffer = 0 }, new() { BackupSpeed = 0 },
            new() { FailureTimeout = 1.Milliseconds() },
        ];
        foreach (var options in useless) Assert.Throws<ArgumentException>(() => new FtCluster(options: options));

        Assert.Throws<ArgumentException>(() => new FtCluster().Request("c1", 1, 2, 3, 4, 5, 6, 7));
    }
}
