using Workbook.Bitcoin;
using Workbook.Sim;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Bitcoin;

/// <summary>Peers whose blocks are found by hand, after long faults.</summary>
public sealed class BitcoinRecoveryTests
{
    private readonly BitcoinCluster _cluster =
        new BitcoinCluster(1, BitcoinStage.ManualMiningOptions with { Peers = 2 }).RunFor(5.Seconds());

    [Fact]
    public void A_peer_that_has_given_up_on_a_parent_asks_again_when_it_hears_of_the_child()
    {
        Mine(_cluster.Partition("p1"), "p1", 2).Heal();
        Assert.True(_cluster.Run.RunUntil(() => _cluster["p2"].Chain.WaitingCount > 0, 1.Minutes()));
        _cluster.Partition("p1").RunFor(1.Hours()).Heal().RunFor(1.Minutes());

        Assert.Equal(_cluster["p1"].Chain.Tip.Hash, _cluster["p2"].Chain.Tip.Hash);
    }

    [Fact]
    public void A_lost_payment_waits_again_when_its_coin_is_back()
    {
        var gift = _cluster["p2"].Pay(BitcoinCluster.ScriptOf("p1"), 2.Bitcoins());
        var payment = Payment.Spend(WalletCoin.Of(gift, 0))
            .Pay(BitcoinCluster.ScriptOf("p2"), 2.Bitcoins() - BitcoinWallet.DefaultFee)
            .Sign(_cluster["p1"].Wallet.Key);
        Assert.Null(_cluster.RunFor(5.Seconds()).Partition("p1")["p1"].Submit(payment));

        // After a crash p1 has its own payment, but not the one that it depends on.
        Assert.True(_cluster.Crash("p1").Restart("p1")["p1"].IsLost(payment.Txid));
        Assert.False(_cluster.Heal().RunFor(1.Minutes())["p1"].IsLost(payment.Txid));
    }

    [Fact]
    public void A_request_whose_coin_is_abandoned_makes_no_second_payment()
    {
        // p1 gives its coins away, so that it can pay only with what it mines while it is cut off.
        var all = _cluster["p1"].Chain.Unspent.CoinsOf(BitcoinCluster.ScriptOf("p1"));
        Mine(_cluster, "p2", 2).RunFor(10.Seconds());
        _cluster["p1"].Submit(Payment.Spend(all)
            .Pay(BitcoinCluster.ScriptOf("p2"), all.Sum(coin => coin.Amount) - BitcoinWallet.DefaultFee)
            .Sign(_cluster["p1"].Wallet.Key));
        Mine(_cluster.RunFor(5.Seconds()), "p2", 1).RunFor(5.Seconds()).Partition("p1");
        Mine(Mine(_cluster, "p1", 2).Ask("p1", "pay p2 1 bitcoin"), "p2", 5).Heal().RunFor(5.Minutes());

        Assert.Contains(_cluster.Run.Requests, request => request.Answer?.StartsWith("not in the chain") == true);
    }

    [Fact]
    public void The_stage_gives_the_twenty_seventh_block_a_name_of_its_own()
    {
        var clicks = string.Concat(Enumerable.Range(1, 27).Select(n => $"{n}000ms cafe mine; "));

        var lines = new BitcoinStage { Script = clicks }.Record().Run.Lines;

        Assert.Contains(lines, line => line.Text.Contains("cafe finds block A2."));
    }

    private static BitcoinCluster Mine(BitcoinCluster cluster, NodeId peer, int blocks)
    {
        for (var block = 0; block < blocks; block++) cluster.Ask(peer, BitcoinCluster.FindBlockOperation);
        return cluster;
    }
}
