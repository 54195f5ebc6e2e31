namespace Workbook.Transactions;

// Two-phase locking (§9.5.3): one lock per record, with a queue of waiting transactions.
internal sealed partial class TransactionServer
{
    private sealed class Lock
    {
        public string? Holder { get; set; }

        public List<Waiter> Queue { get; } = [];

        /// <summary>Ends a wait without the lock, unless the wait is over.</summary>
        public void Refuse(Waiter waiter)
        {
            if (Queue.Remove(waiter)) waiter.Turn.SetResult(false);
        }
    }

    private sealed record Waiter(string Transaction, TaskCompletionSource<bool> Turn);

    /// <summary>
    /// Takes a record's lock, or waits for it in a queue. Returns false after a timeout, because
    /// the wait may be a deadlock.
    /// </summary>
    private async Task<bool> TakeLock(string key, string transaction)
    {
        var state = LockOf(key);
        if (state.Holder is null || state.Holder == transaction)
        {
            state.Holder = transaction;
            return true;
        }

        var waiter = new Waiter(transaction, new());
        state.Queue.Add(waiter);
        Note($"makes {transaction} wait: {state.Holder} holds {key}");
        if (rules.BreakDeadlocks)
            After(options.LockTimeout + Random.Next(TimeSpan.Zero, options.LockTimeout), () => state.Refuse(waiter));
        return await waiter.Turn.Task;
    }

    private Lock LockOf(string key) => _locks.TryGetValue(key, out var state) ? state : _locks[key] = new Lock();

    private IEnumerable<string> LocksOf(string transaction) =>
        Held.Where(held => held.Holder == transaction).Select(held => held.Key);

    private void Unlock(string key, string transaction)
    {
        var state = LockOf(key);
        if (state.Holder != transaction) return;
        state.Holder = null;
        if (state.Queue is not [var next, ..]) return;
        state.Queue.RemoveAt(0);

        // The next transaction resumes at once, and may release the lock before this call returns.
        state.Holder = next.Transaction;
        next.Turn.SetResult(true);
    }

    private void Forget(string transaction)
    {
        _open.Remove(transaction);
        foreach (var state in _locks.Values)
        {
            foreach (var waiting in state.Queue.Where(waiting => waiting.Transaction == transaction).ToList())
                state.Refuse(waiting);
        }

        foreach (var key in _locks.Keys.ToList()) Unlock(key, transaction);
    }
}
