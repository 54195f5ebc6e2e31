namespace Workbook.Spanner;

/// <summary>
/// A leader's locks. Wound-wait prevents deadlock (§4.2.1): an older transaction takes a lock away
/// from a younger one, and a younger one waits.
/// </summary>
/// <param name="tryWound">
/// Takes all locks away from a transaction. It returns false if the transaction may keep them for
/// now.
/// </param>
internal sealed class LockTable(Func<Ticket, bool> tryWound)
{
    private readonly SortedDictionary<string, Lock> _locks = new(StringComparer.Ordinal);

    private sealed record LockRequest(Ticket Ticket, bool IsExclusive, TaskCompletionSource<bool> Grant);

    private sealed class Lock
    {
        public List<LockRequest> Holders { get; } = [];

        public List<LockRequest> Queue { get; } = [];
    }

    /// <summary>The locked records and their holders.</summary>
    public IEnumerable<(string Key, string Holder)> HeldLocks =>
        _locks.SelectMany(entry => entry.Value.Holders.Select(holder => (entry.Key, holder.Ticket.Name)));

    /// <summary>The records that a transaction has locked.</summary>
    public IEnumerable<string> KeysLockedBy(string name) =>
        HeldLocks.Where(held => held.Holder == name).Select(held => held.Key).Distinct();

    /// <summary>Takes a lock, or waits for it.</summary>
    /// <param name="key">The record.</param>
    /// <param name="ticket">The transaction.</param>
    /// <param name="isExclusive">Whether it is a write lock. Read locks are shared.</param>
    /// <returns>True once it is granted; false if the transaction is wounded first.</returns>
    public Task<bool> Acquire(string key, Ticket ticket, bool isExclusive)
    {
        if (!_locks.TryGetValue(key, out var recordLock))
        {
            recordLock = new Lock();
            _locks[key] = recordLock;
        }

        var request = new LockRequest(ticket, isExclusive, new());
        recordLock.Queue.Add(request);
        GrantWaitingRequests(recordLock);
        return request.Grant.Task;
    }

    /// <summary>Releases all locks of a transaction, and cancels its waiting requests.</summary>
    public void ReleaseAll(string name)
    {
        foreach (var recordLock in _locks.Values.ToList())
        {
            var canceledRequests = recordLock.Queue.FindAll(request => request.Ticket.Name == name);
            recordLock.Queue.RemoveAll(canceledRequests.Contains);
            var releasedCount = recordLock.Holders.RemoveAll(request => request.Ticket.Name == name);
            foreach (var request in canceledRequests) request.Grant.TrySetResult(false);
            if (releasedCount + canceledRequests.Count > 0) GrantWaitingRequests(recordLock);
        }
    }

    private void GrantWaitingRequests(Lock recordLock)
    {
        var next = 0;
        while (next < recordLock.Queue.Count)
        {
            var request = recordLock.Queue[next];
            var conflictingHolders = recordLock.Holders.FindAll(
                holder => holder.Ticket.Name != request.Ticket.Name && (request.IsExclusive || holder.IsExclusive));

            foreach (var holder in conflictingHolders)
            {
                // Wounding releases the holder's locks, which calls this method again.
                if (request.Ticket.IsOlderThan(holder.Ticket) && tryWound(holder.Ticket)) return;
            }
            if (conflictingHolders.Count > 0)
            {
                next++;
                continue;
            }

            recordLock.Queue.RemoveAt(next);
            recordLock.Holders.Add(request);
            request.Grant.TrySetResult(true);

            // The transaction that has just resumed may have changed the queue.
            next = 0;
        }
    }
}
