namespace Workbook.Spanner;

/// <summary>
/// A leader's locks. Wound-wait prevents deadlock (§4.2.1): an older transaction takes a lock away
/// from a younger one, and a younger one waits.
/// </summary>
/// <param name="wound">
/// Takes all locks away from a transaction. It returns false if the transaction may keep them for
/// now.
/// </param>
internal sealed class LockTable(Func<Ticket, bool> wound)
{
    private readonly SortedDictionary<string, Lock> _locks = new(StringComparer.Ordinal);

    private sealed record Wish(Ticket Who, bool IsExclusive, TaskCompletionSource<bool> Turn);

    private sealed class Lock
    {
        public List<Wish> Holders { get; } = [];

        public List<Wish> Queue { get; } = [];
    }

    /// <summary>The locked records and their holders.</summary>
    public IEnumerable<(string Key, string Holder)> Held =>
        _locks.SelectMany(entry => entry.Value.Holders.Select(holder => (entry.Key, holder.Who.Name)));

    /// <summary>The records that a transaction has locked.</summary>
    public IEnumerable<string> Of(string name) =>
        Held.Where(held => held.Holder == name).Select(held => held.Key).Distinct();

    /// <summary>Takes a lock, or waits for it.</summary>
    /// <param name="key">The record.</param>
    /// <param name="who">The transaction.</param>
    /// <param name="isExclusive">
    /// Whether the lock is for writing. Many transactions may share a lock for reading.
    /// </param>
    /// <returns>
    /// True when the lock is granted, or false if the transaction lost all its locks while it
    /// waited.
    /// </returns>
    public Task<bool> Take(string key, Ticket who, bool isExclusive)
    {
        if (!_locks.TryGetValue(key, out var state)) state = _locks[key] = new Lock();
        var wish = new Wish(who, isExclusive, new());
        state.Queue.Add(wish);
        Grant(state);
        return wish.Turn.Task;
    }

    /// <summary>Releases all locks of a transaction, and cancels its waiting requests.</summary>
    public void Release(string name)
    {
        foreach (var state in _locks.Values.ToList())
        {
            var ended = state.Queue.FindAll(wish => wish.Who.Name == name);
            state.Queue.RemoveAll(ended.Contains);
            var isChanged = state.Holders.RemoveAll(wish => wish.Who.Name == name) + ended.Count > 0;
            foreach (var wish in ended) wish.Turn.TrySetResult(false);
            if (isChanged) Grant(state);
        }
    }

    private void Grant(Lock state)
    {
        for (var next = 0; next < state.Queue.Count;)
        {
            var wish = state.Queue[next];
            var others = state.Holders.FindAll(
                holder => holder.Who.Name != wish.Who.Name && (wish.IsExclusive || holder.IsExclusive));

            // Wounding releases the holder's locks, which calls this method again.
            if (others.Exists(other => wish.Who.IsOlderThan(other.Who) && wound(other.Who))) return;
            if (others.Count > 0)
            {
                next++;
                continue;
            }

            state.Queue.RemoveAt(next);
            state.Holders.Add(wish);
            wish.Turn.TrySetResult(true);

            // The transaction that has just resumed may have changed the queue.
            next = 0;
        }
    }
}
