using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Raft;

/// <summary>
/// Tests the base class of services with the smallest one, which adds up numbers.
/// </summary>
public sealed class ReplicatedServiceTests
{
    private sealed record Add(long Number) : Message;

    private sealed record Sum(long Total) : Message;

    private sealed class Adder(long? maxRaftState = null) : ReplicatedService<Add, Sum>
    {
        public long Total => State.Total;

        protected override Sum State { get; set; } = new(0);

        protected override long? MaxRaftState => maxRaftState;

        protected override void Receive(Message message, Sender from) => Propose((Add)message, from);

        protected override Message Apply(long index, Add add) => State = new Sum(State.Total + add.Number);

        protected override Message NotLeader() => new Sum(-1);
    }

    private sealed class Client : Process
    {
        public void Ask(NodeId server, Add add, List<long> answers) => Spawn(async () =>
        {
            if (await Call<Sum>(server, add, 2.Seconds()) is { } sum) answers.Add(sum.Total);
        });

        protected override void Receive(Message message, Sender from)
        {
        }
    }

    private readonly List<long> _answers = [];

    private static RaftCluster Adders(long? maxRaftState = null, RaftOptions? options = null)
    {
        var cluster = new RaftCluster(3, seed: 1, options: options, service: _ => new Adder(maxRaftState));
        cluster.Run.Add("c1", () => new Client());
        return cluster.RunUntilLeader().RunFor(100.Milliseconds());
    }

    private static Adder AdderOf(RaftCluster cluster, NodeId server) =>
        (Adder)cluster.Run.Process<Replica>(server).Service;

    private void Ask(RaftCluster cluster, NodeId server, long number)
    {
        cluster.Run.Process<Client>("c1").Ask(server, new Add(number), _answers);
        cluster.RunFor(100.Milliseconds());
    }

    [Fact]
    public void A_client_gets_its_result_and_all_servers_execute_its_command()
    {
        var cluster = Adders();
        Ask(cluster, cluster.Leader!.Self, 3);
        Ask(cluster, cluster.Leader!.Self, 4);
        Assert.Equal([3, 7], _answers);
        Assert.All(cluster.Servers, server => Assert.Equal(7, AdderOf(cluster, server).Total));
        Ask(cluster, cluster.Servers.First(server => server != cluster.Leader!.Self), 5);
        Assert.Equal([3, 7, -1], _answers);
    }

    [Fact]
    public void A_client_whose_entry_was_overwritten_is_sent_away()
    {
        // Without an empty entry at the new leader's start, its first command comes to stand where
        // the old leader's stood.
        var cluster = Adders(options: new RaftOptions { Rules = RaftRules.Paper with { NoOpAtTermStart = false } });
        var old = cluster.Leader!.Self;
        cluster.Partition(old, "c1");
        Ask(cluster, old, 3);
        cluster.RunFor(1.Seconds()).Start(RecordText.Of(new Add(5)));
        Assert.Equal((1, 0), (AdderOf(cluster, old).WaitingClients, _answers.Count));
        cluster.Heal().RunFor(200.Milliseconds());
        Assert.Equal((0, 5), (AdderOf(cluster, old).WaitingClients, AdderOf(cluster, old).Total));
        Assert.Equal([-1], _answers);
    }

    [Fact]
    public void One_entry_is_not_confirmed_to_two_clients_that_sent_equal_commands()
    {
        var cluster = Adders(options: new RaftOptions { Rules = RaftRules.Paper with { NoOpAtTermStart = false } });
        cluster.Run.Add("c2", () => new Client());
        var old = cluster.Leader!.Self;
        cluster.Partition(old, "c1");
        Ask(cluster, old, 3);
        cluster.RunFor(1.Seconds());
        cluster.Run.Process<Client>("c2").Ask(cluster.Leader!.Self, new Add(3), _answers);

        cluster.RunFor(100.Milliseconds()).Heal().RunFor(200.Milliseconds());

        Assert.Equal(3, AdderOf(cluster, old).Total);
        Assert.Equal([3, -1], _answers);
    }

    [Fact]
    public void A_service_restores_its_state_from_a_snapshot()
    {
        var cluster = Adders(maxRaftState: 200);
        for (var number = 1; number <= 20; number++) Ask(cluster, cluster.Leader!.Self, number);
        Assert.All(cluster.Up, server => Assert.InRange(server.Log.SnapshotIndex, 10, 21));
        foreach (var server in cluster.Servers) cluster.Crash(server).Restart(server);
        Ask(cluster.RunUntilLeader().RunFor(100.Milliseconds()), cluster.Leader!.Self, 0);
        Assert.Equal(210, _answers[^1]);
        Assert.All(
            cluster.Servers,
            server => Assert.Equal((1, 210), (AdderOf(cluster, server).Restores, AdderOf(cluster, server).Total)));
    }
}
