using Workbook.Sim;
using Workbook.Transactions;

namespace Workbook.Tests.Transactions;

/// <summary>A script that asks for a balance gets the committed value, or none.</summary>
public sealed class BalanceTests
{
    [Theory, InlineData(1), InlineData(3)]
    public void A_transfer_shows_as_soon_as_its_client_hears_of_the_commit(int replicas)
    {
        for (var seed = 1UL; seed <= 10; seed++)
        {
            var bank = new TransactionCluster(seed: seed, replicas: replicas).RunFor(1.Seconds());

            bank.Transact("transfer", TransactionStories.Transfer);

            Assert.Equal((11, 9), (bank.BalanceOf("x"), bank.BalanceOf("y")));
        }
    }

    [Fact]
    public void A_prepared_write_counts_from_the_decision_on()
    {
        var bank = new TransactionCluster();
        bank.Run.Network.Hold(held => held.Message is Decide);

        bank.Do("c1", client => client.Run(TransactionStories.Transfer)).RunUntil(() => bank.PromiseCount == 2);
        Assert.Equal(10, bank.BalanceOf("x"));
        Assert.Equal(11, bank.RunUntil(() => bank.Run.Network.Held.Count > 0).BalanceOf("x"));
        Assert.Equal(11, bank.RunFor(10.Milliseconds()).Crash("tc").BalanceOf("x"));
    }

    [Fact]
    public void A_single_server_has_a_balance_whenever_it_is_up()
    {
        var bank = new TransactionCluster();

        Assert.Equal(10, bank.BalanceOf("x"));
        Assert.Null(bank.Transact("transfer", TransactionStories.Transfer).Crash("A").BalanceOf("x"));
        Assert.Equal(11, bank.Restart("A").BalanceOf("x"));
    }

    [Fact]
    public void A_deposed_leader_does_not_give_the_balance()
    {
        for (var seed = 1UL; seed <= 5; seed++)
        {
            var bank = new TransactionCluster(seed: seed, replicas: 3).RunFor(1.Seconds());
            bank.Pause(FindLeader()).RunFor(1.Seconds()).Transact("transfer", TransactionStories.Transfer);

            Assert.Equal(11, bank.RunFor(1.Seconds()).BalanceOf("x"));
            Assert.Equal(11, bank.StoredBalanceOf("x"));
            Assert.Null(bank.Crash(FindLeader()).BalanceOf("x"));

            NodeId FindLeader() => bank.Machines.Single(node => bank.IsLeaderOf(node, "A") && !bank.Run[node].IsPaused);
        }
    }

    [Fact]
    public void A_crash_of_the_coordinator_takes_back_no_commit()
    {
        var bank = new TransactionCluster();
        bank.Do("c1", client => client.Run(transaction => transaction.Add("x", 1))).RunUntilSent<Decide>();
        Assert.Equal(11, bank.BalanceOf("x"));

        Assert.Null(bank.Crash("tc").BalanceOf("x"));
        Assert.Equal(10, bank.BalanceOf("y"));
        Assert.Equal(11, bank.Quiesce().BalanceOf("x"));
    }
}
