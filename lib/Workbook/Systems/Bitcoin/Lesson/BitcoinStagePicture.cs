using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinProperties;
using static Workbook.Bitcoin.BitcoinStage;

namespace Workbook.Bitcoin;

/// <summary>
/// The picture of a <see cref="BitcoinStage"/>: each seller's sale, above the tree of blocks with
/// eve's payments in it.
/// </summary>
/// <param name="cluster">The stage's peers.</param>
/// <param name="ledger">The payments and the sales.</param>
/// <param name="nameOf">Gives a block its letter.</param>
internal sealed class BitcoinStagePicture(BitcoinCluster cluster, CoinLedger ledger, Func<Hash256, string> nameOf)
{
    private static readonly string[] Sellers = [Cafe, Shop];

    private readonly BranchLanes _lanes = new(cluster);
    private StackView? _cachedView;

    /// <summary>Notes what an event has changed.</summary>
    public void OnEvent(TraceRecord record)
    {
        var mayHaveChanged = _lanes.UpdateAfterEvent(record);
        if (mayHaveChanged) _cachedView = null;
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScoreboard(Violation? violation)
    {
        var sales = ($"{ledger.SellersWhoDelivered.Count}", ledger.SellersWhoDelivered.Count == 1 ? "sale" : "sales");
        if (violation?.Property == SpentOnce)
            return new("A chain spends a coin only once.", Holds: false, ("1", "coin"), ("2", "payments"));
        if (violation?.Property == PaymentFinality)
            return new("A seller who has delivered keeps the coin.", Holds: false, sales, ("1", "unpaid"));
        if (violation is null || violation.Property == OneSalePerCoin)
            return new("One coin buys only one thing.", Holds: violation is null, ("1", "coin"), sales);
        return new(violation.Property.Definition, Holds: false);
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public StageView GetView(Violation? violation)
    {
        if (violation is not null) return Draw(violation.Property);
        _cachedView ??= Draw(brokenProperty: null);
        return _cachedView;
    }

    private static TileView DrawPayment(string receiver, Finality finality, bool isRinged) =>
        new($"to {receiver}", finality) { Note = "eve’s coin", Hue = HueOf(receiver), IsRinged = isRinged };

    private StackView Draw(Property? brokenProperty)
    {
        var peers = StackView.Row(DrawPeer(Cafe), DrawPeer(Eve) with { Weight = 1.5 }, DrawPeer(Shop));
        var gapAboveEve = StackView.Row() with { Weight = 1.2 };
        var sales = StackView.Row(
            DrawSale(Cafe, brokenProperty) with { Hue = HueOf(Cafe) },
            gapAboveEve,
            DrawSale(Shop, brokenProperty) with { Hue = HueOf(Shop) });

        var lanes = _lanes.Draw((block, finality) => DrawBlock(block, finality, brokenProperty));
        var sellersWithPayment = Sellers.Where(seller => FindPendingReceiver(seller) is not null);
        foreach (var seller in sellersWithPayment.DistinctBy(FindPendingReceiver))
            AddNextBlock(lanes, seller, brokenProperty);

        return StackView.Column(sales, peers, new ChainView(lanes));

        static MachineView DrawPeer(string name) => new(name) { Size = 48, IsQuiet = true };
    }

    /// <summary>Draws the block that a seller would mine next, if there is room.</summary>
    private void AddNextBlock(List<ChainLane> lanes, string seller, Property? brokenProperty)
    {
        var tip = _lanes.TipOf(seller);
        var receiver = FindPendingReceiver(seller)!;
        var isRinged = brokenProperty == OneSalePerCoin && ledger.SellersWhoDelivered.Contains(receiver);
        var paymentTile = DrawPayment(receiver, Finality.Tentative, isRinged);
        var nextBlock = BranchLanes.DrawUnminedBlock(tip, receiver, [paymentTile]);
        var laneIndex = lanes.FindIndex(lane => lane.Blocks[^1].Key == tip.Key);
        if (laneIndex >= 0)
        {
            var lane = lanes[laneIndex];
            lanes[laneIndex] = lane with { Blocks = [.. lane.Blocks, nextBlock] };
        }
        else if (lanes.Count == 1 && tip == _lanes.LongestTip)
        {
            lanes.Add(new ChainLane($"What {seller} would mine", [nextBlock]));
        }
    }

    /// <summary>The receiver of the payment that waits at a seller, if any.</summary>
    private string? FindPendingReceiver(string seller) =>
        cluster.Run[seller].Process is BitcoinPeer peer ? ledger.ListPendingReceivers(peer).FirstOrDefault() : null;

    /// <summary>How far a seller's own payment has come, as that seller sees it.</summary>
    private TileView DrawSale(string seller, Property? brokenProperty)
    {
        var tip = _lanes.TipOf(seller);
        var paymentBlock = tip.Chain.FirstOrDefault(block => ReceiversOf(block).Contains(seller));
        if (ledger.SellersWhoDelivered.Contains(seller))
        {
            var isUndone = brokenProperty == PaymentFinality && paymentBlock is null;
            return new("delivered", Finality.Final)
            {
                Note = paymentBlock is null ? "not paid" : $"paid in block {nameOf(paymentBlock.MinedBlock!.Hash)}",
                IsRinged = brokenProperty == OneSalePerCoin || isUndone,
            };
        }

        var pendingReceiver = FindPendingReceiver(seller);
        if (paymentBlock is not null || pendingReceiver == seller)
        {
            var depth = paymentBlock is null ? 0 : tip.Number - paymentBlock.Number + 1;
            return new("waits", Finality.Tentative) { Note = $"{depth} of {ManualMiningOptions.Confirmations} blocks" };
        }

        var owner = tip.Chain.SelectMany(ReceiversOf).FirstOrDefault();
        if (owner is not null) return new("no sale") { Note = $"paid to {owner}" };
        return new("no sale") { Note = pendingReceiver is null ? "no payment" : $"eve pays {pendingReceiver}" };
    }

    private IEnumerable<string> ReceiversOf(StageBlock block) =>
        block.Payments.Select(payment => ledger.ReceiverOf(payment.Txid));

    private BlockView DrawBlock(StageBlock block, Finality finality, Property? brokenProperty)
    {
        if (block.MinedBlock is not { } found)
        {
            // Block 0 stands for the chain before the stage begins, which gave eve her coin.
            var coinTile = new TileView("1 coin", Finality.Final) { Note = "for eve", Hue = Hue.Gold };
            return new BlockView(0, [coinTile]);
        }

        // An undone payment is in an abandoned block. Other violations show in the peers' chains.
        var isInSomeChain = finality == Finality.Final;
        var showsViolation = brokenProperty == PaymentFinality || (brokenProperty is not null && isInSomeChain);
        var isRinged = block.Payments.Any() && showsViolation;
        var tiles = ReceiversOf(block).Select(receiver => DrawPayment(receiver, finality, isRinged));
        return new(block.Number, [.. tiles])
        {
            Name = nameOf(found.Hash),
            IsMarked = block.Payments.Any(),
            IsRinged = isRinged,
        };
    }
}
