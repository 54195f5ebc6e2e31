using Workbook.ChainReplication;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Cops;
using Workbook.KeyValue;
using Workbook.MapReduce.Cluster;
using Workbook.Memcache;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.VirtualMachineFt;

namespace Workbook.Tests.Systems;

/// <summary>A wait outlasts whatever makes a right run slow, and still ends.</summary>
public sealed class WaitLimitTests
{
    [Fact]
    public void A_wait_outlasts_a_planned_restart_and_a_planned_step()
    {
        var store = new KeyValueCluster(servers: 3).Put("x", "1");

        Assert.Equal("1", store.Crash("s1").Crash("s2").RestartAfter("s1", 20.Seconds()).Get("x"));
        store.Isolate("c1").Run.At(1.Minutes(), () => store.Heal());
        Assert.Equal("1", store.Get("x"));
    }

    [Fact]
    public void A_wait_outlasts_slow_links()
    {
        var cops = new CopsCluster(datacenters: 2).Slow("A1", "B1", 4.Seconds()).Slow("A2", "B2", 4.Seconds());
        var site = new MemcacheCluster().Slow("c1", "west", 20.Seconds());

        Assert.Null(cops.Play(_ => cops.Put("x", "1").Quiesce()).Message);
        Assert.Equal("cat", site.Write("k", "cat").Read("k"));
    }

    [Fact]
    public void A_wait_outlasts_the_systems_own_timeouts()
    {
        var timing = new RaftOptions { ElectionTimeoutMin = 15.Seconds(), ElectionTimeoutMax = 30.Seconds() };
        var store = new KeyValueCluster(servers: 3, options: new() { Raft = timing });
        var chain = new ChainCluster(options: new() { FailureTimeout = 15.Seconds() });
        var pair = new FtCluster(options: new() { FailureTimeout = 30.Seconds() });
        var costs = new TaskCosts(Map: 15.Minutes(), Reduce: 1.Seconds(), Write: 1.Seconds());

        Assert.Null(store.Play(_ => store.Put("x", "1").Crash(store.Leader!).Quiesce()).Message);
        Assert.Equal("1", chain.Crash("s2").Put("x", "1").Get("x"));
        Assert.Equal(11, pair.Crash("s1").Request("c1"));
        Assert.Equal("done", new MapReduceCluster(options: new() { Costs = costs }).RunUntilDone().Status);
    }

    [Fact]
    public void A_wait_goes_on_while_a_long_script_gets_answers()
    {
        var store = new KeyValueCluster(servers: 3).DoAndWait("c1", async client =>
        {
            for (var number = 1; number <= 30; number++)
            {
                await client.Put("x", $"{number}");
                await client.Sleep(1.Seconds());
            }
        });

        Assert.Equal("30", store.Get("x"));
    }

    [Fact]
    public void A_wait_outlasts_a_scripts_own_sleep()
    {
        var cops = new CopsCluster().DoAndWait("c1", async client =>
        {
            await client.Sleep(1.Minutes());
            await client.Put("x", "1");
        });

        Assert.Equal("1", cops.Get("x"));
    }

    [Fact]
    public void Another_clients_answers_and_a_dead_link_extend_no_wait()
    {
        var store = new KeyValueCluster(servers: 3).Slow("s1", "c3", 1.Hours()).Crash("s1").Isolate("c1");
        store.Do("c2", async client =>
        {
            while (true) await Task.WhenAll(client.Put("x", "1"), client.Sleep(2.Seconds()));
        });

        Assert.Throws<BlockedException>(() => store.Get("x"));

        Assert.Equal(10.Seconds(), store.Run.Now.SinceStart);
    }

    [Fact]
    public void A_wait_for_an_endless_script_ends_and_blames_no_fault()
    {
        var cops = new CopsCluster(datacenters: 1, seed: Schedule.FromSeed(1) with { Trace = TraceLimit.Off });

        var blocked = Assert.Throws<BlockedException>(() => cops.DoAndWait("c1", async client =>
        {
            while (true) await client.Get("x");
        }));

        Assert.Matches("use RunFor.* No fault holds", blocked.Message);
    }

    [Fact]
    public void Quiesce_needs_a_leader_in_generic_code_too()
    {
        var raft = new RaftCluster(servers: 3);

        ((ICluster)raft).RunToCompletion(_ => { });

        Assert.NotNull(raft.Leader);
    }

    [Fact]
    public void Quiesce_says_why_a_system_can_never_answer_again()
    {
        var chain = new ChainCluster().Put("x", "1").Crash("s1").Crash("s2").Crash("s3");

        var played = chain.Play(_ => chain.RunFor(1.Seconds()).Quiesce());

        Assert.EndsWith(chain.UnrecoverableReason!, played.Message, StringComparison.Ordinal);
    }
}
