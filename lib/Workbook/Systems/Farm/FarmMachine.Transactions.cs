using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// A machine runs transactions with optimistic concurrency control (§4, Figure 4). A transaction
/// reads without locks, and buffers its writes. Its commit locks the written objects at their
/// primaries, and then validates that the other objects have not changed. If both steps succeed, it
/// writes to all backups, and only then tells the primaries to install the new values.
/// </summary>
public sealed partial class FarmMachine
{
    private static readonly TimeSpan ReplyTimeout = 500.Microseconds();
    private static readonly TimeSpan ResendInterval = 100.Microseconds();

    private readonly Dictionary<(string Transaction, NodeId Primary), TaskCompletionSource<bool>> _lockReplies = [];
    private readonly Dictionary<string, StartedCommit> _commitsByTransaction = [];
    private int _transactionCount;

    /// <summary>A commit that this machine has begun. A recovery may decide it instead.</summary>
    private sealed record StartedCommit(long Configuration, TaskCompletionSource<bool> RecoveryDecision);

    /// <summary>The execute phase, and then the commit. Returns whether it has committed.</summary>
    private async Task<bool> RunTransaction(Func<FarmTransaction, Task> code)
    {
        _transactionCount++;

        // The count restarts at each boot, so the name includes the boot: B1.1@2. The usual
        // UniqueName won't do: it calls a rebooted B1 “B1.2”, which is also a backup's name.
        var name = Incarnation > 1 ? $"{Self}.{_transactionCount}@{Incarnation}" : $"{Self}.{_transactionCount}";
        var transaction = new FarmTransaction(name, _configuration.RegionOf, ReadWhenUnlocked);
        await code(transaction);

        var isCommitted = await Commit(transaction);
        Note(new OutcomeReported(name, isCommitted));
        return isCommitted;
    }

    private NodeId PrimaryOf(string key) => _configuration.ReplicasOf(key)[0];

    /// <summary>
    /// The time between two attempts. After a long wait they become rare, because only a recovery
    /// or a repair will help.
    /// </summary>
    private TimeSpan ChooseRetryInterval(TimeSpan usualInterval, Instant startedAt) =>
        Now - startedAt < FarmMaster.HeartbeatInterval ? usualInterval : ReplyTimeout;

    /// <summary>
    /// Reads an object. A locked object may be about to change, so it is read again.
    /// </summary>
    private async Task<FarmObject> ReadWhenUnlocked(string key)
    {
        var startedAt = Now;
        while (true)
        {
            var current = await ReadFromPrimary(key);
            if (current.LockedBy is not { } writer) return current;
            if (!Obeys(_rules.RereadLocked, orNote: $"ignores {writer}'s lock on {key}")) return current;
            await Sleep(ChooseRetryInterval(Random.Next(1.Microseconds(), 5.Microseconds()), startedAt));
        }
    }

    /// <summary>
    /// Reads an object from its primary's memory. After a timeout it retries, at the new primary if
    /// there is one.
    /// </summary>
    private async Task<FarmObject> ReadFromPrimary(string key)
    {
        while (true)
        {
            var configuration = _configuration;
            var attempts = new AttemptGroup();
            while (configuration == _configuration)
            {
                await WaitForLease();
                if (Now >= _leaseUntil) Note($"reads {key}, although its lease has expired");
                var reply = await Call(PrimaryOf(key), new ReadObject(key), ReplyTimeout, attempts);
                if (reply is null) continue;

                // After a change of configuration, the reply may come from an expelled primary.
                if (configuration == _configuration || !_rules.PreciseMembership) return reply.Object;
            }
        }
    }

    /// <summary>
    /// A network card does not know which machines are expelled, so a machine without a lease stops
    /// by itself (§5.2).
    /// </summary>
    private async Task WaitForLease()
    {
        while (_rules.PreciseMembership && Now >= _leaseUntil) await Sleep(FarmMaster.HeartbeatInterval);
    }

    private async Task<bool> Commit(FarmTransaction transaction)
    {
        await WaitForLease();
        var name = transaction.Name;
        var configuration = _configuration;
        var changes = transaction.Writes.Select(
            write => new Change(write.Key, transaction.ReadSet[write.Key].Version, write.Value)).ToList();

        // A read-only transaction takes no locks. A single read is atomic, and needs no validation.
        if (changes.Count == 0) return transaction.ReadSet.Count == 1 || await Validate(transaction);

        // If a machine fails meanwhile, recovery decides the transaction.
        var decision = new TaskCompletionSource<bool>();
        _commitsByTransaction[name] = new StartedCommit(configuration.Number, decision);
        var recovery = decision.Task;
        int[] regions = [.. changes.Select(change => configuration.RegionOf(change.Key)).Distinct()];
        NodeId[] primaries = [.. regions.Select(region => configuration.Regions[region][0]).Distinct()];

        var locksFirst = Obeys(_rules.ValidateAfterLocking, orNote: new ValidatedBeforeLocking(name));
        var earlyValidation = locksFirst ? null : Validate(transaction);
        var locks = Task.WhenAll(primaries.Select(LockChangesAt));
        if (await Task.WhenAny(locks, recovery) == recovery) return await recovery;

        var hasAllLocks = (await locks).All(isLocked => isLocked);
        var canCommit = hasAllLocks && await (earlyValidation ?? Validate(transaction));
        if (!canCommit)
        {
            foreach (var primary in primaries)
                Spawn(() => AppendRecord(primary, new Abort(name, configuration.Number)));
            return false;
        }

        return await CommitAtReplicas(name, configuration, regions, ChangesAt, recovery);

        Task<bool> LockChangesAt(NodeId primary) =>
            RequestLocks(primary, new LockObjects(name, configuration.Number, regions, ChangesAt(primary)));

        IReadOnlyList<Change> ChangesAt(NodeId machine) =>
            [.. changes.Where(change => configuration.ReplicasOf(change.Key).Contains(machine))];
    }

