using Workbook.Bitcoin;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Tests.Bitcoin;

/// <summary>Pictures of chains, networks and proofs.</summary>
public sealed class NetworkPictureTests
{
    [Fact]
    public void A_tree_of_blocks_shows_the_branch_that_was_left()
    {
        var cluster = new BitcoinCluster(seed: 32);
        cluster.Partition("p1", "p2").RunFor(cluster.Interval * 12).Heal().RunFor(cluster.Interval * 10);
        var picture = cluster.DrawBlockTree();

        var left = picture.Boxes.Where(box => box.Meaning == "stale: their work is lost").ToList();
        Assert.Equal(
            cluster.FoundBlocks.Count
                - cluster.FoundBlocks.Count(
                    found => cluster["p1"].Chain.IsInChain(cluster["p1"].Chain.Find(found.Hash)!)),
            left.Count);
        Assert.Contains(left, box => box.Hint.Contains("left by p1, p2", StringComparison.Ordinal));
        Assert.All(left, box => Assert.True(box.Row > 0));
        Assert.Contains("stale: their work is lost", $"{picture}");
    }

    [Fact]
    public void A_coin_that_is_spent_twice_is_in_both_branches_but_counts_in_one()
    {
        var cluster = new BitcoinCluster(seed: 4);
        cluster.Partition("p1", "p2");
        var wallet = cluster["p1"].Wallet;
        var (toP2, toP3) = (wallet.Pay(BitcoinCluster.ScriptOf("p2"), 40.Bitcoins()),
            wallet.Pay(BitcoinCluster.ScriptOf("p3"), 40.Bitcoins()));
        cluster["p2"].Submit(toP2);
        cluster["p3"].Submit(toP3);
        cluster.RunFor(cluster.Interval * 12).Heal().RunFor(cluster.Interval * 2);

        var holders = cluster.DrawBlockTree(("to p2", toP2), ("to p3", toP3)).Boxes
            .Where(box => box.Detail.StartsWith("to ", StringComparison.Ordinal));
        Assert.Equal(
            [("to p2", Accent.Pale), ("to p3", Accent.Strong)],
            holders.Select(box => (box.Detail, box.Accent)).Order());

        var hands = BitcoinPictures.DrawCoinHistory(("p2", toP2), ("p3", toP3));
        Assert.All(hands.Boxes, box => Assert.Equal((Accent.Strong, "40 BTC"), (box.Accent, box.Detail)));
        Assert.Contains(
            "Give one payment", Assert.Throws<ArgumentException>(() => BitcoinPictures.DrawCoinHistory()).Message);
    }

    [Fact]
    public void Where_nothing_forks_many_blocks_are_one_box()
    {
        var cluster = new BitcoinCluster(seed: 4);
        var picture = cluster.RunFor(cluster.Interval * 30).DrawBlockTree();

        Assert.Contains(picture.Boxes, box => box.Meaning == "no fork among these");
        Assert.True(picture.Boxes.Count < cluster.FoundBlocks.Count / 2);
        Assert.Equal(picture.Boxes.Count - 1, picture.Links.Count);
    }

    [Fact]
    public void A_proof_is_marked_in_the_tree_over_the_transactions_of_block_100000()
    {
        var picture = BitcoinData.LoadBlock(100_000).DrawMerkleTree(2);

        Assert.Equal(["0.2", "0.3"], picture.Links.Where(link => link.To == "1.1").Select(link => link.From));
        Assert.Equal(7, picture.Boxes.Count);
        Assert.Equal(
            ["0.2", "1.1", "2.0"], picture.Boxes.Where(box => box.Accent == Accent.Strong).Select(box => box.Name));
        Assert.Equal(["0.3", "1.0"], picture.Boxes.Where(box => box.Hue == 0).Select(box => box.Name));
        Assert.Contains(
            "there is no transaction 4",
            Assert.Throws<ArgumentException>(() => BitcoinData.LoadBlock(100_000).DrawMerkleTree(4)).Message);
    }

    [Theory]
    [InlineData(9, null, 9)]
    [InlineData(65, 64, 9)]
    [InlineData(4001, 1234, 25)]
    public void A_large_block_shows_only_the_proof(int count, int? transaction, int boxes)
    {
        var small = BitcoinData.LoadBlock(170);
        var payments = Enumerable.Range(0, count).Select(time => small.Transactions[1] with { LockTime = (uint)time });
        var block = small with { Transactions = [.. payments] };

        var picture = block.DrawMerkleTree(transaction);

        var path = picture.Boxes.Where(box => box.Accent == Accent.Strong).Select(box => box.Hint).ToList();
        Assert.Equal((boxes, boxes - 1), (picture.Boxes.Count, picture.Links.Count));
        Assert.Equal($"{block.Transactions[transaction ?? 0].Txid}", path[0]);
        Assert.Equal($"{block.MerkleTree.Root}", path[^1]);
        Assert.Equal(
            block.BuildProof(transaction ?? 0).Branch.Select(hash => $"{hash}").Except(path),
            picture.Boxes.Where(box => box.Hue == 0).Select(box => box.Hint));
    }

    [Fact]
    public void Figures_say_what_they_show()
    {
        var history = new MiningNetwork { Interval = 10.Seconds() }.Run(400);

        Assert.Contains("time per block", history.PlotIntervals().Alt);
    }
}
