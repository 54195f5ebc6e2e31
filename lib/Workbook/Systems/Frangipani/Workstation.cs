using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>
/// A workstation runs the whole file system (§2). It reads and changes files in its cache, under
/// locks, and writes them to the shared disk when another workstation needs them. Overlapping calls
/// run side by side, and may take effect in any order.
/// </summary>
/// <param name="options">The timeouts and intervals.</param>
public sealed partial class Workstation(FrangipaniRules rules, FrangipaniOptions options) : ScriptedProcess<Workstation>
{
    internal const int BlocksPerLease = 10_000;

    private static readonly NodeId Petal = "petal";
    private static readonly NodeId LockServer = "locks";

    private readonly Dictionary<int, LockState> _locks = [];
    private readonly Dictionary<int, Task> _lockRequests = [];
    private readonly Dictionary<int, long> _lastRevokedGrants = [];
    private readonly Dictionary<int, Task> _replaysByLease = [];

    /// <summary>The cached blocks. This workstation holds the lock of each (§5).</summary>
    private readonly SortedDictionary<int, Inode> _cache = [];
    private readonly HashSet<int> _dirtyBlocks = [];
    private readonly List<MetadataRecord> _unloggedRecords = [];
    private Task _lastSave = Task.CompletedTask;

    /// <summary>The number of the lease, or 0 before the lock server has granted it.</summary>
    private int _lease;
    private Instant _leaseEnds;

    /// <summary>Grants up to this number were sent before the lock server rebooted.</summary>
    private long _lastStaleGrant;
    private long _writeCount;
    private int _createdFileCount;

    /// <summary>The lock on a block, the cached copy, and whether that copy is unsaved.</summary>
    internal readonly record struct BlockState(LockMode? Lock, Inode? Copy, bool IsDirty);

    private sealed class LockState
    {
        public LockMode Mode { get; set; }

        public long Grant { get; set; }

        public int UseCount { get; set; }

        public bool IsRevoked { get; set; }
    }

    /// <summary>
    /// Whether its lease has ended while it was cut off: all its programs get errors until it is
    /// started again.
    /// </summary>
    public bool IsLost { get; private set; }

    /// <summary>The files that a move has taken out of one directory, and not put into the other.</summary>
    internal HashSet<string> HalfMovedFiles { get; } = [];

    /// <summary>The names in a directory.</summary>
    /// <remarks>A directory is named by its block: 1 is photos, and 2 is trash.</remarks>
    /// <exception cref="ArgumentException">There is no such directory.</exception>
    /// <exception cref="IOException">The workstation has lost its lease.</exception>
    public async Task<IReadOnlyList<string>> List(int directory)
    {
        RequireDirectory(directory);
        var inode = await LockBlock(directory, LockMode.Read);
        StopUsingLock(directory);
        Note(new DirectoryListed(inode!));
        return [.. inode!.Names!.Keys.Order(StringComparer.Ordinal)];
    }

    /// <summary>Makes an empty file.</summary>
    /// <returns>False if the name already exists.</returns>
    /// <inheritdoc cref="List"/>
    public async Task<bool> Create(int directory, string name)
    {
        RequireDirectory(directory);
        await LockBlock(directory, LockMode.Write);

        // Each lease has its own block numbers, so no other workstation can want this lock.
        _createdFileCount++;
        var file = (BlocksPerLease * _lease) + _createdFileCount;
        await LockBlock(file, LockMode.Write);

        // Another program on this machine may have changed the directory meanwhile.
        var isNew = !_cache[directory].Names!.ContainsKey(name);
        if (isNew)
        {
            ChangeMetadata(WithEntry(_cache[directory], name, file), new Inode(file, Version: 1, Names: null));
            Note(new FileCreated(name));
        }

        StopUsingLock(file);
        StopUsingLock(directory);
        if (!isNew) RecordFailure(FailureKind.Aborted, $"has found that {name} is there already");
        return isNew;
    }

