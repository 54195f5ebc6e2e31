namespace Workbook.Ethereum;

/// <summary>
/// An event that a contract has emitted. Contracts themselves cannot read events.
/// </summary>
/// <param name="Address">The contract.</param>
/// <param name="Topics">Up to 4 words by which clients can search for the event.</param>
/// <param name="Data">The event's other data.</param>
public sealed record Log(Address Address, IReadOnlyList<UInt256> Topics, byte[] Data)
{
    internal Rlp ToRlp() =>
        Rlp.List(Address.ToBytes(), Rlp.List([.. Topics.Select(topic => (Rlp)topic.ToBytes())]), Data);
}

/// <summary>
/// All accounts: the state that every node agrees on. During a transaction, a journal of old values
/// lets each call roll back.
/// </summary>
public sealed class WorldState
{
    private readonly Dictionary<Address, Account> _accounts = [];

    private readonly List<Change> _journal = [];
    private readonly HashSet<Address> _warm = [];
    private readonly Dictionary<(Address, UInt256), UInt256> _warmSlots = [];
    private readonly Dictionary<(Address, UInt256), UInt256> _transient = [];
    private readonly HashSet<Address> _created = [];
    private readonly HashSet<Address> _doomed = [];
    private readonly List<Log> _logs = [];
    private long _refund;

    /// <summary>The accounts that exist, by address.</summary>
    public IEnumerable<Address> Accounts =>
        _accounts.Where(pair => !pair.Value.IsEmpty).Select(pair => pair.Key).Order();

    /// <summary>
    /// The 32-byte hash of the whole state. Nodes with the same root agree on every account.
    /// </summary>
    public UInt256 Root => Trie().Root;

    /// <summary>An account's ether, in wei.</summary>
    public UInt256 BalanceOf(Address address) => Find(address)?.Balance ?? default;

    /// <summary>
    /// The number of transactions that an account has sent. For a contract, it counts the contracts
    /// created, from 1.
    /// </summary>
    public ulong NonceOf(Address address) => Find(address)?.Nonce ?? 0;

    /// <summary>A contract's program.</summary>
    public Code CodeOf(Address address) => Find(address)?.Code ?? Code.None;

    /// <summary>The value that a contract has stored under a key, or 0 if there is none.</summary>
    public UInt256 Load(Address address, in UInt256 key) => Find(address)?.Storage.GetValueOrDefault(key) ?? default;

    /// <summary>A contract's storage, without the zeros.</summary>
    public IReadOnlyDictionary<UInt256, UInt256> StorageOf(Address address) => Find(address)?.Storage ?? [];

    /// <summary>
    /// Whether an account exists, which means that it has a nonce, a balance or code.
    /// </summary>
    public bool Exists(Address address) => Find(address) is { IsEmpty: false };

    /// <summary>Returns an independent copy of the state.</summary>
    public WorldState Copy()
    {
        var copy = new WorldState();
        foreach (var (address, account) in _accounts) copy._accounts[address] = account.Copy();
        return copy;
    }

    /// <summary>Sets up an account directly, as the genesis block does.</summary>
    internal WorldState With(
        Address address,
        in UInt256 balance,
        ulong nonce = 0,
        Code? code = null,
        IEnumerable<(UInt256 Key, UInt256 Value)>? storage = null)
    {
        var account = Open(address);
        (account.Balance, account.Nonce, account.Code) = (balance, nonce, code ?? Code.None);
        foreach (var (key, value) in storage ?? []) account.Store(key, value);
        return this;
    }

    internal MerkleTrie Trie() => new(
        _accounts.Where(pair => !pair.Value.IsEmpty)
            .Select(pair => (pair.Key.ToBytes(), pair.Value.ToRlp().ToBytes())), isSecure: true);

    private Account? Find(Address address) => _accounts.GetValueOrDefault(address);

    private Account Open(Address address)
    {
        if (!_accounts.TryGetValue(address, out var account)) _accounts[address] = account = new Account();
        return account;
    }

