using Workbook.Check;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Clusters;

/// <summary>A fault that repeats strikes on time, and keeps no wait from ending.</summary>
public sealed class RepeatedFaultTests
{
    [Fact]
    public void A_fault_repeats_until_Quiesce_ends_it()
    {
        var raft = new RaftCluster(trace: TraceLimit.Off);
        raft.Every(5.Seconds(), () => raft.Crash(raft.Leader, downFor: 2.Seconds()));

        raft.RunFor(11.Seconds()).Quiesce().RunFor(20.Seconds());

        var outages = FaultPeriod.ListAll(raft.Run).Select(fault => (fault.From.TotalSeconds, fault.To.TotalSeconds));
        Assert.Equal([(5, 7), (10, 12)], outages);
    }

    [Fact]
    public void A_crash_of_the_leader_does_nothing_while_nobody_leads()
    {
        var raft = new RaftCluster();

        raft.Crash(raft.Leader, downFor: 1.Seconds());

        Assert.Equal(5, raft.Up.Count());
    }

    [Fact]
    public void A_machine_that_was_crashed_for_good_stays_down()
    {
        var raft = new RaftCluster().Crash("s1").Crash("s1", downFor: 1.Seconds());

        raft.Crash("s2", downFor: 1.Seconds()).Crash("s2").RunFor(2.Seconds());

        Assert.Equal(3, raft.Up.Count());
    }

    [Fact]
    public void A_hopeless_wait_ends_although_restarts_are_planned_again_and_again()
    {
        var raft = new RaftCluster(servers: 1, trace: TraceLimit.Off);
        raft.Every(5.Seconds(), () => raft.Crash("s1").RestartAfter("s1", 2.Seconds()));

        Assert.Throws<BlockedException>(() => raft.RunUntil(() => false));
        Assert.InRange(raft.Run.Now.SinceStart, 10.Seconds(), 30.Seconds());
    }

    [Fact]
    public void A_request_outlasts_a_long_outage_whether_it_repeats_or_not()
    {
        var store = new KeyValueCluster(servers: 1);

        store.Crash("s1", downFor: 30.Seconds()).Put("x", "1");
        store.Every(60.Seconds(), () => store.Crash("s1", downFor: 30.Seconds())).RunFor(61.Seconds()).Put("x", "2");

        Assert.InRange(store.Run.Now.SinceStart, 120.Seconds(), 122.Seconds());
    }

    [Fact]
    public void An_interval_of_no_length_is_refused() =>
        Assert.Throws<ArgumentException>(() => new RaftCluster().Every(TimeSpan.Zero, () => { }));
}
