using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>A sentence for each step of a transaction, taken from the run's records.</summary>
internal sealed class FarmStepCaptions(Simulation run, FarmRules rules)
{
    public string? Explain(TraceRecord record) => (record.Kind, record.Message) switch
    {
        (TraceKind.Sent, ObjectRead read) => ExplainRead(record, read),
        (TraceKind.Sent, LockReply reply) => ExplainLockReply(record, reply),
        (TraceKind.Delivered, WriteRecord { Record: CommitBackup backup }) =>
            $"{record.Node} gets the new value of {ListKeys(backup.Changes)}.",
        (TraceKind.Delivered, WriteRecord { Record: CommitPrimary }) =>
            $"{record.Peer}'s “commit” reaches {record.Node}.",
        (TraceKind.Dropped, WriteRecord { Record: CommitPrimary }) =>
            $"The “commit” is lost on its way to {record.Node}.",
        (TraceKind.Delivered, Decisions decisions) => ExplainRecovery(record, decisions),
        _ => ExplainEvent(record),
    };

    private static string ListKeys(IEnumerable<Change> changes) =>
        string.Join(" and ", changes.Select(change => change.Key));

    private string? ExplainEvent(TraceRecord record) => record.Event switch
    {
        OutcomeReported { IsCommitted: false } => $"{record.Node} aborts.",
        OutcomeReported report when FindLockRequests(record, report.Transaction).Any() =>
            $"{record.Node} reports success.",
        ValidationSkipped or MachinesExpelled => $"{record.Node} {record.Text}.",
        _ => null,
    };

    private string? ExplainRead(TraceRecord record, ObjectRead read)
    {
        var (client, key, value) = (record.Peer, read.Key, read.Object.Value);
        var isLocked = read.Object.LockedBy is not null;
        var previous = FindArrivals<ObjectRead>(record, client).FirstOrDefault(earlier => earlier.Key == key);
        if (previous is not null)
        {
            if (isLocked && rules.RereadLocked) return $"{client} reads {key} again, and finds it locked.";
            if (isLocked) return $"{client} reads {key} again, and finds {key} = {value} under a lock.";
            return previous.Object.Version == read.Object.Version
                ? $"{client} reads {key} again, and finds it unchanged and unlocked."
                : $"{client} reads {key} again, and finds a new version: {key} = {value}.";
        }

        if (isLocked && rules.RereadLocked) return $"{client} reads {key}, and finds it locked.";
        if (isLocked) return $"{client} ignores the lock, and reads {key} = {value}.";

        // The reads with which a run begins need no caption.
        var hasCommitBegun = run.Trace.LookBackFrom(record).Any(earlier => earlier.Message is LockReply);
        return hasCommitBegun ? $"{client} reads {key} = {value}." : null;
    }

    private string? ExplainLockReply(TraceRecord record, LockReply reply)
    {
        var request = FindLockRequests(record, reply.Transaction, record.Node).FirstOrDefault();
        if (request is null) return null;

        var keys = ListKeys(request.Changes);
        if (reply.IsLocked) return $"{record.Node} locks {keys} for {record.Peer}.";
        return $"{record.Node} refuses to lock {keys} for {record.Peer}: {reply.Refusal}.";
    }

    private string? ExplainRecovery(TraceRecord record, Decisions decisions)
    {
        var isPrimary = decisions.Configuration.Regions.Any(replicas => replicas[0] == record.Node);
        if (!isPrimary) return null;

        // A transaction without changes was finished and truncated before the failure.
        var openTransactions = FindArrivals<Known>(record).Reverse()
            .SelectMany(reply => reply.Transactions)
            .Where(known => known.Changes.Count > 0 && decisions.Transactions.ContainsKey(known.Transaction))
            .GroupBy(known => known.Transaction);
        return string.Join(' ', openTransactions.Select(ExplainDecision));

        string ExplainDecision(IGrouping<string, KnownTransaction> reports)
        {
            var name = reports.Key;
            var hasOnlyLocks = !reports.Any(known => known.IsCommitted || known.IsBackedUp);
            if (decisions.Transactions[name] is not null) return $"The manager's recovery commits {name}.";
            return $"The manager's recovery {(hasOnlyLocks ? "finds only LOCK, so it " : "")}aborts {name}.";
        }
    }

    private IEnumerable<LockObjects> FindLockRequests(TraceRecord before, string transaction, NodeId? primary = null) =>
        FindArrivals<WriteRecord>(before, primary)
            .Select(write => write.Record)
            .OfType<LockObjects>()
            .Where(request => request.Transaction == transaction);

    /// <summary>The messages that have arrived before a record, newest first.</summary>
    private IEnumerable<T> FindArrivals<T>(TraceRecord before, NodeId? receiver = null) where T : Message =>
        run.Trace.LookBackFrom(before)
            .Where(earlier => earlier.Kind == TraceKind.Delivered && (receiver is null || earlier.Node == receiver))
            .Select(earlier => earlier.Message)
            .OfType<T>();
}
