using Workbook.Clusters;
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
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The number of retries for a block. After that, the peer waits for a new announcement of that
    /// block, or of a later one.
    /// </summary>
    private const int MaxAttempts = 30;

    private const string PaymentsFile = "payments";

    private readonly PeerSettings _settings;
    private readonly List<NodeId> _neighbors;
    private readonly HashSet<Hash256> _announcedBlocks = [];
    private readonly HashSet<Hash256> _refusedTxids = [];
    private readonly List<ChainSwitch> _switches = [];
    private readonly Dictionary<Hash256, Instant> _requestTimeByHash = [];
    private readonly List<BitcoinTransaction> _ownPayments = [];

    internal BitcoinPeer(PeerSettings settings)
    {
        _settings = settings;
        _neighbors = [.. settings.Neighbors];
        _hashRate = settings.HashRate;
        Chain = new BlockChain(settings.Chain, settings.Rules, settings.ScriptCache);
        Pool = new MemoryPool(Chain);
        Wallet = new BitcoinWallet(settings.Name.Name, settings.Script, settings.Confirmations, Chain, Pool);
    }

    /// <summary>The chain, with all branches that the peer knows.</summary>
    public BlockChain Chain { get; }

    /// <summary>The transactions that wait to be mined.</summary>
    public MemoryPool Pool { get; }

    /// <summary>The peer's own coins, and payments to it.</summary>
    public BitcoinWallet Wallet { get; }

    /// <summary>The peers that it is connected to.</summary>
    public IReadOnlyList<NodeId> Neighbors => _neighbors;

    /// <summary>
    /// The occasions on which the peer dropped blocks from its chain and switched to another
    /// branch.
    /// </summary>
    public IReadOnlyList<ChainSwitch> ChainSwitches => _switches;

    /// <summary>The peer's clock, in seconds since 1970.</summary>
    internal long UnixTime => _settings.StartUnixTime + (long)Now.SinceStart.TotalSeconds;

    private protected PeerSettings Settings => _settings;

    private Journal<KeptBytes> BlockJournal => new(Disk);

    private Journal<KeptBytes> PaymentJournal => new(Disk, PaymentsFile);

    /// <summary>Connects it to another peer; the other must be told too.</summary>
    internal void Connect(NodeId other)
    {
        if (_neighbors.Contains(other)) return;
        _neighbors.Add(other);
        Send(other, new GetBlocks(Chain.BuildLocator()));
    }

    /// <summary>Ends the connection to another peer.</summary>
    internal void Disconnect(NodeId other) => _neighbors.Remove(other);

    protected override bool AreAllRulesOn => _settings.Rules == BitcoinRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        foreach (var block in _settings.InitialBlocks) Chain.Add(block, UnixTime);
        RecoverFromDisk();

        // The timer delays this request until neighbors that boot at the same instant are up.
        After(TimeSpan.Zero, () => Broadcast(new GetBlocks(Chain.BuildLocator()), except: null));
        RestartMiningTimer();
        ScheduleReminder();
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Inventory inventory:
                RequestMissing(inventory, from);
                break;
            case GetData request:
                OnGetData(request, from);
                break;
            case GetBlocks request:
                OnGetBlocks(request, from);
                break;
            case BlockMessage block:
                ProcessBlock(block.Block, from.Node);
                break;
            case TransactionMessage transaction:
                ProcessTransaction(transaction.Transaction, from.Node);
                break;
            case WhichFirst question:
                OnWhichFirst(question, from);
                break;
            case Vote vote:
                OnVote(vote, from);
                break;
        }
    }

    private void OnGetData(GetData request, Sender from)
    {
        foreach (var hash in request.Blocks)
        {
            if (!IsSecret(hash) && Chain.Find(hash)?.Block is { } block) Send(from, new BlockMessage(block));
        }

        foreach (var txid in request.Transactions)
        {
            if (Pool.Find(txid) is { } entry) Send(from, new TransactionMessage(entry.Transaction));
        }
    }

    private void OnGetBlocks(GetBlocks request, Sender from)
    {
        var hashes = Chain.GetBlocksAfter(request.Locator)
            .Select(block => block.Hash)
            .Where(hash => !IsSecret(hash))
            .ToArray();
        if (hashes.Length > 0) Send(from, new Inventory(hashes, Transactions: []));
    }

    /// <summary>Handles a block from a peer, or its own block if <c>from</c> is null.</summary>
    private protected void ProcessBlock(BitcoinBlock block, NodeId? from)
    {
        var oldTip = Chain.Tip;
        var oldTarget = Chain.Tree.GetNextTarget(Chain.Tip);
        var change = Chain.Add(block, UnixTime);
        AssertChain(change, oldTip);

        // A valid header may arrive with a forged body. Then the peer keeps waiting for the real
        // block.
        if (Chain.HasBlock(change.Hash)) _requestTimeByHash.Remove(change.Hash);
        switch (change.Outcome)
        {
            case BlockOutcome.Known:
                return;
            case BlockOutcome.Waiting:
                PersistBlock(block);

                // This requests the ancestor that the block waits for.
                if (from is { } sender) RequestMissing(new Inventory([block.Hash], Transactions: []), sender);
                return;
            case BlockOutcome.Refused:
                Note(new BlockRefused(change.Fault!.Message));
                return;
        }

        PersistBlock(block);
        if (change.IsChanged) OnChainChanged(change, oldTip);
        AnnounceBlocks([change.Hash, .. change.Connected.Select(known => known.Hash)], except: from);
        if (Chain.Tree.GetNextTarget(Chain.Tip) != oldTarget) RestartMiningTimer();
        if (from is null) return;

        // The received block counts even if it is on another branch.
        var receivedBlock = Chain.Find(change.Hash)!;
        var newBlocks = change.Connected.Prepend(receivedBlock).Distinct();
        foreach (var newBlock in newBlocks) OnBlockReceived(newBlock);
    }

    private void AssertChain(ChainChange change, KnownBlock oldTip)
    {
        // §5: a peer follows the valid branch with the most work, and does not switch on a tie.
        AssertInvariant(Chain.Tip == Chain.Tree.BestTip && Chain.Tip.IsValid);
        AssertInvariant(Chain.Tip == oldTip || Chain.Tip.ChainWork > oldTip.ChainWork);
        AssertInvariant(Chain.Tip == oldTip || change.Outcome is BlockOutcome.Extended or BlockOutcome.Reorganized);

        // §6: only subsidies create money.
        AssertInvariant(Chain.Unspent.TotalAmount <= Chain.Height * Chain.Rules.Subsidy);
    }

    private void OnChainChanged(ChainChange change, KnownBlock oldTip)
    {
        _refusedTxids.Clear();
        Pool.ApplyChange(change);
        RenewPayments();
        RecordEvent($"height {Chain.Height}");
        if (change.Disconnected.Count > 0)
        {
            _switches.Add(new ChainSwitch(Now.SinceStart, Self, oldTip, Chain.Tip, change.Disconnected.Count));
            Note(new BranchAbandoned(change.Disconnected.Count));

            // Announce the transactions that returned to the pool, because others may not know
            // them.
            var returnedTxids = change.Disconnected
                .SelectMany(block => block.Block!.Transactions)
                .Select(transaction => transaction.Txid)
                .Where(txid => Pool.Find(txid) is not null)
                .ToArray();
            if (returnedTxids.Length > 0) Broadcast(new Inventory(Blocks: [], returnedTxids), except: null);
        }

        foreach (var transaction in change.Connected.SelectMany(block => block.Block!.Transactions))
        {
            AssertInvariant(Pool.Find(transaction.Txid) is null);
            Wallet.TrackPayment(transaction);
        }

        AcceptConfirmedPayments();
    }

    private BitcoinException? ProcessTransaction(BitcoinTransaction transaction, NodeId? from)
    {
        _requestTimeByHash.Remove(transaction.Txid);
        var fault = Pool.Add(transaction);
        if (fault is not null)
        {
            // Don't fetch it again, unless a script failed: a relay may have changed the witnesses,
            // which the id does not cover, and then a valid copy with this id may still come.
            if (fault.Error != BitcoinError.Script) _refusedTxids.Add(transaction.Txid);
            Note($"refuses a transaction: {fault.Message}");
            return fault;
        }

        foreach (var input in transaction.Inputs) _firstSpenderByCoin.TryAdd(input.Previous, transaction.Txid);
        RenewPayments();
        Wallet.TrackPayment(transaction);
        AcceptConfirmedPayments();
        Broadcast(new Inventory(Blocks: [], [transaction.Txid]), except: from);
        return null;
    }

    /// <summary>
    /// Without proof of work, payments are accepted by votes (<see cref="StartPoll"/>).
    /// </summary>
    private void AcceptConfirmedPayments()
    {
        if (_settings.Rules.CountWorkNotIdentities) Wallet.AcceptConfirmedPayments(Now.SinceStart);
    }

    /// <summary>Tells all neighbors of blocks that were kept from them.</summary>
    private protected void RevealBlocks(IEnumerable<BitcoinBlock> blocks) =>
        AnnounceBlocks(blocks.Select(block => block.Hash), except: null);

    private void AnnounceBlocks(IEnumerable<Hash256> blocks, NodeId? except)
    {
        var newHashes = blocks.Where(hash => !IsSecret(hash) && !_announcedBlocks.Contains(hash)).Distinct().ToArray();
        _announcedBlocks.UnionWith(newHashes);
        if (newHashes.Length > 0) Broadcast(new Inventory(newHashes, Transactions: []), except);
    }

    private void Broadcast(Message message, NodeId? except)
    {
        foreach (var neighbor in _neighbors)
        {
            if (neighbor != except) Send(neighbor, message);
        }
    }

    /// <summary>
    /// Announces the tip and the pool about once per block interval, so that peers catch up after
    /// lost messages.
    /// </summary>
    private void ScheduleReminder()
    {
        var jitterFactor = 0.75 + (Random.NextDouble() / 2);
        After(TimeSpan.FromSeconds(_settings.Chain.BlockSeconds * jitterFactor), () =>
        {
            Hash256[] tip = IsSecret(Chain.Tip.Hash) ? [] : [Chain.Tip.Hash];
            var txids = Pool.Transactions.Select(entry => entry.Transaction.Txid);
            Broadcast(new Inventory(tip, [.. txids]), except: null);
            ScheduleReminder();
        });
    }

    // Requests for the blocks and transactions that the peer has heard of (§5).

    private void RequestMissing(Inventory inventory, NodeId from)
    {
        var missingBlocks = inventory.Blocks.Select(Chain.FindMissingBlock).OfType<Hash256>().Distinct();
        var blocks = missingBlocks.Where(IsRequestDue).ToArray();
        var transactions = inventory.Transactions.Where(IsNewTransaction).Where(IsRequestDue).ToArray();
        if (blocks.Length + transactions.Length == 0) return;

        foreach (var txid in transactions) _requestTimeByHash[txid] = Now;
        foreach (var hash in blocks) ScheduleRetry(hash, from);
        Send(from, new GetData(blocks, transactions));
    }

    private bool IsNewTransaction(Hash256 txid) =>
        Pool.Find(txid) is null && Chain.BlockOf(txid) is null && !_refusedTxids.Contains(txid);

    private bool IsRequestDue(Hash256 hash) =>
        !_requestTimeByHash.TryGetValue(hash, out var requestTime) || Now - requestTime > RetryInterval;

    /// <summary>
    /// Retries a request for a block, alternating between its announcer and a random neighbor.
    /// </summary>
    private void ScheduleRetry(Hash256 hash, NodeId from, int attempts = 0)
    {
        _requestTimeByHash[hash] = Now;
        After(RetryInterval, () =>
        {
            if (attempts >= MaxAttempts || Chain.HasBlock(hash)) return;
            var asksAnnouncer = attempts % 2 == 0 || _neighbors.Count == 0;
            var peerToAsk = asksAnnouncer ? from : Random.Pick(_neighbors);
            ScheduleRetry(hash, from, attempts + 1);
            Send(peerToAsk, new GetData([hash], Transactions: []));
        });
    }

    // The payments of the peer's own user, and recovery after a crash.

    /// <summary>Pays somebody from the peer's own wallet, and tells the neighbors.</summary>
    /// <param name="to">The payee's output script.</param>
    /// <param name="amount">Satoshis.</param>
    /// <exception cref="BitcoinException">The wallet does not have enough money.</exception>
    public BitcoinTransaction Pay(BitcoinScript to, long amount)
    {
        var transaction = Wallet.Pay(to, amount);
        var fault = Submit(transaction);
        if (fault is not null) throw fault;
        return transaction;
    }

    /// <summary>
    /// Pays as soon as the wallet has enough coins, and waits until the payment is mined or lost. A
    /// lost payment is not repeated with other coins, because its own coins may yet come back.
    /// </summary>
    internal async Task<BitcoinTransaction> PayAndWait(BitcoinScript to, long amount)
    {
        await WaitUntil(() => Wallet.Coins.Sum(coin => coin.Amount) > amount + BitcoinWallet.DefaultFee);
        var payment = Pay(to, amount);
        await WaitUntil(() => Pool.Find(payment.Txid) is null);
        return payment;
    }

    /// <summary>
    /// Whether a transaction is in neither the chain nor the pool, as when the block with its input
    /// was abandoned.
    /// </summary>
    internal bool IsLost(Hash256 txid) => Chain.CountConfirmations(txid) == 0 && Pool.Find(txid) is null;

    /// <summary>Polls until a condition holds.</summary>
    internal async Task WaitUntil(Func<bool> hasHappened)
    {
        while (!hasHappened()) await Sleep(RetryInterval);
    }

    /// <summary>Submits a transaction to the peer, as its own user would.</summary>
    /// <returns>Why the peer does not take it; null when it does.</returns>
    public BitcoinException? Submit(BitcoinTransaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var fault = ProcessTransaction(transaction, from: null);
        if (fault is not null) return fault;

        PaymentJournal.Append([new(transaction.ToHex())]);
        _ownPayments.Add(transaction);
        return null;
    }

    /// <summary>
    /// Puts the user's lost payments back into the pool once their coins exist again. Otherwise the
    /// wallet would spend those coins anew, although it has reported the payments as made.
    /// </summary>
    private void RenewPayments()
    {
        if (!_settings.Rules.ReturnOrphanedTransactions) return;
        foreach (var payment in _ownPayments.Where(payment => IsLost(payment.Txid))) Pool.Add(payment);
    }

    private void PersistBlock(BitcoinBlock block) => BlockJournal.Append([new(block.ToHex())]);

    /// <summary>Recovers the peer's blocks and its unconfirmed payments from disk.</summary>
    private void RecoverFromDisk()
    {
        foreach (var block in BlockJournal.Read()) Chain.Add(BitcoinBlock.Parse(block.Hex), UnixTime);
        foreach (var payment in PaymentJournal.Read()) _ownPayments.Add(BitcoinTransaction.Parse(payment.Hex));
        foreach (var payment in _ownPayments) Pool.Add(payment);

        for (var height = _settings.InitialBlocks.Count + 1; height <= Chain.Height; height++)
        {
            foreach (var transaction in Chain[height].Block!.Transactions) Wallet.TrackPayment(transaction);
        }

        AcceptConfirmedPayments();
    }
}
