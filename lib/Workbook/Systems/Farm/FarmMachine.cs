using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// A machine's memory. Batteries keep it when the power fails; it is lost only with the machine
/// (§2.1).
/// </summary>
internal sealed class FarmMemory
{
    public SortedDictionary<string, FarmObject> Objects { get; } = new(StringComparer.Ordinal);

    public List<(TransactionRecord Record, NodeId From)> Log { get; } = [];

    public SortedDictionary<string, KnownTransaction> Transactions { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// The records that have arrived. A card resends unacknowledged records, so duplicates must be
    /// dropped.
    /// </summary>
    public HashSet<(string Transaction, Type Record)> ReceivedRecords { get; } = [];

    /// <summary>Records of older configurations than this one are refused (§5.3).</summary>
    public long DrainedConfiguration { get; set; }
}

/// <summary>
/// A machine (§3) keeps replicas of regions, and runs the application. Its network card reads and
/// writes memory without the processor. The processor polls the logs when it has time.
/// </summary>
public sealed partial class FarmMachine : ScriptedProcess<FarmMachine>
{
    private static readonly TimeSpan PollDelay = 1.Microseconds();

    private readonly NodeId _manager;
    private readonly FarmMemory _memory;
    private readonly FarmRules _rules;
    private FarmConfiguration _configuration;
    private Instant _busyUntil;
    private Instant _leaseUntil;
    private bool _isPollScheduled;

    /// <summary>True from a reboot or a promotion until recovery's decisions arrive.</summary>
    private bool _isBlocked;

    internal FarmMachine(NodeId manager, FarmConfiguration initialConfiguration, FarmMemory memory, FarmRules rules)
    {
        _manager = manager;
        _configuration = initialConfiguration;
        _memory = memory;
        _rules = rules;
    }

    /// <summary>The objects in this machine's regions.</summary>
    public IReadOnlyDictionary<string, FarmObject> Objects => _memory.Objects;

    /// <summary>The transactions that its processor has found in its logs.</summary>
    internal IEnumerable<KnownTransaction> KnownTransactions => _memory.Transactions.Values;

    /// <summary>The records that its card has stored, and its processor has not seen.</summary>
    internal IEnumerable<TransactionRecord> UnprocessedRecords => _memory.Log.Select(entry => entry.Record);

    /// <summary>Whether it is an object's primary, as far as it knows.</summary>
    internal bool IsPrimaryOf(string key) => PrimaryOf(key) == Self;

    /// <summary>Keeps the processor busy with other work. The network card still answers.</summary>
    public void OccupyCpu(TimeSpan length) => _busyUntil = Now + length;

