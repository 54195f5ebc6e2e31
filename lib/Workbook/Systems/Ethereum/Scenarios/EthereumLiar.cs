using Workbook.Byzantine;
using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.Ethereum;

/// <summary>
/// Lets nodes send altered blocks and transactions. Some of those are still valid, so an audit
/// decides whether a node was fooled.
/// </summary>
internal sealed class EthereumLiar
{
    /// <summary>The liar's own key. Its account needs some ether.</summary>
    public static readonly PrivateKey Key = PrivateKey.FromText("liar");

    public static readonly Address Account = Address.Of(Key.PublicKey);

    private readonly EthereumCluster _world;
    private readonly Rng _random;
    private readonly Tamperer _tamperer;

    public EthereumLiar(EthereumCluster world, Rng random) =>
        (_world, _random, _tamperer) = (world, random, new(random) { Seal = Sealed });

    public Task<string> Cheat(EthereumNode node)
    {
        var own = new Transaction { Nonce = node.State.NonceOf(Account), MaxFee = 1, To = node.Coinbase, Value = 1 };
        Transaction[] waiting =
            [.. node.Pool.Where(pooled => _world.Signed.Contains(pooled.Hash)).Take(2), own.Sign(Key)];
        _tamperer.Remember(new NewTransactions(waiting));
        var real = _random.Pick(waiting);
        var payment = _tamperer.Alter(real, lie => lie.Hash != real.Hash && lie.Sender() == real.Sender()) ?? real;
        var next = node.Tree.Mine(new BlockHeader(default, 0) { Coinbase = Account }, waiting.Prepend(payment));
        foreach (var block in (Block[])[node.Tree.Head.Block, next])
            _tamperer.Remember(new Draft(block.Header, block.Transactions, block.Uncles));
        var draft = _random.Chance(0.8) ? (Draft)_tamperer.Seen[^1] : _tamperer.Recall<Draft>()!;
        var (header, transactions, uncles) = payment != real && _random.Chance(0.5) ? draft : _tamperer.Alter(draft);
        foreach (var other in _world.Nodes.Except([node.Self]))
        {
            node.OwnHost.Send(other, new NewBlock(new(header, transactions, uncles)));
            node.OwnHost.Send(other, new NewTransactions([payment]));
        }

        return Task.FromResult("sent");
    }

    /// <summary>Finds a mined transaction that the liar has made in a user's name.</summary>
    public Violation? FindForgery() => _world.Up.SelectMany(node => _world[node].Tree.Head.Chain)
        .SelectMany(known => known.Block.Transactions)
        .Where(mined => !_world.Signed.Contains(mined.Hash))
        .Select(mined => _world.NameOf(mined.Sender() ?? default)).OfType<string>()
        .Select(name => new Violation(EthereumProperties.ValidBlocks, $"{name} has not signed a mined payment."))
        .FirstOrDefault();

    private object Sealed(object changed)
    {
        switch (changed)
        {
            case Transaction altered:
                // Only the fields that its format has can reach another node.
                altered = altered with { Type = Math.Clamp(altered.Type, 0, 3) };
                return Transaction.Parse((_random.Chance(0.5) ? altered.Sign(Key) : altered).ToBytes());
            case BlockHeader header when _random.Chance(0.8):
                return Block.Find(header, [], []).Header;
            case Draft draft when _random.Chance(0.3):
                return draft with { Header = Block.Find(draft.Fitted(), [], []).Header };
            default:
                return changed;
        }
    }

    /// <summary>The parts of a block, which need not fit together.</summary>
    private sealed record Draft(
        BlockHeader Header, IReadOnlyList<Transaction> Transactions, IReadOnlyList<BlockHeader> Uncles)
    {
        /// <summary>The header, changed to name exactly these transactions and uncles.</summary>
        public BlockHeader Fitted() => Header with
        {
            TransactionsRoot = Block.RootOf(Transactions.Select(transaction => transaction.ToBytes())),
            Uncles = [.. Uncles.Select(uncle => uncle.Hash)],
        };
    }
}
