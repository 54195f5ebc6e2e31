using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>The words of <see cref="FarmStage"/>: labels, and a sentence for each event.</summary>
internal sealed class FarmCaptions(FarmCluster farm, bool showsVersions)
{
    /// <summary>
    /// A message may be resent, or a locked object reread, hundreds of times. The stage shows only
    /// this many of them.
    /// </summary>
    private const int MaxRepeatsShown = 2;

    private readonly Dictionary<Message, int> _sendCounts = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, int> _readCountsByLockHolder = [];
    private readonly HashSet<string> _saidSentences = [];

    /// <summary>Each client's latest transaction. A client that boots again has none.</summary>
    public Dictionary<Process, FarmTransaction> TransactionsByClient { get; } = [];

    /// <summary>Whether a former backup has answered a read.</summary>
    public bool HasReadBackup { get; private set; }

    /// <summary>Whether recovery has committed the transaction of a client that crashed.</summary>
    public bool HasCommittedOrphan { get; private set; }

    private Simulation Run => farm.Run;

    /// <summary>
    /// A message's label. An empty one draws a small dot, and null hides the message.
    /// </summary>
    public string? LabelOf(Message message) => message switch
    {
        _ when _sendCounts.GetValueOrDefault(message) >= MaxRepeatsShown => null,
        WriteRecord when _sendCounts.ContainsKey(message) => "",
        ReadObject read => IsAnyCopyReadOften(read.Key) ? null : $"read {read.Key}",
        ObjectRead { Object.LockedBy: not null } read => IsReadOften(read.Object) ? null : "locked",
        ObjectRead read => $"{read.Key} = {read.Object.Value}{FormatVersion(read.Object.Version)}",
        WriteRecord { Record: LockObjects { Changes: [var change] } } =>
            $"lock {change.Key}{FormatVersion(change.Version)}",
        LockReply reply => reply.IsLocked ? "yes" : "no",
        WriteRecord { Record: CommitBackup { Changes: [var change] } } => $"keep {change.Key} = {change.Value}",
        WriteRecord { Record: CommitPrimary } => "commit",
        WriteRecord { Record: Abort } => "abort",
        WriteRecord or NewConfiguration or Drain or Known or Decisions => "",
        _ => null,
    };

    public string? Explain(TraceRecord record)
    {
        if (record.Event is MachinesExpelled or RestartsNoticed)
            return $"cm watches everybody's heartbeats, and {record.Text}. It starts a recovery.";
        if (record is { Kind: TraceKind.Fault, Node.Name: not null }) return ExplainFault(record.Node, record.Event);
        if (record is { Kind: TraceKind.Delivered, Message: Decisions decisions })
            return ExplainRecovery(record.Node, decisions);
        if (record is not { Kind: TraceKind.Sent, Message: { } message }) return null;
        if (message is RenewLease or Lease or LeaseGrant) return null;

        _sendCounts[message] = _sendCounts.GetValueOrDefault(message) + 1;
        if (_sendCounts[message] > 1) return null;

        return message switch
        {
            ObjectRead read => ExplainRead(record, read.Object),
            LockReply reply => ExplainLockReply(record, reply),
            ReadObject read when LatestTransactionOf(record.Node)?.ReadSet.ContainsKey(read.Key) == true =>
                $"{record.Node} looks at {read.Key} again, to see if anybody has touched it. This is validation.",
            WriteRecord { Record: CommitPrimary } =>
                SayOnce("The client says “commit” only after every backup has the new value."),
            _ => ExplainFailedValidation(record),
        };
    }

