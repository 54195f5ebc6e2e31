using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>The pictures in stories about a chain.</summary>
internal static class ChainStrips
{
    private const double PlainCellWidth = 1;
    private const double LabeledCellWidth = 1.7;

    /// <summary>
    /// One row per peer: its chain, and then its pool. Blocks that all rows share have no color.
    /// </summary>
    /// <param name="cluster">The network.</param>
    /// <param name="peers">The rows. An attacker's row shows its secret branch.</param>
    /// <param name="label">Names the transactions that matter, and is null for all others.</param>
    public static StripDiagram DrawChains(
        this BitcoinCluster cluster, NodeId[] peers, Func<BitcoinTransaction, string?>? label = null)
    {
        var chains = peers.Select(peer => cluster[peer].MiningChain).ToList();
        var sharedHeight = FindLastSharedHeight(chains);
        return new StripDiagram("Each peer's chain", peers.Select(DrawRow));

        Strip DrawRow(NodeId peer, int row)
        {
            var cells = new List<StripCell>();
            var plainBlockCount = 0;
            foreach (var block in chains[row].Blocks)
            {
                // Peers on the same branch share its color.
                var branch = chains.FindIndex(
                    chain => chain.Height >= block.Height && chain[block.Height].Hash.Equals(block.Hash));
                var labels = JoinLabels(block.Block!.Transactions);
                int? hue = block.Height > sharedHeight ? branch : null;
                if (labels.Length > 0)
                {
                    AddCell(LabeledCellWidth, labels, hue, Accent.Strong);
                    plainBlockCount = 0;
                    continue;
                }

                // Consecutive blocks without a named transaction share one cell, up to the fork.
                var startsBranch = block.Height == sharedHeight + 1;
                plainBlockCount = startsBranch ? 1 : plainBlockCount + 1;
                if (plainBlockCount == 1) AddCell(PlainCellWidth, "1 block", hue, Accent.Normal);
                else cells[^1] = cells[^1] with { Label = $"{plainBlockCount} blocks" };
            }

            var pool = (cluster[peer] as PrivateBranchPeer)?.BranchPool ?? cluster[peer].Pool;
            var pendingLabels = JoinLabels(pool.Transactions.Select(pooled => pooled.Transaction));
            if (pendingLabels.Length > 0)
                AddCell(LabeledCellWidth, $"waiting: {pendingLabels}", hue: null, Accent.Pale);
            return new Strip(peer.Name, cells);

            void AddCell(double width, string text, int? hue, Accent accent)
            {
                var from = cells.LastOrDefault()?.To ?? 0;
                cells.Add(new(from, from + width, text, hue, accent));
            }
        }

        string JoinLabels(IEnumerable<BitcoinTransaction> transactions) =>
            label is null ? "" : string.Join(", ", transactions.Select(label).OfType<string>());
    }

    /// <summary>A bar chart. A bar is never too short for its number.</summary>
    public static StripDiagram DrawBars(string title, params IReadOnlyList<(string Name, double Value)> bars)
    {
        var minLength = Math.Max(1, bars.Max(bar => bar.Value)) / 10;
        return new StripDiagram(title, bars.Select(DrawBar));

        Strip DrawBar((string Name, double Value) bar)
        {
            var length = Math.Max(minLength, bar.Value);
            var label = Words.Number(Math.Round(bar.Value));
            return new Strip(bar.Name, [new StripCell(0, length, label)]);
        }
    }

    private static int FindLastSharedHeight(List<BlockChain> chains)
    {
        var height = chains.Min(chain => chain.Height);
        while (chains.Exists(chain => chain[height].Hash != chains[0][height].Hash)) height--;
        return height;
    }
}
