using Workbook.Check;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// Runs in which a message or a crash comes at the worst moment, which random faults rarely hit.
/// The seed draws only the delays of messages.
/// </summary>
public static class ChainRaces
{
    /// <summary>Time enough for the master to remove a server, and to add one.</summary>
    private static readonly TimeSpan RepairTime = 150.Milliseconds();

    private static readonly ChainOptions LongLease = new() { Lease = 100.Milliseconds() };

    /// <summary>
    /// A client misses its answer. It sends the update again to a head that has joined since.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun RetryAtNewServer(Schedule schedule) =>
        new ChainCluster(servers: 1, clients: 2, schedule).Play(chain =>
        {
            chain.CutOneWay("s1", "c1");
            chain.Do("c1", client => client.Append("x", "a")).RunFor(10.Milliseconds());
            chain.Add("s2").RunFor(RepairTime).Crash("s1").RunFor(RepairTime).Quiesce(["x"]);
        });

    /// <summary>
    /// A server joins over links so slow that the master's replies arrive out of date.
    /// </summary>
    /// <inheritdoc cref="RetryAtNewServer"/>
    public static ScenarioRun SlowJoin(Schedule schedule)
    {
        var slowNetwork = new NetworkOptions { Delay = Delay.Uniform(7.Milliseconds(), 8.Milliseconds()) };
        return new ChainCluster(servers: 1, clients: 1, schedule, network: slowNetwork)
            .Play(chain => chain.Put("x", "1").Add("s2").Quiesce());
    }

    /// <summary>
    /// An update dies with its head, but one copy is still on its way. It arrives when both servers
    /// have rebooted and are neighbors again.
    /// </summary>
    /// <inheritdoc cref="RetryAtNewServer"/>
    public static ScenarioRun UpdateFromOldChain(Schedule schedule) =>
        new ChainCluster(servers: 2, clients: 2, schedule).Play(chain =>
        {
            chain.Put("x", "1");
            var network = chain.Run.Network;
            network.Hold(held => held.Message is StateChange);
            chain.Do("c1", client => client.Put("x", "lost")).RunFor(3.Milliseconds()).Crash("c1");
            chain.Crash("s1").Restart("s1").RunFor(RepairTime);
            chain.Crash("s2").Restart("s2").RunFor(RepairTime);
            network.ReleaseAll();
            chain.RunFor(5.Milliseconds()).Put("x", "2", "c2").Get("x", "c2");
        });

    /// <summary>
    /// The master reboots after a repair, and the tail is cut off. The tail's lease lasts longer
    /// than the master's timeout.
    /// </summary>
    /// <inheritdoc cref="RetryAtNewServer"/>
    public static ScenarioRun MasterForgetsLease(Schedule schedule) =>
        new ChainCluster(servers: 3, clients: 1, schedule, options: LongLease).Play(chain =>
        {
            chain.Put("x", "1").Crash("s1").RunFor(RepairTime).Partition("s3");
            chain.Crash(ChainCluster.Master).Restart(ChainCluster.Master).Put("x", "2").Quiesce(["x"]);
        });

    /// <summary>The tail is heard again while the master waits for its lease to end.</summary>
    /// <inheritdoc cref="RetryAtNewServer"/>
    public static ScenarioRun TailReturnsBriefly(Schedule schedule) =>
        new ChainCluster(servers: 3, clients: 1, schedule, options: LongLease).Play(chain =>
        {
            // After 65 ms the master's timeout of 50 ms is over, but the lease of 100 ms is not.
            chain.Put("x", "1").Partition("s3").RunFor(65.Milliseconds()).Heal().RunFor(20.Milliseconds());
            chain.Partition("s3").Put("x", "2").Quiesce(["x"]);
        });

    /// <summary>A chain that has been quiet for a while loses one update.</summary>
    /// <inheritdoc cref="RetryAtNewServer"/>
    public static ScenarioRun LostUpdate(Schedule schedule) =>
        new ChainCluster(servers: 3, clients: 1, schedule).Play(chain =>
        {
            chain.RunFor(RepairTime);
            var network = chain.Run.Network;

            // Hold only the first update. Its retransmission gets through.
            network.Hold(held => held.Message is StateChange && network.Held.Count == 0);
            chain.Do("c1", client => client.Put("x", "1")).Quiesce(["x"]);
        });

    /// <summary>
    /// A backup dies. A client writes while the master's news is slow to reach the other servers.
    /// </summary>
    /// <inheritdoc cref="RetryAtNewServer"/>
    public static ScenarioRun WriteWhileBackupLeaves(Schedule schedule) =>
        new PrimaryBackupCluster(servers: 3, clients: 1, schedule).Play(group =>
        {
            var network = group.Run.Network;
            network.Hold(held => held is { To.Name: "s2", Message: Stop or NewConfiguration });
            group.Put("x", "1").Crash("s3");
            group.Run.RunUntil(() => network.Held.Count > 0, RepairTime);
            group.RunFor(3.Milliseconds()).Do("c1", client => client.Put("x", "2")).RunFor(5.Milliseconds());
            network.ReleaseAll();
            group.SlowOneWay(PrimaryBackupCluster.Master, "s1", 10.Milliseconds());
            group.RunFor(20.Milliseconds()).Quiesce(["x"]);
        });

    /// <summary>The backup gets only the first of two updates, and the primary crashes.</summary>
    /// <inheritdoc cref="RetryAtNewServer"/>
    public static ScenarioRun OneOfTwoCommits(Schedule schedule) =>
        new PrimaryBackupCluster(servers: 2, clients: 2, schedule).Play(group =>
        {
            var network = group.Run.Network;
            network.Hold(held => held.Message is Ack or StateChange { Sequence: 2 });
            group.Do("c1", client => client.Put("x", "1")).Do("c2", client => client.Put("y", "1"));
            group.RunFor(10.Milliseconds());
            network.Release(network.Held.First(held => held.Message is Ack));

            // Hold no further messages. The second update stays where it is.
            network.Hold(null);
            group.RunFor(5.Milliseconds()).Crash("s1").Quiesce(["x", "y"]);
        });

    /// <summary>The primary and c2 lose the master. c1 writes, and then c2 reads.</summary>
    /// <inheritdoc cref="RetryAtNewServer"/>
    public static ScenarioRun ReadAtOldPrimary(Schedule schedule) =>
        new PrimaryBackupCluster(servers: 2, clients: 2, schedule).Play(group =>
        {
            group.Put("x", "old").Partition("s1", "c2").Put("x", "new");
            group.Do("c2", client => client.Get("x")).RunFor(10.Milliseconds()).Quiesce(["x"]);
        });

    /// <summary>
    /// The master stops the backups to choose a new primary, and reboots. Then it hears the old
    /// primary again.
    /// </summary>
    /// <inheritdoc cref="RetryAtNewServer"/>
    public static ScenarioRun UnfinishedFailover(Schedule schedule) =>
        new PrimaryBackupCluster(servers: 3, clients: 1, schedule).Play(group =>
        {
            group.Put("x", "1").Partition("s1");
            var network = group.Run.Network;
            network.Hold(held => held.Message is LastReceived);
            group.Run.RunUntil(() => network.Held.Count > 0, RepairTime);
            group.Crash(PrimaryBackupCluster.Master).Quiesce();
        });
}
