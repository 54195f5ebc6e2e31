using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// A peer (§5). It keeps the chain and the memory pool, validates and relays what it receives,
/// requests what it lacks, and mines. The time to find a block is drawn from an exponential
/// distribution, because each hash is an independent attempt. The block then gets a real proof of
/// work.
/// </summary>
/// <remarks>
/// The peer persists its blocks and its own payments. After a crash, it hears of other users'
/// unconfirmed payments again.
/// </remarks>
public partial class BitcoinPeer : Process
{
    /// <summary>The timeout after which a request is repeated.</summary>
    private static readonly TimeSpan AskAgain = TimeSpan.FromSeconds(30);

    private readonly PeerSettings _settings;
    private readonly bool _hasAllRules;
    private readonly List<NodeId> _neighbours;
    private readonly HashSet<Hash256> _announced = [];
    private readonly HashSet<Hash256> _refused = [];
    private readonly List<ChainSwitch> _switches = [];

    internal BitcoinPeer(PeerSettings settings)
    {
        (_settings, _hasAllRules) = (settings, settings.Rules == BitcoinRules.All);
        _neighbours = [.. settings.Neighbours];
        _hashRate = settings.HashRate;
        Chain = new BlockChain(settings.Chain, settings.Rules, settings.Checked);
        Pool = new MemoryPool(Chain);
        Wallet = new BitcoinWallet(settings.Name.Name, settings.Confirmations, Chain, Pool);
    }

    /// <summary>The chain, with all branches that the peer knows.</summary>
    public BlockChain Chain { get; }

    /// <summary>The transactions that wait to be mined.</summary>
    public MemoryPool Pool { get; }

    /// <summary>The peer's own coins, and payments to it.</summary>
    public BitcoinWallet Wallet { get; }

    /// <summary>The peers that it is connected to.</summary>
    public IReadOnlyList<NodeId> Neighbours => _neighbours;

    /// <summary>
    /// The occasions on which the peer dropped blocks from its chain and switched to another
    /// branch.
    /// </summary>
    public IReadOnlyList<ChainSwitch> Switches => _switches;

    /// <summary>The peer's clock, in seconds since 1970.</summary>
    internal long Clock => _settings.Epoch + (long)Now.SinceStart.TotalSeconds;

    private protected PeerSettings Settings => _settings;

    /// <summary>Connects it to another peer; the other must be told too.</summary>
    internal void Connect(NodeId other)
    {
        if (_neighbours.Contains(other)) return;
        _neighbours.Add(other);
        Send(other, new GetBlocks(Chain.Locator()));
    }

    /// <summary>Ends the connection to another peer.</summary>
    internal void Disconnect(NodeId other) => _neighbours.Remove(other);

