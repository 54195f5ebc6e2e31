using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>
/// A workstation runs the whole file system (§2). It reads and changes files in its cache,
/// under locks, and writes them to the shared disk when another workstation needs them.
/// </summary>
/// <param name="options">The timeouts and intervals.</param>
public sealed class Workstation(FrangipaniRules rules, FrangipaniOptions options) : ScriptedProcess<Workstation>
{
    private static readonly NodeId Petal = "petal", LockServer = "locks";

    private readonly Dictionary<int, Held> _locks = [];
    private readonly Dictionary<int, Task> _asking = [];
    private readonly Dictionary<int, long> _revoked = [];
    private readonly Dictionary<int, Task> _replays = [];
    private readonly SortedDictionary<int, Inode> _cache = [];
    private readonly HashSet<int> _dirty = [];
    private readonly List<MetadataRecord> _unlogged = [];
    private readonly bool _isRuleOff = rules != FrangipaniRules.All;
    private Task _writing = Task.CompletedTask;
    private int _lease;
    private Instant _leaseEnds;
    private long _oldGrants;
    private long _writes;
    private int _created;

    private sealed class Held
    {
        public LockMode Mode { get; set; }

        public long Grant { get; set; }

        public int Busy { get; set; }

        public bool IsWanted { get; set; }
    }

    /// <summary>
    /// Whether its lease has ended while it was cut off: all its programs get errors until it is
    /// started again.
    /// </summary>
    public bool IsLost { get; private set; }

    /// <summary>The names in a directory.</summary>
    /// <exception cref="IOException">The workstation has lost its lease.</exception>
    public async Task<IReadOnlyList<string>> List(int directory)
    {
        var found = await Take(directory, LockMode.Read);
        Leave(directory);
        Note(new DirectoryListed(found!));
        return [.. found!.Names!.Keys.Order(StringComparer.Ordinal)];
    }

    /// <summary>Makes an empty file.</summary>
    /// <returns>False if the name already exists.</returns>
    /// <inheritdoc cref="List"/>
    public async Task<bool> Create(int directory, string name)
    {
        await Take(directory, LockMode.Write);

        // Each lease has its own block numbers, so no other workstation can want this lock.
        var file = (10_000 * _lease) + ++_created;
        await Take(file, LockMode.Write);

        // Another program on this machine may have changed the directory meanwhile.
        var isNew = !_cache[directory].Names!.ContainsKey(name);
        if (isNew) Change(With(_cache[directory], name, file), new Inode(file, 1, null));
        if (isNew) Note(new FileCreated(name));
        Leave(file);
        Leave(directory);
        return isNew;
    }

    /// <summary>Deletes a file.</summary>
    /// <returns>False if there is no such file.</returns>
    /// <inheritdoc cref="List"/>
    public async Task<bool> Remove(int directory, string name)
    {
        var parent = (await Take(directory, LockMode.Write))!;
        var isThere = parent.Names!.ContainsKey(name);
        if (isThere) Change(With(parent, name, null));
        if (isThere) Note(new FileDeleted(name));
        Leave(directory);
        return isThere;
    }

    /// <summary>Moves a file to another directory.</summary>
    /// <returns>False if there is no such file.</returns>
    /// <inheritdoc cref="List"/>
    public async Task<bool> Move(int from, int to, string name)
    {
        // A log record must not hold one directory twice, because a replay would skip the second.
        if (from == to) return (await List(from)).Contains(name);
        if (!rules.KeepLocksUntilDone)
        {
            var old = (await Take(from, LockMode.Write))!;
            var isThere = old.Names!.TryGetValue(name, out var moved);
            if (isThere) Change(With(old, name, null));
            Leave(from);
            if (!isThere) return false;
            Note(new FileTakenOut(name, from, to));
            Change(With((await Take(to, LockMode.Write))!, name, moved));
            Leave(to);
            return true;
        }

        // Locks are taken in one order, or else two moves in opposite directions deadlock.
        var (first, second) = rules.LockInOrder && to < from ? (to, from) : (from, to);
        await Take(first, LockMode.Write);
        Note(new FirstLockTaken(first, second));
        await Take(second, LockMode.Write);
        var isFound = _cache[from].Names!.TryGetValue(name, out var file);
        if (isFound) Change(With(_cache[from], name, null), With(_cache[to], name, file));
        Leave(first);
        Leave(second);
        return isFound;
    }