    /// <summary>A client that aborts although it got its lock has failed to validate.</summary>
    public string? ExplainFailedValidation(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Sent, Message: WriteRecord { Record: Abort abort } }) return null;
        if (FindCopy(record.Peer)?.LockedBy != abort.Transaction) return null;
        return $"{record.Node} aborts: the object that was only read is now locked or changed.";
    }

    /// <summary>Finds a machine's copy of an object. Without a key, any object will do.</summary>
    public FarmObject? FindCopy(NodeId node, string? key = null)
    {
        if (Run[node].Process is not FarmMachine machine) return null;
        return key is null ? machine.Objects.Values.FirstOrDefault() : machine.Objects.GetValueOrDefault(key);
    }

    /// <summary>A transaction's name begins with its client's: <c>C1.3</c>.</summary>
    public static string ClientOf(string transaction) => transaction.Split('.')[0];

    private static string? ExplainFault(NodeId node, TraceEvent? fault)
    {
        // The primaries are P1 and P2, and their backups are B1 and B2.
        var isServer = node.Name[0] is 'P' or 'B';
        return fault switch
        {
            NodeCrashed when isServer => $"{node} crashes. A battery saves its memory, but nobody can reach that now.",
            NodeRestarted when isServer => $"{node} boots with its saved memory, and waits for cm to let it join.",
            NodeHalted => $"{node} learns that cm has expelled it, and stops. Restart it, and it joins again.",
            _ => null,
        };
    }

    private string? ExplainRead(TraceRecord record, FarmObject read)
    {
        HasReadBackup |= record.Node.Name is "B1" or "B2";
        if (read.LockedBy is not { } holder)
            return SayOnce("The network card answers by itself, with no processor and no lock: one-sided RDMA.");

        _readCountsByLockHolder[holder] = _readCountsByLockHolder.GetValueOrDefault(holder) + 1;
        if (_readCountsByLockHolder[holder] != MaxRepeatsShown) return null;

        var isStillReading = LatestTransactionOf(record.Peer)?.Writes.Count == 0;
        if (!isStillReading) return null;
        return $"{record.Peer} finds {ClientOf(holder)}'s lock, and reads again and again until the lock is gone.";
    }

    private string? ExplainLockReply(TraceRecord record, LockReply reply)
    {
        var primary = record.Node;
        var client = record.Peer;
        var (key, current) = farm[record.Node].Objects.First();
        if (!reply.IsLocked)
        {
            if (!farm[primary].CanServe(key)) return $"{primary} waits for a recovery, so {client} must abort.";
            var reason = current.LockedBy is { } holder
                ? $"{ClientOf(holder)} has locked {key}"
                : $"{key} has a new version";
            return $"{reason}, so {client} must abort. Work first, check later: optimistic concurrency control.";
        }

        if (LatestTransactionOf(client)?.Name != reply.Transaction) return null;
        return showsVersions
            ? $"{key} still has the version that {client} read, v{current.Version}, so {primary} locks it."
            : $"The lock is free, so {primary} locks {key} for {client}.";
    }

    private string? ExplainRecovery(NodeId node, Decisions decisions)
    {
        var machine = farm[node];
        var key = machine.Objects.Keys.FirstOrDefault(machine.IsPrimaryOf);
        if (key is null) return null;

        var before = decisions.Objects[key];
        if (FindCopy(node) is { Writer: { } writer } current && current.Version > before.Version)
        {
            var hasWriterCrashed = LatestTransactionOf(ClientOf(writer)) is null;
            HasCommittedOrphan |= hasWriterCrashed;
            return SayOnce(
                $"Recovery finds {ClientOf(writer)}'s {key} = {current.Value} in a log, so {node} commits it.");
        }

        if (before.LockedBy is { } holder && FindCopy(node)?.LockedBy != holder)
            return $"Recovery finds only {ClientOf(holder)}'s lock, so it aborts that transaction and unlocks {key}.";
        return node.Name is "B1" or "B2" ? SayOnce($"Recovery is over, and {node} is now the primary of {key}.") : null;
    }

    private string FormatVersion(long version) => showsVersions ? $" at v{version}" : "";

    private bool IsAnyCopyReadOften(string key) => Run.Nodes.Any(node => IsReadOften(FindCopy(node.Id, key)));

    /// <summary>Whether the stage has shown enough reads that ran into this lock.</summary>
    private bool IsReadOften(FarmObject? stored) =>
        stored?.LockedBy is { } holder && _readCountsByLockHolder.GetValueOrDefault(holder) >= MaxRepeatsShown;

    private FarmTransaction? LatestTransactionOf(NodeId client) =>
        Run[client].Process is { } process ? TransactionsByClient.GetValueOrDefault(process) : null;

    private string? SayOnce(string sentence) => _saidSentences.Add(sentence) ? sentence : null;
}
