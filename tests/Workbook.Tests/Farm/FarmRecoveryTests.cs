using Workbook.Check;
using Workbook.Farm;
using Workbook.Sim;

namespace Workbook.Tests.Farm;

/// <summary>A recovery may be disturbed at any step (§5).</summary>
public sealed class FarmRecoveryTests
{
    [Fact]
    public void A_recovery_ends_without_the_lost_machines_and_one_restart_brings_them_back() =>
        Assert.Empty(Explore.Seeds(Seeds.Count(20), schedule => FarmScenarios.Recovery(schedule)).Violations);

    /// <summary>
    /// Only x's backup has the record that commits the transaction, and discards it when it obeys.
    /// </summary>
    [Fact]
    public void A_decision_that_reached_only_one_region_survives_a_crash_of_the_manager()
    {
        var farm = new FarmCluster();
        farm.CutOneWay("C1", "B2");
        farm.Run.Network.Hold(held => held.Message is Decisions && held.To.Name is "P2" or "B2");
        farm.Do("C1", client => client.Run(async transaction =>
        {
            await transaction.Write("x", 1);
            await transaction.Write("y", 1);
        }));
        farm.RunFor(1.Milliseconds()).Crash("C1");
        Assert.True(farm.Run.RunUntil(() => farm["P1"].Objects["x"].Value == 1, 50.Milliseconds()));

        farm.Crash(FarmCluster.Manager).Restart(FarmCluster.Manager).Run.Network.Hold(null);

        Assert.Equal(1, farm.RunFor(50.Milliseconds())["P2"].Objects["y"].Value);
    }

    [Fact]
    public void A_backup_that_rejoins_does_not_revive_a_transaction_that_aborted_without_it()
    {
        var farm = new FarmCluster(regions: 1);
        bool? isDone = null;
        farm.Run.Network.Hold(held => held.Message is HardwareAck && held.From == "B1");
        farm.Do("C1", async client => isDone = await client.Run(FarmStories.Increment)).RunFor(1.Milliseconds());
        Assert.True(Assert.Single(farm["B1"].KnownTransactions).IsBackedUp);
        farm.Crash("B1").RunFor(50.Milliseconds()).Run.Network.Hold(null);
        Assert.False(isDone);

        farm.Restart("B1").RunFor(50.Milliseconds());

        Assert.Equal((0, 0), (farm["P1"].Objects["x"].Value, farm["B1"].Objects["x"].Value));
    }

    [Fact]
    public void A_transaction_whose_validation_outlasts_its_configuration_aborts()
    {
        var farm = new FarmCluster();
        bool? isDone = null;
        farm.Do("C1", async client => isDone = await client.Run(async transaction =>
        {
            await transaction.Write("x", await transaction.Read("y") + 1);
            farm.Run.Network.Hold(held => held.Message is ReadObject);
        }));
        farm.RunFor(1.Milliseconds()).Crash("C2").RunFor(50.Milliseconds());
        Assert.Null(isDone);

        farm.Run.Network.Hold(null);
        farm.RunFor(100.Milliseconds());

        Assert.False(isDone);
        Assert.True(farm["P1"].Objects["x"] is { Value: 0, LockedBy: null });
    }

    [Fact]
    public void A_primary_repeats_a_lost_reply_after_it_has_heard_of_the_clients_configuration()
    {
        var farm = new FarmCluster(regions: 1).Crash("C2");
        farm.Run.Network.Hold(held => held.To == "P1" ? held.Message is NewConfiguration : held.Message is LockReply);
        var isDone = false;
        farm.RunFor(15.Milliseconds());
        farm.Do("C1", async client => isDone = await client.Run(FarmStories.Increment)).RunFor(20.Microseconds());
        Assert.NotNull(farm["P1"].Objects["x"].LockedBy);

        farm.Run.Network.Hold(held => held.Message is LockReply);
        farm.RunFor(3.Milliseconds()).Run.Network.Hold(null);
        farm.RunFor(50.Milliseconds());

        Assert.True(isDone);
    }

    [Fact]
    public void A_card_stops_repeating_a_record_whose_configuration_is_over()
    {
        var farm = new FarmCluster(regions: 1);
        farm.Run.Network.Hold(held => held.Message is HardwareAck && held.From == "B1");
        farm.Do("C1", client => client.Run(FarmStories.Increment)).Crash("C2").RunFor(10.2.Milliseconds());
        farm.Run.Network.Hold(held => held.Message is WriteRecord);
        foreach (var ack in farm.Run.Network.Held.ToList()) farm.Run.Network.Release(ack);

        var written = farm.RunFor(30.Milliseconds()).Run.Network.Held.Count;

        Assert.False(farm["C1"].IsWorking);
        Assert.Equal(written, farm.RunFor(30.Milliseconds()).Run.Network.Held.Count);
    }

    [Fact]
    public void A_rebooted_backup_and_a_second_backup_give_their_transactions_different_names()
    {
        var farm = new FarmCluster(regions: 1, backups: 2).Crash("B1").Restart("B1").RunFor(30.Milliseconds());

        farm.Transact("B1", FarmStories.Increment).Transact("B1.2", FarmStories.Increment);

        Assert.Equal(2, farm.History.Transactions.DistinctBy(transaction => transaction.Name).Count());
    }

    [Theory, InlineData(3), InlineData(30), InlineData(300), InlineData(1000)]
    public void Transactions_and_recoveries_end_on_a_network_that_stays_slow(int factor)
    {
        var farm = new FarmCluster();
        farm.Run.Plan([new SlowNetworkFault(TimeSpan.Zero, 1.Hours(), factor)]);

        Assert.True(farm.TryTransact("C1", FarmStories.Increment));
        Assert.True(farm.Crash("P1").RunFor(100.Milliseconds()).TryTransact("C2", FarmStories.Increment));
    }

    [Fact]
    public void A_late_commit_may_reach_an_old_primary_that_is_a_backup_again()
    {
        var farm = new FarmCluster(regions: 1);
        farm.Run.Network.Hold(held => held is { To.Name: "P1", Message: WriteRecord { Record: CommitPrimary } });
        farm.Do("C1", client => client.Run(FarmStories.Increment)).RunFor(1.Milliseconds());
        farm.Crash("P1").RunFor(50.Milliseconds()).Restart("P1").RunFor(5.Milliseconds());
        farm.Transact("C2", FarmStories.Increment).RunFor(1.Milliseconds());

        farm.Run.Network.ReleaseAll();
        farm.RunFor(1.Milliseconds());

        Assert.Contains(farm["P1"].KnownTransactions, known => known.IsCommitted);
        Assert.Equal(2, farm["P1"].Objects["x"].Value);
    }

    /// <summary>The network is repaired, but C1's heartbeats queue behind a slow one.</summary>
    [Fact]
    public void The_last_transaction_starts_again_after_a_late_expulsion_of_its_machine()
    {
        var farm = new FarmCluster();
        farm["P1"].OccupyCpu(30.Milliseconds());
        farm.Run.Plan(
            [new SlowLinkFault(TimeSpan.Zero, 3.Milliseconds(), "C1", FarmCluster.Manager, 20.Milliseconds())]);

        var played = farm.Play(_ => farm.RunFor(5.Milliseconds()).Quiesce());

        Assert.Null(played.Message);
        Assert.Equal(2, farm.Run.Process<FarmMaster>(FarmCluster.Manager).Configuration.Incarnations["C1"]);
    }
}
