using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinGuarantees;

namespace Workbook.Bitcoin;

/// <summary>The operations that users can start at their peers while the network runs.</summary>
public sealed partial class BitcoinCluster
{
    internal const string FindBlock = "find a block";

    private readonly List<Hash256> _paid = [];

    /// <summary>
    /// Ends the faults, and checks that all peers reach the same chain, that every payment that was
    /// once mined is in a block or a pool, and that no payment answered two requests.
    /// </summary>
    public override BitcoinCluster EndInPeace()
    {
        base.EndInPeace();
        if (Run.IsCutOff) return this;
        Run.Eventually(OneChain, () => HonestPeers.DistinctBy(peer => peer.Chain.Tip.Hash).Count() == 1, Patience)
            .RunToDeadlines();
        var peer = this[_names[0]];
        Run.Judge(Kept, _paid.Exists(peer.IsLost) ? "A mined payment is now in no block and no pool" : null);
        Run.Judge(Kept, _paid.Distinct().Count() < _paid.Count ? "Two requests were answered by one payment" : null);
        return this;
    }

    /// <summary>Blocks arrive at random, and some requests need more than one.</summary>
    protected override TimeSpan Patience => Interval * 100;

    private IEnumerable<ClientOperation> OperationsOf(NodeId name, NodeId other) =>
    [
        new(name, $"pay {other} 1 bitcoin", async process =>
        {
            var peer = (BitcoinPeer)process;
            var payment = await peer.PayAndWait(ScriptOf(other), 1.Bitcoins());
            _paid.Add(payment.Txid);
            return $"in block {peer.Chain.BlockOf(payment.Txid)!.Height}";
        }),
        new(name, FindBlock, process =>
        {
            var peer = (BitcoinPeer)process;
            peer.Mine();
            return Task.FromResult($"its chain has {peer.Chain.Height} blocks");
        }),
        new(name, "count its money", process =>
            Task.FromResult(Money.Text(((BitcoinPeer)process).Wallet.Coins.Sum(coin => coin.Amount))))
        {
            IsRead = true,
        },
    ];
}
