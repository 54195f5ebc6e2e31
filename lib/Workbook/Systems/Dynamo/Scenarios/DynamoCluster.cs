using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>A simulated ring of Dynamo nodes, with clients that may ask any of them.</summary>
/// <example><code>
/// var dynamo = new DynamoCluster(options: new() { R = 1 });   // c1 asks A, and c2 asks C
/// dynamo.Partition("A", "B", "c1").Put("x", "1", client: "c1").Put("x", "2", client: "c2");
/// dynamo.Heal().RunFor(1.Seconds()).Get("x")                  // 1 [A:1] | 2 [C:1]
/// </code></example>
[TypeFormatterSource]
public sealed partial class DynamoCluster : Cluster<DynamoCluster>
{
    private static readonly TimeSpan Longest = 10.Seconds();

    private readonly List<NodeId> _servers = [];
    private readonly List<RingChange> _changes = [];
    private readonly DynamoRules _rules;

    /// <summary>Each node's latest process. After a crash, it stands for the disk.</summary>
    private readonly Dictionary<NodeId, DynamoServer> _latest = [];

    /// <summary>Boots the nodes A, B, C… and the clients c1, c2…, at virtual time 0.</summary>
    /// <param name="nodes">
    /// The number of nodes, from N to 100. After Z come A2, B2 and so on.
    /// </param>
    /// <param name="clients">The number of clients. They first ask A, C, E, B, D and so on.</param>
    /// <param name="seed">Decides every random choice. The default is 1.</param>
    /// <param name="options">The quorums and timeouts.</param>
    /// <param name="network">By default, a message takes about 1 ms and is never lost.</param>
    /// <exception cref="ArgumentException">
    /// The numbers make no sense, such as R above N.
    /// </exception>
    public DynamoCluster(
        int nodes = 5,
        int clients = 2,
        Schedule? seed = null,
        DynamoRules? rules = null,
        DynamoOptions? options = null,
        NetworkOptions? network = null)
        : base(new Simulation(seed ?? 1UL, network))
    {
        var names = Names(nodes);
        (_rules, Options) = (rules ?? DynamoRules.All, options ?? new DynamoOptions());
        if (Options.Mistake(nodes) is { } mistake) throw new ArgumentException(mistake);
        CheckWaits(Options.Timeout, Options.HandOffEvery, Options.CompareEvery, Options.GossipEvery);
        Run.View = DynamoDiagrams.View;
        foreach (var (place, name) in names.Index())
            Record(name, Options.Tokens is null ? [(place + 0.5) / nodes] : RandomPositions(name));

        Clients = ClientNames(clients);
        List<NodeId> contacts = [.. names.Index().OrderBy(node => node.Index % 2).Select(node => node.Item)];
        foreach (var (place, client) in Clients.Index())
        {
            var contact = contacts[place % nodes];
            Run.Add(client, () => new DynamoClient(contact, _servers, _rules, Options, Ledger.Follow));
        }

        List<RingChange> founders = [.. _changes];
        foreach (var name in names) Boot(name, founders);
        Run.Operations = [.. Clients.SelectMany(OperationsOf)];
    }

    /// <summary>The quorums and timeouts.</summary>
    public DynamoOptions Options { get; }

    /// <summary>The nodes, including those that have left the ring.</summary>
    public IReadOnlyList<NodeId> Servers => _servers;

    /// <summary>The clients.</summary>
    public IReadOnlyList<NodeId> Clients { get; }

    /// <summary>The ring as the administrator has ordered it. Nodes learn it by gossip.</summary>
    public HashRing Ring { get; private set; } = new([]);

    internal PutLedger Ledger { get; } = new();

    /// <summary>The node with this name, which must be up.</summary>
    public DynamoServer Server(NodeId name) => Run.Process<DynamoServer>(name);

    /// <summary>The N nodes that should store a key.</summary>
    public IReadOnlyList<NodeId> ReplicasOf(string key) => Ring.ReplicasOf(key, Options.N);

    /// <summary>Starts a script on a client. The script continues as the run advances.</summary>
    public DynamoCluster Do(NodeId client, Func<DynamoClient, Task> script) =>
        Invoke<DynamoClient>(client, process => process.Do(script));

    /// <summary>Starts a script on a client, and runs until the script ends.</summary>
    /// <exception cref="TimeoutException">The script did not end in time.</exception>
    public DynamoCluster DoAndWait(NodeId client, Func<DynamoClient, Task> script) => RunScript(client, script);

