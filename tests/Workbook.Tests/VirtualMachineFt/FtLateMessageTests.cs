using Workbook.Sim;
using Workbook.VirtualMachineFt;

namespace Workbook.Tests.VirtualMachineFt;

/// <summary>Messages of a pair that is over, and waits that last long.</summary>
public sealed class FtLateMessageTests
{
    [Fact]
    public void A_new_backup_ignores_the_log_of_an_earlier_pair()
    {
        var pair = new FtCluster();
        pair.Request("c1");
        var old = pair.Run.Trace.Records.Select(record => record.Message).OfType<LogEntries>().First();
        pair.Crash("s2").AddBackup();

        pair.Run.Call("s1", "s2", old, 10.Milliseconds());

        Assert.Equal(0, pair["s2"].EntriesToReplay);
        Assert.Empty(pair["s2"].Recordings[^1].Entries);
    }

    /// <summary>This backup is so slow that it still replays when it has won the flag.</summary>
    [Fact]
    public void A_backup_that_has_won_acknowledges_nothing_more()
    {
        var pair = new FtCluster(options: new FtOptions { BackupSpeed = 0.000_001 });
        pair.Request("c1");
        pair.Partition("s1").RunFor(1.2.Seconds()).Heal().CutOneWay("s1", SharedDisk.Id);

        pair.Ask("c2", "ask").RunFor(50.Milliseconds());

        Assert.Equal((FtRole.Backup, 1), (pair["s2"].Role, pair["s1"].HeldOutputs));
    }

    [Fact]
    public void The_primary_never_waits_much_longer_than_the_silence_before_it_resends()
    {
        var pair = new FtCluster().Crash(SharedDisk.Id);
        pair.CutOneWay("s1", "s2");

        pair.Ask("c1", "ask").RunFor(60.Seconds());

        var last = pair.Run.Trace.Records.Last(record => record.Message is LogEntries { First: 1 });
        Assert.InRange(last.Time.SinceStart, 58.Seconds(), 60.Seconds());
    }

    [Theory, InlineData(3), InlineData(30), InlineData(300)]
    public void A_slow_network_only_delays_the_answers(int milliseconds)
    {
        var pair = new FtCluster(
            Programs.Ledger, network: new() { Delay = Delay.Constant(milliseconds.Milliseconds()) });

        Assert.Equal((11, 12), (pair.Request("c1"), pair.Crash("s1").Request("c2")));
    }
}
