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

    public EthereumLiar(EthereumCluster world, Rng random)
    {
        _world = world;
        _random = random;
        _tamperer = new(random) { Seal = Reseal };
    }

    public Task<string> SendLies(EthereumNode node)
    {
        var candidates = CollectPayments(node);
        _tamperer.Remember(new NewTransactions(candidates));
        var original = _random.Pick(candidates);
        var payment = AlterPayment(original) ?? original;

        // If the payment was altered, sometimes leave the rest of the block alone, so that nodes
        // have no other reason to refuse it.
        var draft = ChooseDraft(node, candidates.Prepend(payment));
        var keepsDraft = payment != original && _random.Chance(0.5);
        var (header, transactions, uncles) = keepsDraft ? draft : _tamperer.Alter(draft);

        foreach (var peer in _world.Nodes.Except([node.Self]))
        {
            node.OwnHost.Send(peer, new NewBlock(new(header, transactions, uncles)));
            node.OwnHost.Send(peer, new NewTransactions([payment]));
        }

        return Task.FromResult("sent");
    }

    /// <summary>Finds a mined transaction that the liar has made in a user's name.</summary>
    public Violation? FindForgery()
    {
        foreach (var transaction in _world.LiveNodes.SelectMany(node => _world[node].Tree.Head.ChainTransactions))
        {
            if (_world.SignedHashes.Contains(transaction.Hash)) continue;
            if (_world.NameOf(transaction.RecoverSender() ?? default) is { } name)
                return new Violation(EthereumProperties.ValidBlocks, $"{name} has not signed a mined payment.");
        }

        return null;
    }

    /// <summary>Up to two users' payments from the pool, and one of the liar's own.</summary>
    private Transaction[] CollectPayments(EthereumNode node)
    {
        var userPayments = node.Pool.Where(payment => _world.SignedHashes.Contains(payment.Hash)).Take(2);
        var nonce = node.State.NonceOf(Account);
        var ownPayment = new Transaction { Nonce = nonce, MaxFee = 1, To = node.Coinbase, Value = 1 };
        return [.. userPayments, ownPayment.Sign(Key)];
    }

    private Transaction? AlterPayment(Transaction original) =>
        _tamperer.Alter(original, lie => lie.Hash != original.Hash && lie.RecoverSender() == original.RecoverSender());

    /// <summary>Mines a block. Usually returns that one, and sometimes an earlier one.</summary>
    private Draft ChooseDraft(EthereumNode node, IEnumerable<Transaction> transactions)
    {
        var nextBlock = node.Tree.MineBlock(BlockHeader.CreateBlank() with { Coinbase = Account }, transactions);
        RememberBlock(node.Tree.Head.Block);
        RememberBlock(nextBlock);
        return _random.Chance(0.8) ? (Draft)_tamperer.SeenMessages[^1] : _tamperer.Recall<Draft>()!;
    }

    private void RememberBlock(Block block) =>
        _tamperer.Remember(new Draft(block.Header, block.Transactions, block.Uncles));

    /// <summary>Sometimes gives an altered value a new signature or proof of work.</summary>
    private object Reseal(object value)
    {
        switch (value)
        {
            case Transaction transaction:
                // Encoding and parsing drops the fields that the type lacks, as a real network
                // would.
                transaction = transaction with { Type = Math.Clamp(transaction.Type, 0, Transaction.BlobType) };
                if (_random.Chance(0.5)) transaction = transaction.Sign(Key);
                return Transaction.Parse(transaction.ToBytes());
            case BlockHeader header when _random.Chance(0.8):
                return Block.Mine(header, transactions: [], uncles: []).Header;
            case Draft draft when _random.Chance(0.3):
                var block = Block.Mine(draft.BuildMatchingHeader(), transactions: [], uncles: []);
                return draft with { Header = block.Header };
            default:
                return value;
        }
    }

    /// <summary>The parts of a block, which need not fit together.</summary>
    private sealed record Draft(
        BlockHeader Header, IReadOnlyList<Transaction> Transactions, IReadOnlyList<BlockHeader> Uncles)
    {
        /// <summary>The header, changed to name exactly these transactions and uncles.</summary>
        public BlockHeader BuildMatchingHeader() => Header with
        {
            TransactionsRoot = Block.RootOf(Transactions.Select(transaction => transaction.ToBytes())),
            Uncles = [.. Uncles.Select(uncle => uncle.Hash)],
        };
    }
}
