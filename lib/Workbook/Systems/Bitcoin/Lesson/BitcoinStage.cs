using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Bitcoin.BitcoinProperties;

namespace Workbook.Bitcoin;

/// <summary>Lecture 19's stage: one coin and two sellers. The reader decides who mines.</summary>
public sealed class BitcoinStage() : SystemStage<BitcoinCluster, BitcoinRules>(BitcoinRules.Table)
{
    internal const string Eve = "eve";
    internal const string Cafe = "cafe";
    internal const string Shop = "shop";

    private static readonly string[] Names = [Cafe, Shop, Eve];

    private CoinLedger _ledger = null!;
    private BitcoinCaptions _captions = null!;
    private BitcoinStagePicture _picture = null!;

    protected internal override string Title => "Can one coin be spent twice?";

    protected internal override string FreePlayPrompt =>
        "Mining is a lottery, and here you pick the winners. Can you help eve spend her coin twice?";

    protected internal override string Introduction =>
        "eve has one coin to spend. There is no bank: each peer keeps its own record of payments, a chain of blocks.";

    protected internal override IEnumerable<StageScenario> Scenarios => BitcoinStageScenarios.All;

    protected internal override Scoreboard Score => _picture.DrawScoreboard(Violation);

    protected internal override StageView Picture => _picture.GetView(Violation);

    protected internal override string VisibleMachines => "eve cafe shop";

    /// <summary>Every two machines of this group have a link.</summary>
    protected internal override string LinkedGroups => "eve cafe shop";

