using Workbook.Check;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>Scenarios in which a peer breaks the rules for blocks.</summary>
public static partial class BitcoinScenarios
{
    /// <summary>
    /// p2 has mined the newest block. p1 offers it one longer branch after another, each with a
    /// false block under a valid one. p2 must keep its chain.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun FalseBranches(Schedule schedule, BitcoinRules? rules = null) =>
        CreateTwoIdlePeers(schedule, rules).Play(cluster =>
        {
            var miner = new DishonestMiner(cluster["p1"]);
            var chain = cluster["p2"].Chain;
            cluster.Invoke<BitcoinPeer>("p2", peer => peer.Mine()).RunFor(10.Seconds());
            var tip = chain.Tip;
            var money = chain.Unspent.TotalAmount;
            cluster.AddFrame(
                "p2 mines a block. p1 starts a branch at the block before it.", cluster.DrawChains(["p2"]));
            foreach (var (lie, block) in miner.MineInvalidBlocks())
            {
                SendToP2(cluster, new BlockMessage(block), new BlockMessage(miner.MineOnTopOf(block)));
                if (chain.Tip == tip && chain.Unspent.TotalAmount == money) continue;
                cluster.AddFrame($"p1 mines a block that {lie}, and a valid one on top.", cluster.DrawChains(["p2"]));
                cluster.Run.Judge(ValidBlocks, $"p2's chain has changed because of a block that {lie}.");
            }
        });

    /// <summary>
    /// p2 mines one of two conflicting payments. Then it gets a longer, valid branch in reverse
    /// order, and each block comes first with forged contents. p2 must switch and keep the payment,
    /// and a light client must agree.
    /// </summary>
    /// <inheritdoc cref="FalseBranches"/>
    public static ScenarioRun ForgedContents(Schedule schedule, BitcoinRules? rules = null) =>
        CreateTwoIdlePeers(schedule, rules).Play(cluster =>
        {
            var miner = new DishonestMiner(cluster["p1"]);
            var peer = cluster["p2"];
            WalletCoin[] coins = [peer.Wallet.Coins[0]];
            var payee = BitcoinCluster.ScriptOf("p1");
            var payment = peer.Wallet.Pay(coins, payee, 1.Bitcoins(), fee: 1000);
            var conflictingPayment = peer.Wallet.Pay(coins, payee, 2.Bitcoins(), fee: 1000);
            SendToP2(cluster, new TransactionMessage(payment));
            SendToP2(cluster, new TransactionMessage(conflictingPayment));
            cluster.Invoke<BitcoinPeer>("p2", p2 => p2.Mine());
            var abandonedBlock = peer.Chain.BlockOf(payment.Txid);

            var parent = miner.MineValidBlock();
            var child = miner.MineOnTopOf(parent);
            foreach (var block in new[] { child, parent })
            {
                var forgedBlock = new BitcoinBlock(block.Header, peer.Chain[1].Block!.Transactions);
                SendToP2(cluster, new BlockMessage(forgedBlock));
                SendToP2(cluster, new BlockMessage(block));
            }

            if (cluster.Run.IsTruncated) return;
            cluster.Run.Require(abandonedBlock is not null, "p2 has not mined the payment.");
            if (peer.Chain.Tip.Hash != child.Hash)
                cluster.Run.Judge(new Violation(Convergence, "p2 refuses a valid block.") { IsLiveness = true });
            var isWaiting = peer.Pool.Find(payment.Txid) is not null;
            cluster.Run.Judge(NoLostPayments, isWaiting ? null : "p2 drops a payment along with its block.");

            var lightClient = new LightClient(peer.Chain.Rules);
            lightClient.Add(peer.Chain.Tree.Blocks.Select(known => known.Header));
            var counts =
                (CountConfirmations(abandonedBlock!.Block!), CountConfirmations(parent), CountConfirmations(child));
            var expectedCounts = (Abandoned: 0, Parent: 2, Child: 1);
            var problem = $"It counts {counts} instead of {expectedCounts}.";
            cluster.Run.Judge(PaymentVerification, counts == expectedCounts ? null : problem);

            int CountConfirmations(BitcoinBlock block) =>
                lightClient.CountConfirmations(ProvedPayment.Of(block, block.Transactions[^1].Txid));
        });

    private static BitcoinCluster CreateTwoIdlePeers(Schedule schedule, BitcoinRules? rules)
    {
        var cluster = new BitcoinCluster(schedule, new() { Peers = 2, Rules = rules ?? BitcoinRules.All });
        foreach (var peer in cluster.Peers) peer.HashRate = 0;
        return cluster;
    }

    /// <summary>p1 sends messages to p2. The network decides which arrives first.</summary>
    private static void SendToP2(BitcoinCluster cluster, params Message[] messages)
    {
        foreach (var message in messages) cluster.Invoke<BitcoinPeer>("p1", peer => peer.OwnHost.Send("p2", message));
        cluster.RunFor(10.Seconds());
    }

    /// <summary>Mines rival blocks, all on top of the block that is now a peer's last.</summary>
    private sealed class DishonestMiner(BitcoinPeer peer)
    {
        /// <summary>The bit that makes an input wait for a time, and not for blocks.</summary>
        private const uint SequenceTimeFlag = 1 << 22;

