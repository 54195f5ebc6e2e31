using Workbook.Sim;

namespace Workbook.Ethereum;

/// <summary>The users of the hard scenario, who draw their arguments from small pools.</summary>
internal sealed class EthereumWorkload(EthereumCluster world, Rng random)
{
    /// <summary>Signatures are slow, and each new account slows down all later blocks.</summary>
    private const int MaxTransactions = 25;
    private const int MaxDeployments = 1;

    /// <summary>The addresses of two copies of <see cref="RelayCall.Contract"/>.</summary>
    private static readonly Address[] Relays = [new(1001), new(1002)];

    private int _transactionCount;
    private int _deploymentCount;

    /// <summary>The first wrong answer to a read. The cluster checks the transactions.</summary>
    public Violation? Violation { get; private set; }

    public IEnumerable<ClientOperation> Operations
    {
        get
        {
            var operations = new List<ClientOperation>();
            foreach (var (node, user) in world.Nodes.Zip([world.Alice, world.Bob, world.Mallory]))
                operations.AddRange(OperationsOf(node, user));

            var mining = world.Run.Operations.Where(operation => operation.Name == EthereumCluster.FindBlockOperation);
            return [.. operations, .. mining];
        }
    }

    public static WorldState AddContracts(WorldState genesis)
    {
        foreach (var relay in Relays) genesis.SetAccount(relay, balance: 0, code: RelayCall.Contract.Code);
        return genesis;
    }

    private IEnumerable<ClientOperation> OperationsOf(NodeId name, Wallet user) =>
    [
        new(name, $"{user.Name} sends a transaction", process => SendTransaction((EthereumNode)process, user)),
        new(name, $"{user.Name} checks a balance", process => ProveBalance((EthereumNode)process)) { IsRead = true },
    ];

    private Task<string> SendTransaction(EthereumNode node, Wallet user)
    {
        if (_transactionCount == MaxTransactions) return Task.FromResult("nothing left to send");
        _transactionCount++;
        return world.SendUntilMined(node, user, () => PickTransaction(node, user));
    }

    /// <summary>Signs a payment, a deployment or a call. Some have too little gas.</summary>
    private Transaction PickTransaction(EthereumNode node, Wallet user)
    {
        user.GasPrice = random.Pick([1, 2]);
        if (random.Chance(0.4))
        {
            var payee = PickAccount(node);
            var amount = PickAmount();
            var gas = random.Pick<ulong>([Transaction.BaseGas, Wallet.DefaultGas]);
            return user.Sign(payee, data: [], amount, node, gas);
        }

        if (_deploymentCount < MaxDeployments && random.Chance(0.1))
        {
            _deploymentCount++;
            var gas = random.Pick([60_000UL, Wallet.DefaultGas]);
            return user.Sign(to: null, RelayCall.Contract.InitCode, PickAmount(), node, gas);
        }

        var kind = random.Pick([Opcode.CALL, Opcode.CALL, Opcode.DELEGATECALL, Opcode.STATICCALL]);
        var isSingleCall = random.Chance(0.2);
        var call = PickCall();
        if (!isSingleCall) call = call with { Next = PickCall(), Kind = kind };

        var gasLimit = random.Chance(0.2) ? 40_000 : Wallet.DefaultGas;
        var transaction = user.Sign(call.To, call.ToInput(), call.Amount, node, gasLimit);
        world.Audit.CallByHash[transaction.Hash] = call;
        return transaction;
    }

    private RelayCall PickCall() => new(
        To: random.Pick(Relays),
        Amount: PickAmount(),
        Slot: random.Next(2),
        Value: random.Next(3),
        Succeeds: random.Chance(0.7));

    private UInt256 PickAmount() => random.Pick<UInt256>([0, 1, 1.Ethers()]);

    private Address PickAccount(EthereumNode node) =>
        random.Pick([world.Alice.Address, world.Bob.Address, node.Coinbase]);

    private Task<string> ProveBalance(EthereumNode node)
    {
        var account = PickAccount(node);
        var key = Keccak256.Hash(account.ToBytes()).ToBytes();
        var trie = node.State.BuildTrie();
        var encodedAccount = MerkleTrie.Verify(trie.Root, key, trie.Prove(key));
        var balance = encodedAccount is null ? default : AccountProof.ReadBalance(encodedAccount);
        if (balance != node.State.BalanceOf(account))
            Violation ??= new(
                EthereumProperties.AccountVerification,
                $"{node.Self} proves a false balance, {Ether.Format(balance)}.");
        return Task.FromResult(Ether.Format(balance));
    }
}
