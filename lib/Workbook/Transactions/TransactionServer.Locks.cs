namespace Workbook.Transactions;

// Two-phase locking (§9.5.3): one lock per record, with a queue of waiting transactions.
internal sealed partial class TransactionServer
{
    private sealed class Lock
    {
        public string? Holder { get; set; }

        public List<(string Transaction, TaskCompletionSource<bool> Turn)> Queue { get; } = [];
    }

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

        var turn = new TaskCompletionSource<bool>();
        state.Queue.Add((transaction, turn));
        Note($"makes {transaction} wait: {state.Holder} holds {key}");
        if (rules.BreakDeadlocks)
            After(
                options.LockTimeout + Random.Next(TimeSpan.Zero, options.LockTimeout), () => turn.TrySetResult(false));
        var isMine = await turn.Task;
        if (!isMine) state.Queue.RemoveAll(waiting => waiting.Turn == turn);
        return isMine;
    }

    private Lock LockOf(string key) => _locks.TryGetValue(key, out var state) ? state : _locks[key] = new Lock();

    private IEnumerable<string> LocksOf(string transaction) =>
        Held.Where(held => held.Holder == transaction).Select(held => held.Key);

    private void Unlock(string key, string transaction)
    {
        var state = LockOf(key);
        if (state.Holder != transaction) return;
        state.Holder = null;
        while (state.Holder is null && state.Queue.Count > 0)
        {
            var (next, turn) = state.Queue[0];
            state.Queue.RemoveAt(0);

            // The next transaction resumes at once, and may release the lock before this call
            // returns.
            state.Holder = next;
            if (!turn.TrySetResult(true)) state.Holder = null;
        }
    }

    private void Forget(string transaction)
    {
        _open.Remove(transaction);
        foreach (var state in _locks.Values)
        {
            foreach (var waiting in state.Queue.Where(waiting => waiting.Transaction == transaction).ToList())
                waiting.Turn.TrySetResult(false);
        }

        foreach (var key in _locks.Keys.ToList()) Unlock(key, transaction);
    }
}
