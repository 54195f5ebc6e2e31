namespace Workbook.Ethereum;

/// <summary>
/// An event that a contract has emitted. Contracts themselves cannot read events.
/// </summary>
/// <param name="Address">The contract.</param>
/// <param name="Topics">Up to 4 words by which clients can search for the event.</param>
/// <param name="Data">The event's other data.</param>
public sealed record Log(Address Address, IReadOnlyList<UInt256> Topics, byte[] Data)
{
    internal Rlp ToRlp() => Rlp.List(Address.ToBytes(), Rlp.FromWords(Topics), Data);
}

/// <summary>
/// All accounts: the state that every node agrees on. During a transaction, a journal of old values
/// lets each call roll back.
/// </summary>
public sealed class WorldState
{
    private readonly Dictionary<Address, Account> _accounts = [];

    // These fields belong to the running transaction, and are empty between two transactions.
    private readonly List<Change> _journal = [];
    private readonly HashSet<Address> _warmAccounts = [];
    private readonly Dictionary<(Address, UInt256), UInt256> _originalByWarmSlot = [];
    private readonly Dictionary<(Address, UInt256), UInt256> _transientStorage = [];
    private readonly HashSet<Address> _newContracts = [];
    private readonly HashSet<Address> _contractsToDelete = [];
    private readonly List<Log> _logs = [];
    private long _refund;

    /// <summary>The accounts that exist, by address.</summary>
    public IEnumerable<Address> Accounts =>
        _accounts.Where(pair => !pair.Value.IsEmpty).Select(pair => pair.Key).Order();

    /// <summary>
    /// The 32-byte hash of the whole state. Nodes with the same root agree on every account.
    /// </summary>
    public UInt256 Root => BuildTrie().Root;

    /// <summary>An account's ether, in wei.</summary>
    public UInt256 BalanceOf(Address address) => FindAccount(address)?.Balance ?? default;

    /// <summary>
    /// The number of transactions that an account has sent. For a contract, it counts the contracts
    /// created, from 1.
    /// </summary>
    public ulong NonceOf(Address address) => FindAccount(address)?.Nonce ?? 0;

    /// <summary>A contract's program.</summary>
    public Code CodeOf(Address address) => FindAccount(address)?.Code ?? Code.None;

    /// <summary>The value that a contract has stored under a key, or 0 if there is none.</summary>
    public UInt256 Load(Address address, in UInt256 key) =>
        FindAccount(address)?.Storage.GetValueOrDefault(key) ?? default;

    /// <summary>A contract's storage, without the zeros.</summary>
    public IReadOnlyDictionary<UInt256, UInt256> StorageOf(Address address) => FindAccount(address)?.Storage ?? [];

    /// <summary>
    /// Whether an account exists, which means that it has a nonce, a balance or code.
    /// </summary>
    public bool Exists(Address address) => FindAccount(address) is { IsEmpty: false };

    /// <summary>Returns an independent copy of the state.</summary>
    public WorldState Copy()
    {
        var copy = new WorldState();
        foreach (var (address, account) in _accounts) copy._accounts[address] = account.Copy();
        return copy;
    }

    /// <summary>Sets up an account directly, as the genesis block does.</summary>
    internal WorldState SetAccount(
        Address address,
        in UInt256 balance,
        ulong nonce = 0,
        Code? code = null,
        IEnumerable<(UInt256 Key, UInt256 Value)>? storage = null)
    {
        var account = GetOrAddAccount(address);
        account.Balance = balance;
        account.Nonce = nonce;
        account.Code = code ?? Code.None;
        foreach (var (key, value) in storage ?? []) account.Store(key, value);
        return this;
    }

    internal MerkleTrie BuildTrie()
    {
        var entries = _accounts
            .Where(pair => !pair.Value.IsEmpty)
            .Select(pair => (pair.Key.ToBytes(), pair.Value.ToRlp().ToBytes()));
        return new MerkleTrie(entries, isSecure: true);
    }

    private Account? FindAccount(Address address) => _accounts.GetValueOrDefault(address);

    private Account GetOrAddAccount(Address address)
    {
        if (_accounts.TryGetValue(address, out var account)) return account;

        account = new Account();
        _accounts[address] = account;
        return account;
    }

    private sealed class Account
    {
        /// <summary>The cached hash of the storage. Each write resets it to null.</summary>
        private UInt256? _storageRoot;

        public ulong Nonce { get; set; }

        public UInt256 Balance { get; set; }

        public Code Code { get; set; } = Code.None;

        public Dictionary<UInt256, UInt256> Storage { get; private init; } = [];

        public bool IsEmpty => Nonce == 0 && Balance.IsZero && Code.Length == 0;

        public void Store(in UInt256 key, in UInt256 value)
        {
            _storageRoot = null;
            if (value.IsZero) Storage.Remove(key);
            else Storage[key] = value;
        }

        public Account Copy() => new()
        {
            Nonce = Nonce,
            Balance = Balance,
            Code = Code,
            Storage = new(Storage),
            _storageRoot = _storageRoot,
        };

        public Rlp ToRlp()
        {
            _storageRoot ??= ComputeStorageRoot();
            return Rlp.List(Nonce, Balance, _storageRoot.Value.ToBytes(), Code.Hash.ToBytes());
        }

        private UInt256 ComputeStorageRoot()
        {
            var entries = Storage.Select(slot => (slot.Key.ToBytes(), ((Rlp)slot.Value).ToBytes()));
            return new MerkleTrie(entries, isSecure: true).Root;
        }
    }

    // Changes during a transaction. Each records the old value in a journal, so it can be undone.

    private enum Field
    {
        Balance, Nonce, Code, Storage, Transient, WarmAccount, WarmSlot, Creation, Deletion, Log, Refund,
    }