    /// <summary>Reads a file.</summary>
    /// <returns>The text, or null if there is no such file.</returns>
    /// <exception cref="InvalidDataException">
    /// The directory lists the name, but the file is missing.
    /// </exception>
    /// <inheritdoc cref="List"/>
    public async Task<string?> Read(int directory, string name)
    {
        if (await Open(directory, name, LockMode.Read) is not { } found) return null;
        Leave(found.Number);
        Note(new FileRead(name, found.Text));
        return found.Text;
    }

    /// <summary>Writes an existing file.</summary>
    /// <returns>False if there is no such file.</returns>
    /// <inheritdoc cref="List"/>
    public async Task<bool> Write(int directory, string name, string text)
    {
        if (await Open(directory, name, LockMode.Write) is not { } found) return false;

        // File contents are not logged. A program that needs them on the disk calls Sync.
        Assert(_isRuleOff || Peek(found.Number).Lock == LockMode.Write);
        _cache[found.Number] = found with { Text = text };
        _dirty.Add(found.Number);
        Note(new FileWritten(name, text));
        Leave(found.Number);
        return true;
    }

    /// <summary>Writes all of this workstation's changes to the shared disk.</summary>
    /// <inheritdoc cref="List"/>
    public async Task Sync()
    {
        await Save();
        if (IsLost) throw new IOException($"{Self} has lost its lease before all was saved.");
    }

    /// <summary>Counts how many of two directories have a name, at one moment.</summary>
    internal async Task<int> CountIn(int first, int second, string name)
    {
        await Take(first, LockMode.Read);
        await Take(second, LockMode.Read);
        var count = new[] { first, second }.Count(directory => _cache[directory].Names!.ContainsKey(name));
        Leave(first);
        Leave(second);
        return count;
    }

    /// <summary>The end of the lease, or null before the first lease.</summary>
    internal Instant? LeaseEnds() => _lease == 0 ? null : _leaseEnds;

    /// <summary>Its lock on a block, its cached copy, and whether that copy is unsaved.</summary>
    internal (LockMode? Lock, Inode? Copy, bool IsDirty) Peek(int block) =>
        (_locks.GetValueOrDefault(block)?.Mode, _cache.GetValueOrDefault(block), _dirty.Contains(block));