    /// <summary>Runs a script on a client until it ends.</summary>
    /// <param name="by">The client; c1 by default.</param>
    /// <param name="via">
    /// The node that the client asks first from now on; by default, as before.
    /// </param>
    /// <exception cref="TimeoutException">It had not ended after 10 s of virtual time.</exception>
    private T Await<T>(NodeId? by, NodeId? via, Func<DynamoClient, Task<T>> script)
    {
        var client = by ?? Clients[0];
        var result = default(T);
        if (!Clients.Contains(client))
            throw new ArgumentException($"There is no client {client}: name one of {Listed(Clients)}.");
        if (!Run[client].IsUp) throw new ArgumentException($"{client} is down: restart it, or name another client.");
        if (via is { } contact) Run.Process<DynamoClient>(client).Contact = Known(contact);
        return TryRunScript<DynamoClient>(client, async self => result = await script(self), Longest)
            ? result!
            : throw new TimeoutException(
                $"{client} had no answer in {Longest.TotalSeconds:0} s: it needs R = {Options.R} nodes for a get and "
                + $"W = {Options.W} for a put, and they must answer each other within the option Timeout.");
    }

    /// <summary>Writes a value that replaces what the client has last read or written.</summary>
    /// <exception cref="TimeoutException">No node could reach W nodes for 10 s.</exception>
    public DynamoCluster Put(string key, string value, NodeId? client = null, NodeId? via = null) =>
        Update(client, via, asked => asked.Put(CheckText(key), CheckText(value)));

    /// <summary>Reads a key, and returns its versions.</summary>
    /// <exception cref="TimeoutException">No node could reach R nodes for 10 s.</exception>
    public Siblings Get(string key, NodeId? client = null, NodeId? via = null) =>
        Await(client, via, asked => asked.Get(CheckText(key)));

    /// <summary>Tries a put once, at one node, and says whether it was acknowledged.</summary>
    public bool TryPut(string key, string value, NodeId? client = null, NodeId? via = null) =>
        Await(client, via, asked => asked.TryPut(CheckText(key), CheckText(value)));

    /// <summary>Tries a get once, at one node. Returns null if it fails.</summary>
    public Siblings? TryGet(string key, NodeId? client = null, NodeId? via = null) =>
        Await(client, via, asked => asked.TryGet(CheckText(key)));

    /// <summary>Adds an item to the shopping cart, which all clients share.</summary>
    public DynamoCluster AddToCart(string item, NodeId? client = null, NodeId? via = null) =>
        Update(client, via, asked => asked.AddToCart(item));

    /// <summary>Removes an item from the shopping cart.</summary>
    public DynamoCluster RemoveFromCart(string item, NodeId? client = null, NodeId? via = null) =>
        Update(client, via, asked => asked.RemoveFromCart(item));

    /// <summary>
    /// The items that a client finds in the cart: <c>eggs, milk</c>, or <c>empty</c>.
    /// </summary>
    public string ViewCart(NodeId? client = null, NodeId? via = null) =>
        DynamoDiagrams.Listed(Await(client, via, asked => asked.ViewCart()));

    /// <summary>
    /// Adds an amount to a counter, and returns its count. The amount 0 only reads.
    /// </summary>
    public long AddToCounter(string key, long amount = 0, NodeId? client = null, NodeId? via = null) =>
        Await(client, via, asked => asked.AddToCounter(CheckText(key), amount));

