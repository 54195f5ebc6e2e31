using Workbook.Cops;
using Workbook.Sim;

namespace Workbook.Tests.Cops;

/// <summary>The cluster judges any script.</summary>
public sealed class CopsVerdictTests
{
    [Fact]
    public void Two_winners_are_unsafe() =>
        Assert.Equal(PropertyKind.Safety, CopsRaces.TiedVersions(new() { BreakTies = false }).Violation?.Kind);

    [Fact]
    public void A_value_may_be_put_twice() =>
        Assert.Null(new CopsCluster().Play(cops => cops.Put("x", "1").Put("x", "1")).Message);

    [Fact]
    public void A_get_transaction_that_names_a_key_twice_gets_one_version()
    {
        var network = new NetworkOptions { Delay = Delay.LongTail(0.5.Milliseconds(), 1) };
        var cops = new CopsCluster(1, 1, 2, network: network).Do("c1", async writer =>
        {
            while (true) await writer.Put("x", writer.NewValue());
        });

        for (var read = 0; read < 30; read++)
            cops.DoAndWait("c2", async reader => Assert.Single((await reader.GetTransaction("x", "x")).Distinct()));
    }
}
