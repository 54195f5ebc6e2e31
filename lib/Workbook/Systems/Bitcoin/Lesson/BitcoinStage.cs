using Workbook.Parts;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>Lecture 19's stage: one coin and two sellers. The reader decides who mines.</summary>
public sealed class BitcoinStage() : SystemStage<BitcoinCluster, BitcoinRules>(BitcoinRules.Table)
{
    internal const string Eve = "eve";

    private static readonly string[] Names = ["cafe", "shop", Eve];

    private CoinLedger _coin = null!;
    private BitcoinStageExplanation _explanation = null!;

    protected internal override string Title => "Can one coin be spent twice?";

    protected internal override string Invitation =>
        "Mining is a lottery, and here you pick the winners. Can you help eve spend her coin twice?";

    protected internal override string Introduction =>
        "eve has one coin to spend. There is no bank: each peer keeps its own record of payments, a chain of blocks.";

    protected internal override string Opening => """
        seed 1 until 42s
        1ms eve pay cafe
        8000ms shop mine — A payment counts only in a block. Finding a block takes work and luck: let shop be lucky.
        18000ms eve pay shop — eve still has her key. Can she spend the same coin again?
        26000ms shop mine — cafe waits for one more block on top of its payment.
        """;

    protected internal override string Layout => "eve / cafe shop";

    protected internal override string Cables => "eve cafe shop";

