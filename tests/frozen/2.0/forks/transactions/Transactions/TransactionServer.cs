using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Mutated.Transactions;

/// <summary>An entry in a server's log.</summary>
internal abstract record ServerEntry;

/// <summary>The server has restarted, or its group has a new leader.</summary>
internal sealed record ServerBegins : ServerEntry;

/// <summary>
/// The server has prepared a transaction, and will obey the coordinator's decision.
/// </summary>
internal sealed record Promised(
    string Transaction, IReadOnlyDictionary<string, Cell> Writes, IReadOnlyList<string> Locks) : ServerEntry;

/// <summary>The outcome of a prepared transaction.</summary>
internal sealed record Settled(string Transaction, bool IsCommitted) : ServerEntry;

/// <summary>
/// A server that stores some of the records (L11). A transaction locks each record that it uses,
/// and changes private copies. The records change only when the coordinator says “commit”, and the
/// locks stay until then. <c>LifeStartIndex</c> changes with every boot or election.
/// </summary>
/// <param name="groups">The machines of the coordinator.</param>
/// <param name="records">The records with their initial values.</param>
/// <param name="options">The timeouts.</param>
internal sealed class TransactionServer(
    Groups groups, IReadOnlyDictionary<string, Cell> records, TransactionRules rules, TransactionOptions options)
    : GroupMember<ServerEntry>(groups)
{
    private readonly SortedDictionary<string, Cell> _records = new(records.ToDictionary(), StringComparer.Ordinal);
    private readonly SortedDictionary<string, Promised> _promises = new(StringComparer.Ordinal);
    private readonly Dictionary<string, OpenTransaction> _openTransactions = [];
    private readonly SortedDictionary<string, Lock> _locks = new(StringComparer.Ordinal);
    private readonly bool _isRuleOff = rules != TransactionRules.All;
    private int _sessionCount;

    /// <summary>An open transaction's work at this server, which is only in memory.</summary>
    private sealed class OpenTransaction(string session)
    {
        public string Session => session;

        public int OperationCount { get; set; }

        public Executed? LastReply { get; set; }

        public SortedDictionary<string, Cell> Writes { get; } = new(StringComparer.Ordinal);

        public Instant LastHeard { get; set; }

        /// <summary>
        /// Completes when the yes vote is in the log; null until the logging begins.
        /// </summary>
        public Task? PromiseLogged { get; set; }
    }

    /// <summary>Two-phase locking (§9.5.3) has one lock per record, with a queue.</summary>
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

    /// <summary>The committed records.</summary>
    public IReadOnlyDictionary<string, Cell> Records => _records;

    /// <summary>The locked records and their holders.</summary>
    public IEnumerable<(string Key, string Holder)> HeldLocks =>
        _locks.Where(entry => entry.Value.Holder is not null).Select(entry => (entry.Key, entry.Value.Holder!));

    /// <summary>The prepared transactions that wait for a decision.</summary>
    public IEnumerable<string> PreparedTransactions => _promises.Keys;

    /// <summary>The log entries of the prepared transactions, with their writes.</summary>
    public IEnumerable<Promised> Promises => _promises.Values;

    /// <summary>The transactions that wait for a lock here.</summary>
    public IEnumerable<string> LockWaiters =>
        _locks.Values.SelectMany(held => held.Queue).Select(waiter => waiter.Transaction);

    /// <summary>The changed copies of records, which are not committed yet.</summary>
    public IEnumerable<Cell> UncommittedWrites => _openTransactions.Values.SelectMany(work => work.Writes.Values)
        .Union(_promises.Values.SelectMany(promise => promise.Writes.Values));

    /// <inheritdoc/>
    protected override ServerEntry LifeStartEntry { get; } = new ServerBegins();

    /// <summary>
    /// Locks the prepared transactions' records again, before serving any request (§9.6.3).
    /// </summary>
    protected override void BeginLife()
    {
        _openTransactions.Clear();
        _locks.Clear();
        foreach (var promise in _promises.Values)
        {
            if (rules.RestoreLocks)
            {
                foreach (var key in promise.Locks) LockOf(key).Holder = promise.Transaction;
            }
            else
            {
                Note($"restarts without {promise.Transaction}'s locks");
            }

            Spawn(() => WaitForDecision(promise.Transaction));
        }
    }

    /// <inheritdoc/>
    protected override void Apply(ServerEntry entry)
    {
        if (entry is Promised promise) _promises[promise.Transaction] = promise;
        if (entry is Settled outcome) ApplyOutcome(outcome);
    }

    private void ApplyOutcome(Settled outcome)
    {
        if (!_promises.Remove(outcome.Transaction, out var promise) || !outcome.IsCommitted) return;
        foreach (var (key, cell) in promise.Writes) _records[key] = cell;
    }

    /// <inheritdoc/>
    protected override void Serve(Message message, Sender from)
    {
        switch (message)
        {
            case Execute execute:
                Spawn(() => OnExecute(execute, from));
                break;
            case Prepare prepare:
                Spawn(async () =>
                {
                    var isYes = await TryPrepare(prepare);
                    from.Reply(new Vote(isYes));
                });
                break;
            case Decide decide:
                Spawn(async () =>
                {
                    await ObeyDecision(decide);
                    from.Reply(new Acknowledged());
                });
                break;
        }
    }

    private async Task OnExecute(Execute execute, Sender from)
    {
        var name = execute.Transaction;
        if (!_openTransactions.TryGetValue(name, out var work))
        {
            if (_promises.ContainsKey(name)) return;

            // A transaction whose first operations are forgotten cannot commit, so it must not lock
            // more records.
            if (execute.Number > 1 && rules.NoticeRestarts)
            {
                from.Reply(new Refused($"{Self} has forgotten what {name} did before"));
                return;
            }

            if (execute.Number > 1) Note(new ForgottenWorkContinued(name));
            _sessionCount++;
            work = new OpenTransaction($"{LifeStartIndex}/{_sessionCount}");
            _openTransactions[name] = work;
            Spawn(() => GiveUpWhenIdle(name, work));
        }

        work.LastHeard = Now;
        if (rules.FilterDuplicates && execute.Number <= work.OperationCount)
        {
            if (work.LastReply is { } lastReply && lastReply.Request.Number == execute.Number) from.Reply(lastReply);
            return;
        }

        if (execute.Number <= work.OperationCount && execute.Step.Verb == Verb.Add)
            Note($"repeats {name}: {execute.Step}");
        work.OperationCount = Math.Max(work.OperationCount, execute.Number);
        work.LastReply = null;
        await LockAndExecute(execute, work, from);
    }

    private async Task LockAndExecute(Execute execute, OpenTransaction work, Sender from)
    {
        var name = execute.Transaction;
        var step = execute.Step;
        var needsLock = step.Verb != Verb.Get || rules.LockReads;
        if (!needsLock) Note($"lets {name} read {step.Key} without a lock");
        if (needsLock && !await TryAcquireLock(step.Key, name))
        {
            if (_openTransactions.GetValueOrDefault(name) == work) CloseTransaction(name);
            from.Reply(new Refused($"{step.Key} was locked for too long"));
            return;
        }

        // The transaction is still open, because closing it would have refused its lock request.
        Assert(_openTransactions.GetValueOrDefault(name) == work);
        Assert(_isRuleOff || LockOf(step.Key).Holder == name);
        var before = work.Writes.GetValueOrDefault(step.Key) ?? _records[step.Key];
        var after = step.Apply(before, name);
        if (step.Verb != Verb.Get) work.Writes[step.Key] = after;
        work.LastReply = new Executed(after, before, work.Session, execute);
        from.Reply(work.LastReply);

        if (rules.HoldLocksToEnd) return;
        Note($"unlocks {step.Key} before {name} ends");
        Unlock(step.Key, name);
    }

    /// <summary>
    /// Aborts a transaction whose client seems to be gone. A server may do that alone until it has
    /// voted yes.
    /// </summary>
    private async Task GiveUpWhenIdle(string name, OpenTransaction work)
    {
        while (_openTransactions.GetValueOrDefault(name) == work)
        {
            await Sleep(options.IdleTimeout);
            var isIdle = work.PromiseLogged is null && Now - work.LastHeard >= options.IdleTimeout;
            if (!isIdle || _openTransactions.GetValueOrDefault(name) != work) continue;

            Note(new IdleWorkDropped(name));
            CloseTransaction(name);
        }
    }

    /// <summary>
    /// Votes on a transaction. Before a yes, the server logs the writes and locks, so that it can
    /// keep its promise after a crash.
    /// </summary>
    private async Task<bool> TryPrepare(Prepare prepare)
    {
        var name = prepare.Transaction;
        if (_promises.ContainsKey(name)) return true;
        if (!_openTransactions.TryGetValue(name, out var work)) return false;

        var hasAllWork = work.Session == prepare.Share.Session && work.OperationCount == prepare.Share.Operations;
        if (rules.NoticeRestarts && !hasAllWork) return false;

        // Log only once: a second promise could follow an abort in the log, and would hold no
        // locks.
        work.PromiseLogged ??= LogPromise(name, work);
        await work.PromiseLogged;
        return true;
    }

    private async Task LogPromise(string name, OpenTransaction work)
    {
        var promise = new Promised(name, work.Writes, [.. LocksOf(name)]);

        // Strong strict two-phase locking: no lock is released before the transaction ends (L11).
        Assert(_isRuleOff || promise.Writes.Keys.All(promise.Locks.Contains));
        if (rules.ForcePrepared) await ForceToLog(promise, LifeStartIndex);
        else Apply(promise);
        if (!rules.ForcePrepared) Note($"prepares {name} in memory only");
        Spawn(() => WaitForDecision(name));
    }

    /// <summary>
    /// A prepared server may neither commit nor abort alone. It keeps the locks, and asks for the
    /// decision.
    /// </summary>
    private async Task WaitForDecision(string name)
    {
        var life = LifeStartIndex;
        await Sleep(options.InquireEvery);
        if (!IsUndecided()) return;
        var inquire = new Inquire(name);
        var decision = await Ask<Decide>(
            TransactionCoordinator.Group, inquire, options.InquireEvery, () => rules.BlockAfterYes && IsUndecided());
        if (IsUndecided() && decision is null) Note($"stops waiting and aborts {name}");
        if (IsUndecided()) await ObeyDecision(decision ?? new Decide(name, IsCommitted: false));

        bool IsUndecided() => life == LifeStartIndex && _promises.ContainsKey(name);
    }

    /// <summary>
    /// Logs the outcome, and releases the locks. A commit is logged even if no promise is known,
    /// because this may be a deposed leader that has missed the promise. Its log write never
    /// completes, which keeps it from acknowledging a commit that it has not applied.
    /// </summary>
    private async Task ObeyDecision(Decide decide)
    {
        var (name, isCommitted) = decide;
        var isPrepared = _promises.TryGetValue(name, out var promise);
        Assert(_isRuleOff || !isPrepared || promise!.Locks.SequenceEqual(LocksOf(name)));

        var isPreparing = _openTransactions.GetValueOrDefault(name)?.PromiseLogged is not null;
        if (isPrepared || isPreparing || isCommitted)
        {
            if (rules.ForceOutcomeBeforeAck) await ForceToLog(new Settled(name, isCommitted), LifeStartIndex);
            else Apply(new Settled(name, isCommitted));
            if (!rules.ForceOutcomeBeforeAck && isPrepared && isCommitted) Note($"commits {name} in memory only");
        }

        CloseTransaction(name);
    }

    /// <summary>
    /// Takes a record's lock, or waits for it in a queue. Returns false after a timeout, because
    /// the wait may be a deadlock.
    /// </summary>
    private async Task<bool> TryAcquireLock(string key, string transaction)
    {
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

    private Lock LockOf(string key)
    {
        if (!_locks.ContainsKey(key)) _locks[key] = new Lock();
        return _locks[key];
    }

    private IEnumerable<string> LocksOf(string transaction) =>
        HeldLocks.Where(held => held.Holder == transaction).Select(held => held.Key);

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

    private void CloseTransaction(string transaction)
    {
        _openTransactions.Remove(transaction);
        foreach (var recordLock in _locks.Values)
        {
            foreach (var waiter in recordLock.Queue.Where(waiter => waiter.Transaction == transaction).ToList())
                recordLock.Refuse(waiter);
        }

        foreach (var key in _locks.Keys.ToList()) Unlock(key, transaction);
    }

    /// <summary><c>A, x=11, x locked by 1.2</c></summary>
    public override string ToString()
    {
        var values = _records.Select(record => $"{record.Key}={record.Value.Number}");
        var locks = HeldLocks.Select(held => $", {held.Key} locked by {held.Holder}");
        return $"{Self}, {string.Join(' ', values)}{string.Concat(locks)}";
    }
}
