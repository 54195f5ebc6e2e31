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
    /// Takes a record's lock, or waits for it in line; false when that took too long: two may wait
    /// for each other.
    /// </summary>
    private async Task<bool> TakeLock(string key, string transaction)
    {
        var one = LockOf(key);
        if (one.Holder is null || one.Holder == transaction)
        {
            one.Holder = transaction;
            return true;
        }

        var turn = new TaskCompletionSource<bool>();
        one.Queue.Add((transaction, turn));
        Note($"makes {transaction} wait: {one.Holder} holds {key}");
        if (rules.BreakDeadlocks)
            After(
                options.LockTimeout + Random.Next(TimeSpan.Zero, options.LockTimeout), () => turn.TrySetResult(false));
        var isMine = await turn.Task;
        if (!isMine) one.Queue.RemoveAll(waiting => waiting.Turn == turn);
        return isMine;
    }

    private Lock LockOf(string key) => _locks.TryGetValue(key, out var one) ? one : _locks[key] = new Lock();

    private void Unlock(string key, string transaction)
    {
        var one = LockOf(key);
        if (one.Holder != transaction) return;
        one.Holder = null;
        while (one.Holder is null && one.Queue.Count > 0)
        {
            var (next, turn) = one.Queue[0];
            one.Queue.RemoveAt(0);

            // It goes on at once, and may give the lock back before this returns.
            one.Holder = next;
            if (!turn.TrySetResult(true)) one.Holder = null;
        }
    }

    private void Forget(string transaction)
    {
        _open.Remove(transaction);
        foreach (var one in _locks.Values)
        {
            foreach (var waiting in one.Queue.Where(waiting => waiting.Transaction == transaction).ToList())
                waiting.Turn.TrySetResult(false);
        }

        foreach (var key in _locks.Keys.ToList()) Unlock(key, transaction);
    }
}
