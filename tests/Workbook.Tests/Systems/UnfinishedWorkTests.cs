using Workbook.Bitcoin;
using Workbook.Check;
using Workbook.Ethereum;
using Workbook.Farm;
using Workbook.Frangipani;
using Workbook.KeyValue;
using Workbook.MapReduce.Cluster;
using Workbook.Raft;
using Workbook.ShardedKeyValue;
using Workbook.Sim;
using Workbook.Transactions;
using Workbook.ZooKeeper;

namespace Workbook.Tests.Systems;

/// <summary>Work that is cut off, refused or aborted never looks finished.</summary>
public sealed class UnfinishedWorkTests
{
    [Fact]
    public void The_verdict_the_picture_and_the_state_name_a_client_that_still_waits()
    {
        var bank = new TransactionCluster();

        var played = bank.Play(_ => bank.Crash("tc").Start("c1", TransactionStories.Transfer).RunFor(0.1.Seconds()));

        string[] results = [$"{played}", played.SpaceTime().Note, bank.ToMimeBundle().Plain];
        Assert.All(results, result => Assert.Contains("c1 has not finished", result, StringComparison.Ordinal));
    }

    [Fact]
    public void A_finished_run_has_no_note()
    {
        var bank = new TransactionCluster();

        var played = bank.Play(_ => bank.Start("c1", TransactionStories.Transfer).RunUntilDone());

        Assert.Equal(("nothing went wrong", ""), ($"{played}", played.SpaceTime().Note));
    }

    [Fact]
    public void A_transaction_whose_every_attempt_aborts_is_reported()
    {
        var bank = new TransactionCluster().Crash("B");

        var played = bank.Play(_ => bank.Start("c1", TransactionStories.Transfer).RunFor(1.Minutes()));

        Assert.Contains("c1 has given up", $"{played}", StringComparison.Ordinal);
        Assert.Throws<BlockedException>(() => bank.RunUntilDone());
    }

    [Theory]
    [InlineData(0.1, "c1 has not finished")]
    [InlineData(60, "c1 has given up")]
    public void An_exploration_and_its_picture_name_the_work_that_was_not_done(double seconds, string words)
    {
        var explored = Explore.Seeds(2, Transfer);

        Assert.Contains($"2 runs left work undone. In the first, {words}", $"{explored}", StringComparison.Ordinal);
        Assert.Contains(words, explored.SpaceTime().Note, StringComparison.Ordinal);
        Assert.NotEqual("Nothing goes wrong", Transfer(0).Headline);

        ScenarioRun Transfer(Schedule schedule)
        {
            var bank = new TransactionCluster(seed: schedule).Crash("B");
            return bank.Play(_ => bank.Start("c1", TransactionStories.Transfer).RunFor(seconds.Seconds()));
        }
    }

    [Fact]
    public void The_librarys_own_scenario_expects_its_lost_connections() =>
        Assert.DoesNotContain("undone", $"{Explore.Seeds(2, schedule => ZooKeeperScenarios.Workload(schedule))}");

    [Fact]
    public void A_shortened_schedule_hides_no_call_that_is_blocked_before_its_end()
    {
        var bank = Boot(0);

        var played = bank.Play(Transfer);

        Assert.Null(played.Message);
        Assert.Contains("c1 has given up", $"{played}", StringComparison.Ordinal);
        Assert.Contains("c1 has given up", $"{Explore.Seeds(2, seed => Boot(seed).Play(Transfer))}");
        bank.Restart("B").RunUntilDone();

        static TransactionCluster Boot(Schedule schedule) =>
            new TransactionCluster(seed: schedule with { Until = 1.Hours() }).Crash("B");

        static void Transfer(TransactionCluster bank) => bank.Start("c1", TransactionStories.Transfer).RunUntilDone();
    }

