using Workbook.Dynamo;
using Workbook.Sim;

namespace Workbook.Tests.Dynamo;

/// <summary>The cluster judges any script.</summary>
public sealed class DynamoVerdictTests
{
    [Fact]
    public void A_version_under_another_key_is_unsafe()
    {
        var played = new DynamoCluster().Put("x", "1")
            .Play(dynamo => dynamo.Run.Call("c1", "A", new Store("y", dynamo.Get("x"))));

        Assert.Equal(DynamoProperties.RightVersions.Name, played.Property);
    }

    [Fact]
    public void A_count_must_include_its_writers_earlier_amounts()
    {
        var ledger = new CounterLedger();
        var added = new AmountAdded("c1", "x", Siblings.None, 2, PnCounter.Zero.Add("c1", 2));

        Assert.Null(ledger.CheckCount(added));
        Assert.NotNull(ledger.CheckCount(added));
    }

    [Fact]
    public void A_counter_may_be_set_by_hand() => Assert.Null(new DynamoCluster()
        .Put("x", "[c2:5] - [c2:1]").RunFor(10.Milliseconds()).Play(dynamo => dynamo.AddToCounter("x", 1)).Message);
}
