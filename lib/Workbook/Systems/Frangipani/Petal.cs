using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>
/// The shared disk (§3). It accepts every read and write, and checks no locks. The paper's Petal
/// has many servers. Here it is one server, which loses nothing in a reboot.
/// </summary>
/// <param name="directories">The initial directories.</param>
public sealed class Petal(params IEnumerable<Inode> directories) : Process
{
    private readonly SortedDictionary<int, Inode> _blocks = new(
        directories.ToDictionary(directory => directory.Number));
    private readonly Dictionary<int, List<MetadataRecord>> _logsByLease = [];
    private readonly HashSet<(int Lease, long Number)> _appliedWrites = [];
    private Journal<DiskWrite>? _journal;

    /// <summary>A block; null if it is empty.</summary>
    public Inode? this[int number] => _blocks.GetValueOrDefault(number);

    /// <summary>The log that was written under a lease.</summary>
    internal IReadOnlyList<MetadataRecord> LogOf(int lease) => _logsByLease.GetValueOrDefault(lease) ?? [];

    /// <inheritdoc/>
    protected override void Start()
    {
        _journal = new Journal<DiskWrite>(Disk);
        foreach (var write in _journal.Read()) ApplyWrite(write);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case ReadBlock read:
                from.Reply(new BlockRead(this[read.Number]));
                break;
            case DiskWrite write:
                if (!_appliedWrites.Contains((write.Lease, write.Number)))
                {
                    _journal!.Append([write]);
                    ApplyWrite(write);
                }

                from.Reply(new Stored());
                break;
            case ReadLog read:
                from.Reply(new LogRead([.. LogOf(read.Lease)]));
                break;
        }
    }

    private void ApplyWrite(DiskWrite write)
    {
        _appliedWrites.Add((write.Lease, write.Number));
        if (write is WriteBlock block) _blocks[block.Inode.Number] = block.Inode;
        if (write is not WriteLog logWrite) return;

        _logsByLease.TryAdd(write.Lease, []);
        _logsByLease[write.Lease].AddRange(logWrite.Records);
    }
}
