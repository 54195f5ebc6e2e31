using Workbook.Clusters;
using Workbook.Sim;
using Workbook.Spanner;

namespace Workbook.Tests.Spanner;

/// <summary>The cluster judges any script.</summary>
public sealed class SpannerVerdictTests
{
    [Fact]
    public void Missing_money_is_reported_before_a_client_that_waits_forever()
    {
        var bank = new SpannerCluster()
            .Transact(async transaction => transaction.Put("x", -await transaction.Get("x")));

        bank.Do("c2", client => client.Run(_ => client.Sleep(1.Hours())));

        bank.KeepsMoney = true;
        Assert.Equal(BankProperties.Money.Name, bank.Play(_ => bank.Quiesce()).Property);
    }

    [Fact]
    public void A_transfer_to_the_same_account_creates_no_money() =>
        Assert.Equal([10L], new SpannerCluster().Transact(SpannerStories.Transfer("x", "x", 1)).ReadSnapshot(["x"]));

    [Fact]
    public void A_read_at_a_versions_timestamp_must_return_that_version()
    {
        var versions = new ServedVersions(new Simulation(seed: 1), initialValue: 10);

        versions.OnStored("A1", "x", new(9, 5.Milliseconds(), "T1"));

        Assert.Null(versions.CheckSnapshot(["x"], 4.Milliseconds(), [10]));
        Assert.NotNull(versions.CheckSnapshot(["x"], 5.Milliseconds(), [10]));
    }

    [Fact]
    public void A_second_attempt_after_a_commit_is_unsafe()
    {
        var bank = new SpannerCluster(replicas: 1).Ask("c1", "move 1 from x to y").RunFor(1.Seconds());

        bank.RetriedTransfers.Add(bank.History.Transactions[^1].Name);

        Assert.Equal(BankProperties.AtMostOnce.Name, bank.Play(_ => { }).Property);
    }
}