    /// <summary>The current end of the journal. Later changes can be rolled back.</summary>
    internal int Checkpoint => _journal.Count;

    internal IReadOnlyList<Log> Logs => _logs;

    /// <summary>The gas that is refunded at the end for freed storage.</summary>
    internal long Refund
    {
        get => _refund;
        set
        {
            _journal.Add(new(Field.Refund, OldValue: (ulong)_refund));
            _refund = value;
        }
    }

    internal void SetBalance(Address address, in UInt256 balance)
    {
        var account = GetOrAddAccount(address);
        _journal.Add(new(Field.Balance, address, OldValue: account.Balance));
        account.Balance = balance;
    }

    /// <summary>Moves money. The caller has checked the balance.</summary>
    internal void Transfer(Address from, Address to, in UInt256 value)
    {
        if (value.IsZero) return;
        SetBalance(from, BalanceOf(from) - value);
        SetBalance(to, BalanceOf(to) + value);
    }

    internal void SetNonce(Address address, ulong nonce)
    {
        var account = GetOrAddAccount(address);
        _journal.Add(new(Field.Nonce, address, OldValue: account.Nonce));
        account.Nonce = nonce;
    }

    internal void SetCode(Address address, Code code)
    {
        _journal.Add(new(Field.Code, address));
        GetOrAddAccount(address).Code = code;
    }

    internal void Store(Address address, in UInt256 key, in UInt256 value)
    {
        _journal.Add(new(Field.Storage, address, key, Load(address, key)));
        GetOrAddAccount(address).Store(key, value);
    }

    /// <summary>Storage that lasts as long as the transaction (EIP-1153).</summary>
    internal UInt256 LoadTransient(Address address, in UInt256 key) =>
        _transientStorage.GetValueOrDefault((address, key));

    internal void StoreTransient(Address address, in UInt256 key, in UInt256 value)
    {
        _journal.Add(new(Field.Transient, address, key, LoadTransient(address, key)));
        _transientStorage[(address, key)] = value;
    }

    /// <summary>
    /// Marks an account as warm (used in this transaction). Returns true if it was cold.
    /// </summary>
    internal bool WarmUp(Address address)
    {
        if (!_warmAccounts.Add(address)) return false;
        _journal.Add(new(Field.WarmAccount, address));
        return true;
    }

    /// <summary>
    /// Marks a slot as warm, and remembers its value from before the transaction. Returns true if
    /// it was cold.
    /// </summary>
    internal bool WarmUp(Address address, in UInt256 key)
    {
        if (!_originalByWarmSlot.TryAdd((address, key), Load(address, key))) return false;
        _journal.Add(new(Field.WarmSlot, address, key));
        return true;
    }

    /// <summary>The value that a warm slot held before the transaction.</summary>
    internal UInt256 OriginalValueOf(Address address, in UInt256 key) => _originalByWarmSlot[(address, key)];

    internal void AddLog(Log log)
    {
        _journal.Add(new(Field.Log));
        _logs.Add(log);
    }

    /// <summary>Records that this transaction creates a contract.</summary>
    internal void CreateContract(Address address)
    {
        if (_newContracts.Add(address)) _journal.Add(new(Field.Creation, address));
        SetNonce(address, 1);
    }

    internal bool IsNewContract(Address address) => _newContracts.Contains(address);

    /// <summary>Marks a contract for deletion at the end of the transaction.</summary>
    internal void MarkForDeletion(Address address)
    {
        if (_contractsToDelete.Add(address)) _journal.Add(new(Field.Deletion, address));
    }

    /// <summary>Rolls back all changes since a checkpoint.</summary>
    internal void RollBackTo(int checkpoint)
    {
        while (_journal.Count > checkpoint)
        {
            Undo(_journal[^1]);
            _journal.RemoveAt(_journal.Count - 1);
        }
    }

    /// <summary>
    /// Ends the transaction: deletes the marked contracts, and clears the transaction's temporary
    /// state.
    /// </summary>
    internal void EndTransaction()
    {
        foreach (var address in _contractsToDelete) _accounts.Remove(address);
        _journal.Clear();
        _warmAccounts.Clear();
        _originalByWarmSlot.Clear();
        _transientStorage.Clear();
        _newContracts.Clear();
        _contractsToDelete.Clear();
        _logs.Clear();
        _refund = 0;
    }

    private void Undo(in Change change)
    {
        var (field, address, key, oldValue) = change;
        switch (field)
        {
            case Field.Balance: GetOrAddAccount(address).Balance = oldValue; break;
            case Field.Nonce: GetOrAddAccount(address).Nonce = oldValue.W0; break;
            case Field.Code: GetOrAddAccount(address).Code = Code.None; break;
            case Field.Storage: GetOrAddAccount(address).Store(key, oldValue); break;
            case Field.Transient: _transientStorage[(address, key)] = oldValue; break;
            case Field.WarmAccount: _warmAccounts.Remove(address); break;
            case Field.WarmSlot: _originalByWarmSlot.Remove((address, key)); break;
            case Field.Creation: _newContracts.Remove(address); break;
            case Field.Deletion: _contractsToDelete.Remove(address); break;
            case Field.Log: _logs.RemoveAt(_logs.Count - 1); break;
            case Field.Refund: _refund = (long)oldValue.W0; break;
        }
    }

    /// <param name="Field">The field that changed.</param>
    /// <param name="Address">The account that changed.</param>
    /// <param name="Key">The storage key, if any.</param>
    /// <param name="OldValue">The old value. Code needs none, because it is set only once.</param>
    private readonly record struct Change(
        Field Field, Address Address = default, UInt256 Key = default, UInt256 OldValue = default);
}