    protected override bool AreAllRulesOn => _rules == FarmRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        // After a reboot, the machine waits until the manager has run a recovery.
        _isBlocked = Incarnation > 1;
        if (!_isBlocked) _leaseUntil = Now + FarmMaster.LeaseTime;
        After(FarmMaster.HeartbeatInterval, SendHeartbeat);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case ReadObject read when CanServe(read.Key):
                if (_isBlocked) Note($"serves {read.Key} before recovery is over");
                from.Reply(new ObjectRead(_memory.Objects[read.Key], read.Key));
                break;
            case WriteRecord write when write.Record.Configuration >= _memory.DrainedConfiguration:
                var isNew = _memory.ReceivedRecords.Add((write.Record.Transaction, write.Record.GetType()));
                if (isNew) _memory.Log.Add((write.Record, from));
                from.Reply(new HardwareAck());
                SchedulePoll();
                break;
            case LockReply reply:
                if (_lockReplies.Remove((reply.Transaction, from), out var pendingReply))
                    pendingReply.SetResult(reply.IsLocked);
                from.Reply(new HardwareAck());
                break;
            case NewConfiguration announcement:
                AdoptConfiguration(announcement.Configuration);
                from.Reply(new ConfigurationAck());
                break;
            case Drain drain:
                OnDrain(drain, from);
                break;
            case Decisions decisions:
                OnDecisions(decisions);
                from.Reply(new ConfigurationAck());
                break;
        }
    }

    private void OnDrain(Drain drain, Sender from)
    {
        if (drain.IsNew) ForgetTransactionsBefore(drain.Configuration);
        if (_rules.DrainLogs) ProcessLog();
        foreach (var (record, _) in _memory.Log) Note($"drops an unread record of {record.Transaction}");
        _memory.Log.Clear();
        _memory.DrainedConfiguration = drain.Configuration;

        var objects = new Dictionary<string, FarmObject>(_memory.Objects);
        from.Reply(new Known([.. _memory.Transactions.Values], objects));
    }

    /// <summary>
    /// Whether this machine may serve reads and locks of an object. A promoted backup must wait
    /// until recovery is over, because its copy may lack committed changes (§5.3). It may be asked
    /// even before it has heard of its promotion, so it also checks that it is the primary.
    /// </summary>
    internal bool CanServe(string key) => !_rules.BlockRecovering || (!_isBlocked && IsPrimaryOf(key));

    private void SendHeartbeat()
    {
        After(FarmMaster.HeartbeatInterval, SendHeartbeat);
        Spawn(async () =>
        {
            var sentAt = Now;
            var answer = await Call<Message>(_manager, new RenewLease(Incarnation), FarmMaster.LeaseTime);
            if (answer is Expelled) Halt("it was expelled; boot it again, and it joins");
            if (answer is not Lease lease) return;

            if (lease.Configuration == _configuration.Number) _leaseUntil = sentAt + FarmMaster.LeaseTime;
            Send(_manager, new LeaseGrant(Incarnation));
        });
    }

    private void SchedulePoll()
    {
        if (_isPollScheduled) return;
        _isPollScheduled = true;
        var delay = Now >= _busyUntil ? PollDelay : _busyUntil - Now;
        After(delay, () =>
        {
            _isPollScheduled = false;
            if (Now < _busyUntil) SchedulePoll();
            else ProcessLog();
        });
    }

    private void ProcessLog()
    {
        foreach (var (record, from) in _memory.Log.ToList()) ProcessRecord(record, from);
        _memory.Log.Clear();
    }

    private void ProcessRecord(TransactionRecord record, NodeId from)
    {
        var state = _memory.Transactions.GetValueOrDefault(record.Transaction)
            ?? new KnownTransaction(record.Transaction, record.Configuration);
        switch (record)
        {
            case LockObjects request:
                var isLocked = TryLock(request);
                if (isLocked)
                    SaveState(state with { Regions = request.Regions, Changes = request.Changes, IsLocked = true });
                var reply = new LockReply(request.Transaction, isLocked)
                {
                    Refusal = isLocked ? null : DescribeRefusal(request),
                };
                Spawn(() => SendUntilAcknowledged(from, reply, request.Configuration));
                break;
            case CommitBackup backup:
                SaveState(state with { Regions = backup.Regions, Changes = backup.Changes, IsBackedUp = true });
                break;
            case CommitPrimary:
                AssertInvariant(HoldsItsLocks(state));
                SaveState(state with { IsCommitted = true });
                InstallChanges(state);
                break;
            case Abort:
                ReleaseLocks(state.Transaction);
                _memory.Transactions.Remove(state.Transaction);
                break;
            case Truncate:
                if (state.IsBackedUp) InstallChanges(state);
                SaveState(new KnownTransaction(state.Transaction, state.Configuration)
                {
                    Regions = state.Regions,
                    IsTruncated = true,
                });
                if (!Obeys(_rules.RememberTruncated, orNote: $"forgets that {state.Transaction} committed"))
                    _memory.Transactions.Remove(state.Transaction);
                break;
        }
    }

    /// <summary>
    /// Whether the transaction has locked each changed object of which this machine is the primary.
    /// Other objects don't count: a former primary that rejoins as a backup installs newer values,
    /// and that clears its old locks.
    /// </summary>
    private bool HoldsItsLocks(KnownTransaction state) => state.Changes.All(
        change => !IsPrimaryOf(change.Key) || _memory.Objects[change.Key].LockedBy == state.Transaction);

    private void SaveState(KnownTransaction state) => _memory.Transactions[state.Transaction] = state;

    /// <summary>
    /// Locks all objects or none. Each lock is a compare-and-swap on the word with the version and
    /// the lock bit.
    /// </summary>
    private bool TryLock(LockObjects request)
    {
        if (!request.Changes.All(CanLock)) return false;
        foreach (var stale in request.Changes.Where(change => _memory.Objects[change.Key].Version != change.Version))
            Note($"locks {stale.Key} for {request.Transaction}, although it has changed");
        foreach (var change in request.Changes)
            _memory.Objects[change.Key] = _memory.Objects[change.Key] with { LockedBy = request.Transaction };
        return true;
    }

    private string DescribeRefusal(LockObjects request)
    {
        var key = request.Changes.First(change => !CanLock(change)).Key;
        if (!CanServe(key)) return $"it can't serve {key} now";
        return _memory.Objects[key].LockedBy is null ? $"{key} has a new version" : $"{key} is already locked";
    }

    private bool CanLock(Change change) => CanServe(change.Key)
        && _memory.Objects[change.Key] is { LockedBy: null } current
        && (current.Version == change.Version || !_rules.LockAtVersion);

    /// <summary>
    /// Installs a transaction's changes. Logs are processed in any order, so an older value may
    /// come after a newer one.
    /// </summary>
    private void InstallChanges(KnownTransaction state)
    {
        foreach (var change in state.Changes)
        {
            var current = _memory.Objects[change.Key];
            var newVersion = change.Version + 1;
            if (_rules.ApplyNewerOnly && newVersion <= current.Version) continue;

            if (newVersion < current.Version) Note($"overwrites {current.Writer}'s {change.Key} with an older version");
            _memory.Objects[change.Key] = new(newVersion, LockedBy: null, change.Value, state.Transaction);
        }
    }

    private void ReleaseLocks(string transaction)
    {
        foreach (var (key, stored) in _memory.Objects.ToList())
        {
            if (stored.LockedBy == transaction) _memory.Objects[key] = stored with { LockedBy = null };
        }
    }

    /// <summary>
    /// Adopts a newer configuration. A new primary blocks until recovery has decided the open
    /// transactions.
    /// </summary>
    private void AdoptConfiguration(FarmConfiguration next)
    {
        if (next.Number <= _configuration.Number) return;
        var isPromoted = Enumerable.Range(0, next.Regions.Count)
            .Any(region => next.Regions[region][0] == Self && _configuration.Regions[region][0] != Self);
        _isBlocked |= isPromoted;
        _configuration = next;
    }

    /// <summary>
    /// Drops the old transactions of a machine that rejoins, because the others decided them long
    /// ago.
    /// </summary>
    private void ForgetTransactionsBefore(long configuration)
    {
        _memory.Log.RemoveAll(entry => entry.Record.Configuration < configuration);
        var oldTransactions = _memory.Transactions.Values.Where(state => state.Configuration < configuration).ToList();
        foreach (var old in oldTransactions)
        {
            ReleaseLocks(old.Transaction);
            _memory.Transactions.Remove(old.Transaction);
        }
    }

    private void OnDecisions(Decisions decisions)
    {
        AdoptConfiguration(decisions.Configuration);
        if (_configuration.Joining.Contains(Self))
        {
            foreach (var (key, localCopy) in _memory.Objects.ToList())
            {
                if (localCopy.Version < decisions.Objects[key].Version)
                    _memory.Objects[key] = decisions.Objects[key] with { LockedBy = null };
            }
        }

        foreach (var (transaction, changes) in decisions.Transactions)
        {
            var localChanges = (changes ?? []).Where(change => _memory.Objects.ContainsKey(change.Key));

            // An aborted transaction has no changes. Installing ignores the configuration.
            InstallChanges(new KnownTransaction(transaction, Configuration: 0) { Changes = [.. localChanges] });
            ReleaseLocks(transaction);
            _memory.Transactions.Remove(transaction);
        }

        // A transaction that no replica knows has aborted.
        foreach (var (transaction, commit) in _commitsByTransaction)
        {
            if (commit.Configuration < decisions.Configuration.Number)
            {
                var isCommitted = decisions.Transactions.GetValueOrDefault(transaction) is not null;
                commit.RecoveryDecision.TrySetResult(isCommitted);
            }
        }

        _isBlocked = false;
    }

    /// <summary><c>P1, x=1</c></summary>
    public override string ToString()
    {
        var values = _memory.Objects.Select(entry => $"{entry.Key}={entry.Value.Value}");
        return $"{Self}, {string.Join(' ', values)}";
    }
}
