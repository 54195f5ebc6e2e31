using Workbook.Byzantine;
using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// Lets peers send altered blocks, payments and requests. Some of those are still valid, so an
/// audit decides whether a peer was fooled.
/// </summary>
internal sealed class BitcoinLiar
{
    private const int LiesAtOnce = 5, MaxNonces = 1000;

    private readonly Rng _random;
    private readonly Tamperer _requests, _contents;
    private readonly HashSet<Hash256> _altered;

    public BitcoinLiar(BitcoinCluster cluster, Rng random)
    {
        _altered = cluster.Audit.Altered;
        (_random, _requests, _contents) = (random, new(random), new(random));
        cluster.Run.Network.Sending += sent =>
        {
            if (sent.Message is Inventory or GetData or GetBlocks) _requests.Remember(sent.Message);
        };
    }

    public Task<string> Cheat(BitcoinPeer peer)
    {
        var next = peer.Pool.Template(peer.Wallet.Script, peer.Clock, "cheat");
        if (peer.Wallet.Coins is [_, ..] own)
            next = next with { Transactions = [.. next.Transactions, Spend(_random.Pick(own))] };
        var foreign = peer.Chain.Unspent.CoinsOf(BitcoinCluster.ScriptOf(peer.Neighbors[0]))
            .MinBy(coin => peer.Chain.Unspent.Find(coin.OutPoint)?.Height);
        _contents.Remember(peer.Chain.Tip.Block!);
        _contents.Remember(next);
        if (foreign is not null) _contents.Remember(Spend(foreign));
        _contents.Seal = changed => Sealed(changed, peer);
        for (var count = 0; count < LiesAtOnce; count++)
        {
            var lie = _random.Next(15) switch
            {
                0 when _requests.Recall<Message>() is { } request => _requests.Alter(request),
                1 => new BlockMessage(_contents.Alter(peer.Chain.Tip.Block!)),
                2 or 3 => new BlockMessage(_contents.Alter(Mined(next.Build()))),
                4 or 5 or 6 => new BlockMessage(WithAlteredReward(next.Build())),
                > 8 when next.Transactions is [.., var last] => new TransactionMessage(_contents.Alter(last)),
                _ => new BlockMessage(Mined(_contents.Alter(next).Build())),
            };
            foreach (var neighbor in peer.Neighbors) peer.OwnHost.Send(neighbor, lie);
        }

        return Task.FromResult("sent");

        BitcoinTransaction Spend(WalletCoin coin)
        {
            var half = new TxOutput(coin.Amount / 2, peer.Wallet.Script);
            return Signed(new([new(coin.OutPoint, BitcoinScript.Empty)], [half, half]), peer);
        }
    }

    /// <summary>The reward is a small part of a block, but its miner needs no signature.</summary>
    private BitcoinBlock WithAlteredReward(BitcoinBlock block)
    {
        var coinbase = block.Transactions[0] with { Outputs = _contents.Alter(block.Transactions[0].Outputs) };
        return MinedAgain(block with { Transactions = [coinbase, .. block.Transactions.Skip(1)] });
    }

    private object Sealed(object changed, BitcoinPeer peer)
    {
        if (changed is BitcoinTransaction altered) _altered.Add(altered.Wtxid);
        return _random.Chance(0.3) ? changed : changed switch
        {
            BitcoinTransaction { IsCoinbase: false } payment => Signed(payment, peer),
            BitcoinBlock { Transactions.Count: > 0 } block => MinedAgain(block),
            _ => changed,
        };
    }

    /// <summary>Signs each input as if its coin were the peer's own.</summary>
    private BitcoinTransaction Signed(BitcoinTransaction payment, BitcoinPeer peer)
    {
        var signer = new PaymentSigner(payment, [peer.Wallet.Key]);
        var inputs = payment.Inputs.Select((input, place) => peer.Pool.FindOutput(input.Previous) is { } coin
            ? signer.Sign(place, new(input.Previous, coin.Output with { ScriptPubKey = peer.Wallet.Script }))
            : input);
        var signed = payment with { Inputs = [.. inputs] };
        _altered.Add(signed.Wtxid);
        return signed;
    }

    private static BitcoinBlock MinedAgain(BitcoinBlock block) =>
        Mined(block with { Header = block.Header with { MerkleRoot = block.MerkleTree.Root } });

    /// <summary>Gives up soon, because an altered target may be out of reach.</summary>
    private static BitcoinBlock Mined(BitcoinBlock block) => block with
    {
        Header = Enumerable.Range(0, MaxNonces).Select(nonce => block.Header with { Nonce = (uint)nonce })
            .FirstOrDefault(header => header.HasProofOfWork, block.Header),
    };
}
