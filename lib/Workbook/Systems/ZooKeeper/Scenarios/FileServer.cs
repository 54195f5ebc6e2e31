using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>Writes a file. Only the order of writes matters, so it has no contents.</summary>
/// <param name="Epoch">The epoch of the coordinator that writes.</param>
public sealed record WriteFile(string Name, long Epoch) : Message, IRequest<FileReply>;

/// <summary>Says whether a write succeeded.</summary>
public sealed record FileReply(bool IsOk) : Message;

/// <summary>
/// A file system next to ZooKeeper, like GFS in the lecture. It knows nothing about sessions, but
/// it can refuse a coordinator whose epoch is older than one that it has seen.
/// </summary>
/// <param name="isFencing">Whether it refuses older epochs.</param>
public sealed class FileServer(bool isFencing = true) : Process
{
    /// <summary>The name of its machine.</summary>
    public const string Machine = "files";

    private const string EpochFile = "epoch";

    private long _newestEpoch;

    /// <summary>An older coordinator has written after a newer one; null when none has.</summary>
    public Violation? FencingViolation { get; private set; }

    /// <inheritdoc/>
    protected override void Start() => _newestEpoch = Disk.Load<long?>(EpochFile) ?? 0;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not WriteFile write) return;

        // A fence that a crash could erase would let an old coordinator in again.
        if (write.Epoch > _newestEpoch) Disk.Save(EpochFile, write.Epoch);

        var isStale = write.Epoch < _newestEpoch;
        var isAccepted = !isStale || !isFencing;
        from.Reply(new FileReply(isAccepted));
        if (!isAccepted) return;

        if (isStale)
            FencingViolation = new(ZooKeeperProperties.Fencing,
                $"The file server accepts {from.Node}'s write, although it has already seen epoch {_newestEpoch}.");
        _newestEpoch = Math.Max(_newestEpoch, write.Epoch);
    }
}
