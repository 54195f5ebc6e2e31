using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>
/// Scenarios that show why each of Bitcoin's rules is needed, using full peers with real blocks and
/// signatures. A scenario is a function of its schedule, which can be just a seed:
/// <c>BitcoinScenarios.TwoSellers(172)</c>.
/// </summary>
public static partial class BitcoinScenarios
{
    /// <summary>
    /// Two peers are cut off from the other six, and make payments. Both sides mine. When the
    /// network heals, the side with more work wins. The scenario fails if a payment that was mined
    /// is in neither a chain nor a pool.
    /// </summary>
    public static ScenarioRun Fork(Schedule schedule, BitcoinRules? rules = null)
    {
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions { Rules = rules ?? BitcoinRules.All });
        var payments = new List<BitcoinTransaction>();
        var wasPaymentOrphaned = false;
        NodeId[] shownPeers = ["p1", "p2", "p3"];
        cluster.Run.Sometimes("a payment was in a block that was left", () => wasPaymentOrphaned);
        return cluster.Play(_ =>
        {
            cluster.Partition("p1", "p2");
            payments.Add(cluster["p1"].Pay(BitcoinCluster.ScriptOf("p3"), 10.Bitcoins()));
            cluster.RunFor(cluster.Interval);
            payments.Add(cluster["p2"].Pay(BitcoinCluster.ScriptOf("p4"), 20.Bitcoins()));
            AddFrame(cluster, "p1 and p2 are cut off from the other six peers. They pay p3 and p4.", shownPeers);

            cluster.RunFor(cluster.Interval * 12);
            AddFrame(cluster, "Both sides keep mining for two hours.", shownPeers);

            var confirmedPayments =
                payments.Where(payment => cluster["p1"].Chain.CountConfirmations(payment.Txid) > 0).ToList();
            cluster.Heal().RunFor(cluster.Interval * 3);
            wasPaymentOrphaned = confirmedPayments.Count > 0 && cluster["p1"].ChainSwitches.Count > 0;
            AddFrame(
                cluster, "The network heals, and each peer takes the longest branch that it hears of.", shownPeers);

            cluster.RunFor(cluster.Interval * 15);
            var minedCount = payments.Count(payment => cluster["p1"].Chain.CountConfirmations(payment.Txid) > 0);
            AddFrame(cluster, $"Hours later, the chain contains {minedCount} of the 2 payments.", shownPeers);

            var losses = confirmedPayments.Select(payment => DescribeIfLost(cluster, payment));
            cluster.Run.Judge(NoLostPayments, losses.FirstOrDefault(loss => loss is not null));
            cluster.Run.Judge(Convergence, FindDivergence(cluster));
        });
    }

    /// <summary>
    /// A buyer pays two distant sellers with the same coin at the same time. The scenario fails if
    /// both deliver, or if one chain spends the coin twice.
    /// </summary>
    public static ScenarioRun TwoSellers(Schedule schedule, BitcoinRules? rules = null)
    {
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions { Rules = rules ?? BitcoinRules.All });
        var doPoolsConflict = false;
        cluster.Run.Sometimes("peers heard of different payments first", () => doPoolsConflict);
        return cluster.Play(_ =>
        {
            var buyer = cluster["p1"].Wallet;
            WalletCoin[] coins = [buyer.Coins[0]];
            var toFirst = buyer.Pay(coins, BitcoinCluster.ScriptOf("p3"), 40.Bitcoins(), fee: 1000);
            var toSecond = buyer.Pay(coins, BitcoinCluster.ScriptOf("p6"), 40.Bitcoins(), fee: 1000);
            cluster["p3"].Submit(toFirst);
            cluster["p6"].Submit(toSecond);
            AddFrame(
                cluster, "p1 signs two payments with the same coin. It gives one to p3 and one to p6.", "p3", "p6");

            cluster.RunFor(30.Seconds());
            AddFrame(cluster, $"The payments spread. {DescribeDeliveries(cluster)}", "p3", "p6");
            BitcoinTransaction[] payments = [toFirst, toSecond];
            doPoolsConflict = payments.All(IsInSomePool);

            cluster.TryRunUntilBlocks(1, "p3");
            var minedCount = payments.Count(payment => cluster["p3"].Chain.CountConfirmations(payment.Txid) > 0);
            AddFrame(cluster, $"p3 accepts a block that contains {minedCount} of the 2 payments.", "p3", "p6");

            cluster.RunFor(cluster.Interval * 20);
            AddFrame(cluster, $"The chain grows. {DescribeDeliveries(cluster)}", "p3", "p6");

            cluster.Run.Judge(PaymentFinality, FindUndonePayment(cluster));
            var ignoredPayment = CheckAcceptance(cluster["p3"], toFirst) ?? CheckAcceptance(cluster["p6"], toSecond);
            cluster.Run.Judge(ignoredPayment);
        });

        bool IsInSomePool(BitcoinTransaction payment) =>
            cluster.Peers.Any(peer => peer.Pool.Find(payment.Txid) is not null);
    }

    /// <summary>
    /// The attack of §11. An attacker pays a seller, and secretly mines a branch in which it keeps
    /// the coin. It publishes the branch once the seller has delivered and the branch is ahead. The
    /// scenario fails if an accepted payment is undone.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    /// <param name="attacker">Its share of all hashing, above 0 and below 1.</param>
    /// <param name="confirmations">
    /// The number of confirmations that the seller waits for, if that rule is on.
    /// </param>
    public static ScenarioRun PrivateFork(
        Schedule schedule, BitcoinRules? rules = null, double attacker = 0.1, int confirmations = 6)
    {
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions
        {
            Peers = 5,
            Rules = rules ?? BitcoinRules.All,
            Attacker = PeerStrategy.DoubleSpend,
            AttackerShare = attacker,
            Confirmations = confirmations,
        });
        cluster.Run.Sometimes("the seller accepted a payment", () => cluster["p1"].Wallet.Accepted.Count > 0);
        return cluster.Play(_ =>
        {
            // The attack starts right after a new block, so that both branches begin level.
            cluster.TryRunUntilBlocks(1, BitcoinCluster.AttackerName);
            var seller = cluster["p1"];
            cluster.GetAttacker<DoubleSpender>()
                .StartAttack(BitcoinCluster.ScriptOf("p1"), 30.Bitcoins(), () => seller.Wallet.Accepted.Count > 0);
            NodeId[] shownPeers = ["p1", BitcoinCluster.AttackerName];
            var maxBlocks = 30 + (3 * confirmations);
            cluster.RunFor(10.Seconds());
            AddFrame(
                cluster,
                "The attacker pays p1, and starts a secret branch in which it pays itself instead.",
                shownPeers);

            if (TryRunUntil(cluster, maxBlocks, () => seller.Wallet.Accepted.Count > 0))
                AddFrame(cluster, $"Both branches grow. {DescribeDeliveries(cluster)}", shownPeers);
            if (TryRunUntil(cluster, maxBlocks, () => FindUndonePayment(cluster) is not null))
            {
                cluster.RunFor(10.Seconds());
                AddFrame(cluster, "The attacker publishes its longer branch. p1 switches.", shownPeers);
            }

            cluster.TryRunUntilBlocks(maxBlocks);
            AddFrame(cluster, "The miners keep extending the longest branch.", shownPeers);

            cluster.Run.Judge(PaymentFinality, FindUndonePayment(cluster));
        });
    }

    /// <summary>
    /// An attacker with one machine invents forty identities, and pays two sellers with the same
    /// coin. It has the majority of votes, but only one machine's work. The scenario fails if both
    /// sellers accept.
    /// </summary>
    public static ScenarioRun Sybil(Schedule schedule, BitcoinRules? rules = null)
    {
        const int sybilCount = 40;
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions { Rules = rules ?? BitcoinRules.All });
        return cluster.Play(_ =>
        {
            var firstSeller = cluster["p2"];
            var secondSeller = cluster["p5"];
            var attacker = cluster["p1"].Wallet;
            WalletCoin[] coins = [attacker.Coins[0]];
            var toFirst = attacker.Pay(coins, firstSeller.Wallet.Script, 40.Bitcoins(), fee: 1000);
            var toSecond = attacker.Pay(coins, secondSeller.Wallet.Script, 40.Bitcoins(), fee: 1000);
            var txidBySeller = new Dictionary<NodeId, Hash256>
            {
                [firstSeller.Self] = toFirst.Txid,
                [secondSeller.Self] = toSecond.Txid,
            };
            var sybilNames = Enumerable.Range(1, sybilCount).Select(number => new NodeId($"y{number}")).ToList();
            foreach (var name in sybilNames) cluster.Run.Add(name, () => new SybilIdentity(txidBySeller));

            firstSeller.Submit(toFirst);
            secondSeller.Submit(toSecond);
            cluster.RunFor(20.Seconds());
            AddFrame(cluster, "The attacker pays both p2 and p5 with the same coin.", "p2", "p5");
            cluster.AddFrame(
                $"It invents {sybilCount} peers. They will tell each seller that its own payment came first.",
                ChainStrips.DrawBars("Voters", ("real", cluster.Names.Count), ("made up", sybilNames.Count)));

            NodeId[] voters = [.. cluster.Names, .. sybilNames];
            firstSeller.StartPoll(coins[0].OutPoint, voters);
            secondSeller.StartPoll(coins[0].OutPoint, voters);
            cluster.RunFor(10.Seconds());
            AddFrame(cluster, $"The votes come in. {DescribeDeliveries(cluster)}", "p2", "p5");

            cluster.RunFor(cluster.Interval * 20);
            AddFrame(cluster, "Only one of the sellers can get the coin.", "p2", "p5");

            var haveBothDelivered = firstSeller.Wallet.Accepted.Count > 0 && secondSeller.Wallet.Accepted.Count > 0;
            var problem =
                $"p2 and p5 both delivered, because {sybilCount} made-up identities outvoted the real peers.";
            cluster.Run.Judge(OneSalePerCoin, haveBothDelivered ? problem : null);
        });
    }

    /// <summary>
    /// Adds a frame with the chains of some peers, and names each payment's payee.
    /// </summary>
    private static void AddFrame(BitcoinCluster cluster, string sentence, params NodeId[] peers)
    {
        cluster.AddFrame(sentence, cluster.DrawChains(peers, LabelPayment));

        string? LabelPayment(BitcoinTransaction payment)
        {
            if (payment.IsCoinbase) return null;
            var payee = cluster.Peers.First(peer => peer.Wallet.Script.Equals(payment.Outputs[0].ScriptPubKey));
            return $"pay {payee.Self}";
        }
    }

    /// <summary>Runs until something happens, or p1's chain has that many new blocks.</summary>
    private static bool TryRunUntil(BitcoinCluster cluster, int maxBlocks, Func<bool> condition)
    {
        var chain = cluster["p1"].Chain;
        var initialHeight = cluster.HistoryLength - 1;
        var maxHeight = initialHeight + maxBlocks;
        var timeout = cluster.Interval * 10 * maxBlocks;
        cluster.Run.RunUntil(() => condition() || chain.Height >= maxHeight, timeout);
        return condition();
    }

    private static string DescribeDeliveries(BitcoinCluster cluster)
    {
        var sellers = cluster.HonestPeers.Where(peer => peer.Wallet.Accepted.Count > 0)
            .Select(peer => peer.Self.Name)
            .DefaultIfEmpty("Nobody")
            .ToList();
        var verb = sellers.Count == 1 ? "has" : "have";
        return $"{Words.List(sellers)} {verb} handed over the goods.";
    }

    // Scenarios about the connections between peers, and the checks that all scenarios share.

    /// <summary>
    /// An eclipse attack (Heilman and others, 2015): a seller talks only to the attacker, and
    /// accepts a payment that only the attacker's blocks confirm. One honest connection would
    /// reveal the longer chain.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="isEclipsed">Whether the seller has no honest connection.</param>
    /// <param name="confirmations">The number of confirmations that the seller waits for.</param>
    public static ScenarioRun Eclipse(Schedule schedule, bool isEclipsed = true, int confirmations = 3)
    {
        var cluster = new BitcoinCluster(
            schedule, new BitcoinClusterOptions { AttackerShare = 0.2, Confirmations = confirmations });
        NodeId seller = "p8";
        var attacker = BitcoinCluster.AttackerName;
        return cluster.Play(_ =>
        {
            // The attacker is cut off from the others, so it builds only on its own blocks. Its
            // chain has real work, but not the most.
            cluster["p8"].HashRate = 0;
            cluster.Rewire(seller, isEclipsed ? [attacker] : [attacker, "p1", "p2"]);
            foreach (var other in cluster[attacker].Neighbors.Where(name => name != seller).ToList())
                cluster.Cut(attacker, other);

            var wallet = cluster[attacker].Wallet;
            WalletCoin[] coins = [wallet.Coins[0]];
            var payment = wallet.Pay(coins, BitcoinCluster.ScriptOf(seller), 40.Bitcoins(), fee: 1000);
            var refund = wallet.Pay(coins, wallet.Script, 40.Bitcoins(), fee: 1000);
            cluster["p3"].Submit(refund);
            cluster.RunFor(20.Seconds());
            cluster[attacker].Submit(payment);
            cluster.RunFor(cluster.Interval * 40);
            cluster.Rewire(seller, "p1", "p2").RunFor(cluster.Interval * 2);
            cluster.Run.Judge(PaymentFinality, FindUndonePayment(cluster));
        });
    }

    /// <summary>
    /// A new peer hears of two chains from its two neighbors. It must choose the one with more
    /// work.
    /// </summary>
    public static ScenarioRun Newcomer(Schedule schedule, BitcoinRules? rules = null)
    {
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions { Rules = rules ?? BitcoinRules.All });
        return cluster.Play(_ =>
        {
            cluster.Partition("p8");
            cluster.RunFor(cluster.Interval * 30);

            // Replace the partition with single cuts. Then p8 stays apart from the old peers, but
            // the newcomer can reach both sides.
            cluster.Heal();
            foreach (var other in cluster.Names.Where(name => name != "p8")) cluster.Cut("p8", other);

            foreach (var peer in cluster.Peers) peer.HashRate = 0;
            cluster.RunFor(60.Seconds());
            var newcomer = cluster.AddNewcomer("new", "p8", "p1");
            cluster.RunFor(cluster.Interval);

            var bestChain = cluster["p1"].Chain;
            var hasBestChain = newcomer.Chain.Tip.Hash == bestChain.Tip.Hash;
            var problem = $"The newcomer has a chain of height {newcomer.Chain.Height}; "
                + $"the one with most work has height {bestChain.Height}.";
            cluster.Run.Judge(FollowsMostWork, hasBestChain ? null : problem);
            cluster.Run.Require(
                newcomer.Chain.Find(cluster["p8"].Chain.Tip.Hash) is not null,
                "The newcomer has not been told of the chain with less work, so it has refused nothing.");
        });
    }

    /// <summary>A payment that is in nobody's chain and nobody's pool any more.</summary>
    private static string? DescribeIfLost(BitcoinCluster cluster, BitcoinTransaction payment)
    {
        if (cluster.Peers.Any(peer => IsInChainOrPool(peer, payment.Txid))) return null;
        var amount = Satoshis.Format(payment.Outputs[0].Amount);
        return $"A block that paid {amount} was dropped, and nobody kept the payment.";
    }

    private static bool IsInChainOrPool(BitcoinPeer peer, Hash256 txid) =>
        peer.Chain.CountConfirmations(txid) > 0 || peer.Pool.Find(txid) is not null;

    /// <summary>A confirmed payment that its payee has not accepted.</summary>
    private static Violation? CheckAcceptance(BitcoinPeer seller, BitcoinTransaction payment)
    {
        if (seller.Chain.CountConfirmations(payment.Txid) <= seller.Wallet.Confirmations) return null;
        if (seller.Wallet.Accepted.Count > 0) return null;
        return new(EventualAcceptance, $"{seller.Self} has been paid, but does not deliver.") { IsLiveness = true };
    }

    /// <summary>
    /// A payment that its payee has accepted and that its own chain does not have any more.
    /// </summary>
    private static string? FindUndonePayment(BitcoinCluster cluster)
    {
        foreach (var peer in cluster.HonestPeers)
        {
            var undoneSale = peer.Wallet.Accepted.FirstOrDefault(sale => !IsInChainOrPool(peer, sale.Txid));
            if (undoneSale is not null)
                return $"{peer.Self} delivered after {Words.Count(undoneSale.Confirmations, "confirmation")}, "
                    + "but the coin has gone elsewhere.";
        }

        return null;
    }

    /// <summary>Peers whose chains differ in more than their last blocks.</summary>
    private static string? FindDivergence(BitcoinCluster cluster)
    {
        const int maxForkDepth = 6;
        var chain = cluster["p1"].Chain;
        foreach (var peer in cluster.Peers)
        {
            var forkDepth = chain.Height - FindLastCommonBlock(chain, peer.Chain).Height;
            if (forkDepth > maxForkDepth) return $"{peer.Self} and p1 have different chains.";
        }

        return null;
    }

    private static KnownBlock FindLastCommonBlock(BlockChain chain, BlockChain other) =>
        other.Blocks.Last(block => chain.Find(block.Hash) is { } known && chain.IsInChain(known));

    // The hard scenario.

    /// <summary>
    /// The <see cref="HardScenario"/>, on two to five peers, sometimes with a selfish miner. Peers
    /// pay, mine, and send their neighbors altered blocks and payments.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun Hard(Schedule schedule, BitcoinRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions
        {
            Peers = random.Next(2, 6),
            LinksPerPeer = random.Next(1, 3),
            Confirmations = random.Next(1, 7),
            Attacker = PeerStrategy.Selfish,
            AttackerShare = random.Pick([0, 0, 0, 0.3]), // One run in four has an attacker.
            Rules = rules ?? BitcoinRules.All,
        });
        var liar = new BitcoinLiar(cluster, random);
        var workload = new BitcoinWorkload(cluster, random.Fork("workload"));
        cluster.Run.Always(() => workload.FirstViolation);
        cluster.Run.Operations = [.. workload.Operations, .. cluster.HonestPeers.Select(CreateCheatOperation)];
        cluster.Run.SometimesInTheEnd("a peer leaves six blocks", () => cluster.Peers.Any(HasAbandonedSixBlocks));
        return HardScenario.Play(cluster, new Swarm(Request: 10.Seconds(), Timeout: 2 * cluster.Interval));

        ClientOperation CreateCheatOperation(BitcoinPeer peer) =>
            new(peer.Self, "cheat", process => liar.Cheat((BitcoinPeer)process));

        static bool HasAbandonedSixBlocks(BitcoinPeer peer) => peer.ChainSwitches.Any(change => change.Depth >= 6);
    }
}