    protected internal override TimeSpan VirtualTimePerSecond => 6.Seconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        PickRules(nameof(BitcoinRules.WaitForConfirmations), nameof(BitcoinRules.SpendOnlyUnspentOnThisBranch));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        CreatePayButton(Cafe),
        CreatePayButton(Shop),
        CreateButton(Eve, "mine in secret", eve => MineInSecret((DoubleSpender)eve)),
        CreateButton(Cafe, "mine", peer => peer.Mine()),
        CreateButton(Shop, "mine", peer => peer.Mine()),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("get both payments into one chain", () => Violation?.Property == SpentOnce)
        {
            Hint = "The coin is spent, but eve's key still works. Who would notice a second payment?",
            Lesson = "A signature shows who owned a coin, but not that they still own it. "
                + "So every real peer checks every payment against its chain, and rejects a block that cheats.",
            SolutionScript = """
                seed 1 until 30s; without SpendOnlyUnspentOnThisBranch; 1ms eve pay cafe; 6000ms cafe mine
                12000ms eve pay shop — Spend the same coin again.
                20000ms shop mine — Does the second payment get into a block?
                """,
            HowRulePrevents = record => record is { Kind: TraceKind.Delivered, Message: TransactionMessage sent }
                ? _captions.DescribeRefusal(Cluster[record.Node], _ledger.ReceiverOf(sent.Txid))
                : null,
        },
        new("make a mined payment wait for a block again", () => _captions.HasReturnedPayment)
        {
            Hint = "A peer that has never heard of the payment can mine, too.",
            Lesson = "The payment's block lost a fork. But the coin is unspent on the winning branch, so the payment "
                + "goes back to the waiting ones. Nobody has cheated, and still a confirmation has vanished.",
            SolutionScript = """
                seed 1 until 50s
                1ms isolate shop — Keep the news from shop.
                1000ms eve pay cafe — Only cafe will hear of this payment.
                4000ms cafe mine — Give it one confirmation.
                8000ms shop mine — shop's branch lacks the payment.
                9000ms reconnect shop — The branches are equally long.
                10000ms shop mine — Break the tie.
                """,
        },
        new("buy from both sellers, although they wait", () => AreAllRulesOn && Violation?.Property == OneSalePerCoin)
        {
            Hint = "A seller counts the blocks of the longest chain that it knows. What if it knows too little?",
            Lesson = "Confirmations protect only a seller who hears from most of the miners. A seller who is cut off "
                + "trusts a branch that will lose. An attacker who arranges that makes an eclipse attack.",
            SolutionScript = """
                seed 1 until 20s
                1ms eve pay cafe — Give the coin to cafe.
                100ms isolate cafe — Don't let cafe tell anybody.
                2000ms eve pay shop — shop knows nothing of the first payment.
                4000ms cafe mine — cafe needs two blocks.
                5000ms cafe mine — One more.
                6000ms shop mine — So does shop.
                10000ms shop mine — One more.
                """,
        },
        new("take the coin back after cafe has delivered", () => Violation?.Property == PaymentFinality)
        {
            Hint = "Peers follow the longest chain, whoever has mined it and however late it appears.",
            Lesson = "You let one side win the lottery again and again. To count on that, eve needs more computing "
                + "power than all others together: a 51% attack. With less, each confirmation shrinks her chance.",
            SolutionScript = """
                seed 1 until 40s; 1ms eve pay cafe; 6000ms shop mine; 12000ms shop mine
                18000ms eve mine in secret — eve has her coffee. She starts again from before her payment.
                22000ms eve mine in secret — She is still one block behind.
                26000ms eve mine in secret — A tie is not enough.
                """,
        },
    ];

    /// <summary>
    /// Three peers with so little power that only the reader finds blocks. The short interval
    /// makes them compare their chains soon after a link is healed.
    /// </summary>
    internal static BitcoinClusterOptions ManualMiningOptions => new()
    {
        Peers = 3,
        TotalHashPower = 1e-12,
        Confirmations = 2,
        Chain = ChainRules.Small with { BlockSeconds = 24 },
        Network = new NetworkOptions { Delay = Delay.Constant(1.Seconds()) },
    };

    private bool AreAllRulesOn => DisabledRule == "";

    internal static int HueOf(string name) => Array.IndexOf(Names, name);

    protected override BitcoinCluster Boot(Schedule schedule, BitcoinRules rules)
    {
        // Peers counts only the honest peers, which are the two sellers.
        var options = ManualMiningOptions with { Peers = 2, Attacker = PeerStrategy.DoubleSpend, AttackerShare = 0.3 };
        var cluster = new BitcoinCluster(schedule, options with { PeerNames = Names, Rules = rules });
        _ledger = new(cluster);
        _captions = new(cluster, _ledger);
        cluster.RunFor(2.Seconds());
        cluster.Run.Always(_ledger.FindFraud);
        _picture = new(cluster, _ledger, _captions.LetterOf);
        return cluster;
    }

    protected internal override string NameOfRule(string rule) => rule == nameof(BitcoinRules.WaitForConfirmations)
        ? "Sellers wait for two blocks"
        : "Peers check that a coin is unspent";

    protected internal override Shape ShapeOf(NodeId machine) => machine.Name == Eve ? Shape.Person : Shape.Server;

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        var peer = (BitcoinPeer)process;
        if (peer is DoubleSpender { Branch: not null }) return new("hides blocks", Emphasis.Alarm);
        return new($"at block {_captions.LetterOf(peer.Chain.Tip.Hash)}");
    }

    protected internal override string? LabelOf(Message message) => message switch
    {
        TransactionMessage sent => $"eve pays {_ledger.ReceiverOf(sent.Txid)}",
        BlockMessage sent => $"block {_captions.LetterOf(sent.Hash)}",
        Inventory => "", // A small dot.
        _ => null, // Hidden.
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.OnEvent(record);
        return _captions.Explain(record);
    }

    private static ClientOperation CreateButton(string peer, string name, Action<BitcoinPeer> action) =>
        new(peer, name, process =>
        {
            action((BitcoinPeer)process);
            return Task.FromResult("");
        });

    /// <summary>eve bypasses her own peer, which would refuse a second payment.</summary>
    private ClientOperation CreatePayButton(string seller) => CreateButton(Eve, $"pay {seller}", eve =>
    {
        var payment = _ledger.GetPaymentTo(seller);
        eve.OwnHost.Send(seller, new TransactionMessage(payment));
    });

    private void MineInSecret(DoubleSpender eve)
    {
        if (eve.Branch is null)
        {
            // The secret branch replaces the first block that pays a seller, if there is one.
            var paidSellers = _ledger.ListConfirmedReceivers(eve).Where(receiver => receiver != Eve);
            var paymentHeight =
                paidSellers.Min(seller => eve.Chain.BlockOf(_ledger.PaymentByReceiver[seller].Txid)?.Height);
            var forkHeight = paymentHeight ?? (eve.Chain.Height + 1);
            eve.RewriteHistory(
                forkHeight, _ledger.GetPaymentTo(Eve), isDelivered: () => _ledger.SellersWhoDelivered.Count > 0);
        }

        eve.Mine();
    }
}
