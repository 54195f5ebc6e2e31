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
        var isBack = false;
        NodeId[] rows = ["p1", "p2", "p3"];
        cluster.Run.Sometimes("a payment was in a block that was left", () => isBack);
        return cluster.Play(_ =>
        {
            cluster.Partition("p1", "p2");
            payments.Add(cluster["p1"].Pay(BitcoinCluster.ScriptOf("p3"), 10.Bitcoins()));
            cluster.RunFor(cluster.Interval);
            payments.Add(cluster["p2"].Pay(BitcoinCluster.ScriptOf("p4"), 20.Bitcoins()));
            Step(cluster, "p1 and p2 are cut off from the other six peers. They pay p3 and p4.", rows);
            Step(cluster.RunFor(cluster.Interval * 12), "Both sides keep mining for two hours.", rows);
            var confirmed = payments.Where(payment => cluster["p1"].Chain.Confirmations(payment.Txid) > 0).ToList();
            cluster.Heal().RunFor(cluster.Interval * 3);
            isBack = confirmed.Count > 0 && cluster["p1"].Switches.Count > 0;
            Step(cluster, "The network heals, and each peer takes the longest branch that it hears of.", rows);
            cluster.RunFor(cluster.Interval * 15);
            var mined = payments.Count(payment => cluster["p1"].Chain.Confirmations(payment.Txid) > 0);
            Step(cluster, $"Hours later, the chain contains {mined} of the 2 payments.", rows);
            cluster.Run.Judge(
                Kept, confirmed.Select(payment => Lost(cluster, payment)).FirstOrDefault(lost => lost is not null));
            cluster.Run.Judge(OneChain, Apart(cluster));
        });
    }

    /// <summary>
    /// A buyer pays two distant sellers with the same coin at the same time. The scenario fails if
    /// both deliver, or if one chain spends the coin twice.
    /// </summary>
    public static ScenarioRun TwoSellers(Schedule schedule, BitcoinRules? rules = null)
    {
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions { Rules = rules ?? BitcoinRules.All });
        var conflict = false;
        cluster.Run.Sometimes("peers heard of different payments first", () => conflict);
        return cluster.Play(_ =>
        {
            var buyer = cluster["p1"].Wallet;
            WalletCoin[] coin = [buyer.Coins[0]];
            var toFirst = buyer.Pay(coin, BitcoinCluster.ScriptOf("p3"), 40.Bitcoins(), 1000);
            var toSecond = buyer.Pay(coin, BitcoinCluster.ScriptOf("p6"), 40.Bitcoins(), 1000);
            cluster["p3"].Submit(toFirst);
            cluster["p6"].Submit(toSecond);
            Step(cluster, "p1 signs two payments with the same coin. It gives one to p3 and one to p6.", "p3", "p6");
            cluster.RunFor(30.Seconds());
            Step(cluster, $"The payments spread. {Delivered(cluster)}", "p3", "p6");
            conflict = new[] { toFirst, toSecond }
                .All(payment => cluster.Peers.Any(peer => peer.Pool.Find(payment.Txid) is not null));
            cluster.RunUntilBlocks(1, "p3");
            var mined = new[] { toFirst, toSecond }.Count(paid => cluster["p3"].Chain.Confirmations(paid.Txid) > 0);
            Step(cluster, $"p3 accepts a block that contains {mined} of the 2 payments.", "p3", "p6");
            cluster.RunFor(cluster.Interval * 20);
            Step(cluster, $"The chain grows. {Delivered(cluster)}", "p3", "p6");
            cluster.Run.Judge(Final, Undone(cluster))
                .Judge(Ignored(cluster["p3"], toFirst) ?? Ignored(cluster["p6"], toSecond));
        });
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
            cluster.RunUntilBlocks(1, BitcoinCluster.AttackerName);
            var seller = cluster["p1"];
            cluster.Attacker<DoubleSpender>()
                .Attack(BitcoinCluster.ScriptOf("p1"), 30.Bitcoins(), () => seller.Wallet.Accepted.Count > 0);
            NodeId[] rows = ["p1", BitcoinCluster.AttackerName];
            var last = 30 + (3 * confirmations);
            cluster.RunFor(10.Seconds());
            Step(cluster, "The attacker pays p1, and starts a secret branch in which it pays itself instead.", rows);
            if (Reaches(cluster, last, () => seller.Wallet.Accepted.Count > 0))
                Step(cluster, $"Both branches grow. {Delivered(cluster)}", rows);
            if (Reaches(cluster, last, () => Undone(cluster) is not null))
                Step(cluster.RunFor(10.Seconds()), "The attacker publishes its longer branch. p1 switches.", rows);
            cluster.RunUntilBlocks(last);
            Step(cluster, "The miners keep extending the longest branch.", rows);
            cluster.Run.Judge(Final, Undone(cluster));
        });
    }

    /// <summary>
    /// An attacker with one machine invents forty identities, and pays two sellers with the same
    /// coin. It has the majority of votes, but only one machine's work. The scenario fails if both
    /// sellers accept.
    /// </summary>
    public static ScenarioRun Sybil(Schedule schedule, BitcoinRules? rules = null)
    {
        const int identities = 40;
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions { Rules = rules ?? BitcoinRules.All });
        return cluster.Play(_ =>
        {
            var (z, q, attacker) = (cluster["p2"], cluster["p5"], cluster["p1"].Wallet);
            WalletCoin[] coin = [attacker.Coins[0]];
            var (toZ, toQ) = (attacker.Pay(coin, z.Wallet.Script, 40.Bitcoins(), 1000),
                attacker.Pay(coin, q.Wallet.Script, 40.Bitcoins(), 1000));
            var lies = new Dictionary<NodeId, Hash256> { [z.Self] = toZ.Txid, [q.Self] = toQ.Txid };
            var names = Enumerable.Range(1, identities).Select(number => new NodeId($"y{number}")).ToList();
            foreach (var name in names) cluster.Run.Add(name, () => new SybilIdentity(lies));
            z.Submit(toZ);
            q.Submit(toQ);
            Step(cluster.RunFor(20.Seconds()), "The attacker pays both p2 and p5 with the same coin.", "p2", "p5");
            cluster.Frame(
                $"It invents {identities} peers. They will tell each seller that its own payment came first.",
                ChainStrips.Bars("Voters", ("real", cluster.Names.Count), ("made up", names.Count)));
            foreach (var seller in new[] { z, q }) seller.Poll(coin[0].OutPoint, [.. cluster.Names, .. names]);
            Step(cluster.RunFor(10.Seconds()), $"The votes come in. {Delivered(cluster)}", "p2", "p5");
            Step(cluster.RunFor(cluster.Interval * 20), "Only one of the sellers can get the coin.", "p2", "p5");
            cluster.Run.Judge(OneSale, z.Wallet.Accepted.Count > 0 && q.Wallet.Accepted.Count > 0
                ? $"p2 and p5 both delivered, because {identities} made-up identities outvoted the real peers."
                : null);
        });
    }

    /// <summary>
    /// Adds a frame with the chains of some peers, and names each payment's payee.
    /// </summary>
    private static void Step(BitcoinCluster cluster, string sentence, params NodeId[] peers) =>
        cluster.Frame(sentence, cluster.Chains(peers, payment => payment.IsCoinbase ? null
            : $"pay {cluster.Peers.First(peer => peer.Wallet.Script.Equals(payment.Outputs[0].ScriptPubKey)).Self}"));

    /// <summary>Runs until something happens, or p1's chain has that many new blocks.</summary>
    private static bool Reaches(BitcoinCluster cluster, int blocks, Func<bool> happens)
    {
        var (chain, end) = (cluster["p1"].Chain, cluster.HistoryLength - 1 + blocks);
        cluster.Run.RunUntil(() => happens() || chain.Height >= end, cluster.Interval * 10 * blocks);
        return happens();
    }

    private static string Delivered(BitcoinCluster cluster)
    {
        var sellers = cluster.HonestPeers.Where(peer => peer.Wallet.Accepted.Count > 0)
            .Select(peer => peer.Self.Name).DefaultIfEmpty("Nobody").ToList();
        return $"{Words.List(sellers)} {(sellers.Count == 1 ? "has" : "have")} handed over the goods.";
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
        NodeId seller = "p8", attacker = BitcoinCluster.AttackerName;
        return cluster.Play(_ =>
        {
            // The attacker is cut off from the others, so it builds only on its own blocks. Its
            // chain has real work, but not the most.
            cluster["p8"].HashRate = 0;
            cluster.Rewire(seller, isEclipsed ? [attacker] : [attacker, "p1", "p2"]);
            foreach (var other in cluster[attacker].Neighbors.Where(name => name != seller).ToList())
                cluster.Cut(attacker, other);

            var wallet = cluster[attacker].Wallet;
            WalletCoin[] coin = [wallet.Coins[0]];
            var (shown, hidden) = (wallet.Pay(coin, BitcoinCluster.ScriptOf(seller), 40.Bitcoins(), 1000),
                wallet.Pay(coin, wallet.Script, 40.Bitcoins(), 1000));
            cluster["p3"].Submit(hidden);
            cluster.RunFor(20.Seconds());
            cluster[attacker].Submit(shown);
            cluster.RunFor(cluster.Interval * 40);
            cluster.Rewire(seller, "p1", "p2").RunFor(cluster.Interval * 2);
            cluster.Run.Judge(Final, Undone(cluster));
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

            // Both can be reached by the newcomer, and still not by each other.
            cluster.Heal();
            foreach (var other in cluster.Names.Where(name => name != "p8")) cluster.Cut("p8", other);

            foreach (var peer in cluster.Peers) peer.HashRate = 0;
            cluster.RunFor(60.Seconds());
            var newcomer = cluster.AddNewcomer("new", "p8", "p1");
            cluster.RunFor(cluster.Interval);
            cluster.Run.Judge(
                MaxWork,
                newcomer.Chain.Tip.Hash == cluster["p1"].Chain.Tip.Hash ? null
                    : $"The newcomer has a chain of height {newcomer.Chain.Height}; the one with most work has height {cluster["p1"].Chain.Height}.");
            cluster.Run.Require(
                newcomer.Chain.Find(cluster["p8"].Chain.Tip.Hash) is not null,
                "The newcomer has not been told of the chain with less work, so it has refused nothing.");
        });
    }

    /// <summary>A payment that is in nobody's chain and nobody's pool any more.</summary>
    private static string? Lost(BitcoinCluster cluster, BitcoinTransaction payment) =>
        cluster.Peers.Any(
            peer => peer.Chain.Confirmations(payment.Txid) > 0 || peer.Pool.Find(payment.Txid) is not null) ? null
        : $"A block that paid {Satoshis.Text(payment.Outputs[0].Amount)} was dropped, and nobody kept the payment.";

    /// <summary>A confirmed payment that its payee has not accepted.</summary>
    private static Violation? Ignored(BitcoinPeer seller, BitcoinTransaction payment) =>
        seller.Chain.Confirmations(payment.Txid) <= seller.Wallet.Confirmations || seller.Wallet.Accepted.Count > 0
            ? null
            : new(Delivers, $"{seller.Self} has been paid, but does not deliver.") { IsLiveness = true };

    /// <summary>
    /// A payment that its payee has accepted and that its own chain does not have any more.
    /// </summary>
    private static string? Undone(BitcoinCluster cluster)
    {
        foreach (var peer in cluster.HonestPeers)
        {
            var undone = peer.Wallet.Accepted.FirstOrDefault(
                accepted => peer.Chain.Confirmations(accepted.Txid) == 0 && peer.Pool.Find(accepted.Txid) is null);
            if (undone is not null)
                return $"{peer.Self} delivered after {Words.Count(undone.Confirmations, "confirmation")}, "
                    + "but the coin has gone elsewhere.";
        }

        return null;
    }

    /// <summary>Peers whose chains differ in more than their last blocks.</summary>
    private static string? Apart(BitcoinCluster cluster)
    {
        const int last = 6;
        var first = cluster["p1"].Chain;
        var apart = cluster.Peers.FirstOrDefault(peer => Shared(first, peer.Chain).Height < first.Height - last);
        return apart is null ? null : $"{apart.Self} and p1 have different chains.";
    }

    private static KnownBlock Shared(BlockChain chain, BlockChain other) =>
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
            Links = random.Next(1, 3),
            Confirmations = random.Next(1, 7),
            Attacker = PeerStrategy.Selfish,
            AttackerShare = random.Pick([0, 0, 0, 0.3]),
            Rules = rules ?? BitcoinRules.All,
        });
        var liar = new BitcoinLiar(cluster, random);
        var workload = new BitcoinWorkload(cluster, random.Fork("workload"));
        cluster.Run.Always(() => workload.Broken).Operations = [.. workload.Operations, .. cluster.HonestPeers.Select(
            peer => new ClientOperation(peer.Self, "cheat", process => liar.Cheat((BitcoinPeer)process)))];
        cluster.Run.SometimesInTheEnd(
            "a peer leaves six blocks", () => cluster.Peers.Any(peer => peer.Switches.Any(left => left.Depth >= 6)));
        return HardScenario.Play(cluster, new Swarm(Request: 10.Seconds(), Timeout: 2 * cluster.Interval));
    }
}