    /// <summary>The second half of a commit: first the backups, then the primaries.</summary>
    private async Task<bool> CommitAtReplicas(
        string name, FarmConfiguration configuration, int[] regions, Func<NodeId, IReadOnlyList<Change>> changesAt,
        Task<bool> recovery)
    {
        var primaries = regions.Select(region => configuration.Regions[region][0]).Distinct().ToList();
        var backups = regions.SelectMany(region => configuration.Regions[region].Skip(1)).Distinct().ToList();
        var backupAcks = Task.WhenAll(backups.Select(backup =>
            AppendRecord(backup, new CommitBackup(name, configuration.Number, regions, changesAt(backup)))));
        if (_rules.BackupsFirst && await Task.WhenAny(backupAcks, recovery) == recovery) return await recovery;

        if (!backupAcks.IsCompleted) Note($"commits {name} without waiting for the backups");
        var primaryAcks = primaries
            .Select(primary => AppendRecord(primary, new CommitPrimary(name, configuration.Number)))
            .ToList();
        var mustWait = Obeys(_rules.AwaitCommitPrimary, orNote: $"does not wait for a primary to acknowledge {name}");
        if (mustWait && await Task.WhenAny([.. primaryAcks, recovery]) == recovery) return await recovery;

        Spawn(async () =>
        {
            await Task.WhenAll([backupAcks, .. primaryAcks]);
            foreach (var machine in primaries.Concat(backups).Distinct())
                Spawn(() => TruncateLater(machine, new Truncate(name, configuration.Number)));
        });
        return true;
    }

    private async Task<bool> RequestLocks(NodeId primary, LockObjects record)
    {
        var reply = new TaskCompletionSource<bool>();
        _lockReplies[(record.Transaction, primary)] = reply;
        await AppendRecord(primary, record);
        return await reply.Task;
    }

    /// <summary>
    /// Appends a record to another machine's log, and returns when that card acknowledges it. If
    /// the machine is gone, this never returns, and recovery decides.
    /// </summary>
    private Task AppendRecord(NodeId machine, TransactionRecord record) =>
        SendUntilAcknowledged(machine, new WriteRecord(record), record.Configuration);

    /// <summary>
    /// Resends a message until the receiver's network card acknowledges it, or until this machine
    /// has a newer configuration than the transaction. An older one does not stop it: a primary may
    /// answer a lock request before it hears of the request's configuration.
    /// </summary>
    private async Task SendUntilAcknowledged(NodeId machine, IRequest<HardwareAck> message, long configuration)
    {
        var startedAt = Now;
        var attempts = new AttemptGroup();
        while (_configuration.Number <= configuration)
        {
            var timeout = ChooseRetryInterval(ResendInterval, startedAt);
            var ack = await Call(machine, message, timeout, attempts);
            if (ack is not null) return;
        }

        // Recovery decides the transaction now, so this task never completes.
        await new TaskCompletionSource().Task;
    }

    /// <summary>
    /// Truncates a transaction that all replicas have. The delay models waiting for a later message
    /// that carries the notice.
    /// </summary>
    private async Task TruncateLater(NodeId machine, Truncate record)
    {
        await Sleep(Random.Next(TimeSpan.Zero, 100.Microseconds()));
        await AppendRecord(machine, record);
    }

    /// <summary>
    /// Checks that the objects that were only read have not changed. A lock counts as a change.
    /// </summary>
    private async Task<bool> Validate(FarmTransaction transaction)
    {
        var readOnlyObjects = transaction.ReadSet.Where(read => !transaction.Writes.ContainsKey(read.Key)).ToList();
        if (!_rules.ValidateReads)
        {
            foreach (var (key, _) in readOnlyObjects) Note(new ValidationSkipped(key));
            return true;
        }

        var results = await Task.WhenAll(readOnlyObjects.Select(async read =>
        {
            var current = await ReadFromPrimary(read.Key);
            var isLocked = current.LockedBy is { } rival
                && Obeys(_rules.ValidateSeesLocks, orNote: $"validates {read.Key} despite {rival}'s lock");
            return current.Version == read.Value.Version && !isLocked;
        }));
        return results.All(isUnchanged => isUnchanged);
    }
}
