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
public sealed partial class WorldState
{
    private readonly Dictionary<Address, Account> _accounts = [];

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
}
