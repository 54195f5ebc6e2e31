using System.Globalization;
using Workbook.Sim;

namespace Workbook.Ethereum;

/// <summary>
/// Fast blocks favor big miners, and paying for stale blocks reduces that advantage (white paper,
/// "Modified GHOST").
/// </summary>
/// <param name="Delay">The time for a block to reach all other miners, in seconds.</param>
/// <param name="Stale">The share of blocks that are not in the chain.</param>
/// <param name="StaleOfLarge">
/// The share of the large miner's blocks that are not in the chain.
/// </param>
/// <param name="StaleOfSmall">
/// The share of the small miners' blocks that are not in the chain.
/// </param>
/// <param name="Advantage">
/// The large miner's extra reward for the same work, when only blocks in the chain are paid: 0.24
/// means 24 %.
/// </param>
/// <param name="AdvantageWithUncles">The extra reward when uncles are paid, too.</param>
public sealed record UncleRewards(
    double Delay, double Stale, double StaleOfLarge, double StaleOfSmall, double Advantage, double AdvantageWithUncles)
{
    private const int MinerCount = 8;
    private const double LargeShare = 0.3;
    private const int LargeMiner = 0;
    private const int NoMiner = -1;
    private const int MaxUncles = 2;
    private const int MaxUncleAge = 6;

    /// <summary>
    /// Simulates one miner with 30 % of the hash power and seven with 10 % each, with one block
    /// every 12 s.
    /// </summary>
    /// <param name="delay">The time for a block to reach all other miners, in seconds.</param>
    /// <param name="blocks">The number of blocks to mine.</param>
    /// <param name="seed">The seed of the run.</param>
    public static UncleRewards Run(double delay, int blocks = 60_000, ulong seed = 1)
    {
        var allBlocks = MineBlocks(blocks, delay, new Rng(seed));
        var head = allBlocks.MaxBy(block => block.Height);
        var chain = new HashSet<MinedBlock>();
        for (var block = head; block is not null; block = block.Parent) chain.Add(block);

        var rewards = new double[MinerCount];
        foreach (var block in chain.Where(block => block.Miner != NoMiner)) rewards[block.Miner]++;
        double[] rewardsWithUncles = [.. rewards];
        PayUncleRewards(allBlocks, chain, delay, rewardsWithUncles);

        var blocksAfterGenesis = allBlocks.Skip(1);
        return new(
            delay,
            Stale: StaleShareOf(blocksAfterGenesis),
            StaleOfLarge: StaleShareOf(blocksAfterGenesis.Where(block => block.Miner == LargeMiner)),
            StaleOfSmall: StaleShareOf(blocksAfterGenesis.Where(block => block.Miner != LargeMiner)),
            Advantage: ComputeAdvantage(rewards),
            AdvantageWithUncles: ComputeAdvantage(rewardsWithUncles));

        double StaleShareOf(IEnumerable<MinedBlock> group) => group.Average(block => chain.Contains(block) ? 0.0 : 1);
    }

    /// <summary>Returns the genesis block and all mined blocks, oldest first.</summary>
    private static List<MinedBlock> MineBlocks(int count, double delay, Rng random)
    {
        var genesis = new MinedBlock(time: 0, NoMiner, parent: null);
        var allBlocks = new List<MinedBlock>(count) { genesis };
        var time = 0.0;
        for (var index = 0; index < count; index++)
        {
            time += random.NextExponential(EthereumCluster.Interval.TotalSeconds);

            // The large miner owns tenths 0 to 2 of the hash power. Tenths 3 to 9 belong to miners
            // 1 to 7.
            var tenth = (int)(random.NextDouble() * 10);
            var miner = tenth < 3 ? LargeMiner : tenth - 2;
            var parent = FindBestBlock(allBlocks, miner, time, delay);
            allBlocks.Add(new(time, miner, parent));
        }

        return allBlocks;
    }

    private static double ComputeAdvantage(double[] rewards)
    {
        var largeRewardPerHash = rewards[LargeMiner] / LargeShare;
        var smallRewardPerHash = rewards.Skip(1).Sum() / (1 - LargeShare);
        return (largeRewardPerHash / smallRewardPerHash) - 1;
    }

    internal static string DescribeCost()
    {
        var run = Run(delay: 6, blocks: 20_000);
        return string.Create(CultureInfo.InvariantCulture,
            $"At a delay of 6 s, a big miner earns {run.AdvantageWithUncles:P0} extra; without {run.Advantage:P0}.");
    }

    /// <summary>
    /// The highest block that a miner knows. In a tie, the one that it saw first.
    /// </summary>
    private static MinedBlock FindBestBlock(List<MinedBlock> allBlocks, int miner, double time, double delay)
    {
        var best = allBlocks[0];
        for (var index = allBlocks.Count - 1; index >= 0; index--)
        {
            var block = allBlocks[index];
            var arrivalTime = block.ArrivalTimeAt(miner, delay);
            var winsTie = block.Height == best.Height && arrivalTime < best.ArrivalTimeAt(miner, delay);
            var isBetter = block.Height > best.Height || winsTie;
            if (arrivalTime <= time && isBetter) best = block;

            // Every miner knows a block this old, and no earlier block can be higher than the best.
            if (block.Time + delay <= time && block.Height < best.Height - 1) break;
        }

        return best;
    }

    /// <summary>
    /// Each block of the chain includes up to two stale blocks that its miner knows. The miner gets
    /// 1/32 per uncle, and the uncle's miner gets less the older the uncle is.
    /// </summary>
    private static void PayUncleRewards(
        List<MinedBlock> allBlocks, HashSet<MinedBlock> chain, double delay, double[] rewards)
    {
        var staleBlocksByHeight = allBlocks.Where(block => !chain.Contains(block) && chain.Contains(block.Parent!))
            .ToLookup(block => block.Height);
        var paidUncles = new HashSet<MinedBlock>();
        foreach (var block in chain.Where(block => block.Miner != NoMiner).OrderBy(block => block.Height))
        {
            var candidates = Enumerable.Range(block.Height - MaxUncleAge, MaxUncleAge)
                .SelectMany(height => staleBlocksByHeight[height])
                .Where(uncle => uncle.ArrivalTimeAt(block.Miner, delay) <= block.Time)
                .Where(uncle => !paidUncles.Contains(uncle));
            foreach (var uncle in candidates.Take(MaxUncles).ToList())
            {
                rewards[block.Miner] += 1 / 32.0;
                var age = block.Height - uncle.Height;
                rewards[uncle.Miner] += (8 - age) / 8.0;
                paidUncles.Add(uncle);
            }
        }
    }

    private sealed class MinedBlock(double time, int miner, MinedBlock? parent)
    {
        public double Time => time;

        public int Miner => miner;

        public MinedBlock? Parent => parent;

        public int Height { get; } = parent is null ? 0 : parent.Height + 1;

        public double ArrivalTimeAt(int receiver, double delay) => receiver == miner ? time : time + delay;
    }
}
