using Workbook.Check;
using Workbook.Clusters;
using Workbook.Crypto;
using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;

namespace Workbook.Ethereum;

/// <summary>
/// A small Ethereum in virtual time: a few mining nodes, a block every 12 seconds, and alice, bob
/// and mallory with 1,000 ether each. All nodes are equal.
/// </summary>
/// <example><code>
/// var world = new EthereumCluster(seed: 1);
/// var board = world.Alice.Deploy(Contracts.Billboard);
/// world.Bob.Call(board, "write", "buy bread", pay: 2);
/// world.Call(board, "read")                                          // buy bread
/// </code></example>
[TypeFormatterSource]
public sealed class EthereumCluster : Cluster<EthereumCluster>
{
    internal const string FindBlock = "find a block";

    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(20);

    private readonly Dictionary<Address, string> _names = [];
    private readonly Dictionary<Address, Contract> _contracts = [];
    private readonly List<NodeId> _nodes;

    private readonly List<Transaction> _paid = [];

    /// <summary>Boots nodes n1, n2…, at virtual time 0.</summary>
    /// <param name="seed">The seed or schedule of the run. The default is seed 1.</param>
    /// <param name="nodes">The number of nodes, 1 or more.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    /// <param name="network">The network. By default, a message takes 100 to 500 ms.</param>
    /// <param name="chainOf">
    /// Maps a node's number to the chain that it follows after a split. By default, all follow
    /// chain 1.
    /// </param>
    /// <param name="lie">
    /// A change that the last node makes to the state of its own blocks. By default, it is honest.
    /// </param>
    public EthereumCluster(
        Schedule? seed = null,
        int nodes = 8,
        EthereumRules? rules = null,
        NetworkOptions? network = null,
        Func<int, ulong>? chainOf = null,
        Action<WorldState>? lie = null)
        : this(Numbered(nodes), Interval, seed, rules, network, chainOf, lie)
    {
    }

    /// <summary>Boots named nodes; <c>prepare</c> may change the very first state.</summary>
    internal EthereumCluster(
        IReadOnlyList<NodeId> nodes,
        TimeSpan interval,
        Schedule? seed,
        EthereumRules? rules,
        NetworkOptions? network,
        Func<int, ulong>? chainOf = null,
        Action<WorldState>? lie = null,
        Action<WorldState>? prepare = null)
        : base(new Simulation(
            seed ?? 1UL, network ?? new NetworkOptions { Delay = Delay.Uniform(0.1.Seconds(), 0.5.Seconds()) }))
    {
        Run.View = new TraceView
        {
            Title = "An Ethereum network",
            Shows = message => message is not GetBlock,
            Label = LabelOf,
        };
        (Alice, Bob, Mallory) = (Person("alice", 1), Person("bob", 2), Person("mallory", 3));
        var first = new WorldState()
            .With(Alice.Address, 1000.Ethers())
            .With(Bob.Address, 1000.Ethers())
            .With(Mallory.Address, 1000.Ethers());
        prepare?.Invoke(first);
        _nodes = [.. nodes];
        Audit = new EthereumAudit(rules ?? EthereumRules.All);
        foreach (var (at, name) in _nodes.Index())
        {
            var chain = chainOf?.Invoke(at + 1) ?? 1;
            var settings = new NodeSettings(
                first, [.. nodes.Except([name])], interval * nodes.Count, chain, rules ?? EthereumRules.All)
            {
                Lie = at == nodes.Count - 1 ? lie : null,
            };
            Run.Add(name, () => new EthereumNode(settings));
        }

        Run.Operations = [.. _nodes.Zip([(Alice, Bob), (Bob, Mallory), (Mallory, Alice)])
            .SelectMany(place => OperationsOf(place.First, place.Second.Item1, place.Second.Item2))];
    }

    /// <summary>The mean time between blocks.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(12);

    /// <summary>A user who starts with 1,000 ether. Her key is 32 bytes of 01.</summary>
    public Wallet Alice { get; }

    /// <summary>Another user with 1,000 ether. His key is 32 bytes of 02.</summary>
    public Wallet Bob { get; }

    /// <summary>The attacker, also with 1,000 ether. Her key is 32 bytes of 03.</summary>
    public Wallet Mallory { get; }

    /// <summary>The nodes' names.</summary>
    public IReadOnlyList<NodeId> Nodes => _nodes;

    /// <summary>All accounts, as the first node knows them.</summary>
    public WorldState State => this[_nodes[0]].State;

    /// <summary>The 32-byte hash of all accounts, in hexadecimal.</summary>
    public string StateRoot => Hex(State.Root);

    internal ulong ChainId { get; set; } = 1;

    /// <summary>The payments that users have signed in the run's operations.</summary>
    internal HashSet<UInt256> Signed { get; } = [];

    internal EthereumAudit Audit { get; }

    /// <summary>A node.</summary>
    public EthereumNode this[NodeId node] => Run.Process<EthereumNode>(node);