        /// <summary>About 14 hours, in a sequence number's units of 512 seconds.</summary>
        private const uint LongWait = 100;

        private readonly BlockTemplate _template =
            peer.Pool.CreateTemplate(peer.Wallet.Script, peer.UnixTime, tag: "rival");
        private readonly uint _medianTime = peer.Chain.Tip.MedianTime;
        private readonly WalletCoin _coin = peer.Wallet.Coins[0];
        private readonly WalletCoin _immatureCoin =
            peer.Chain.Unspent.CoinsOf(peer.Wallet.Script).Except(peer.Wallet.Coins).First();
        private readonly WalletCoin _neighborsCoin = BitcoinLiar.FindNeighborsOldestCoin(peer)!;

        /// <summary>The age of the peer's own coin in the next block, in blocks.</summary>
        private uint CoinAge => (uint)(_template.Height - peer.Chain.BlockOf(_coin.OutPoint.Txid)!.Height);

        /// <summary>Blocks that break one rule each.</summary>
        public IEnumerable<(string Lie, BitcoinBlock Block)> MineInvalidBlocks() =>
        [
            ("spends one coin twice", MineWith(Spend(_coin), Spend(_coin, fee: 1))),
            ("spends p2's coin", MineTheft()),
            ("spends a coin that was never made", MineInventedCoin()),
            ("spends a reward that is too young", MineWith(Spend(_immatureCoin))),
            ("pays out more than a coin holds", MineWithFee(paidFee: -1, claimedFee: -1)),
            ("pays its miner too much", MineWithFee(paidFee: 1, claimedFee: 2)),
            ("ignores a lock on the height", MineWith(Spend(_coin, lockTime: (uint)_template.Height))),
            ("ignores a lock on the time", MineWith(Spend(_coin, lockTime: _medianTime))),
            ("ignores an input's wait for blocks", MineWith(Spend(_coin, sequence: CoinAge + 1))),
            ("ignores an input's wait for a time", MineWith(Spend(_coin, sequence: SequenceTimeFlag | LongWait))),
            ("states a wrong height", Mine(_template with { Height = _template.Height + 1 })),
            ("states a wrong target", Mine(_template with { Target = CompactTarget.ForWork(hashes: 8) })),
            ("has an old version", Mine(_template with { Version = 1 })),
            ("is dated too early", Mine(_template with { Time = _medianTime })),
            ("is dated tomorrow", Mine(_template with { Time = _template.Time + (24 * 60 * 60) })),
            ("has no proof of work", BuildWithoutProofOfWork()),
            ("has other contents than its header says", MineWithSwappedContents()),
        ];

        /// <summary>A valid block that collects a fee, and whose locks have just ended.</summary>
        public BitcoinBlock MineValidBlock()
        {
            var payment = Spend(_coin, fee: 1, lockTime: (uint)_template.Height - 1, sequence: CoinAge);
            return Mine(_template with { Transactions = [payment], Fees = 1 });
        }

        public BitcoinBlock MineOnTopOf(BitcoinBlock parent) =>
            Mine(_template with
            {
                Previous = parent.Hash,
                Height = _template.Height + 1,
                Time = _template.Time + 1,
            });

        private static BitcoinBlock Mine(BlockTemplate template) => template.Mine(new MiningOptions { Threads = 1 });

        private BitcoinBlock MineWith(params BitcoinTransaction[] payments) =>
            Mine(_template with { Transactions = payments });

        private BitcoinBlock MineTheft()
        {
            var claimedOutput = new TxOutput(_neighborsCoin.Amount, peer.Wallet.Script);
            return MineWith(Spend(_neighborsCoin with { Output = claimedOutput }));
        }

        private BitcoinBlock MineInventedCoin()
        {
            // No transaction has a block's hash as its id.
            var inventedOutPoint = new TxOutPoint(_template.Previous, Index: 0);
            return MineWith(Spend(_coin with { OutPoint = inventedOutPoint }));
        }

        private BitcoinBlock MineWithFee(long paidFee, long claimedFee) =>
            Mine(_template with { Transactions = [Spend(_coin, paidFee)], Fees = claimedFee });

        private BitcoinBlock BuildWithoutProofOfWork()
        {
            var candidates = Enumerable.Range(0, 100).Select(nonce => _template.Build(nonce: (uint)nonce));
            return candidates.First(block => !block.Header.HasProofOfWork);
        }

        private BitcoinBlock MineWithSwappedContents()
        {
            var paymentBlock = MineWith(Spend(_coin));
            var emptyBlock = MineWith(payments: []);
            return new BitcoinBlock(paymentBlock.Header, emptyBlock.Transactions);
        }

        /// <summary>The default sequence number is not final, so that a lock time counts.</summary>
        private BitcoinTransaction Spend(
            WalletCoin coin, long fee = 0, uint lockTime = 0, uint sequence = TxInput.FinalSequence - 1)
        {
            var input = new TxInput(coin.OutPoint, BitcoinScript.Empty, sequence);
            var output = new TxOutput(coin.Amount - fee, peer.Wallet.Script);
            var unsignedPayment = new BitcoinTransaction([input], [output], version: 2, lockTime);
            var signer = new PaymentSigner(unsignedPayment, [peer.Wallet.Key]);
            return unsignedPayment with { Inputs = [signer.Sign(index: 0, coin)] };
        }
    }
}
