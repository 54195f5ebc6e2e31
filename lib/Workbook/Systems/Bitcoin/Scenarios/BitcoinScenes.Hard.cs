using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>The hard scenario.</summary>
public static partial class BitcoinScenes
{
    /// <summary>
    /// The <see cref="HardScenario"/>, on two to five peers, sometimes with a selfish miner. Peers
    /// pay, mine, and send their neighbours false blocks and payments.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static SceneRun Hard(Schedule schedule, BitcoinRules? rules = null)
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
        cluster.Run.Operations = [.. cluster.Run.Operations, .. cluster.HonestPeers.Select(
            peer => new ClientOperation(peer.Self, "cheat", process => Cheat((BitcoinPeer)process, random)))];
        cluster.Run.SometimesInTheEnd(
            "a peer leaves six blocks", () => cluster.Peers.Any(peer => peer.Switches.Any(left => left.Depth >= 6)));
        return HardScenario.Play(cluster, new Swarm(Request: 10.Seconds(), Timeout: 2 * cluster.Interval));
    }

    /// <summary>
    /// Sends a block that pays its miner too much, one that spends coins again, a true header with
    /// other contents, or a payment that somebody else has signed.
    /// </summary>
    private static Task<string> Cheat(BitcoinPeer peer, Rng random)
    {
        var honest = peer.Pool.Template(peer.Wallet.Script, peer.Clock, "cheat");
        var spent = peer.Chain.Blocks.SelectMany(block => block.Block!.Transactions.Skip(1)).TakeLast(1).ToList();
        var coin = peer.Chain.Unspent.CoinsOf(BitcoinCluster.ScriptOf(peer.Neighbours[0])).MaxBy(rich => rich.Amount);
        Message lie = random.Next(4) switch
        {
            0 when spent.Count > 0 => Mined(honest with { Transactions = spent, Fees = 0 }),
            1 => new BlockMessage(new Block(peer.Chain.Tip.Header, honest.Build().Transactions)),
            2 when coin is not null => new TransactionMessage(Stolen(coin)),
            _ => Mined(honest with { Subsidy = honest.Subsidy + 1 }),
        };
        foreach (var neighbour in peer.Neighbours) peer.OwnHost.Send(neighbour, lie);
        return Task.FromResult("sent");

        static BlockMessage Mined(BlockTemplate template) => new(template.Mine(new MiningOptions { Threads = 1 }));

        Transaction Stolen(Coin coin) => Payment.Spend(coin with { Output = new(coin.Amount, peer.Wallet.Script) })
            .Pay(peer.Wallet.Script, coin.Amount / 2).Sign(peer.Wallet.Key);
    }
}