    /// <summary>
    /// Calls a contract on one node, without a transaction. Nothing changes, and nobody pays.
    /// </summary>
    /// <returns>The answer: as a text if it looks like one, else as a number.</returns>
    /// <exception cref="EthereumException">The call fails.</exception>
    public string Call(DeployedContract contract, string function, object? first = null, object? second = null) =>
        Contract.Read(Ask(contract, function, first, second));

    internal byte[] Ask(DeployedContract contract, string function, object? first = null, object? second = null)
    {
        var receipt = Preview(Bob.Prepare(contract, function, first, second), null, null);
        return receipt.Succeeded
            ? receipt.Output
            : throw new EthereumException($"{contract.Contract.Name}.{function} fails.");
    }

    /// <summary>Shows the tree of calls that a transaction would make. Nothing is sent.</summary>
    public CallTree Calls(Transaction transaction)
    {
        var tree = new CallTree(this);
        tree.Receipt = Preview(transaction, null, tree.Add);
        return tree;
    }

    /// <summary>
    /// A Merkle proof of an account's balance, for a client that knows only the state root.
    /// </summary>
    public AccountProof Prove(IHasAddress account)
    {
        ArgumentNullException.ThrowIfNull(account);
        return new(account.Address, State.Trie().Prove(Keccak256.Hash(account.Address.ToBytes()).ToBytes()));
    }