    private sealed class Account
    {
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
            _storageRoot ??= new MerkleTrie(
                Storage.Select(pair => (pair.Key.ToBytes(), ((Rlp)pair.Value).ToBytes())), isSecure: true).Root;
            return Rlp.List(Nonce, Balance, _storageRoot.Value.ToBytes(), Code.Hash.ToBytes());
        }
    }

    // Changes during a transaction. Each records the old value in a journal, so it can be undone.

    private enum Field
    {
        Balance, Nonce, Code, Storage, Transient, Warm, WarmSlot, Created, Doomed, Log, Refund,
    }

    /// <summary>The current end of the journal. Changes after a mark can be rolled back.</summary>
    internal int Mark => _journal.Count;

    internal IReadOnlyList<Log> Logs => _logs;

    /// <summary>The gas that is refunded at the end for freed storage.</summary>
    internal long Refund
    {
        get => _refund;
        set
        {
            _journal.Add(new(Field.Refund, default, default, (ulong)_refund));
            _refund = value;
        }
    }

    internal void SetBalance(Address address, in UInt256 balance)
    {
        var account = Open(address);
        _journal.Add(new(Field.Balance, address, default, account.Balance));
        account.Balance = balance;
    }

    /// <summary>Moves money. The caller has checked the balance.</summary>
    internal void Move(Address from, Address to, in UInt256 value)
    {
        if (value.IsZero) return;
        SetBalance(from, BalanceOf(from) - value);
        SetBalance(to, BalanceOf(to) + value);
    }

    internal void SetNonce(Address address, ulong nonce)
    {
        var account = Open(address);
        _journal.Add(new(Field.Nonce, address, default, account.Nonce));
        account.Nonce = nonce;
    }

    internal void SetCode(Address address, Code code)
    {
        _journal.Add(new(Field.Code, address, default, default));
        Open(address).Code = code;
    }

    internal void Store(Address address, in UInt256 key, in UInt256 value)
    {
        _journal.Add(new(Field.Storage, address, key, Load(address, key)));
        Open(address).Store(key, value);
    }

    /// <summary>Storage that lasts as long as the transaction (EIP-1153).</summary>
    internal UInt256 LoadTransient(Address address, in UInt256 key) => _transient.GetValueOrDefault((address, key));

    internal void StoreTransient(Address address, in UInt256 key, in UInt256 value)
    {
        _journal.Add(new(Field.Transient, address, key, LoadTransient(address, key)));
        _transient[(address, key)] = value;
    }

    /// <summary>
    /// Marks an account as warm (used in this transaction). Returns true if it was cold.
    /// </summary>
    internal bool WarmUp(Address address)
    {
        if (!_warm.Add(address)) return false;
        _journal.Add(new(Field.Warm, address, default, default));
        return true;
    }

    /// <summary>
    /// Marks a slot as warm, and remembers its value from before the transaction. Returns true if
    /// it was cold.
    /// </summary>
    internal bool WarmUp(Address address, in UInt256 key)
    {
        if (!_warmSlots.TryAdd((address, key), Load(address, key))) return false;
        _journal.Add(new(Field.WarmSlot, address, key, default));
        return true;
    }

    /// <summary>The value that a warm slot held before the transaction.</summary>
    internal UInt256 Original(Address address, in UInt256 key) => _warmSlots[(address, key)];

    internal void AddLog(Log log)
    {
        _journal.Add(new(Field.Log, default, default, default));
        _logs.Add(log);
    }

    /// <summary>Records that this transaction creates a contract.</summary>
    internal void Create(Address address)
    {
        if (_created.Add(address)) _journal.Add(new(Field.Created, address, default, default));
        SetNonce(address, 1);
    }

    internal bool IsNew(Address address) => _created.Contains(address);

    /// <summary>Marks a contract for deletion at the end of the transaction.</summary>
    internal void Doom(Address address)
    {
        if (_doomed.Add(address)) _journal.Add(new(Field.Doomed, address, default, default));
    }

    /// <summary>Rolls back all changes since a mark.</summary>
    internal void FallBack(int mark)
    {
        while (_journal.Count > mark)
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
        foreach (var address in _doomed) _accounts.Remove(address);
        _journal.Clear();
        _warm.Clear();
        _warmSlots.Clear();
        _transient.Clear();
        _created.Clear();
        _doomed.Clear();
        _logs.Clear();
        _refund = 0;
    }

    private void Undo(in Change change)
    {
        var (field, address, key, old) = change;
        switch (field)
        {
            case Field.Balance: Open(address).Balance = old; break;
            case Field.Nonce: Open(address).Nonce = old.W0; break;
            case Field.Code: Open(address).Code = Code.None; break;
            case Field.Storage: Open(address).Store(key, old); break;
            case Field.Transient: _transient[(address, key)] = old; break;
            case Field.Warm: _warm.Remove(address); break;
            case Field.WarmSlot: _warmSlots.Remove((address, key)); break;
            case Field.Created: _created.Remove(address); break;
            case Field.Doomed: _doomed.Remove(address); break;
            case Field.Log: _logs.RemoveAt(_logs.Count - 1); break;
            case Field.Refund: _refund = (long)old.W0; break;
        }
    }

    /// <param name="Field">The field that changed.</param>
    /// <param name="Address">The account that changed.</param>
    /// <param name="Key">The storage key, if any.</param>
    /// <param name="Old">The old value. Code needs none, because it is set only once.</param>
    private readonly record struct Change(Field Field, Address Address, UInt256 Key, UInt256 Old);
}
