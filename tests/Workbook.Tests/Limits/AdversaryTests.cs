using Workbook.Limits;
using Workbook.Paxos;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Limits;

/// <summary>The clusters check their safety after every event, so no test needs to.</summary>
public sealed class AdversaryTests
{
    public static TheoryData<ulong, int> Clusters => new() { { 1, 3 }, { 2, 3 }, { 3, 3 }, { 4, 5 } };

    [Theory, MemberData(nameof(Clusters))]
    public void Raft_elects_nobody_until_the_adversary_stops(ulong seed, int servers)
    {
        var raft = new RaftCluster(servers, seed, trace: TraceLimit.Off);
        var adversary = new Adversary(raft.Run).Play(Strategies.AgainstRaft(raft));

        raft.RunFor(10.Seconds());

        Assert.Empty(raft.Safety.LeaderByTerm);
        Assert.All(raft.Up, server => Assert.InRange(server.CurrentTerm, 33, 67));
        AssertOnlyDelayed(raft.Run, adversary, 310.Milliseconds());
        adversary.Stop();
        Assert.NotNull(raft.RunUntilLeader(1.Seconds()).Leader);
    }

    [Theory, MemberData(nameof(Clusters))]
    public void Paxos_accepts_nothing_until_the_adversary_stops(ulong seed, int acceptors)
    {
        var paxos = new PaxosCluster(acceptors, 2, seed);
        var adversary = new Adversary(paxos.Run).Play(Strategies.AgainstPaxos(paxos));

        paxos.Propose("p1").Propose("p2").RunFor(10.Seconds());

        Assert.All(paxos.Acceptors, acceptor => Assert.Null(paxos.Acceptor(acceptor).Accepted));
        AssertOnlyDelayed(paxos.Run, adversary, 1100.Milliseconds());
        adversary.Stop();
        Assert.NotNull(paxos.RunFor(2.Seconds()).Chosen);
    }

    /// <summary>
    /// Every message has arrived or is still coming, and none has waited for long.
    /// </summary>
    private static void AssertOnlyDelayed(Simulation run, Adversary adversary, TimeSpan atMost)
    {
        Assert.Equal(run.Network.Sent, run.Network.Delivered + run.Network.ListUndelivered().Count());
        Assert.InRange(adversary.MaxDelay, 50.Milliseconds(), atMost);
    }
}
