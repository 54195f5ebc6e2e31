using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinGuarantees;

namespace Workbook.Bitcoin;

/// <summary>The operations that users can start at their peers while the network runs.</summary>
public sealed partial class BitcoinCluster
{
    internal const string FindBlock = "find a block";

    private readonly List<(NodeId Payer, Transaction Payment)> _paid = [];

    /// <summary>
    /// Ends the faults, and checks that all peers reach the same valid chain, that every valid
    /// payment that was once mined is in a block or a pool, and that none answered two requests.
    /// </summary>
    public override BitcoinCluster EndInPeace()
    {
        base.EndInPeace();

        // Only a block breaks a tie, and on a stage the peers are too weak to find one unasked. An
        // attacker's secret branch may cause a second tie.
        for (var tie = 0; tie < 2 && Interval.TotalSeconds / _options.Power > Patience.TotalSeconds; tie++)
        {
            Agree(() => Peers.DistinctBy(peer => peer.Chain.Tip.Work).Count() == 1);
            if (!Run.IsCutOff && !HaveOneTip()) Tell<BitcoinPeer>(_names[0], peer => peer.Mine());
        }

        Agree(HaveOneTip);
        if (Run.IsCutOff) return this;
        var replayed = new BlockChain(_options.Chain, known: _checked);
        foreach (var block in this[_names[0]].Chain.Blocks) replayed.Add(block.Block!);
        var wrong = HonestPeers.FirstOrDefault(peer => !peer.Chain.Unspent.SameAs(replayed.Unspent));
        Run.Judge(SpentOnce, wrong is null ? null : $"{wrong.Self}'s coins do not follow from a valid chain");

        // A pool takes a payment only if it is valid, and neither mined nor waiting.
        var isLost = _paid.Exists(paid => this[paid.Payer].Pool.Add(paid.Payment) is null);
        Run.Judge(Kept, isLost ? "A mined payment is now in no block and no pool" : null);
        var areOne = _paid.DistinctBy(paid => paid.Payment.Txid).Count() < _paid.Count;
        Run.Judge(Kept, areOne ? "Two requests were answered by one payment" : null);
        return this;

        bool HaveOneTip() => HonestPeers.DistinctBy(peer => peer.Chain.Tip.Hash).Count() == 1;

        void Agree(Func<bool> isAgreed)
        {
            if (!Run.IsCutOff) Run.Eventually(OneChain, isAgreed, Patience).RunToDeadlines();
        }
    }

    /// <summary>Blocks arrive at random, and some requests need more than one.</summary>
    protected override TimeSpan Patience => Interval * 100;

    private IEnumerable<ClientOperation> OperationsOf(NodeId name, NodeId other) =>
    [
        new(name, $"pay {other} 1 bitcoin", async process =>
        {
            var peer = (BitcoinPeer)process;
            var payment = await peer.PayAndWait(ScriptOf(other), 1.Bitcoins());
            if (peer.IsLost(payment.Txid)) return "not in the chain: the block with its coin was abandoned";
            _paid.Add((name, payment));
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
