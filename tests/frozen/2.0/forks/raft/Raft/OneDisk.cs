using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// A single machine with a disk, which a service can use instead of a Raft group. It writes each
/// command to disk and applies it at once. After a reboot, it applies all commands again.
/// </summary>
public sealed class OneDisk : RaftPeer
{
    private sealed record Line(string Command);

    private Journal<Line>? _journal;
    private long _lastIndex;

    /// <inheritdoc/>
    public override long LogBytes => Disk.Read("journal")?.Length ?? 0;

    /// <inheritdoc/>
    public override (long Term, bool IsLeader) GetState() => (Term: 1, IsLeader: true);

    /// <inheritdoc/>
    public override (long Index, long Term, bool IsLeader) Start(string command)
    {
        _journal!.Append([new Line(command)]);
        ApplyNext(command);
        return (_lastIndex, Term: 1, IsLeader: true);
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        _journal = new Journal<Line>(Disk);
        foreach (var line in _journal.Read()) ApplyNext(line.Command);
    }

    /// <summary>Ignores every message.</summary>
    protected override void Receive(Message message, Sender from)
    {
    }

    private void ApplyNext(string command)
    {
        _lastIndex++;
        Apply(_lastIndex, command);
    }
}
