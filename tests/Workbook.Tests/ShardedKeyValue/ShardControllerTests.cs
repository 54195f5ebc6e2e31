using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Tests.ShardedKeyValue;

/// <summary>The assignment of shards to groups.</summary>
public sealed class ShardControllerTests
{
    [Fact]
    public void Changes_that_are_asked_for_at_once_are_all_made()
    {
        for (var seed = 1UL; seed <= 5; seed++)
        {
            var store = new ShardedKeyValueCluster(seed: seed);
            foreach (var group in store.Groups) store.Ask("admin", $"group {group.Id} joins");
            Assert.True(store.Run.RunUntil(() => store.Run.DescribeUnanswered() is null, 10.Seconds()));
            Assert.Equal(3, store.LatestConfiguration.Groups.Count);
        }
    }

    [Fact]
    public void Late_answers_of_the_controller_count()
    {
        var store = new ShardedKeyValueCluster(groups: 1, clients: 1, replicas: 1);
        store.Run.Network.Options = new() { Delay = Delay.Constant(new ShardedKeyValueOptions().RetryAfter * 0.7) };
        var request = store.Join(1).Run.Ask("c1", "put x");
        Assert.True(store.Run.RunUntil(() => request.Answer == "done", 10.Seconds()));
    }

    [Fact]
    public void A_scenario_in_which_no_group_has_joined_ends_with_an_answer()
    {
        var store = new ShardedKeyValueCluster().Ask("admin", "group 1 joins").Crash("admin");
        var request = store.Run.Ask("c1", "put x");
        store.Quiesce();
        Assert.Equal("done", request.Answer);
    }

    [Fact]
    public void Groups_that_join_and_leave_one_by_one_move_as_few_shards_as_can_be()
    {
        var store = Store();
        store.Join(1);
        Assert.Equal("1 1 1 1 1 1 1 1 1 1", Owners(store));
        store.Join(2);
        Assert.Equal("2 2 2 2 2 1 1 1 1 1", Owners(store));
        store.Join(3);
        Assert.Equal("3 2 2 2 2 3 3 1 1 1", Owners(store));
        store.Leave(1);
        Assert.Equal("3 2 2 2 2 3 3 3 2 3", Owners(store));
        store.Join(4);
        Assert.Equal("4 4 4 2 2 3 3 3 2 3", Owners(store));
    }

    [Fact]
    public void Groups_that_join_in_one_request_share_evenly() =>
        Assert.Equal("1 2 3 1 2 3 1 2 3 1", Owners(Store().Join(1, 2, 3)));

    [Fact]
    public void A_moved_shard_stays_until_the_next_group_joins_or_leaves()
    {
        var store = Store().Join(1, 2).Move(0, 2);
        Assert.Equal("2 2 1 2 1 2 1 2 1 2", Owners(store));
        Assert.Equal("1 2 1 2 1 2 1 2 1 2", Owners(store.Leave(3)));
    }

    [Fact]
    public void When_the_last_group_leaves_nobody_owns_a_shard() =>
        Assert.Equal("0 0 0 0 0 0 0 0 0 0", Owners(Store().Join(1).Leave(1)));

    [Theory]
    [InlineData("x", 0)]
    [InlineData("a", 7)]
    [InlineData("0", 8)]
    [InlineData("", 0)]
    public void A_key_is_in_the_shard_of_its_first_character(string key, int shard) =>
        Assert.Equal(shard, Configuration.ShardOf(key));

    private static ShardedKeyValueCluster Store() => new(groups: 4, clients: 1, replicas: 1);

    private static string Owners(ShardedKeyValueCluster store) => string.Join(" ", store.LatestConfiguration.Shards);

    [Fact]
    public void A_group_that_a_join_names_twice_joins_once() =>
        Assert.Single(new ShardedKeyValueCluster(replicas: 1).Join(1, 1).LatestConfiguration.Groups);
}
