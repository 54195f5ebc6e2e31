using System.Globalization;
using Workbook.Check;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>Scenarios about work, targets and miners.</summary>
public static partial class BitcoinScenarios
{
    private static readonly ChainRules RetargetingChain =
        ChainRules.OfTarget(CompactTarget.Easiest, retargetInterval: 10);

    /// <summary>
    /// The network has grown a lot since its first block. An attacker with a tenth of the power
    /// mines many easy blocks on top of that first block. The scenario fails if a peer switches to
    /// a chain with less work.
    /// </summary>
    public static ScenarioRun EasyBranch(Schedule schedule, BitcoinRules? rules = null)
    {
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions
        {
            Peers = 4,
            Rules = rules ?? BitcoinRules.All,
            Chain = RetargetingChain,
            Attacker = PeerStrategy.TimeWarp,
            AttackerShare = 0.1,
            TotalHashPower = 64,
        });
        cluster.Run.Sometimes(
            "the difficulty followed the power", () => cluster["p1"].Chain.Tip.Header.Bits != CompactTarget.Easiest);
        return cluster.Play(_ =>
        {
            cluster.TryRunUntilBlocks(30);
            var attacker = cluster.GetAttacker<TimeWarper>();
            var honestChain = cluster["p1"].Chain;
            attacker.StartAttack();
            var branch = attacker.Branch!;
            var shownPeers = new NodeId[] { "p1", attacker.Self };
            AddFrame(
                cluster,
                "An attacker with a tenth of the power starts a secret branch at the first block.",
                shownPeers);

            if (TryRunUntil(cluster, maxBlocks: 70, () => branch.Height >= honestChain.Height))
            {
                AddFrame(
                    cluster, "It fakes timestamps to keep its difficulty low, so its branch catches up.", shownPeers);
                var workChart = ChainStrips.DrawBars(
                    "Hashes in each chain",
                    ("p1", (double)honestChain.Tip.ChainWork),
                    ("attacker", (double)branch.Tip.ChainWork));
                cluster.AddFrame("Those easy blocks took much less work.", workChart);
            }

            cluster.TryRunUntilBlocks(70);
            var switchToLessWork = cluster.HonestPeers.SelectMany(peer => peer.ChainSwitches)
                .FirstOrDefault(change => change.To.ChainWork < change.From.ChainWork);
            var reaction = switchToLessWork is null ? "keep their chain" : "switch branches";
            AddFrame(cluster, $"The honest peers {reaction}.", shownPeers);
            cluster.Run.Judge(FollowsMostWork, switchToLessWork is null ? null : DescribeLossOfWork(switchToLessWork));
        });
    }

    /// <summary>
    /// The hash power grows eightfold. The scenario fails if blocks still come much too fast long
    /// afterwards.
    /// </summary>
    public static ScenarioRun GrowingPower(Schedule schedule, BitcoinRules? rules = null)
    {
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions
        {
            Peers = 4,
            Rules = rules ?? BitcoinRules.All,
            Chain = ChainRules.OfTarget(CompactTarget.Easiest, retargetInterval: 20),
        });
        return cluster.Play(_ =>
        {
            var meanIntervals = new List<(string Blocks, double Seconds)>();
            var chain = cluster["p1"].Chain;
            MeasureBlocks(from: 0, to: 20, "The network aims for a block every 600 seconds.");
            cluster.MultiplyHashRate(8);
            MeasureBlocks(from: 20, to: 40, "The miners buy eight times as much hardware.");
            cluster.TryRunUntilBlocks(80);
            var isHarder = chain.Tip.Header.Bits != CompactTarget.Easiest;
            MeasureBlocks(from: 40, to: 80, isHarder ? "The difficulty rises." : "The difficulty stays the same.");
            MeasureBlocks(from: 80, to: 120, "The miners find forty more blocks.");

            var actualSeconds = meanIntervals[^1].Seconds;
            var intendedSeconds = cluster.Interval.TotalSeconds;
            var isSlowEnough = actualSeconds >= 0.4 * intendedSeconds;
            var problem = $"A block now takes {actualSeconds:0} seconds instead of {intendedSeconds:0}.";
            cluster.Run.Judge(SteadyBlockRate, isSlowEnough ? null : problem);

            void MeasureBlocks(int from, int to, string sentence)
            {
                cluster.TryRunUntilBlocks(to);
                var blockCount = to - from;
                var startBlock = chain[chain.Height - blockCount];
                double seconds = chain.Tip.Header.Time - startBlock.Header.Time;
                meanIntervals.Add(($"blocks {from + 1}–{to}", seconds / blockCount));
                cluster.AddFrame(sentence, ChainStrips.DrawBars("Seconds per block", meanIntervals));
            }
        });
    }

    /// <summary>
    /// Messages take up to one second. Blocks come every ten minutes with the rule, and every two
    /// seconds without it. The scenario fails if more than a tenth of the blocks are stale.
    /// </summary>
    public static ScenarioRun ShortInterval(Schedule schedule, BitcoinRules? rules = null)
    {
        var rulesInForce = rules ?? BitcoinRules.All;
        var chain = ChainRules.Small with { BlockSeconds = rulesInForce.BlocksFarApart ? 600 : 2 };
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions { Rules = rulesInForce, Chain = chain });
        return cluster.Play(_ =>
        {
            var p1Chain = cluster["p1"].Chain;
            var p5Chain = cluster["p5"].Chain;
            AddFrame(cluster, $"Miners find a block about every {chain.BlockSeconds} seconds.", "p1", "p5");
            if (TryRunUntil(cluster, maxBlocks: 60, IsForked))
            {
                AddFrame(
                    cluster, "Two miners find blocks before they hear of each other's. The chain forks.", "p1", "p5");
                if (TryRunUntil(cluster, maxBlocks: 60, HaveSameTip))
                    AddFrame(cluster, "One branch wins, and the work in the other branch is lost.", "p1", "p5");
            }

            cluster.TryRunUntilBlocks(60);
            var staleShare = cluster.GetStaleShare("p1");
            var blockCount = cluster.FoundBlocks.Count;
            var chart = ChainStrips.DrawBars(
                "Blocks found", ("in the chain", blockCount * (1 - staleShare)), ("stale", blockCount * staleShare));
            cluster.AddFrame("The miners go on until the chain has 60 new blocks.", chart);

            var problem = $"{100 * staleShare:0} % of all {blockCount} blocks were wasted.";
            cluster.Run.Judge(RareForks, staleShare <= 0.1 ? null : problem);

            bool HaveSameTip() => p1Chain.Tip.Hash == p5Chain.Tip.Hash;

            bool IsForked() => p1Chain.Height == p5Chain.Height && !HaveSameTip();
        });
    }

    /// <summary>
    /// A miner has two fifths of the power. Without the rule, it keeps its blocks secret (Eyal and
    /// Sirer 2014). The scenario fails if its share of the chain exceeds its share of all blocks
    /// found.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    /// <param name="attacker">Its share of all hashing, above 0 and below 1.</param>
    public static ScenarioRun SelfishMiner(Schedule schedule, BitcoinRules? rules = null, double attacker = 0.4)
    {
        var rulesInForce = rules ?? BitcoinRules.All;
        var cluster = new BitcoinCluster(schedule, new BitcoinClusterOptions
        {
            Peers = 4,
            Rules = rulesInForce,
            Attacker = rulesInForce.MineHonestly ? PeerStrategy.Honest : PeerStrategy.Selfish,
            AttackerShare = attacker,
        });
        return cluster.Play(_ =>
        {
            var minerName = BitcoinCluster.AttackerName;
            var honestPeer = cluster["p1"];
            var plan = rulesInForce.MineHonestly ? "publishes its blocks at once" : "keeps its blocks secret";
            AddFrame(cluster, $"A miner with {100 * attacker:0} % of the power {plan}.", "p1", minerName);
            if (TryRunUntil(cluster, maxBlocks: 150, IsTwoBlocksAhead))
            {
                AddFrame(
                    cluster, "It gets two blocks ahead. The others still build on an older block.", "p1", minerName);
                var earlierSwitches = honestPeer.ChainSwitches.Count;
                if (TryRunUntil(cluster, maxBlocks: 150, () => honestPeer.ChainSwitches.Count > earlierSwitches))
                    AddFrame(
                        cluster,
                        "When they close in, it publishes. p1 has to drop the honest branch.",
                        "p1",
                        minerName);
            }

            cluster.TryRunUntilBlocks(150);
            var chainShare = cluster.GetShareOfChain(minerName, "p1");
            var foundShare =
                cluster.FoundBlocks.Count(block => block.Miner == minerName) / (double)cluster.FoundBlocks.Count;
            var chart = ChainStrips.DrawBars(
                "The miner's share, in %", ("of all blocks", 100 * foundShare), ("of the chain", 100 * chainShare));
            cluster.AddFrame("The miner keeps this up for 150 blocks.", chart);

            const double tolerance = 0.02;
            var isFair = chainShare <= foundShare + tolerance;
            var problem = $"The selfish miner found {100 * foundShare:0} % of all blocks, "
                + $"but has {100 * chainShare:0} % of the chain.";
            cluster.Run.Judge(FairRewards, isFair ? null : problem);

            bool IsTwoBlocksAhead() => cluster[minerName].Chain.Height >= honestPeer.Chain.Height + 2;
        });
    }

    /// <summary>
    /// A miner with most of the power pays a seller, waits for the goods, and then undoes the
    /// payment with a secret branch. No rule prevents this (§11).
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="attacker">Its share of all hashing, above 0 and below 1.</param>
    public static ScenarioRun Majority(Schedule schedule, double attacker = 0.65) =>
        PrivateFork(schedule, rules: null, attacker);

    private static string DescribeLossOfWork(ChainSwitch change)
    {
        var workRatio = (double)change.To.ChainWork / (double)change.From.ChainWork;
        var percentage = workRatio.ToString("P0", CultureInfo.InvariantCulture);
        return $"{change.Peer} dropped {change.Depth} blocks for a chain with {percentage} of the work.";
    }
}
