using Workbook.Sim;

namespace Workbook.Ethereum;

/// <summary>The users of the hard scenario, who draw their arguments from small pools.</summary>
internal sealed class EthereumWorkload(EthereumCluster world, Rng random)
{
    /// <summary>Signatures are slow, and each new account slows down all later blocks.</summary>
    private const int MaxTransactions = 25;
    private const int MaxDeployments = 1;

    private static readonly Address[] Relays = [new(1001), new(1002)];

    private int _transactions;
    private int _deployments;

    /// <summary>The first wrong answer to a read. The cluster checks the transactions.</summary>
    public Violation? Broken { get; private set; }

    public IEnumerable<ClientOperation> Operations =>
    [
        .. world.Nodes.Zip([world.Alice, world.Bob, world.Mallory], OperationsOf).SelectMany(operations => operations),
        .. world.Run.Operations.Where(operation => operation.Name == EthereumCluster.FindBlock),
    ];

    public static WorldState AddContracts(WorldState first) =>
        Relays.Aggregate(first, (state, relay) => state.With(relay, 0, code: RelayCall.Contract.Code));

    private IEnumerable<ClientOperation> OperationsOf(NodeId name, Wallet user) =>
    [
        new(name, $"{user.Name} sends a transaction", process => SendTransaction((EthereumNode)process, user)),
        new(name, $"{user.Name} checks a balance", process => ProveBalance((EthereumNode)process)) { IsRead = true },
    ];

    private Task<string> SendTransaction(EthereumNode node, Wallet user)
    {
        if (_transactions == MaxTransactions) return Task.FromResult("nothing left to send");
        _transactions++;
        return world.Transact(node, user, () => DrawTransaction(node, user));
    }

    /// <summary>Signs a payment, a deployment or a call. Some have too little gas.</summary>
    private Transaction DrawTransaction(EthereumNode node, Wallet user)
    {
        user.GasPrice = random.Pick([1, 2]);
        if (random.Chance(0.4))
            return user.Sign(DrawAccount(node), [], DrawAmount(), node, random.Pick([21_000UL, Wallet.DefaultGas]));
        if (_deployments < MaxDeployments && random.Chance(0.1))
        {
            _deployments++;
            var gas = random.Pick([60_000UL, Wallet.DefaultGas]);
            return user.Sign(null, RelayCall.Contract.InitCode, DrawAmount(), node, gas);
        }

        var kind = random.Pick([Opcode.CALL, Opcode.CALL, Opcode.DELEGATECALL, Opcode.STATICCALL]);
        var call = random.Chance(0.2) ? DrawCall() : DrawCall() with { Next = DrawCall(), Kind = kind };
        var sent = user.Sign(call.To, call.ToInput(), call.Pay, node, random.Chance(0.2) ? 40_000 : Wallet.DefaultGas);
        world.Audit.Calls[sent.Hash] = call;
        return sent;
    }

    private RelayCall DrawCall() =>
        new(random.Pick(Relays), DrawAmount(), random.Next(2), random.Next(3), Succeeds: random.Chance(0.7));

    private UInt256 DrawAmount() => random.Pick<UInt256>([0, 1, 1.Ethers()]);

    private Address DrawAccount(EthereumNode node) =>
        random.Pick([world.Alice.Address, world.Bob.Address, node.Coinbase]);

    private Task<string> ProveBalance(EthereumNode node)
    {
        var account = DrawAccount(node);
        var key = Keccak256.Hash(account.ToBytes()).ToBytes();
        var trie = node.State.Trie();
        var proved = MerkleTrie.Verify(trie.Root, key, trie.Prove(key));
        var balance = proved is null ? default : Rlp.Parse(proved).Items[1].Number;
        if (balance != node.State.BalanceOf(account))
            Broken ??= new(EthereumProperties.Provable, $"{node.Self} proves a false balance, {Ether.Text(balance)}.");
        return Task.FromResult(Ether.Text(balance));
    }
}
