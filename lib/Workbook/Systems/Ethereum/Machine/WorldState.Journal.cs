namespace Workbook.Ethereum;

/// <summary>
/// Changes during a transaction. Each records the old value in a journal, so that it can be undone.
/// </summary>
public sealed partial class WorldState
{
    private readonly List<Change> _journal = [];
    private readonly HashSet<Address> _warm = [];
    private readonly Dictionary<(Address, UInt256), UInt256> _warmSlots = [];
    private readonly Dictionary<(Address, UInt256), UInt256> _transient = [];
    private readonly HashSet<Address> _created = [];
    private readonly HashSet<Address> _doomed = [];
    private readonly List<Log> _logs = [];
    private long _refund;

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