    protected internal override TimeSpan Pace => 6.Seconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        Only(nameof(BitcoinRules.WaitForConfirmations), nameof(BitcoinRules.SpendOnlyUnspentOnThisBranch));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        Pay("cafe"), Pay("shop"), Button(Eve, "mine in secret", eve => MineInSecret((DoubleSpender)eve)),
        Button("cafe", "mine", peer => peer.Mine()), Button("shop", "mine", peer => peer.Mine()),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a seller abandon a block", () => _explanation.HasSwitched)
        {
            Hint = "While time stands still, let both sellers mine. Then let one of them mine again.",
            Lesson = "Forks happen even among honest miners. Every peer follows the longest chain, so the next block "
                + "settles a tie. That is why a payment in the newest block is not safe yet.",
            Solution = """
                seed 1 until 25s
                1ms cafe mine — Let cafe find a block.
                100ms shop mine — Let shop find one, too, before it hears of cafe's.
                10000ms shop mine — The branches are equally long. Break the tie.
                """,
        },
        new("buy from both sellers without any mining", () => Broken?.Property == OneSale)
        {
            Hint = "While time stands still, pay both sellers. Each must hear of its own payment first.",
            Lesson = "This is double spending. Both signatures are good, and peers hear of payments in different "
                + "orders. Only the chain gives everybody the same order, so sellers wait for blocks.",
            Solution = """
                seed 1 until 15s; without WaitForConfirmations
                1ms eve pay cafe — Give the coin to cafe.
                100ms eve pay shop — Give it to shop, too, before cafe can spread the news.
                """,
            Stopped = _ => Cluster.HonestPeers.Count(peer => _coin.Waiting(peer).Contains(peer.Self.Name)) == 2
                ? "Each seller has a signed payment, but waits for blocks. A chain will take only one of the two."
                : null,
        },
        new("get both payments into one chain", () => Broken?.Property == SpentOnce)
        {
            Hint = "cafe's payment is in a block. Pay shop, and let shop mine.",
            Lesson = "A signature shows who owned a coin, but not that they still own it. "
                + "So every real peer checks every payment against its chain, and rejects a block that cheats.",
            Solution = """
                seed 1 until 30s; without SpendOnlyUnspentOnThisBranch; 1ms eve pay cafe; 6000ms cafe mine
                12000ms eve pay shop — Spend the same coin again.
                20000ms shop mine — Does the second payment get into a block?
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: TransactionMessage sent }
                ? _explanation.Refusal(Cluster[record.Node], _coin.Receiver(sent.Txid))
                : null,
        },
        new("take the coin back after cafe has delivered", () => Broken?.Property == Final)
        {
            Hint = "Peers follow the longest chain. eve needs a longer one that lacks her payment.",
            Lesson = "You let one side win the lottery again and again. To count on that, eve needs more computing "
                + "power than all others together: a 51% attack. With less, each confirmation shrinks her chance.",
            Solution = """
                seed 1; 1ms eve pay cafe; 6000ms shop mine; 12000ms shop mine
                18000ms eve mine in secret — eve has her coffee. She starts again from before her payment.
                22000ms eve mine in secret — She is still one block behind.
                26000ms eve mine in secret — A tie is not enough.
                """,
        },
    ];

    /// <summary>
    /// Three peers with so little power that only the reader finds blocks. The short interval
    /// makes them compare their chains soon after a cable is mended.
    /// </summary>
    internal static BitcoinClusterOptions MinedByHand => new()
    {
        Peers = 3,
        Power = 1e-12,
        Confirmations = 2,
        Chain = ChainRules.Small with { BlockSeconds = 24 },
        Network = new NetworkOptions { Delay = Delay.Constant(1.Seconds()) },
    };

    protected override BitcoinCluster Boot(Schedule schedule, BitcoinRules rules)
    {
        var options = MinedByHand with { Peers = 2, Attacker = PeerStrategy.DoubleSpend, AttackerShare = 0.3 };
        var cluster = new BitcoinCluster(schedule, options with { Names = Names, Rules = rules });
        _coin = new(cluster);
        _explanation = new(cluster, _coin);
        cluster.RunFor(2.Seconds()).Run.Always(_coin.Fraud);
        return cluster;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name == "eve" ? Shape.Person : Shape.Server;

    protected internal override MachineLook Look(Process process)
    {
        var (peer, name) = ((BitcoinPeer)process, process.Self.Name);
        var secret = (peer as DoubleSpender)?.Branch;
        var depth = _coin.Payments.TryGetValue(name, out var payment) ? peer.Chain.Confirmations(payment.Txid) : 0;
        var look = secret is not null ? new MachineLook("mines in secret", Emphasis.Alarm)
            : name == Eve ? new("buyer")
            : _coin.Sales.Contains(name) ? new("has delivered", Emphasis.Active, Hue(name))
            : depth > 0 || _coin.Waiting(peer).Contains(name) ? new($"{depth} of 2 blocks", Emphasis.Active, Hue(name))
            : new("seller");
        return look.With("chain", Chips(peer.Chain).DefaultIfEmpty("…"))
            .With("secret", secret is null ? [] : Chips(secret))
            .With("waiting", _coin.Waiting(peer).Select(to => new Chip($"pay {to}", Hue(to), IsTentative: true)));
    }

    protected internal override string? Label(Message message) => message switch
    {
        TransactionMessage sent => $"eve pays {_coin.Receiver(sent.Txid)}",
        BlockMessage sent => $"block {_explanation.Letter(sent.Hash)}",
        Inventory => "",
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record) => _explanation.Explain(record);

    private static int Hue(string name) => Array.IndexOf(Names, name);

    private static ClientOperation Button(string peer, string name, Action<BitcoinPeer> act) =>
        new(peer, name, process =>
        {
            act((BitcoinPeer)process);
            return Task.FromResult("");
        });

    /// <summary>eve bypasses her own peer, which would refuse a second payment.</summary>
    private ClientOperation Pay(string seller) =>
        Button(Eve, $"pay {seller}", eve => eve.OwnHost.Send(seller, new TransactionMessage(_coin.PaymentTo(seller))));

    private void MineInSecret(DoubleSpender eve)
    {
        var paidAt = _coin.Paid(eve).Where(to => to != Eve)
            .Min(to => eve.Chain.BlockOf(_coin.Payments[to].Txid)?.Height);
        if (eve.Branch is null)
            eve.Rewrite(paidAt ?? eve.Chain.Height + 1, _coin.PaymentTo(Eve), () => _coin.Sales.Count > 0);
        eve.Mine();
    }

    private IEnumerable<Chip> Chips(BlockChain chain) => chain.Blocks.Skip(Cluster.HistoryLength).Select(block =>
        _coin.Receiver(block.Block!) is { } to
            ? new Chip($"{_explanation.Letter(block.Hash)}: pay {to}", Hue(to))
            : _explanation.Letter(block.Hash));
}
