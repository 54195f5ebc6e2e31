using Workbook.Frangipani;
using Workbook.Sim;

namespace Workbook.Tests.Frangipani;

/// <summary>Messages that outlive a lease, or a life of the lock server.</summary>
public sealed class FrangipaniLateMessageTests
{
    private const int Photos = FrangipaniCluster.Photos;

    [Fact]
    public void A_late_report_does_not_give_locks_to_a_workstation_that_was_recovered()
    {
        var fs = Started(2).Create("photos/f", "ws1").Sync("ws1");
        fs.Run.Network.Hold(held => held is { From.Name: "ws1", Message: LocksHeld });
        Reboot(fs).Crash("ws1");
        fs.Run.When(record => record is { Kind: TraceKind.Delivered, Message: Recovered }, fs.Run.Network.ReleaseAll);

        Assert.Equal("f", fs.List("photos", "ws2"));
    }

    [Fact]
    public void A_late_question_of_an_earlier_lock_server_does_not_make_its_grants_count_again()
    {
        var fs = Reboot(Started(1));
        var earlier = fs.Run.Trace.Records.Select(record => record.Message).OfType<ReportLocks>().First();
        fs.Run.Network.Hold(held => held.Message is Granted);
        Reboot(fs.Do("ws1", machine => machine.List(Photos)).RunFor(10.Milliseconds()));

        fs.Run.Call("locks", "ws1", earlier);
        fs.Run.Network.Release(Assert.Single(fs.Run.Network.Held));

        Assert.Null(fs.RunFor(10.Milliseconds()).Run.Process<Workstation>("ws1").PeekBlock(Photos).Lock);
    }

    [Fact]
    public void A_reboot_of_the_lock_server_does_not_revive_a_lease_whose_log_is_being_replayed()
    {
        var fs = Started(2).Partition("ws1");
        fs.Run.Network.Hold(held => held.Message is ReadLog);
        fs.Run.RunUntil(() => fs.Run.Network.Held.Count > 0, 60.Seconds());

        Assert.Equal(new Renewed(false), Reboot(fs).Heal().Run.Call("ws1", "locks", new Renew(1)));
    }

    [Fact]
    public void A_late_request_to_read_does_not_weaken_a_write_lock()
    {
        var fs = Started(2).Create("photos/f", "ws1");

        fs.Run.Call("ws1", "locks", new Acquire(Photos, LockMode.Read, 1));

        Assert.Equal("f", fs.List("photos", "ws2"));
    }

    [Fact]
    public void A_lock_server_that_has_rebooted_grants_nothing_before_every_report_has_come()
    {
        var fs = Started(2).Create("photos/f", "ws1");
        fs.Run.Network.Hold(held => held is { From.Name: "ws1", Message: LocksHeld });

        Assert.Null(Reboot(fs).Run.Call("ws2", "locks", new Acquire(Photos, LockMode.Read, 2)));
    }

    [Fact]
    public void A_workstation_with_a_slow_clock_gives_up_when_its_renewal_is_refused()
    {
        var fs = Started(1);
        fs.Run["ws1"].Clock.SetDrift(-0.75);

        // Its first renewal leaves after about 37 s, when it believes that 20 s are left.
        fs.RunFor(35.Seconds());
        Assert.False(fs.Run.Process<Workstation>("ws1").IsLost);
        fs.RunFor(10.Seconds());

        Assert.True(fs.Run.Process<Workstation>("ws1").IsLost);
    }

    [Theory, InlineData(3), InlineData(30), InlineData(300)]
    public void A_slow_network_only_delays_the_answers(int milliseconds)
    {
        var fs = new FrangipaniCluster(2, network: new() { Delay = Delay.Constant(milliseconds.Milliseconds()) });

        fs.Create("photos/f", "ws1").Write("photos/f", "new", "ws1").Sync("ws1").Crash("ws1");

        Assert.Equal("new", fs.Read("photos/f", "ws2"));
    }

    /// <summary>All messages take the same time, so ws1 gets lease 1.</summary>
    private static FrangipaniCluster Started(int workstations) =>
        new FrangipaniCluster(workstations, network: new() { Delay = Delay.Constant(1.Milliseconds()) })
            .RunFor(1.Seconds());

    private static FrangipaniCluster Reboot(FrangipaniCluster fs) =>
        fs.Crash("locks").Restart("locks").RunFor(10.Milliseconds());
}
