using Workbook.Bitcoin;
using Workbook.Sim;

namespace Workbook.Tests.Bitcoin.Network;

public sealed class BitcoinAuditTests
{
    private readonly BitcoinCluster _cluster = new(1, new() { Peers = 2 });

    [Fact]
    public void Missing_coins_are_reported_before_a_missed_deadline()
    {
        var chain = _cluster["p2"].Chain;
        chain.Unspent.Undo(chain.Tip.UndoRecords!);

        var played =
            _cluster.Play(_ => _cluster.Run.Eventually(BitcoinProperties.Convergence, () => false, 1.Seconds()));

        Assert.Equal(BitcoinProperties.SpentOnce, played.Violation?.Property);
    }

    [Fact]
    public void The_cluster_notices_a_wallet_that_accepts_too_early()
    {
        var seller = _cluster["p2"].Wallet;
        var payment = _cluster["p1"].Pay(seller.Script, 1.Bitcoins());
        Assert.Null(_cluster.RunFor(10.Seconds()).FindViolation());

        seller.Accept(payment.Txid, TimeSpan.Zero);

        Assert.Equal(BitcoinProperties.CorrectWallets, _cluster.FindViolation()?.Property);
    }
}
