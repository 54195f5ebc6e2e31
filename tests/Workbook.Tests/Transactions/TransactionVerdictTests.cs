using Workbook.Clusters;
using Workbook.Sim;
using Workbook.Transactions;

namespace Workbook.Tests.Transactions;

/// <summary>The cluster judges any script.</summary>
public sealed class TransactionVerdictTests
{
    [Fact]
    public void Missing_money_is_reported_before_a_client_that_waits_forever()
    {
        var bank = new TransactionCluster().Transact("take", transaction => transaction.Add("x", -1));

        bank.Do("c2", client => client.Run(_ => client.Sleep(1.Hours())));

        bank.KeepsMoney = true;
        Assert.Equal(BankProperties.Money.Name, bank.Play(_ => bank.Quiesce()).Property);
    }

    [Fact]
    public void A_second_attempt_after_a_commit_is_unsafe()
    {
        var bank = new TransactionCluster(replicas: 1).Ask("c1", "move 1 from x to y").RunFor(1.Seconds());

        bank.RetriedTransfers.Add(bank.History.Transactions[^1].Name);

        Assert.Equal(BankProperties.AtMostOnce.Name, bank.Play(_ => { }).Property);
    }
}
