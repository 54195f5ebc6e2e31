using Workbook.Sim;
using static Workbook.Frangipani.DirectoryJudge;

namespace Workbook.Frangipani;

/// <summary>
/// Says what happens on the <see cref="FrangipaniStage"/>, and tells the judge of each write and
/// each replay.
/// </summary>
internal sealed class FrangipaniCaptions(FrangipaniCluster cluster, DirectoryJudge judge)
{
    private readonly HashSet<(NodeId Machine, Message Message)> _explainedMessages = [];
    private readonly SortedDictionary<string, int> _logLeaseByWorkstation = new(StringComparer.Ordinal);
    private readonly Dictionary<long, Instant> _sendTimesByMessageId = [];

    /// <summary>The workstations that replay a log, each with that log's last version.</summary>
    private readonly Dictionary<Workstation, Inode?> _replays = [];

    /// <summary>Each workstation that has written a log, with that log's lease.</summary>
    public IReadOnlyDictionary<string, int> LogLeaseByWorkstation => _logLeaseByWorkstation;

    /// <summary>Whether the directory has been saved, and no write of it is under way.</summary>
    public bool HaveWritesArrived => judge.NewestSaved.Version > 1 && _sendTimesByMessageId.Count == 0;

    public string? Explain(TraceRecord record)
    {
        var name = record.Node;
        if (record is { Kind: TraceKind.Sent, Message: WriteBlock { Inode.Number: SharedDirectory } })
            _sendTimesByMessageId[record.MessageId] = record.Time;

        // Some records belong to no node.
        var process = name.Name is null ? null : cluster.Run[name].Process;
        return (record.Kind, record.Message, process) switch
        {
            (TraceKind.Sent, Revoke, _) when TryMarkExplained(record) => cluster.Run[record.Peer].IsUp
                ? $"{record.Peer} still holds the lock, so the lock server asks for it back. This is a revoke."
                : $"{record.Peer} holds the lock and might only be slow, so the lock server has to wait.",
            (TraceKind.Sent, WriteLog, _) when TryMarkExplained(record) =>
                $"{name} must save all changes before giving up the lock. First they go to the log on petal.",
            (TraceKind.Delivered, DiskWrite write, _) when TryMarkExplained(record) => DescribeWrite(record, write),
            (TraceKind.Sent, Released, Workstation machine) => DescribeRelease(machine),
            (_, _, null) when record.Event is NodeCrashed && cluster.Workstations.Contains(name) =>
                $"{name}'s computer crashes and loses its cache. Its locks stay taken until a timer, its lease, ends.",
            (_, _, LockServer) when record.Event is AssumedDead { Workstation: var dead } =>
                $"{dead}'s computer has been silent for 30 s, "
                + "so its lease is over. The lock server looks for a live workstation to replay its log.",
            (_, _, Workstation) when record.Event is LeaseLost =>
                $"{name}'s computer could not renew its lease, so it drops its locks and cache. Crash and restart it.",
            (TraceKind.Delivered, LogRead log, Workstation machine) => BeginReplay(machine, log),
            (TraceKind.Sent, Recovered, Workstation machine) => EndReplay(machine),
            _ => null,
        };
    }

    /// <summary>Explains a replay that leaves f alone, because the disk is newer.</summary>
    public string? ExplainSkippedEntry(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: BlockRead { Inode.Number: SharedDirectory } })
            return null;

        var inLog = _replays.GetValueOrDefault(cluster.Run.Process<Workstation>(record.Node));
        var onDisk = judge.NewestSaved;
        if (inLog is null || inLog.Version >= onDisk.Version || HasFile(inLog) == HasFile(onDisk)) return null;
        return $"The log ends at version {inLog.Version}, and the disk has version {onDisk.Version}. "
            + $"{record.Node} skips every entry that is not newer than the disk.";
    }

    private static string? DescribeRelease(Workstation machine)
    {
        var directory = machine.PeekBlock(SharedDirectory);
        if (directory.Lock is not null) return null;
        if (directory.Copy is not null) return $"{machine.Self} gives the lock back, but keeps the cached copy.";
        if (directory.IsDirty) return $"{machine.Self} gives the lock back, without having saved the changes.";
        return $"{machine.Self} gives the lock back, and drops the copy, which could become stale.";
    }

    /// <summary>Returns false for a retry, which needs no second caption.</summary>
    private bool TryMarkExplained(TraceRecord record) => _explainedMessages.Add((record.Node, record.Message!));

    private string? DescribeWrite(TraceRecord arrival, DiskWrite write)
    {
        var writer = arrival.Peer;
        if (write is WriteLog) _logLeaseByWorkstation[writer.Name] = write.Lease;
        if (write is not WriteBlock { Inode: { Number: SharedDirectory } directory }) return null;

        var isReplay = cluster.Run[writer].Process is Workstation machine && _replays.ContainsKey(machine);
        _sendTimesByMessageId.Remove(arrival.MessageId, out var sentAt);
        judge.RecordSave(directory, writer, arrival.Time - sentAt, isReplay);
        return directory.Version == judge.NewestSaved.Version
            ? $"Now version {directory.Version} of the directory itself is on the disk."
            : $"The disk takes any write, so the directory goes back to version {directory.Version}.";
    }

    private string BeginReplay(Workstation machine, LogRead log)
    {
        var lastVersion = ListVersions(log.Records).LastOrDefault();
        _replays[machine] = lastVersion;
        return lastVersion is null
            ? $"The log is empty, so {machine.Self} has nothing to repair."
            : $"{machine.Self} goes through the log, because its owner may have stopped in the middle of saving.";
    }

    private string? EndReplay(Workstation machine)
    {
        var wasReplaying = _replays.Remove(machine);
        if (!wasReplaying) return null;

        judge.RecordReplay();
        return "Recovery is over. Only now may the lock server hand out the old locks again.";
    }
}
