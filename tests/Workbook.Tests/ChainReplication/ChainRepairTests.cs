using Workbook.ChainReplication;
using Workbook.Sim;

namespace Workbook.Tests.ChainReplication;

/// <summary>
/// Faults that hit a chain while it is being repaired, or leave nothing to repair.
/// </summary>
public sealed class ChainRepairTests
{
    private static readonly NetworkOptions Even = new() { Delay = Delay.Constant(1.Milliseconds()) };

    [Theory, InlineData(false), InlineData(true)]
    public void An_old_tail_does_not_return_after_the_new_one_has_acknowledged(bool masterCrashes)
    {
        var chain = new ChainCluster(4, 1, network: Even).Put("x", "old");
        var network = chain.Run.Network;

        var played = chain.Play(_ =>
        {
            chain.CutOneWay("s3", "s4");
            chain.CutOneWay("s2", "master");
            chain.CutOneWay("s4", "master");
            network.Hold(held => held.Message is LastReceived);
            chain.Put("x", "new");
            if (masterCrashes) chain.Crash("master").Restart("master");
            chain.Heal().RunFor(1.Seconds());
            Assert.Equal("new", chain.Get("x"));
        });

        Assert.Null(played.Message);
    }

    [Fact]
    public void A_rebooted_server_does_not_rejoin_with_a_late_copy()
    {
        var chain = new ChainCluster(2, 1, network: Even).Put("x", "old");
        var network = chain.Run.Network;
        network.Hold(held => held.Message is Copy && network.Held.Count == 0);
        chain.Add("s3").RunFor(1.Seconds()).Put("x", "new").Crash("s3").Restart("s3");

        network.ReleaseAll();

        Assert.False(chain.Run.RunUntil(
            () => chain["s3"] is { IsMember: true } tail && tail.Objects["x"] == "old", 1.Seconds()));
        Assert.Equal(["s1", "s2", "s3"], chain.Configuration.Servers);
    }

    [Fact]
    public void A_dead_chain_stays_dead_while_the_master_asks_its_crashed_tail_for_a_copy()
    {
        var chain = new ChainCluster(1, 1, network: Even).Put("x", "1").Crash("s1").Add("s2");

        chain.Run.Always("the chain is called dead", () => chain.UnrecoverableReason is not null).RunFor(1.Seconds());

        Assert.Contains(chain.Run.Trace.Records, record => record.Message is Extend);
    }

    [Fact]
    public void A_chain_lives_on_in_a_copy_that_was_under_way()
    {
        var chain = new ChainCluster(1, 1, network: Even).Put("x", "1").Add("s2");
        chain.Run.RunUntil(() => chain["s1"].Configuration!.Has("s2"), 1.Seconds());

        chain.Crash("s1").Run.Always("the chain is not called dead", () => chain.UnrecoverableReason is null);

        Assert.Equal("1", chain.Get("x"));
    }

    [Fact]
    public void A_slow_network_needs_only_longer_timeouts()
    {
        var options = new ChainOptions { Lease = 3.Seconds(), FailureTimeout = 5.Seconds(), RetryAfter = 5.Seconds() };
        var slow = new NetworkOptions { Delay = Delay.Constant(300.Milliseconds()) };

        Assert.Equal("1", new ChainCluster(options: options, network: slow).Put("x", "1").Get("x"));
    }

    [Fact]
    public void Late_news_of_an_earlier_successor_does_not_stop_the_resending()
    {
        var chain = new ChainCluster(4, 1, network: Even).CutOneWay("s3", "s4").CutOneWay("s1", "s4");
        var repeat = RecordFirst<NewSuccessor>(chain.Run, to: "s1");
        chain.Do("c1", client => client.Put("x", "1")).RunFor(10.Milliseconds());
        chain.Crash("s2").RunFor(300.Milliseconds()).Crash("s3").RunFor(300.Milliseconds());

        repeat();

        Assert.Equal(1, chain.Heal().RunFor(1.Seconds())["s4"].LastSequence);
    }

    [Fact]
    public void A_late_order_from_an_earlier_failover_does_not_wake_a_stopped_backup()
    {
        var group = new PrimaryBackupCluster(3, 1, network: Even);
        var network = group.Run.Network;
        var repeat = RecordFirst<Stop>(group.Run, to: "s3");
        group.Crash("s1").RunFor(300.Milliseconds()).CutOneWay("s2", "master");
        network.Hold(held => held.Message is LastReceived);
        Assert.True(group.Run.RunUntil(() => network.Held.Count > 0, 1.Seconds()));

        repeat();
        group.Do("c1", client => client.Put("x", "1")).RunFor(10.Milliseconds());

        Assert.Equal((1, 0), (group["s2"].LastSequence, group["s3"].LastSequence));
    }

    /// <summary>Returns an action that delivers the first such message again.</summary>
    private static Action RecordFirst<TMessage>(Simulation run, NodeId to)
    {
        Delivery? first = null;
        run.Network.Arriving += delivery =>
        {
            if (delivery.Message is TMessage && delivery.To.Id == to) first ??= delivery;
        };
        return () => run.Plan(run.Now, first!.Duplicate());
    }
}
