using Workbook.Byzantine;
using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// Lets peers send altered blocks, payments and requests. Some of those are still valid, so an
/// audit decides whether a peer was fooled.
/// </summary>
internal sealed class BitcoinLiar
{
    private const int LiesAtOnce = 5;
    private const int MaxNonces = 1000;
    private const double SkipRepairChance = 0.3;

    private readonly Rng _random;
    private readonly Tamperer _requestTamperer;
    private readonly Tamperer _blockTamperer;
    private readonly HashSet<Hash256> _alteredWtxids;

    public BitcoinLiar(BitcoinCluster cluster, Rng random)
    {
        _alteredWtxids = cluster.Audit.AlteredWtxids;
        _random = random;
        _requestTamperer = new Tamperer(random);
        _blockTamperer = new Tamperer(random);
        cluster.Run.Network.Sending += sent =>
        {
            if (sent.Message is Inventory or GetData or GetBlocks) _requestTamperer.Remember(sent.Message);
        };
    }

    public Task<string> Cheat(BitcoinPeer peer)
    {
        var template = peer.Pool.CreateTemplate(peer.Wallet.Script, peer.UnixTime, tag: "cheat");
        var ownCoins = peer.Wallet.Coins;
        if (ownCoins.Count > 0)
        {
            var payment = Spend(_random.Pick(ownCoins));
            template = template with { Transactions = [.. template.Transactions, payment] };
        }

        var neighborsCoin = FindNeighborsOldestCoin(peer);

        // The tamperer takes replacement values from the objects that it remembers. It passes each
        // object that it has altered through Seal.
        _blockTamperer.Remember(peer.Chain.Tip.Block!);
        _blockTamperer.Remember(template);
        if (neighborsCoin is not null) _blockTamperer.Remember(Spend(neighborsCoin));
        _blockTamperer.Seal = alteredValue => RepairProofs(alteredValue, peer);

        for (var count = 0; count < LiesAtOnce; count++)
        {
            var lie = InventLie(peer, template);
            foreach (var neighbor in peer.Neighbors) peer.OwnHost.Send(neighbor, lie);
        }

        return Task.FromResult("sent");

        BitcoinTransaction Spend(WalletCoin coin)
        {
            var half = new TxOutput(coin.Amount / 2, peer.Wallet.Script);
            var input = new TxInput(coin.OutPoint, BitcoinScript.Empty);
            return SignInputs(new BitcoinTransaction([input], [half, half]), peer);
        }
    }

    /// <summary>Finds a coin to steal. The oldest one is the most likely to be mature.</summary>
    public static WalletCoin? FindNeighborsOldestCoin(BitcoinPeer peer)
    {
        var unspent = peer.Chain.Unspent;
        var coins = unspent.CoinsOf(BitcoinCluster.ScriptOf(peer.Neighbors[0]));
        return coins.MinBy(coin => unspent.Find(coin.OutPoint)?.Height);
    }

    /// <summary>
    /// Chooses what to alter. Of 15 rolls, 1 picks a request, 1 the chain's last block, 2 a new
    /// block, 3 a reward, and 6 a payment. In all other cases, it mines an altered template.
    /// </summary>
    private Message InventLie(BitcoinPeer peer, BlockTemplate template)
    {
        var roll = _random.Next(15);
        if (roll == 0)
        {
            var request = _requestTamperer.Recall<Message>();
            if (request is not null) return _requestTamperer.Alter(request);
        }

        if (roll == 1) return new BlockMessage(_blockTamperer.Alter(peer.Chain.Tip.Block!));
        if (roll is 2 or 3)
        {
            var minedBlock = MineBlock(template.Build());
            return new BlockMessage(_blockTamperer.Alter(minedBlock));
        }

        if (roll is 4 or 5 or 6) return new BlockMessage(WithAlteredReward(template.Build()));
        if (roll > 8 && template.Transactions.Count > 0)
            return new TransactionMessage(_blockTamperer.Alter(template.Transactions[^1]));

        var alteredTemplate = _blockTamperer.Alter(template);
        return new BlockMessage(MineBlock(alteredTemplate.Build()));
    }

    /// <summary>
    /// Alters the coinbase's outputs, which a miner can do without any signature. They are so small
    /// a part of a block that a random change would seldom hit them.
    /// </summary>
    private BitcoinBlock WithAlteredReward(BitcoinBlock block)
    {
        var alteredOutputs = _blockTamperer.Alter(block.Transactions[0].Outputs);
        var coinbase = block.Transactions[0] with { Outputs = alteredOutputs };
        return MineAgain(block with { Transactions = [coinbase, .. block.Transactions.Skip(1)] });
    }

    /// <summary>Usually signs or mines an altered value again, so that deeper checks run.</summary>
    private object RepairProofs(object alteredValue, BitcoinPeer peer)
    {
        if (alteredValue is BitcoinTransaction altered) _alteredWtxids.Add(altered.Wtxid);
        if (_random.Chance(SkipRepairChance)) return alteredValue;
        return alteredValue switch
        {
            BitcoinTransaction { IsCoinbase: false } payment => SignInputs(payment, peer),
            BitcoinBlock { Transactions.Count: > 0 } block => MineAgain(block),
            _ => alteredValue,
        };
    }

    /// <summary>Signs each input as if its coin were the peer's own.</summary>
    private BitcoinTransaction SignInputs(BitcoinTransaction payment, BitcoinPeer peer)
    {
        var signer = new PaymentSigner(payment, [peer.Wallet.Key]);
        var signedPayment = payment with { Inputs = [.. payment.Inputs.Select(SignInput)] };
        _alteredWtxids.Add(signedPayment.Wtxid);
        return signedPayment;

        TxInput SignInput(TxInput input, int index)
        {
            if (peer.Pool.FindOutput(input.Previous) is not { } coin) return input;
            var claimedOutput = coin.Output with { ScriptPubKey = peer.Wallet.Script };
            return signer.Sign(index, new WalletCoin(input.Previous, claimedOutput));
        }
    }

    private static BitcoinBlock MineAgain(BitcoinBlock block) =>
        MineBlock(block with { Header = block.Header with { MerkleRoot = block.MerkleTree.Root } });

    /// <summary>Gives up soon, because an altered target may be out of reach.</summary>
    private static BitcoinBlock MineBlock(BitcoinBlock block)
    {
        var candidates = Enumerable.Range(0, MaxNonces).Select(nonce => block.Header with { Nonce = (uint)nonce });
        var minedHeader = candidates.FirstOrDefault(header => header.HasProofOfWork);
        return block with { Header = minedHeader ?? block.Header };
    }
}