    /// <inheritdoc/>
    protected override void Start() => Spawn(async () =>
    {
        while (_lease == 0)
        {
            var sent = Now;
            var leased = await CallWithRetry<Leased>(LockServer, new OpenTable(Incarnation), options.Retry);

            // A lease counts from the request, so a reply that took too long is of little use.
            if (Now - sent < options.Renew) (_lease, _leaseEnds) = (leased.Lease, sent + options.Lease);
        }

        var isHeard = true;
        while (HasLease())
        {
            await Sleep(isHeard ? options.Renew : options.Retry);
            var sent = Now;
            var reply = await Call<Renewed>(LockServer, new Renew(_lease), options.Renew / 2);
            isHeard = reply is not null;
            if (reply is { IsValid: true }) _leaseEnds = sent + options.Lease;
            if (reply is { IsValid: false }) GiveUp();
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
                    await GiveBack(revoke);

                    // A lost lease does not release the lock, because the log must be replayed
                    // first.
                    if (HasLease()) from.Reply(new Released());
                });
                break;
            case ReportLocks report when report.Lease == _lease && HasLease():
                _oldGrants = Math.Max(_oldGrants, report.After);
                from.Reply(new LocksHeld(
                    [.. _locks.Select(held => new HeldLock(held.Key, held.Value.Mode, held.Value.Grant))]));
                break;
            case Recover recover when recover.By == _lease:
                Spawn(async () =>
                {
                    // A retried request joins the replay that is already running.
                    if (!_replays.TryGetValue(recover.Lease, out var replay))
                        _replays[recover.Lease] = replay = Replay(recover.Lease);
                    await replay;
                    if (HasLease()) from.Reply(new Recovered());
                });
                break;
        }
    }

    private bool HasLease()
    {
        if (_lease > 0 && Now >= _leaseEnds) GiveUp();
        return !IsLost;
    }

    private void GiveUp()
    {
        if (IsLost) return;
        IsLost = true;
        Note(new LeaseLost());
        _locks.Clear();
        _cache.Clear();
        _dirty.Clear();
        _unlogged.Clear();
    }

    /// <summary>Looks a file up and locks it. Returns null if there is no such file.</summary>
    private async Task<Inode?> Open(int directory, string name, LockMode mode)
    {
        var parent = (await Take(directory, LockMode.Read))!;
        Leave(directory);
        if (!parent.Names!.TryGetValue(name, out var file)) return null;
        if (await Take(file, mode) is { } found) return found;
        Leave(file);
        Note(new FileMissing(name));
        throw new InvalidDataException($"{name} leads to no file.");
    }

    private static Inode With(Inode directory, string name, int? file)
    {
        var names = new SortedDictionary<string, int>(directory.Names!.ToDictionary(), StringComparer.Ordinal);
        if (file is { } number) names[name] = number;
        else names.Remove(name);
        return directory with { Version = directory.Version + 1, Names = names };
    }

    private void Change(params IReadOnlyList<Inode> changed)
    {
        _unlogged.Add(new MetadataRecord(changed));
        foreach (var inode in changed)
        {
            Assert(_isRuleOff || Peek(inode.Number).Lock == LockMode.Write);
            _cache[inode.Number] = inode;
            _dirty.Add(inode.Number);
        }
    }

    /// <summary>
    /// Waits for a block's lock, and loads the block into the cache (§5). Other programs on this
    /// machine may change the cached block whenever this program waits.
    /// </summary>
    private async Task<Inode?> Take(int block, LockMode mode)
    {
        while (true)
        {
            ThrowIfLost();
            var held = _locks.GetValueOrDefault(block);

            // No new operation starts on a revoked lock, or else the lock would never become free.
            if (held is { IsWanted: true } || _lease == 0)
            {
                await Sleep(options.PollInterval);
            }
            else if (held is null || held.Mode < mode)
            {
                await (_asking.TryGetValue(block, out var asked) ? asked : _asking[block] = AskFor(block, mode));
            }
            else
            {
                held.Busy++;
                if (_cache.TryGetValue(block, out var known)) return known;
                var read = (await CallWithRetry<BlockRead>(Petal, new ReadBlock(block), options.Retry)).Inode;
                ThrowIfLost();
                if (read is not null) _cache.TryAdd(block, read);
                return _cache.GetValueOrDefault(block);
            }
        }
    }

    private void ThrowIfLost()
    {
        if (!HasLease()) throw new IOException($"{Self} has lost its lease, and what it had not saved: restart it.");
    }

    private async Task AskFor(int block, LockMode mode)
    {
        var attempts = new RetriedCall();
        Granted? granted = null;
        while (granted is null && HasLease())
            granted = await Call<Granted>(LockServer, new Acquire(block, mode, _lease), options.Retry, attempts);
        _asking.Remove(block);

        // The revoke may have overtaken this grant.
        if (granted is null || !HasLease() || granted.Grant <= Math.Max(_oldGrants, _revoked.GetValueOrDefault(block)))
            return;
        if (!_locks.TryGetValue(block, out var held)) _locks[block] = held = new Held();
        (held.Mode, held.Grant) = (mode, granted.Grant);
    }

    /// <summary>
    /// Ends an operation's use of a lock. The workstation keeps the lock until it is revoked.
    /// </summary>
    private void Leave(int block)
    {
        if (!_locks.TryGetValue(block, out var held)) return;
        Assert(_isRuleOff || held.Busy > 0);
        held.Busy--;
    }

    private async Task GiveBack(Revoke revoke)
    {
        _revoked[revoke.Lock] = Math.Max(_revoked.GetValueOrDefault(revoke.Lock), revoke.Grant);

        // The revoke of an upgraded lock may overtake its grant. Then the older lock is released,
        // too.
        if (!_locks.TryGetValue(revoke.Lock, out var held) || held.Grant > revoke.Grant) return;
        held.IsWanted = true;
        while (held.Busy > 0) await Sleep(options.PollInterval);
        if (rules.FlushBeforeRelease) await Save(revoke.Lock);
        if (_locks.GetValueOrDefault(revoke.Lock) != held) return;

        // A lock is released only when no operation uses it, and its block is on the disk (§5).
        Assert(_isRuleOff || (held.Busy == 0 && !_dirty.Contains(revoke.Lock)));
        if (_cache.GetValueOrDefault(revoke.Lock) is { Names: null } file)
        {
            if (_dirty.Contains(file.Number)) Note(new ReleasedUnsaved(file.Text));
            if (!rules.DropCacheOnRelease) Note(new CachedWithoutLock(file.Text));
        }

        if (rules.DropCacheOnRelease) _cache.Remove(revoke.Lock);
        _locks.Remove(revoke.Lock);
    }

    /// <summary>
    /// Writes the log first, and then the blocks. Only after that may the lock be released (§4).
    /// </summary>
    /// <param name="only">The block to save. The default is all dirty blocks.</param>
    private async Task Save(int? only = null)
    {
        // Only one save runs at a time, so that the log stays in order.
        var before = _writing;
        var mine = new TaskCompletionSource();
        _writing = mine.Task;
        await before;

        // A snapshot is saved, because changes made during the save are not in the log yet.
        var blocks = _dirty.Where(block => only is null || block == only)
            .Select(_cache.GetValueOrDefault)
            .OfType<Inode>()
            .ToList();
        List<MetadataRecord> records = [.. _unlogged];
        _unlogged.Clear();
        if (rules.LogBeforeMetadata) await SaveLog(records);
        foreach (var inode in blocks)
        {
            await Write(new WriteBlock(_lease, ++_writes, inode));
            if (_cache.GetValueOrDefault(inode.Number) == inode) _dirty.Remove(inode.Number);
        }

        if (!rules.LogBeforeMetadata) await SaveLog(records);
        mine.SetResult();
    }

    private async Task SaveLog(IReadOnlyList<MetadataRecord> records)
    {
        if (records.Count > 0) await Write(new WriteLog(_lease, ++_writes, records));
    }

    /// <summary>
    /// Retries a write until the disk acknowledges it. It is sent only while the lease will outlast
    /// any message in flight (§6).
    /// </summary>
    private async Task Write(DiskWrite write)
    {
        var attempts = new RetriedCall();
        while (HasLease())
        {
            var left = _leaseEnds - Now;
            if (!rules.StopWritingEarly && left < options.Margin) Note(new LateWriteSent(left));
            if (rules.StopWritingEarly && left < options.Margin) await Sleep(options.PollInterval * 100);
            else if (await Call<Stored>(Petal, write, options.Retry, attempts) is not null) return;
        }
    }

    /// <summary>
    /// Replays a dead workstation's log, but only the changes that the disk lacks (§4).
    /// </summary>
    private async Task Replay(int lease)
    {
        var log = await CallWithRetry<LogRead>(Petal, new ReadLog(lease), options.Retry);
        foreach (var change in log.Records.SelectMany(record => record.Changes))
        {
            var there = (await CallWithRetry<BlockRead>(Petal, new ReadBlock(change.Number), options.Retry)).Inode;
            if (rules.ReplayOnlyNewer && there is not null && there.Version >= change.Version) continue;
            await Write(new WriteBlock(_lease, ++_writes, change with { Text = there?.Text ?? "" }));
        }
    }
}
