using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinStage;

namespace Workbook.Bitcoin;

/// <summary>Says what the peers on the stage do with blocks and with eve's payments.</summary>
internal sealed class BitcoinCaptions(BitcoinCluster cluster, CoinLedger ledger)
{
    private const int LetterCount = 26;

    private readonly HashSet<string> _shownCaptions = [];

    /// <summary>Whether a payment from an abandoned block waits for a block again.</summary>
    public bool HasReturnedPayment { get; private set; }

    /// <summary>Follows one event, and returns its sentence, if it has one.</summary>
    public string? Explain(TraceRecord record)
    {
        if (record.Node.Name is null || cluster.Run[record.Node].Process is not BitcoinPeer peer) return null;
        if (record.Event is BlockMined) return DescribeMinedBlock(peer, cluster.FoundBlocks[^1]);
        if (record.Event is BranchRevealed)
            return "Now eve's chain is the longest that she knows, so she publishes it.";
        if (peer is DoubleSpender) return null;
        if (record.Event is BranchAbandoned)
        {
            var switchCaption = DescribeSwitch(peer, peer.ChainSwitches[^1]);
            var saleCaption = RecordAndDescribeSale(peer);
            return saleCaption is null ? switchCaption : $"{switchCaption} {saleCaption}";
        }

        return RecordAndDescribeSale(peer) ?? DescribeDelivery(peer, record);
    }

    private string? DescribeDelivery(BitcoinPeer peer, TraceRecord record)
    {
        if (record.Kind != TraceKind.Delivered) return null;

        var isFromEve = record.Peer.Name == Eve;
        if (record.Message is BlockMessage block && !isFromEve) return SayOnce(DescribeFork(peer, block.Hash));
        if (record.Message is not TransactionMessage payment) return null;

        var receiver = ledger.ReceiverOf(payment.Txid);
        var refusal = DescribeRefusal(peer, receiver);
        if (isFromEve && receiver == peer.Self.Name) return refusal ?? DescribeOffer(peer);
        return SayOnce(refusal);
    }

    /// <summary>
    /// A block's name: A to Z, then A2 to Z2, and so on. A block from before the run is named 0.
    /// </summary>
    public string LetterOf(Hash256 hash)
    {
        var earlierBlocks = cluster.FoundBlocks.TakeWhile(foundBlock => foundBlock.Hash != hash).Count();
        var isFromBeforeRun = earlierBlocks == cluster.FoundBlocks.Count;
        if (isFromBeforeRun) return "0";

        var letter = (char)('A' + (earlierBlocks % LetterCount));
        var round = earlierBlocks / LetterCount;
        return round == 0 ? $"{letter}" : $"{letter}{round + 1}";
    }

    private string DescribeMinedBlock(BitcoinPeer peer, FoundBlock foundBlock)
    {
        var contents = ledger.ReceiverOf(foundBlock.Block) switch
        {
            null => "",
            Eve => ", in which eve pays herself",
            string seller => $", in which eve pays {seller}",
        };
        var caption = $"{peer.Self} finds block {LetterOf(foundBlock.Hash)}{contents}.";
        if (peer is not DoubleSpender { Branch: { } secretBranch })
            return caption
                + SayOnce(" A block needs a rare hash, which is hard to find but easy to check: proof of work.");
        return secretBranch.Height > peer.Chain.Height
            ? $"{caption} Her chain is ahead, but she hides it until a seller has delivered."
            : $"{caption} She hides it, because peers switch only to a longer chain.";
    }

    private string DescribeSwitch(BitcoinPeer seller, ChainSwitch change)
    {
        var fork = change.From.FindForkWith(change.To);
        var abandonedBlocks = change.From.GetBlocksSince(fork);
        var abandonedReceivers = abandonedBlocks.Select(block => ledger.ReceiverOf(block.Block!));
        var pendingReceivers = ledger.ListPendingReceivers(seller);
        if (abandonedReceivers.Intersect(pendingReceivers).Any()) HasReturnedPayment = true;

        var letters = abandonedBlocks.Select(block => LetterOf(block.Hash));
        return $"{change.Peer} sees a longer chain, so it switches and abandons {Words.List(letters)}.";
    }

    private string? DescribeFork(BitcoinPeer peer, Hash256 hash)
    {
        var block = peer.Chain.Find(hash);
        var rivalsTip = block is not null && block != peer.Chain.Tip && block.Height == peer.Chain.Height;
        if (!rivalsTip) return null;
        return "Two branches are equally long: the chain has a fork. Each peer stays on the branch that it saw first.";
    }

    private string DescribeOffer(BitcoinPeer seller)
    {
        var hasDelivered = ledger.SellersWhoDelivered.Contains(seller.Self.Name);
        if (hasDelivered || !ledger.ListPendingReceivers(seller).Any())
            return $"{seller.Self} knows this payment already.";
        return $"{seller.Self} checks eve's signature and passes the payment on. "
            + "It does not deliver yet, because eve may have given the same coin to somebody else.";
    }

    /// <summary>Says why a peer rejects the payment to this receiver, if it does.</summary>
    public string? DescribeRefusal(BitcoinPeer peer, string receiver)
    {
        var knownReceivers = ledger.ListConfirmedReceivers(peer).Concat(ledger.ListPendingReceivers(peer)).ToList();
        if (knownReceivers.Count != 1 || knownReceivers[0] == receiver) return null;

        var evidence = ledger.ListConfirmedReceivers(peer).Any() ? "its chain says" : "it heard first";
        return $"{peer.Self} rejects “eve pays {receiver}”. "
            + $"The signature is good, but {evidence} that this coin went to {knownReceivers[0]}.";
    }

    private string? RecordAndDescribeSale(BitcoinPeer seller)
    {
        if (seller.Wallet.Accepted.Count == 0) return null;
        var isNewSale = ledger.SellersWhoDelivered.Add(seller.Self.Name);
        if (!isNewSale) return null;

        var sale = seller.Wallet.Accepted[0];
        return sale.Confirmations == 0
            ? $"{seller.Self} sees a good signature and delivers at once."
            : $"The payment to {seller.Self} is {sale.Confirmations} blocks deep, so {seller.Self} delivers. "
                + "Careful sellers wait for six such confirmations.";
    }

    private string? SayOnce(string? sentence)
    {
        if (sentence is null) return null;
        var isNew = _shownCaptions.Add(sentence);
        return isNew ? sentence : null;
    }
}
