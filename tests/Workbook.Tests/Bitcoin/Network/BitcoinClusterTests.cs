using Workbook.Bitcoin;
using Workbook.Sim;

namespace Workbook.Tests.Bitcoin.Network;

/// <summary>
/// Whole peers: payments and blocks get around, wallets count, forks are resolved.
/// </summary>
public sealed class BitcoinClusterTests
{
    [Fact]
    public void A_payment_gets_to_all_peers_is_mined_and_is_accepted_when_it_is_deep_enough()
    {
        var cluster = new BitcoinCluster(seed: 1, new BitcoinClusterOptions { Confirmations = 3 });
        var payment = cluster["p1"].Pay(BitcoinCluster.ScriptOf("p2"), 10.Bitcoins());
        cluster.RunFor(1.Minutes());

        Assert.All(cluster.Peers, peer => Assert.True(peer.Pool.Find(payment.Txid) is not null
            || peer.Chain.CountConfirmations(payment.Txid) > 0));
        var seller = cluster["p2"].Wallet;
        Assert.Empty(seller.Accepted);
        Assert.True(cluster.Run.RunUntil(() => seller.Accepted.Count > 0, cluster.Interval * 50));
        Assert.Equal(3, cluster["p2"].Chain.CountConfirmations(payment.Txid));
        Assert.Equal(new Acceptance(payment.Txid, 10.Bitcoins(), 3, cluster.Run.Now.SinceStart), seller.Accepted[0]);
    }

    [Fact]
    public void A_fork_is_resolved_and_orphaned_payments_return()
    {
        // Fork and its resolution, orphaned transactions return.
        var cluster = new BitcoinCluster(seed: 4);
        cluster.Partition("p1", "p2");
        var payment = cluster["p1"].Pay(BitcoinCluster.ScriptOf("p3"), 10.Bitcoins());
        Assert.True(cluster.Run.RunUntil(
            () => cluster["p1"].Chain.CountConfirmations(payment.Txid) > 0, cluster.Interval * 60));
        cluster.RunFor(cluster.Interval * 20);
        var (here, there) = (cluster["p1"].Chain.Tip, cluster["p5"].Chain.Tip);
        Assert.NotEqual(here.Hash, there.Hash);
        Assert.True(there.ChainWork > here.ChainWork);

        cluster.Heal().RunFor(cluster.Interval * 2);
        var change = Assert.Single(cluster["p1"].ChainSwitches, change => change.Depth > 1);
        Assert.Equal(here.Hash, change.From.Hash);
        Assert.Equal(there.Hash, cluster["p1"].Chain[there.Height].Hash);
        Assert.True(cluster.Run.RunUntil(
            () => cluster["p5"].Chain.CountConfirmations(payment.Txid) > 0, cluster.Interval * 30));
    }

    [Fact]
    public void Every_header_has_its_proof_of_work_and_every_peer_the_same_coins()
    {
        var cluster = new BitcoinCluster(seed: 2, new BitcoinClusterOptions { Peers = 5 });
        cluster["p1"].Pay(BitcoinCluster.ScriptOf("p2"), 1.Bitcoins());
        cluster.RunUntilBlocks(12);
        foreach (var peer in cluster.Peers) peer.HashRate = 0;
        cluster.RunFor(cluster.Interval * 2);

        var first = cluster["p1"].Chain;
        Assert.All(first.Blocks, block => Assert.True(block.Header.HasProofOfWork));
        Assert.All(cluster.Peers, peer => Assert.True(peer.Chain.Unspent.HasSameOutputsAs(first.Unspent)));
        Assert.True(cluster.GetShareOfChain("p1", "p2") is >= 0 and < 1);
    }

    [Fact]
    public void Peers_agree_although_messages_are_lost_doubled_and_overtaken()
    {
        var network = new NetworkOptions
        {
            Delay = Delay.Uniform(0.1.Seconds(), 1.Seconds()),
            Loss = 0.2,
            Duplication = 0.1,
            Reordering = 0.2,
            ReorderDelay = Delay.Uniform(1.Seconds(), 20.Seconds()),
        };
        var cluster = new BitcoinCluster(seed: 9, new BitcoinClusterOptions { Network = network });
        cluster.RunUntilBlocks(30);
        foreach (var peer in cluster.Peers) peer.HashRate = 0;
        cluster.RunFor(cluster.Interval * 10);

        Assert.Single(cluster.Peers.Select(peer => peer.Chain.Tip.ChainWork).Distinct());
    }

