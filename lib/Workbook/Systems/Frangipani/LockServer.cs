using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>
/// An entry in the lock server's journal, which lists the workstations with leases (§6).
/// </summary>
internal abstract record TableEntry;

/// <summary>A workstation has got a new lease.</summary>
internal sealed record Opened(int Lease, NodeId Owner, long Incarnation) : TableEntry;

/// <summary>The lease has ended, and the replay of its log may have begun.</summary>
internal sealed record Expired(int Lease) : TableEntry;

/// <summary>The lease's log has been replayed, and its locks are free.</summary>
internal sealed record Closed(int Lease) : TableEntry;

/// <summary>
/// The lock server knows who holds each lock, and nothing about files (§6). It serves requests in
/// order of arrival. When a workstation's lease ends, another workstation replays its log, and only
/// then are its locks free.
/// </summary>
/// <param name="options">The timeouts and intervals.</param>
public sealed class LockServer(FrangipaniRules rules, FrangipaniOptions options) : Process
{
    // Each boot of the server gets this many grant numbers, which is more than it will use.
    private const long GrantsPerBoot = 1_000_000_000;

    private readonly SortedDictionary<int, Lock> _locks = [];
    private readonly SortedDictionary<int, Lease> _leases = [];

    /// <summary>Leases whose locks are unknown after a reboot. They block all grants.</summary>
    private readonly HashSet<int> _unreportedLeases = [];
    private Journal<TableEntry>? _journal;
    private int _lastLeaseNumber;
    private long _lastGrant;

    /// <summary>A workstation that holds a lock, with the end of its lease.</summary>
    internal readonly record struct HolderSummary(NodeId Owner, long Grant, Instant Ends);

    private sealed record Holder(LockMode Mode, long Grant);

    private sealed class Lock
    {
        /// <summary>The holders, by lease: one writer, or any number of readers.</summary>
        public SortedDictionary<int, Holder> Holders { get; } = [];

        public List<(Acquire Request, Sender From)> Queue { get; } = [];

        public HashSet<long> RevokedGrants { get; } = [];
    }

    private sealed class Lease(NodeId owner, long incarnation)
    {
        public NodeId Owner => owner;

        public long Incarnation => incarnation;

        public Instant Ends { get; set; }

        /// <summary>The owner's latest attempt to open the table.</summary>
        public int Attempt { get; set; }

        /// <summary>
        /// Whether the server has noticed the lease's end, and has begun the recovery.
        /// </summary>
        public bool IsExpired { get; set; }
    }

    /// <summary>The workstations that hold a lock, and when their leases end.</summary>
    internal IEnumerable<HolderSummary> HoldersOf(int number) =>
        from holder in _locks.GetValueOrDefault(number)?.Holders ?? []
        join lease in _leases on holder.Key equals lease.Key
        select new HolderSummary(lease.Value.Owner, holder.Value.Grant, lease.Value.Ends);

    /// <summary>The workstations that wait for a lock.</summary>
    internal IEnumerable<NodeId> WaitersOf(int number) =>
        _locks.GetValueOrDefault(number)?.Queue.Select(waiter => waiter.From.Node) ?? [];

    protected override bool AreAllRulesOn { get; } = rules == FrangipaniRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        _lastGrant = (Incarnation - 1) * GrantsPerBoot;
        _journal = new Journal<TableEntry>(Disk);
        foreach (var entry in _journal.Read())
        {
            if (entry is Opened opened)
            {
                _lastLeaseNumber = opened.Lease;
                _leases[opened.Lease] = new Lease(opened.Owner, opened.Incarnation) { Ends = Now + options.Lease };
            }

            if (entry is Expired expired) _leases[expired.Lease].Ends = Now;
            if (entry is Closed closed) _leases.Remove(closed.Lease);
        }

        _unreportedLeases.UnionWith(_leases.Keys);
        foreach (var (number, lease) in _leases) Spawn(() => AskForLocks(number, lease));
        After(options.RenewalInterval, ExpireLeases);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case OpenTable open:
                var leaseNumber = GrantLease(from, open);
                from.Reply(new Leased(leaseNumber));
                break;
            case Renew renew:
                if (FindValidLease(renew.Lease) is { } validLease) validLease.Ends = Now + options.Lease;
                from.Reply(new Renewed(FindValidLease(renew.Lease) is not null));
                break;
            case Acquire acquire when FindValidLease(acquire.Lease) is not null:
                var lockState = GetOrAddLock(acquire.Lock);