    /// <summary>Hands a transaction to a node, as any wallet does.</summary>
    /// <exception cref="EthereumException">The node refuses the transaction.</exception>
    public EthereumCluster Submit(Transaction transaction, NodeId? node = null)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        string? refusal = null;
        Invoke<EthereumNode>(node ?? _nodes[0], receiver => refusal = receiver.Submit(transaction));
        return refusal is null ? this : throw new EthereumException($"The node does not take it: {refusal}.");
    }

    /// <summary>
    /// A transaction's receipt, or null if the transaction is not in the first node's chain.
    /// </summary>
    public Receipt? ReceiptOf(Transaction transaction) => ReceiptOf(transaction.Hash, _nodes[0]);

    /// <summary>Runs until all nodes have this many more blocks.</summary>
    public EthereumCluster Blocks(int count)
    {
        var height = this[_nodes[0]].Height + (ulong)count;
        return Run.RunUntil(() => Up.All(node => this[node].Height >= height), Interval * (20 * (count + 5))) ? this
            : throw new TimeoutException("The blocks do not come: is a node down, or the network cut?");
    }

    /// <summary>The nodes, grouped by their height and state root.</summary>
    public override string ToString() =>
        string.Join("\n", Up.GroupBy(node => (this[node].Height, this[node].State.Root))
            .Select(group => $"{string.Join(", ", group)}: block {group.Key.Height}, state {Hex(group.Key.Root)}"));

    internal IEnumerable<NodeId> Up => _nodes.Where(node => Run[node].IsUp);

    internal string? NameOf(Address address) => _names.GetValueOrDefault(address);

    internal Contract? ContractAt(Address address) => _contracts.GetValueOrDefault(address);

    internal DeployedContract Named(DeployedContract contract)
    {
        (_names[contract.Address], _contracts[contract.Address]) = (contract.Contract.Name, contract.Contract);
        return contract;
    }

    /// <summary>
    /// A sender's next unused nonce according to a node, by default the first node.
    /// </summary>
    internal ulong NextNonce(Address address, EthereumNode? node = null) =>
        Math.Max(
            (node ??= this[_nodes[0]]).State.NonceOf(address),
            node.Pool.Where(pooled => pooled.Sender() == address)
                .Select(pooled => pooled.Nonce + 1).DefaultIfEmpty().Max());

    internal Receipt Send(Transaction transaction)
    {
        Submit(transaction);
        return Await(transaction);
    }

    /// <summary>Runs until a transaction is in the chain of every node that is up.</summary>
    internal Receipt Await(Transaction transaction)
    {
        var hash = transaction.Hash;
        return Run.RunUntil(() => Up.All(node => ReceiptOf(hash, node) is not null), Longest)
            ? ReceiptOf(hash, _nodes[0])!
            : throw new TimeoutException(
                "The transaction is in no block after 20 minutes: is a node down, or the network cut?");
    }

    private Receipt? ReceiptOf(UInt256 hash, NodeId node) => this[node].Tree.ReceiptOf(hash);

    internal Receipt Preview(
        Transaction transaction, Action<Frame, int>? watch, Action<Call, int, CallResult?>? watchCalls)
    {
        var header = new BlockHeader(default, 0) { Time = (ulong)Run.Now.SinceStart.TotalSeconds, PrevRandao = 1 };
        return new TransactionRun(State.Copy(), this[_nodes[0]].Tree.Next(header))
        { Watch = watch, WatchCalls = watchCalls }.Run(transaction);
    }

    private Wallet Person(string name, byte key)
    {
        var wallet = new Wallet(this, name, PrivateKey.Parse(Enumerable.Repeat(key, 32).ToArray()));
        _names[wallet.Address] = name;
        return wallet;
    }

    internal static NodeId[] Numbered(int nodes)
    {
        if (nodes < 1) throw new ArgumentException("Give 1 node or more.");
        return [.. Enumerable.Range(1, nodes).Select(number => (NodeId)$"n{number}")];
    }

    private static string Hex(in UInt256 root) => $"0x{Convert.ToHexStringLower(root.ToBytes())}";

    private static string LabelOf(Message message) => message switch
    {
        NewTransactions => "transaction",
        NewBlock found => $"block {found.Block.Header.Number}",
        _ => message.GetType().Name,
    };

    // The operations that users can start at their nodes while the network runs.

    /// <summary>Ends the faults, and checks that all honest nodes reach the same chain.</summary>
    public override EthereumCluster Quiesce()
    {
        base.Quiesce();
        if (Run.IsTruncated) return this;

        // Only a new block makes nodes compare their chains, and on a stage nobody mines unasked.
        if (!Agree()) Invoke<EthereumNode>(Honest().MaxBy(node => node.Height)!.Self, node => node.FindBlock());
        Run.Eventually(OneChain, Agree, LivenessTimeout).RunToDeadlines();
        return this;

        IEnumerable<EthereumNode> Honest() => Up.Select(node => this[node]).Where(node => !node.Tree.Head.IsForged);

        bool Agree() => Honest().DistinctBy(node => node.Tree.Head.Block.Hash).Count() <= 1;
    }

    /// <inheritdoc/>
    protected override TimeSpan LivenessTimeout => Longest;

    /// <summary>Checks each node's chain, and that no mined payment is lost.</summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played) => played.Broken is { Kind: PropertyKind.Safety }
        ? played
        : played.WithViolation(Audit.Check(Up.Select(node => this[node])) ?? FindLostPayment());

    private Violation? FindLostPayment()
    {
        var paid = _paid.Select(payment => payment.Hash).ToHashSet();
        if (paid.Count < _paid.Count) return new(Kept, "Two requests were answered by one payment.");

        // A node that is down may have the payment on its disk.
        if (Up.Count() < _nodes.Count) return null;
        var kept = _nodes.Select(node => this[node])
            .SelectMany(node => node.Tree.Head.Chain.SelectMany(known => known.Block.Transactions).Concat(node.Pool));
        paid.ExceptWith(kept.Select(payment => payment.Hash));
        return paid.Count == 0 ? null : new(Kept, "A mined payment is now in no block and no pool.");
    }

    /// <summary>
    /// Alice's wallet talks to the first node, Bob's to the second, Mallory's to the third.
    /// </summary>
    private IEnumerable<ClientOperation> OperationsOf(NodeId name, Wallet payer, Wallet payee) =>
    [
        new(name, $"{payer.Name} pays {payee.Name} 1 ether", process => Pay((EthereumNode)process, payer, payee)),
        new(name, FindBlock, process =>
        {
            var node = (EthereumNode)process;
            node.FindBlock();
            return Task.FromResult($"its chain has {node.Height} blocks");
        }),
        new(name, $"{payer.Name}'s balance", process =>
            Task.FromResult(Ether.Text(((EthereumNode)process).State.BalanceOf(payer.Address)))) { IsRead = true },
    ];

    private Task<string> Pay(EthereumNode node, Wallet payer, Wallet payee) =>
        Transact(node, payer, () => payer.Sign(payee.Address, [], 1.Ethers(), node));

    /// <summary>
    /// Sends at most one ether, and signs again if another transaction has used the nonce first.
    /// </summary>
    internal async Task<string> Transact(EthereumNode node, Wallet payer, Func<Transaction> sign)
    {
        while (true)
        {
            // A node takes a later nonce on trust, so the wallet must not promise more than it has.
            var waiting = node.Pool.Count(pooled => pooled.Sender() == payer.Address);
            if (node.State.BalanceOf(payer.Address) <= (1.1 * (waiting + 1)).Ethers())
                return "refused: too little money";
            var payment = sign();
            Signed.Add(payment.Hash);
            if (node.Submit(payment) is { } refusal) return $"refused: {refusal}";
            if (await node.Await(payment) is null) continue;
            _paid.Add(payment);
            return "done";
        }
    }
}

/// <summary>
/// A Merkle proof: the trie nodes that prove an account to anybody who knows the state root.
/// </summary>
/// <param name="Address">The account.</param>
/// <param name="Nodes">The nodes, starting with the root.</param>
public sealed record AccountProof(Address Address, IReadOnlyList<byte[]> Nodes)
{
    /// <summary>Checks the proof against a state root, and returns the balance as text.</summary>
    /// <param name="stateRoot">The state root that all nodes agree on, in hexadecimal.</param>
    /// <exception cref="FormatException">The proof does not match this state root.</exception>
    public string Verify(string stateRoot)
    {
        ArgumentNullException.ThrowIfNull(stateRoot);
        var account = MerkleTrie.Verify(
            UInt256.Read(Convert.FromHexString(stateRoot[2..])), Keccak256.Hash(Address.ToBytes()).ToBytes(), Nodes);
        var balance = account is null ? "no such account" : Ether.Text(Rlp.Parse(account).Items[1].Number);
        return $"{balance}, proved by {Nodes.Sum(node => node.Length)} bytes";
    }
}