    /// <summary>Adds a node to the ring, with random tokens. A new node is booted first.</summary>
    /// <param name="via">
    /// The node that takes the administrator's order; by default, the first.
    /// </param>
    /// <exception cref="ArgumentException">The name is taken, or is not one word.</exception>
    public DynamoCluster Join(NodeId node, NodeId? via = null)
    {
        // The name goes into vector clocks, whose text must be read back from the disk.
        if (node.Name is null or "" || !node.Name.All(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_'))
            throw new ArgumentException($"“{node.Name}” can't name a node: use letters, digits, - and _.");
        if (Ring.Nodes.Contains(node) || Clients.Contains(node))
            throw new ArgumentException($"There is already a machine {node}: give the new node another name.");
        var taker = via == node && !_servers.Contains(node) ? node : Taker(via);
        if (!_servers.Contains(node)) Boot(node, []);
        return Invoke<DynamoServer>(taker, server => server.Order(Record(node, RandomPositions(node))));
    }

    /// <summary>Removes a node from the ring. It keeps running, to hand over its keys.</summary>
    /// <inheritdoc cref="Join" path="/param"/>
    /// <exception cref="ArgumentException">The node is not in the ring, or N need it.</exception>
    public DynamoCluster Leave(NodeId node, NodeId? via = null)
    {
        if (!Ring.Nodes.Contains(node))
            throw new ArgumentException($"{node} is not in the ring: name one of {Listed(Ring.Nodes)}.");
        if (Ring.Nodes.Count == Options.N)
            throw new ArgumentException($"The ring needs N = {Options.N} nodes: let another node join first.");
        return Invoke<DynamoServer>(Taker(via), server => server.Order(Record(node, [])));
    }

    /// <summary>One line per node, with its keys, their versions, and its hints.</summary>
    public override string ToString() => string.Join('\n', _servers.Select(node =>
        $"{Run[node]}: {string.Join("; ", CopiesAt(node).Select(DynamoDiagrams.Text).DefaultIfEmpty("nothing"))}"));

    /// <summary>Draws the versions of a key on each node, with their clocks and hints.</summary>
    public StripDiagram Picture(string key) => DynamoDiagrams.Copies(this, CheckText(key));

    /// <summary>A node's keys, also while it is down.</summary>
    internal IEnumerable<KeyCopy> CopiesAt(NodeId node) => _latest[node].Copies;

    internal KeyCopy? CopyAt(NodeId node, string key) => CopiesAt(node).FirstOrDefault(copy => copy.Key == key);

    /// <summary>Boots a node that knows these changes to the ring.</summary>
    internal void Boot(NodeId node, IReadOnlyList<RingChange> founders)
    {
        _servers.Add(node);
        Run.Add(node, () => _latest[node] = new DynamoServer(founders, _servers[0], _rules, Options));
    }

    /// <summary>Notes a change that the administrator orders.</summary>
    internal RingChange Record(NodeId node, IReadOnlyList<double> positions)
    {
        _changes.Add(new(_changes.Count, node, positions));
        var others = Ring.Tokens.Where(token => token.Node != node);
        Ring = new(others.Concat(positions.Select(position => new Token(position, node))), _rules);
        return _changes[^1];
    }

    internal IReadOnlyList<double> RandomPositions(NodeId node) =>
        [.. HashRing.RandomTokens(node, _rules.VirtualNodes ? Options.Tokens ?? 1 : 1, Run.Seed)
            .Select(token => token.Position)];

    internal static NodeId[] Names(int nodes) => nodes is >= 1 and <= 100
        ? [.. Enumerable.Range(0, nodes).Select(at => $"{(char)('A' + at % 26)}{(at < 26 ? "" : at / 26 + 1)}")]
        : throw new ArgumentException("Give 1 to 100 nodes.");

    private static string Listed(IEnumerable<NodeId> nodes) => Words.List(nodes.Select(node => node.Name));

    private static IEnumerable<ClientOperation> OperationsOf(NodeId name) =>
    [
        Operation(name, "add milk", client => client.AddToCart("milk")),
        Operation(name, "remove milk", client => client.RemoveFromCart("milk")),
        new(name, "view cart", async client => DynamoDiagrams.Listed(await ((DynamoClient)client).ViewCart()))
        {
            IsRead = true,
        },
    ];

    /// <summary>An operation whose answer is “done”.</summary>
    internal static ClientOperation Operation(NodeId client, string name, Func<DynamoClient, Task> script) =>
        new(client, name, async process =>
        {
            await script((DynamoClient)process);
            return "done";
        });

    private DynamoCluster Update(NodeId? client, NodeId? via, Func<DynamoClient, Task> script) =>
        Await(client, via, async asked =>
        {
            await script(asked);
            return this;
        });

    private NodeId Known(NodeId node) => _servers.Contains(node)
        ? node
        : throw new ArgumentException($"There is no node {node}: name one of {Listed(_servers)}.");

    private NodeId Taker(NodeId? via) => Known(via ?? _servers[0]) is var node && Run[node].IsUp
        ? node
        : throw new ArgumentException($"{node} is down and can't take the order: name another node with “via”.");
}
