using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinGuarantees;

namespace Workbook.Bitcoin;

/// <summary>
/// Scenes about the connections between peers, and the checks that all scenes share.
/// </summary>
public static partial class BitcoinScenes
{
    /// <summary>
    /// An eclipse attack (Heilman and others, 2015): a seller talks only to the attacker, and
    /// accepts a payment that only the attacker's blocks confirm. One honest connection would
    /// reveal the longer chain.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="isEclipsed">Whether the seller has no honest connection.</param>
    /// <param name="confirmations">The number of confirmations that the seller waits for.</param>
    public static SceneRun Eclipse(Schedule schedule, bool isEclipsed = true, int confirmations = 3)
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
            foreach (var other in cluster[attacker].Neighbours.Where(name => name != seller).ToList())
            {
                cluster.Run.Network.Cut(attacker, other);
                cluster.Run.Network.Cut(other, attacker);
            }

            var wallet = cluster[attacker].Wallet;
            Coin[] coin = [wallet.Coins[0]];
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
    /// A new peer hears of two chains from its two neighbours. It must choose the one with more
    /// work.
    /// </summary>
    public static SceneRun Newcomer(Schedule schedule, BitcoinRules? rules = null)
    {
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions { Rules = rules ?? BitcoinRules.All });
        return cluster.Play(_ =>
        {
            cluster.Partition("p8");
            cluster.RunFor(cluster.Interval * 30);

            // Both can be reached by the newcomer, and still not by each other.
            cluster.Heal();
            foreach (var other in cluster.Names.Where(name => name != "p8"))
            {
                cluster.Run.Network.Cut("p8", other);
                cluster.Run.Network.Cut(other, "p8");
            }

            foreach (var peer in cluster.Peers) peer.HashRate = 0;
            cluster.RunFor(60.Seconds());
            var newcomer = cluster.AddNewcomer("new", "p8", "p1");
            cluster.RunFor(cluster.Interval);
            cluster.Run.Judge(
                MostWork,
                newcomer.Chain.Tip.Hash == cluster["p1"].Chain.Tip.Hash ? null
                    : $"The newcomer has a chain of height {newcomer.Chain.Height}; the one with most work has height {cluster["p1"].Chain.Height}.");
            cluster.Run.Judge(
                OneChain,
                newcomer.Chain.Find(cluster["p8"].Chain.Tip.Hash) is not null ? null
                    : "The newcomer has not been told of the chain with less work, so it has refused nothing.");
        });
    }

    /// <summary>A payment that is in nobody's chain and nobody's pool any more.</summary>
    private static string? Lost(BitcoinCluster cluster, Transaction payment) =>
        cluster.Peers.Any(
            peer => peer.Chain.Confirmations(payment.Txid) > 0 || peer.Pool.Find(payment.Txid) is not null) ? null
        : $"A block that paid {Money.Text(payment.Outputs[0].Amount)} was dropped, and nobody kept the payment.";

    private static string? SpentTwice(BitcoinCluster cluster)
    {
        foreach (var peer in cluster.HonestPeers)
        {
            var twice = peer.Chain.Blocks.SelectMany(block => block.Block!.Transactions)
                .Where(transaction => !transaction.IsCoinbase)
                .SelectMany(transaction => transaction.Inputs)
                .CountBy(input => input.Previous)
                .FirstOrDefault(spent => spent.Value > 1);
            if (twice.Value > 1) return $"In {peer.Self}'s chain, a coin is spent {twice.Value} times.";
        }

        return null;
    }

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
}