    [Fact]
    public void A_clients_error_is_named_rather_than_the_timeout_that_follows_it()
    {
        var explored = Explore.Seeds(2, seed => new ZooKeeperCluster(seed: seed with { Until = 1.Hours() }).Play(zk =>
        {
            zk.Do("c1", client => client.Create("/no/parent")).RunFor(5.Seconds());
            throw new TimeoutException("The node did not appear.");
        }));

        Assert.Contains("NoNode", $"{explored}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_scenario_that_blocks_an_exploration_is_drawn()
    {
        var error = Assert.Throws<ScenarioException>(() => Explore.Seeds(2, schedule =>
        {
            var bank = new TransactionCluster(seed: schedule).Crash("tc");
            return bank.Play(_ => bank.Start("c1", TransactionStories.Transfer).RunUntilDone());
        }));

        Assert.NotNull(Assert.IsType<BlockedException>(error.InnerException).Picture);
    }

    [Fact]
    public void The_loser_of_a_race_is_named_but_is_no_error()
    {
        var farm = new FarmCluster().Start("C1", FarmStories.Increment).Start("C2", FarmStories.Increment);
        var zk = new ZooKeeperCluster().Do("c1", client => client.Create("/a")).Do("c2", client => client.Create("/a"));

        Assert.Contains("has aborted", farm.RunUntilDone().SpaceTime().Note, StringComparison.Ordinal);
        Assert.Contains("NodeExists", zk.RunUntilDone().SpaceTime().Note, StringComparison.Ordinal);
    }

    [Fact]
    public void A_refusal_that_nobody_has_seen_is_thrown()
    {
        var fs = new FrangipaniCluster().StartMove("photos/nothing", "trash");
        var zk = new ZooKeeperCluster().Do("c1", client => client.Create("/no/parent"));
        var store = new DrivenCluster(groups: 1, replicas: 1).StartMover("m1", mover => mover.Leave(1));

        Assert.Contains("nothing", Assert.Throws<InvalidOperationException>(() => fs.RunUntilDone()).Message);
        Assert.Contains("NoNode", Assert.Throws<InvalidOperationException>(() => zk.RunUntilDone()).Message);
        Assert.Contains("refused", Assert.Throws<InvalidOperationException>(() => store.RunUntilDone()).Message);
    }

    [Fact]
    public void An_async_script_judges_its_own_refusal()
    {
        var error = ErrorCode.Ok;
        var zk = new ZooKeeperCluster().Do("c1", async client => error = (await client.Delete("/none")).Error);

        Assert.Equal("", zk.RunUntilDone().SpaceTime().Note);
        Assert.Equal(ErrorCode.NoNode, error);
    }

    [Fact]
    public void A_recipe_is_judged_by_its_result()
    {
        var zk = new ZooKeeperCluster().Create("/b");
        foreach (var name in zk.Clients) zk.Do(name, client => client.EnterBarrier("/b", 3));
        zk.Do("c1", client => client.Leave("/gone"));

        Assert.Equal("", zk.RunUntilDone().SpaceTime().Note);
        Assert.Throws<InvalidOperationException>(() => zk.Do("c1", client => client.Add("/none")).RunUntilDone());
        Assert.Throws<InvalidOperationException>(() => zk.Do("c1", client => client.Lock("/none")).RunUntilDone());
    }

    [Fact]
    public void A_change_of_shards_is_done_when_their_owners_have_them()
    {
        var store = new ShardedKeyValueCluster().Isolate("3a").Isolate("1a").Join(1).RunUntilDone();

        var blocked = Assert.Throws<BlockedException>(() => store.CrashGroup(2).Join(2).RunUntilDone());

        Assert.Contains("has not reached group 2", blocked.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_script_whose_machine_halts_is_reported()
    {
        var farm = new FarmCluster().Isolate("C1").Start("C1", FarmStories.Increment).RunFor(0.1.Seconds());

        var blocked = Assert.Throws<BlockedException>(() => farm.Heal().RunUntilDone());

        Assert.StartsWith("C1 has halted", blocked.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void RunUntilDone_waits_for_the_systems_own_work()
    {
        var raft = new RaftCluster(servers: 3, rules: RaftRules.Paper).Start("x=1");
        var store = new ShardedKeyValueCluster().Join(1).Join(2);
        var bitcoin = new BitcoinCluster();
        var sale = bitcoin["p1"].Pay(BitcoinCluster.ScriptOf("p2"), 1.Bitcoins());
        var world = new EthereumCluster(nodes: 2);
        var payment = world.Alice.Sign(world.Bob.Address, data: []);

        Assert.Equal("done", new MapReduceCluster().RunUntilDone().Status);
        Assert.Equal(raft.Leader!.Log.LastIndex, raft.RunUntilDone().Leader!.CommitIndex);
        Assert.Equal(5, store.RunUntilDone().ShardDowntimes.Count);
        Assert.True(bitcoin.RunUntilDone()["p1"].Chain.CountConfirmations(sale.Txid) > 0);
        Assert.NotNull(world.Submit(payment).RunUntilDone().ReceiptOf(payment));
    }

    [Theory]
    [InlineData("is not committed", 2)]
    [InlineData("is lost", 0)]
    public void A_command_without_a_majority_is_never_done(string fate, int crashes)
    {
        var raft = new RaftCluster(servers: 3).StartElection("s1").RunUntilLeader().Isolate("s1").Start("x=1");
        foreach (var server in raft.Servers.TakeLast(crashes)) raft.Crash(server);

        var blocked = Assert.Throws<BlockedException>(() => raft.RunUntilDone());

        Assert.StartsWith($"“x=1” {fate}", blocked.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Time_does_not_go_back()
    {
        var store = new KeyValueCluster().RunFor(1.Seconds());

        Assert.ThrowsAny<ArgumentException>(() => store.RunFor(-1.Seconds()));
        Assert.ThrowsAny<ArgumentException>(() => store.RunUntilDone(-1.Seconds()));
        Assert.Equal(1.Seconds(), store.Run.Now.SinceStart);
    }

    [Fact]
    public void An_async_story_is_refused() => Assert.Throws<ArgumentException>(
        () => new KeyValueCluster().Play(async store => await store.Client("c1").Put("x", "1")));
}