    /// <inheritdoc/>
    protected override void Start()
    {
        foreach (var block in _settings.History) Chain.Add(block, Clock);
        Remember();

        // Its neighbours may be about to boot, too.
        After(TimeSpan.Zero, () => Tell(new GetBlocks(Chain.Locator()), null));
        StartClock();
        Remind();
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Inventory inventory:
                AskFor(inventory, from);
                break;
            case GetData wanted:
                foreach (var hash in wanted.Blocks)
                {
                    if (!IsSecret(hash) && Chain.Find(hash)?.Block is { } block) Send(from, new BlockMessage(block));
                }

                foreach (var txid in wanted.Transactions)
                {
                    if (Pool.Find(txid) is { } pooled) Send(from, new TransactionMessage(pooled.Transaction));
                }

                break;
            case GetBlocks asked:
                Hash256[] after = [.. Chain.After(asked.Locator)
                    .Select(block => block.Hash)
                    .Where(hash => !IsSecret(hash))];
                if (after.Length > 0) Send(from, new Inventory(after, []));
                break;
            case BlockMessage block:
                Take(block.Block, from.Node);
                break;
            case TransactionMessage transaction:
                Take(transaction.Transaction, from.Node);
                break;
            case WhichFirst or Vote:
                ReceiveVote(message, from);
                break;
        }
    }

    /// <summary>Handles a block that has arrived, or that this peer has found.</summary>
    private protected void Take(Block block, NodeId? from)
    {
        var (before, target) = (Chain.Tip, Chain.Tree.NextTarget(Chain.Tip));
        var change = Chain.Add(block, Clock);
        if (_hasAllRules) BelieveChain(change, before);

        // A valid header may arrive with a forged body. Then the peer keeps waiting for the real
        // block.
        if (Chain.Has(change.Hash)) _asked.Remove(change.Hash);
        switch (change.Outcome)
        {
            case BlockOutcome.Known:
                return;
            case BlockOutcome.Waiting:
                Keep(block);
                if (from is { } sender) AskFor(new Inventory([block.Hash], []), sender);
                return;
            case BlockOutcome.Refused:
                Note($"refuses a block: {change.Fault!.Message}");
                return;
        }

        Keep(block);
        if (change.IsChanged) Follow(change, before);
        Announce([change.Hash, .. change.Connected.Select(known => known.Hash)], from);
        if (Chain.Tree.NextTarget(Chain.Tip) != target) StartClock();
        if (from is null) return;
        foreach (var heard in change.Connected.Prepend(Chain.Find(change.Hash)!).Distinct()) Heard(heard);
    }

    private void BelieveChain(ChainChange change, KnownBlock before)
    {
        // §5: a peer follows the valid branch with the most work, and does not switch on a tie.
        Believe(Chain.Tip == Chain.Tree.Best && Chain.Tip.IsValid);
        Believe(Chain.Tip == before || Chain.Tip.Work > before.Work);
        Believe(Chain.Tip == before || change.Outcome is BlockOutcome.Extended or BlockOutcome.Reorganised);

        // §6: only subsidies create money.
        Believe(Chain.Unspent.Total <= Chain.Height * Chain.Rules.Subsidy);
    }

    private void Follow(ChainChange change, KnownBlock before)
    {
        _refused.Clear();
        Pool.Follow(change);
        RenewPayments();
        Became($"height {Chain.Height}");
        if (change.Disconnected.Count > 0)
        {
            _switches.Add(new ChainSwitch(Now.SinceStart, Self, before, Chain.Tip, change.Disconnected.Count));
            Note($"leaves {change.Disconnected.Count} blocks");

            // Announce the transactions that returned to the pool, because others may not know
            // them.
            Hash256[] back = [.. change.Disconnected.SelectMany(block => block.Block!.Transactions)
                .Select(transaction => transaction.Txid)
                .Where(txid => Pool.Find(txid) is not null)];
            if (back.Length > 0) Tell(new Inventory([], back), null);
        }

        foreach (var transaction in change.Connected.SelectMany(block => block.Block!.Transactions))
        {
            if (_hasAllRules) Believe(Pool.Find(transaction.Txid) is null);
            Wallet.Hear(transaction);
        }

        Look();
    }

    private BitcoinException? Take(Transaction transaction, NodeId? from)
    {
        _asked.Remove(transaction.Txid);
        if (Pool.Add(transaction) is { } fault)
        {
            // The id does not cover the witnesses, so a script error may mean that a relay changed
            // them.
            if (fault.Error != BitcoinError.Script) _refused.Add(transaction.Txid);
            Note($"refuses a transaction: {fault.Message}");
            return fault;
        }

        foreach (var input in transaction.Inputs) _first.TryAdd(input.Previous, transaction.Txid);
        RenewPayments();
        Wallet.Hear(transaction);
        Look();
        Tell(new Inventory([], [transaction.Txid]), from);
        return null;
    }

    /// <summary>
    /// Without proof of work, payments are accepted by votes (<see cref="Poll"/>).
    /// </summary>
    private void Look()
    {
        if (_settings.Rules.CountWorkNotIdentities) Wallet.Look(Now.SinceStart);
    }

    /// <summary>Tells all neighbours of blocks that were kept from them.</summary>
    private protected void Reveal(IEnumerable<Block> blocks) => Announce(blocks.Select(block => block.Hash), null);

    private void Announce(IEnumerable<Hash256> blocks, NodeId? except)
    {
        Hash256[] told = [.. blocks.Where(hash => !IsSecret(hash) && _announced.Add(hash))];
        if (told.Length > 0) Tell(new Inventory(told, []), except);
    }

    private void Tell(Message message, NodeId? except)
    {
        foreach (var neighbour in _neighbours)
        {
            if (neighbour != except) Send(neighbour, message);
        }
    }

    /// <summary>
    /// Announces the tip and the pool about once per block interval, so that peers catch up after
    /// lost messages.
    /// </summary>
    private void Remind()
    {
        After(TimeSpan.FromSeconds(_settings.Chain.BlockSeconds * (0.75 + (Random.NextDouble() / 2))), () =>
        {
            Hash256[] tip = IsSecret(Chain.Tip.Hash) ? [] : [Chain.Tip.Hash];
            Tell(new Inventory(tip, [.. Pool.Transactions.Select(pooled => pooled.Transaction.Txid)]), null);
            Remind();
        });
    }
}