    [Fact]
    public void A_peer_that_crashes_asks_for_what_it_has_missed()
    {
        var cluster = new BitcoinCluster(seed: 6, new BitcoinClusterOptions { Peers = 4 });
        cluster.RunUntilBlocks(5);
        cluster.Run.Crash("p3");
        cluster.RunUntilBlocks(15);
        cluster.Run.Restart("p3");
        cluster.RunFor(cluster.Interval);

        Assert.True(cluster["p3"].Chain.Height >= 15 + cluster.HistoryLength - 1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_payment_whose_block_was_left_is_lost_only_without_the_rule(bool isReturned)
    {
        var rules = BitcoinRules.All with { ReturnOrphanedTransactions = isReturned };
        var cluster = new BitcoinCluster(seed: 32, new BitcoinClusterOptions { Rules = rules });
        var played = cluster.Play(_ =>
            cluster.Partition("p1", "p2").Ask("p1", "pay p2 1 bitcoin").RunFor(cluster.Interval * 12).Quiesce());
        Assert.StartsWith("in block", Assert.Single(cluster.Run.Requests, asked => !asked.Operation.IsRead).Answer);
        Assert.Equal(isReturned, played.Message is null);
    }

    [Fact]
    public void A_peer_that_reboots_and_pays_again_pays_twice()
    {
        var cluster = new BitcoinCluster(seed: 6, new BitcoinClusterOptions { Peers = 4, Confirmations = 1 });
        var first = cluster["p1"].Pay(BitcoinCluster.ScriptOf("p2"), 1.Bitcoins());
        cluster.RunUntilBlocks(3);
        cluster.Crash("p1").Restart("p1");
        var second = cluster["p1"].Pay(BitcoinCluster.ScriptOf("p2"), 1.Bitcoins());
        cluster.Crash("p1").Restart("p1").RunUntilBlocks(6);
        cluster.Crash("p2").Restart("p2").RunFor(1.Minutes());

        Assert.Equal([first.Txid, second.Txid], cluster["p2"].Wallet.Accepted.Select(payment => payment.Txid));
    }

    [Fact]
    public void A_block_and_a_payment_are_taken_although_somebody_sent_them_with_other_witnesses_first()
    {
        var cluster = new BitcoinCluster(seed: 3, new BitcoinClusterOptions { Peers = 2 });
        foreach (var miner in cluster.Peers) miner.HashRate = 0;
        var (peer, payer) = (cluster["p1"], cluster["p2"]);
        var payment = payer.Wallet.Pay(BitcoinCluster.ScriptOf("p1"), 1.Bitcoins());
        var empty = peer.Chain.Tree.CreateTemplate(peer.Chain.Tip, BitcoinCluster.ScriptOf("p2"), peer.UnixTime);
        var block = (empty with { Transactions = [payment] }).Mine(new MiningOptions { Threads = 1 });
        var answers =
            new Queue<BitcoinBlock>([block with { Transactions = [.. block.Transactions.Select(Stripped)] }, block]);
        cluster.Run.Add("mallory", () => new Sim.Script(async me =>
        {
            me.Send("p1", new TransactionMessage(Stripped(payment)));
            await me.Sleep(1.Minutes());
            me.Send("p1", new Inventory([block.Hash], []));
        }, (_, message, from) =>
        {
            if (message is GetData) from.Reply(new BlockMessage(answers.Dequeue()));
        }));

        cluster.RunFor(10.Seconds());
        Assert.Null(peer.Pool.Find(payment.Txid));
        payer.Submit(payment);
        cluster.RunFor(10.Seconds());
        Assert.NotNull(peer.Pool.Find(payment.Txid));

        cluster.RunFor(2.Minutes());
        Assert.Empty(answers);
        Assert.Equal((block.Hash, 1), (peer.Chain.Tip.Hash, peer.Chain.CountConfirmations(payment.Txid)));

        static BitcoinTransaction Stripped(BitcoinTransaction whole) =>
            whole with { Inputs = [.. whole.Inputs.Select(input => input with { Witness = Witness.Empty })] };
    }

    [Fact]
    public void Invalid_settings_are_refused_in_a_sentence()
    {
        Complains("give 2 to 500", () => new BitcoinCluster(1, new BitcoinClusterOptions { Peers = 1 }));
        Complains("below 1", () => new BitcoinCluster(1, new BitcoinClusterOptions { AttackerShare = 1 }));
        Complains("Give a factor above 0", () => new BitcoinCluster(1).MultiplyHashRate(0));
        Assert.Contains("hold 50 BTC", Assert.Throws<BitcoinException>(
            () => new BitcoinCluster(1)["p1"].Pay(BitcoinCluster.ScriptOf("p2"), 1000.Bitcoins())).Message);

        static void Complains(string words, Func<object> act) =>
            Assert.Contains(words, Assert.ThrowsAny<ArgumentException>(act).Message);
    }
}