    private async Task<bool> RemoveFile(int directory, string name)
    {
        RequireDirectory(directory);
        var parent = (await LockBlock(directory, LockMode.Write))!;
        var exists = parent.Names!.ContainsKey(name);
        if (exists)
        {
            ChangeMetadata(WithEntry(parent, name, file: null));
            Note(new FileDeleted(name));
        }

        StopUsingLock(directory);
        return exists || RefuseMissingFile(name);
    }

    private async Task<bool> MoveFile(int from, int to, string name)
    {
        RequireDirectory(from);
        RequireDirectory(to);

        // A log record must not hold one directory twice, because a replay would skip the second.
        if (from == to) return (await List(from)).Contains(name);
        if (!rules.KeepLocksUntilDone)
        {
            var source = (await LockBlock(from, LockMode.Write))!;
            var exists = source.Names!.TryGetValue(name, out var movedFile);
            if (exists) ChangeMetadata(WithEntry(source, name, file: null));
            StopUsingLock(from);
            if (!exists) return RefuseMissingFile(name);

            Note(new FileTakenOut(name, from, to));
            HalfMovedFiles.Add(name);
            var target = (await LockBlock(to, LockMode.Write))!;
            ChangeMetadata(WithEntry(target, name, movedFile));
            HalfMovedFiles.Remove(name);
            StopUsingLock(to);
            return true;
        }

        // Locks are taken in one order, or else two moves in opposite directions deadlock.
        var (first, second) = rules.LockInOrder && to < from ? (to, from) : (from, to);
        await LockBlock(first, LockMode.Write);
        Note(new FirstLockTaken(first, second));
        await LockBlock(second, LockMode.Write);

        var isFound = _cache[from].Names!.TryGetValue(name, out var file);
        if (isFound) ChangeMetadata(WithEntry(_cache[from], name, file: null), WithEntry(_cache[to], name, file));
        StopUsingLock(first);
        StopUsingLock(second);
        return isFound || RefuseMissingFile(name);
    }

    /// <summary>Reads a file.</summary>
    /// <returns>The text, or null if there is no such file.</returns>
    /// <exception cref="InvalidDataException">
    /// The directory lists the name, but the file is missing.
    /// </exception>
    /// <inheritdoc cref="List"/>
    public async Task<string?> Read(int directory, string name)
    {
        if (await OpenFile(directory, name, LockMode.Read) is not { } inode) return null;
        StopUsingLock(inode.Number);
        Note(new FileRead(name, inode.Text));
        return inode.Text;
    }

    internal async Task<bool> WriteFile(int directory, string name, string text)
    {
        CheckText(text);
        if (await OpenFile(directory, name, LockMode.Write) is not { } inode) return RefuseMissingFile(name);

        // File contents are not logged. A program that needs them on the disk calls Sync.
        AssertInvariant(PeekBlock(inode.Number).Lock == LockMode.Write);
        _cache[inode.Number] = inode with { Text = text };
        _dirtyBlocks.Add(inode.Number);
        Note(new FileWritten(name, text));
        StopUsingLock(inode.Number);
        return true;
    }

    /// <summary>Writes all of this workstation's changes to the shared disk.</summary>
    /// <inheritdoc cref="List"/>
    public async Task Sync()
    {
        await SaveChanges();
        if (IsLost) throw GiveUp($"{Self} has lost its lease before all was saved.");
    }

    /// <summary>Counts how many of two directories have a name, at one moment.</summary>
    internal async Task<int> CountDirectoriesWith(int first, int second, string name)
    {
        await LockBlock(first, LockMode.Read);
        await LockBlock(second, LockMode.Read);
        var count = new[] { first, second }.Count(directory => _cache[directory].Names!.ContainsKey(name));
        StopUsingLock(first);
        StopUsingLock(second);
        return count;
    }

    /// <summary>The end of the lease, or null before the first lease.</summary>
    internal Instant? GetLeaseEnd() => _lease == 0 ? null : _leaseEnds;

