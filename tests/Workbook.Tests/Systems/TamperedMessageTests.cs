using Workbook.ChainReplication;
using Workbook.Clusters;
using Workbook.Craq;
using Workbook.KeyValue;
using Workbook.Paxos;
using Workbook.Raft;
using Workbook.Rpc;
using Workbook.Seats;
using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Tests.Systems;

/// <summary>A cluster notices damage in any script. Altered messages or state cause it.</summary>
public sealed class TamperedMessageTests
{
    [Theory, InlineData(Err.Ok, ""), InlineData(Err.Ok, null), InlineData(Err.NoKey, null)]
    public void A_missing_key_is_not_an_empty_one(Err err, string? value)
    {
        var store = new RpcCluster();
        store.Run.Operations = [.. store.ListOperationsOn("x")];
        if (err == Err.NoKey) store.Ask("c1", "put x").RunFor(1.Seconds()).Put("x", "");
        Alter<KeyValueReply>(store, _ => new(err, value));

        Assert.Equal("Linearizability", store.Play(_ => store.Ask("c1", "get x").RunFor(1.Seconds())).Property);
    }

    [Fact]
    public void A_service_gets_only_committed_commands()
    {
        var raft = new RaftCluster(1);
        ((List<string>)((CommandList)raft.Run.Process<Replica>("s1").Service).Commands).Add("forged");

        Assert.Equal("State Machine Safety", raft.Play(_ => raft.Start("a")).Property);
    }

    [Fact]
    public void A_follower_with_wrong_data_is_unsafe_and_not_behind()
    {
        var store = new KeyValueCluster(3, 1).Put("x", "1");
        var follower = store.RunningServers.First(server => server.Self != store.Leader!.Self);
        ((IDictionary<string, string>)follower.Data)["y"] = "forged";

        Assert.Equal("State machine safety", store.Play(_ => store.Quiesce()).Property);
    }

    [Fact]
    public void A_proposer_answers_with_the_chosen_value()
    {
        var paxos = new PaxosCluster().Propose("p1").RunFor(1.Seconds());
        paxos.Run.Requests[0].Answer = "Bob";

        Assert.Equal(PaxosProperties.Learning.Name, ((ICluster)paxos).Verdict().Property);
    }

    [Fact]
    public void A_chain_has_one_tail()
    {
        var chain = new ChainCluster();
        var first = chain.Configuration;
        chain.Run.Network.Sending += sent =>
        {
            if (sent is { To.Id.Name: "s1", Message: HeartbeatReply })
                sent.Message = new HeartbeatReply(new(first.Number + 1, ["s1"]), HasLease: true);
        };

        Assert.Equal("No split brain", chain.Play(_ => chain.RunFor(1.Seconds())).Property);
    }

    [Theory, InlineData(1, "Bounded inconsistency"), InlineData(2, null)]
    public void A_weak_read_is_no_further_ahead_than_its_client_allows(int versions, string? property)
    {
        var craq = new CraqCluster(clients: 3).CutOneWay("s2", "s3");
        craq.Ask("c2", "put x").Ask("c3", "put x").RunFor(10.Milliseconds());
        Alter<WeakGet>(craq, get => get with { Consistency = Consistency.Eventual });

        Assert.Equal(property, craq.Play(_ => craq.GetAt("x", "s1", new(versions, TimeSpan.Zero))).Property);
    }

    [Fact]
    public void The_seat_goes_to_somebody_who_has_asked()
    {
        var shop = new SeatCluster();
        Alter<SoldTo>(shop, _ => new("Bob"));

        Assert.Equal("One buyer", shop.Play(_ => shop.Buy("Alice").RunFor(1.Seconds())).Property);
    }

    [Fact]
    public void A_put_with_the_right_version_succeeds()
    {
        var locks = new LockCluster(new Simulation(1UL), clients: 1);
        Alter<PutVersion>(locks, put => put with { Version = 7 });

        Assert.Equal("Versioning", locks.Play(_ => locks.RunFor(1.Seconds())).Property);
    }

    [Fact]
    public void The_controller_moves_the_shard_that_it_is_asked_to()
    {
        var store = new ShardedKeyValueCluster(replicas: 1).Join(1, 2);
        Alter<Move>(store, move => move with { Shard = 1 });

        Assert.Equal("Assignment", store.Play(_ => store.Move(0, 2)).Property);
    }

    [Fact]
    public void A_query_gets_the_configuration_that_it_names()
    {
        var store = new ShardedKeyValueCluster(replicas: 1).Join(1);
        Alter<Query>(store, _ => new());

        var played = store.Play(_ => store.StartAdminScript(admin => admin.Query(0)).RunFor(1.Seconds()));

        Assert.Equal("Assignment", played.Property);
    }

    private static void Alter<T>(ICluster cluster, Func<T, T> alter) where T : Message =>
        cluster.Run.Network.Sending += sent =>
        {
            if (sent.Message is T message) sent.Message = alter(message);
        };
}