                // A retried request keeps its place in the queue.
                var place = lockState.Queue.FindIndex(waiter => waiter.Request.Lease == acquire.Lease);
                if (place < 0) lockState.Queue.Add((acquire, from));
                else lockState.Queue[place] = (acquire, from);
                ServeWaiters(acquire.Lock, lockState);
                break;
        }
    }

    private Lease? FindValidLease(int number) =>
        _leases.TryGetValue(number, out var lease) && lease.Ends > Now ? lease : null;

    private Lock GetOrAddLock(int number)
    {
        if (!_locks.ContainsKey(number)) _locks[number] = new Lock();
        return _locks[number];
    }

    /// <summary>
    /// A rebooted machine gets a new lease and a new log, because recovery still needs the old log.
    /// </summary>
    private int GrantLease(NodeId owner, OpenTable open)
    {
        var (number, currentLease) = _leases.FirstOrDefault(entry => IsCurrent(entry.Value));
        if (currentLease is null)
        {
            _lastLeaseNumber++;
            number = _lastLeaseNumber;
            _leases[number] = new Lease(owner, open.Incarnation);
            _journal!.Append([new Opened(number, owner, open.Incarnation)]);
        }

        // A resent request extends nothing, or else a deaf workstation's lease would never end.
        if (open.Attempt > _leases[number].Attempt)
        {
            _leases[number].Attempt = open.Attempt;
            _leases[number].Ends = Now + options.Lease;
        }

        return number;

        bool IsCurrent(Lease lease) =>
            lease.Owner == owner && lease.Incarnation == open.Incarnation && lease.Ends > Now;
    }

    /// <summary>
    /// Grants a lock to its waiters, in order. It stops at the first request that conflicts with a
    /// holder, and revokes that holder's lock. The release calls this method again.
    /// </summary>
    private void ServeWaiters(int number, Lock lockState)
    {
        while (lockState.Queue.Count > 0 && _unreportedLeases.Count == 0)
        {
            var (request, from) = lockState.Queue[0];
            var conflicts = lockState.Holders.Where(entry => IsInConflict(request, entry.Key, entry.Value)).ToList();
            foreach (var (lease, holder) in conflicts)
            {
                var isFirstRevoke = lockState.RevokedGrants.Add(holder.Grant);
                if (isFirstRevoke) Spawn(() => RevokeLock(number, lockState, lease, holder));
            }

            if (conflicts.Count > 0) return;
            lockState.Queue.RemoveAt(0);

            // A late duplicate of an old request must not downgrade the lock.
            var mode = lockState.Holders.TryGetValue(request.Lease, out var current) && current.Mode > request.Mode
                ? current.Mode
                : request.Mode;
            _lastGrant++;
            lockState.Holders[request.Lease] = new Holder(mode, _lastGrant);
            AssertInvariant(mode == LockMode.Read || lockState.Holders.Count == 1);
            from.Reply(new Granted(_lastGrant));
        }
    }

    private static bool IsInConflict(Acquire request, int holderLease, Holder holder) =>
        holderLease != request.Lease && (request.Mode == LockMode.Write || holder.Mode == LockMode.Write);

    private async Task RevokeLock(int number, Lock lockState, int lease, Holder holder)
    {
        var attempts = new AttemptGroup();
        while (lockState.Holders.GetValueOrDefault(lease) == holder)
        {
            if (FindValidLease(lease) is not { } validLease)
            {
                await Sleep(options.RetryAfter);
                continue;
            }

            var revoke = new Revoke(number, holder.Grant, lease);
            var reply = await Call(validLease.Owner, revoke, options.RetryAfter, attempts);

            // The holder may have got a newer grant meanwhile.
            if (reply is not null && lockState.Holders.GetValueOrDefault(lease) == holder)
                lockState.Holders.Remove(lease);
        }

        ServeWaiters(number, lockState);
    }

    /// <summary>
    /// After a reboot, the server asks the workstations which locks they hold. It grants no lock
    /// until each has answered or was recovered (§6).
    /// </summary>
    private async Task AskForLocks(int number, Lease lease)
    {
        var attempts = new AttemptGroup();
        while (_leases.ContainsKey(number))
        {
            var request = new ReportLocks(number, _lastGrant);
            var report = await Call(lease.Owner, request, options.RetryAfter, attempts);

            // A report may come so late that the workstation's log has been replayed meanwhile.
            if (report is null || !_leases.ContainsKey(number)) continue;
            foreach (var heldLock in report.Locks)
                GetOrAddLock(heldLock.Lock).Holders[number] = new Holder(heldLock.Mode, heldLock.Grant);
            break;
        }

        _unreportedLeases.Remove(number);
        foreach (var (lockNumber, state) in _locks.ToList()) ServeWaiters(lockNumber, state);
    }

    private void ExpireLeases()
    {
        After(options.RenewalInterval / 4, ExpireLeases);
        var endedLeases = _leases.Where(entry => entry.Value.Ends <= Now && !entry.Value.IsExpired).ToList();
        foreach (var (number, lease) in endedLeases)
        {
            // A reboot must not revive this lease, because its replay may have begun.
            _journal!.Append([new Expired(number)]);
            lease.IsExpired = true;
            Spawn(() => RecoverWorkstation(number, lease.Owner));
        }
    }

    private async Task RecoverWorkstation(int lease, NodeId owner)
    {
        Note(new AssumedDead(owner));
        if (!Obeys(rules.ReplayBeforeRelease, orNote: new LocksFreedEarly(owner))) FreeLocks(lease);

        while (!await TryReplayLog(lease)) await Sleep(options.RetryAfter);
        FreeLocks(lease);
        _leases.Remove(lease);
        _journal!.Append([new Closed(lease)]);
    }

    /// <summary>
    /// Lets one workstation replay the log, for as long as its own lease lasts. A second replay at
    /// the same time could overwrite newer changes.
    /// </summary>
    private async Task<bool> TryReplayLog(int deadLease)
    {
        // The oldest lease is chosen, so a server that reboots chooses the same one again.
        var (helperLease, lease) = _leases.FirstOrDefault(lease => !lease.Value.IsExpired);
        var attempts = new AttemptGroup();
        while (lease is { IsExpired: false })
        {
            var reply = await Call(lease.Owner, new Recover(deadLease, helperLease), options.RetryAfter, attempts);
            if (reply is not null) return true;
        }

        return false;
    }

    private void FreeLocks(int lease)
    {
        foreach (var (number, lockState) in _locks)
        {
            lockState.Queue.RemoveAll(waiter => waiter.Request.Lease == lease);
            if (lockState.Holders.Remove(lease)) ServeWaiters(number, lockState);
        }
    }
}