    /// <summary>Returns a block's state, without taking its lock.</summary>
    internal BlockState PeekBlock(int block) =>
        new(_locks.GetValueOrDefault(block)?.Mode, _cache.GetValueOrDefault(block), _dirtyBlocks.Contains(block));

    protected override bool AreAllRulesOn { get; } = rules == FrangipaniRules.All;

    /// <inheritdoc/>
    protected override void Start() => Spawn(async () =>
    {
        for (var attempt = 1; _lease == 0; attempt++)
        {
            var sentAt = Now;
            var request = new OpenTable(Incarnation, attempt);
            var leased = await CallWithRetry(LockServer, request, options.RetryAfter);

            // A lease counts from the request, so a reply that took too long is of little use.
            if (Now - sentAt < options.RenewalInterval)
            {
                _lease = leased.Lease;
                _leaseEnds = sentAt + options.Lease;
            }
        }

        var wasAnswered = true;
        while (HasLease())
        {
            await Sleep(wasAnswered ? options.RenewalInterval : options.RetryAfter);
            var sentAt = Now;
            var reply = await Call(LockServer, new Renew(_lease), options.RenewalInterval / 2);
            wasAnswered = reply is not null;
            if (reply is { IsValid: true }) _leaseEnds = sentAt + options.Lease;
            if (reply is { IsValid: false }) AbandonLease();
        }
    });

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Revoke revoke when revoke.Lease == _lease:
                Spawn(async () =>
                {
                    await ReleaseLock(revoke);

                    // A lost lease does not release the lock, because the log must be replayed
                    // first.
                    if (HasLease()) from.Reply(new Released(revoke.Lock));
                });
                break;
            case ReportLocks report when report.Lease == _lease && HasLease():
                _lastStaleGrant = Math.Max(_lastStaleGrant, report.After);
                var locks = _locks.Select(entry => new HeldLock(entry.Key, entry.Value.Mode, entry.Value.Grant));
                from.Reply(new LocksHeld([.. locks]));
                break;
            case Recover recover when recover.By == _lease:
                Spawn(async () =>
                {
                    // A retried request joins the replay that is already running.
                    if (!_replaysByLease.ContainsKey(recover.Lease))
                        _replaysByLease[recover.Lease] = ReplayLog(recover.Lease);
                    await _replaysByLease[recover.Lease];
                    if (HasLease()) from.Reply(new Recovered());
                });
                break;
        }
    }

    /// <summary>
    /// Whether the lease is not lost. If it has just ended, this drops the locks and the cache.
    /// </summary>
    private bool HasLease()
    {
        if (_lease > 0 && Now >= _leaseEnds) AbandonLease();
        return !IsLost;
    }

    private void AbandonLease()
    {
        if (IsLost) return;
        IsLost = true;
        Note(new LeaseLost());
        _locks.Clear();
        _cache.Clear();
        _dirtyBlocks.Clear();
        _unloggedRecords.Clear();
    }

    /// <summary>Looks a file up and locks it. Returns null if there is no such file.</summary>
    private async Task<Inode?> OpenFile(int directory, string name, LockMode mode)
    {
        RequireDirectory(directory);
        var parent = (await LockBlock(directory, LockMode.Read))!;
        StopUsingLock(directory);
        if (!parent.Names!.TryGetValue(name, out var file)) return null;
        if (await LockBlock(file, mode) is { } inode) return inode;
        StopUsingLock(file);
        Note(new FileMissing(name));
        throw new InvalidDataException($"{name} leads to no file.");
    }

    private static void RequireDirectory(int block)
    {
        if (block is Inode.Photos or Inode.Trash) return;
        throw new ArgumentException(
            $"Block {block} is no directory: use {Inode.Photos} for photos, or {Inode.Trash} for trash.");
    }

    /// <summary>Returns the directory's next version. A null file removes the name.</summary>
    private static Inode WithEntry(Inode directory, string name, int? file)
    {
        var names = new SortedDictionary<string, int>(directory.Names!.ToDictionary(), StringComparer.Ordinal);
        if (file is { } number) names[name] = number;
        else names.Remove(name);
        return directory with { Version = directory.Version + 1, Names = names };
    }

    private void ChangeMetadata(params IReadOnlyList<Inode> inodes)
    {
        _unloggedRecords.Add(new MetadataRecord(inodes));
        foreach (var inode in inodes)
        {
            AssertInvariant(PeekBlock(inode.Number).Lock == LockMode.Write);
            _cache[inode.Number] = inode;
            _dirtyBlocks.Add(inode.Number);
        }
    }

    /// <summary>
    /// Waits for a block's lock, and loads the block into the cache (§5). Other programs on this
    /// machine may change the cached block whenever this program waits.
    /// </summary>
    private async Task<Inode?> LockBlock(int block, LockMode mode)
    {
        while (true)
        {
            ThrowIfLost();
            var heldLock = _locks.GetValueOrDefault(block);

            // No new operation starts on a revoked lock, or else the lock would never become free.
            if (heldLock is { IsRevoked: true } || _lease == 0)
            {
                await Sleep(options.PollInterval);
            }
            else if (heldLock is null || heldLock.Mode < mode)
            {
                // Programs that need the same lock share one request.
                if (!_lockRequests.ContainsKey(block)) _lockRequests[block] = RequestLock(block, mode);
                await _lockRequests[block];
            }
            else
            {
                heldLock.UseCount++;
                RecordAnswer();
                if (_cache.TryGetValue(block, out var cachedBlock)) return cachedBlock;

                var reply = await CallWithRetry(Petal, new ReadBlock(block), options.RetryAfter);
                ThrowIfLost();
                if (reply.Inode is not null) _cache.TryAdd(block, reply.Inode);
                return _cache.GetValueOrDefault(block);
            }
        }
    }

    /// <returns>False, which is the operation's result.</returns>
    private bool RefuseMissingFile(string name)
    {
        RecordFailure(FailureKind.Refused, $"finds no file “{name}”: name one that List shows");
        return false;
    }

    private void ThrowIfLost()
    {
        if (!HasLease()) throw GiveUp($"{Self} has lost its lease, and what it had not saved: restart it.");
    }

    private IOException GiveUp(string message)
    {
        RecordFailure(FailureKind.GaveUp, "has given up, because its lease has ended");
        return new IOException(message);
    }

    private async Task RequestLock(int block, LockMode mode)
    {
        var attempts = new AttemptGroup();
        Granted? granted = null;
        while (granted is null && HasLease())
            granted = await Call(LockServer, new Acquire(block, mode, _lease), options.RetryAfter, attempts);
        _lockRequests.Remove(block);
        if (granted is null || !HasLease()) return;

        // The revoke may have overtaken this grant.
        var lastInvalidGrant = Math.Max(_lastStaleGrant, _lastRevokedGrants.GetValueOrDefault(block));
        if (granted.Grant <= lastInvalidGrant) return;

        if (!_locks.ContainsKey(block)) _locks[block] = new LockState();
        _locks[block].Mode = mode;
        _locks[block].Grant = granted.Grant;
    }

    /// <summary>
    /// Ends an operation's use of a lock. The workstation keeps the lock until it is revoked.
    /// </summary>
    private void StopUsingLock(int block)
    {
        if (!_locks.TryGetValue(block, out var heldLock)) return;
        AssertInvariant(heldLock.UseCount > 0);
        heldLock.UseCount--;
    }

    private async Task ReleaseLock(Revoke revoke)
    {
        _lastRevokedGrants[revoke.Lock] = Math.Max(_lastRevokedGrants.GetValueOrDefault(revoke.Lock), revoke.Grant);

        // The revoke of an upgraded lock may overtake its grant. Then the older lock is released,
        // too.
        if (!_locks.TryGetValue(revoke.Lock, out var heldLock) || heldLock.Grant > revoke.Grant) return;
        heldLock.IsRevoked = true;
        while (heldLock.UseCount > 0) await Sleep(options.PollInterval);
        if (rules.FlushBeforeRelease) await SaveChanges(revoke.Lock);
        if (_locks.GetValueOrDefault(revoke.Lock) != heldLock) return;

        // A lock is released only when no operation uses it, and its block is on the disk (§5).
        AssertInvariant(heldLock.UseCount == 0 && !_dirtyBlocks.Contains(revoke.Lock));

        // A block without names is a file.
        var block = _cache.GetValueOrDefault(revoke.Lock);
        if (block is { Names: null } && _dirtyBlocks.Contains(block.Number)) Note(new ReleasedUnsaved(block.Text));

        if (rules.DropCacheOnRelease) _cache.Remove(revoke.Lock);
        else if (block is { Names: null }) Note(new CachedWithoutLock(block.Text));
        _locks.Remove(revoke.Lock);
    }

    /// <summary>
    /// Writes the log first, and then the blocks. Only after that may the lock be released (§4).
    /// </summary>
    /// <param name="onlyBlock">The block to save. The default is all dirty blocks.</param>
    private async Task SaveChanges(int? onlyBlock = null)
    {
        // Only one save runs at a time, so that the log stays in order.
        var previousSave = _lastSave;
        var completion = new TaskCompletionSource();
        _lastSave = completion.Task;
        await previousSave;

        // A snapshot is saved, because changes made during the save are not in the log yet.
        var blocks = _dirtyBlocks.Where(block => onlyBlock is null || block == onlyBlock)
            .Select(_cache.GetValueOrDefault)
            .OfType<Inode>()
            .ToList();
        List<MetadataRecord> records = [.. _unloggedRecords];
        _unloggedRecords.Clear();
        if (rules.LogBeforeMetadata) await SaveLog(records);
        foreach (var inode in blocks)
        {
            await WriteToPetal(new WriteBlock(_lease, TakeWriteNumber(), inode));
            if (_cache.GetValueOrDefault(inode.Number) == inode) _dirtyBlocks.Remove(inode.Number);
        }

        if (!rules.LogBeforeMetadata) await SaveLog(records);
        completion.SetResult();
    }

    private async Task SaveLog(IReadOnlyList<MetadataRecord> records)
    {
        if (records.Count > 0) await WriteToPetal(new WriteLog(_lease, TakeWriteNumber(), records));
    }

    private long TakeWriteNumber() => ++_writeCount;

    /// <summary>
    /// Retries a write until the disk acknowledges it. It is sent only while the lease will outlast
    /// any message in flight (§6).
    /// </summary>
    private async Task WriteToPetal(DiskWrite write)
    {
        var attempts = new AttemptGroup();
        while (HasLease())
        {
            var timeLeft = _leaseEnds - Now;
            var isTooLate = timeLeft < options.LeaseMargin;
            if (isTooLate && Obeys(rules.StopWritingEarly, orNote: new LateWriteSent(timeLeft)))
            {
                // A renewal may still extend the lease.
                await Sleep(options.PollInterval * 100);
                continue;
            }

            var reply = await Call(Petal, write, options.RetryAfter, attempts);
            if (reply is not null) return;
        }
    }

    /// <summary>
    /// Replays a dead workstation's log, but only the changes that the disk lacks (§4).
    /// </summary>
    private async Task ReplayLog(int lease)
    {
        var log = await CallWithRetry(Petal, new ReadLog(lease), options.RetryAfter);
        foreach (var change in log.Records.SelectMany(record => record.Changes))
        {
            var reply = await CallWithRetry(Petal, new ReadBlock(change.Number), options.RetryAfter);
            var onDisk = reply.Inode;
            if (rules.ReplayOnlyNewer && onDisk is not null && onDisk.Version >= change.Version) continue;
            await WriteToPetal(new WriteBlock(_lease, TakeWriteNumber(), change with { Text = onDisk?.Text ?? "" }));
        }
    }
}
