namespace Workbook.Transactions;

// Two-phase locking (§9.5.3): a transaction locks each record that it uses, and unlocks at its end.
internal sealed partial class TransactionServer
{
    private readonly SortedDictionary<string, Lock> _locks = new(StringComparer.Ordinal);

    private sealed class Lock
    {
        public string? Holder { get; set; }

        public List<Waiter> Queue { get; } = [];

        /// <summary>Ends a wait without the lock, unless the wait is over.</summary>
        public void Refuse(Waiter waiter)
        {
            if (Queue.Remove(waiter)) waiter.Grant.SetResult(false);
        }
    }

    private sealed record Waiter(string Transaction, TaskCompletionSource<bool> Grant);

    /// <summary>The locked records and their holders.</summary>
    public IEnumerable<(string Key, string Holder)> HeldLocks =>
        _locks.Where(entry => entry.Value.Holder is not null).Select(entry => (entry.Key, entry.Value.Holder!));

    /// <summary>Takes a lock, or queues for it. A timeout ends a possible deadlock.</summary>
    private async Task<bool> TryAcquireLock(Step step, string transaction)
    {
        var key = step.Key;
        if (step.Verb == Verb.Get && !Obeys(rules.LockReads, orNote: $"lets {transaction} read {key} without a lock"))
            return true;

        var recordLock = LockOf(key);
        if (recordLock.Holder is null || recordLock.Holder == transaction)
        {
            recordLock.Holder = transaction;
            return true;
        }

        var waiter = new Waiter(transaction, new());
        recordLock.Queue.Add(waiter);
        Note(new LockAwaited(transaction, recordLock.Holder, key));
        if (rules.BreakDeadlocks)
        {
            var timeout = options.LockTimeout + Random.Next(TimeSpan.Zero, options.LockTimeout);
            After(timeout, () => recordLock.Refuse(waiter));
        }

        return await waiter.Grant.Task;
    }

    /// <summary>Releases a transaction's locks, and ends its waits for other ones.</summary>
    private void ReleaseLocks(string transaction)
    {
        foreach (var recordLock in _locks.Values)
        {
            foreach (var waiter in recordLock.Queue.Where(waiter => waiter.Transaction == transaction).ToList())
                recordLock.Refuse(waiter);
        }

        foreach (var key in _locks.Keys.ToList()) Unlock(key, transaction);
    }

    private void Unlock(string key, string transaction)
    {
        var recordLock = LockOf(key);
        if (recordLock.Holder != transaction) return;
        recordLock.Holder = null;
        if (recordLock.Queue is not [var next, ..]) return;
        recordLock.Queue.RemoveAt(0);

        // The next transaction resumes at once, and may release the lock before this call returns.
        recordLock.Holder = next.Transaction;
        next.Grant.SetResult(true);
    }

    private Lock LockOf(string key)
    {
        if (!_locks.ContainsKey(key)) _locks[key] = new Lock();
        return _locks[key];
    }

    private IEnumerable<string> LocksOf(string transaction) =>
        HeldLocks.Where(held => held.Holder == transaction).Select(held => held.Key);
}
