using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// The disk that both computers reach. It keeps the program's blocks, and decides who goes live. It
/// never fails (lecture 4).
/// </summary>
public sealed class SharedDisk(FtRules rules) : Process
{
    /// <summary>Its name in a run.</summary>
    public static readonly NodeId Id = "disk";

    /// <summary>The blocks by number. Block 0 holds a counter that starts at 10.</summary>
    private readonly Dictionary<int, IReadOnlyList<int>> _blocks = new() { [0] = [10, 0, 0, 0, 0, 0, 0, 0] };
    private readonly Dictionary<int, NodeId> _winnerByPair = [];
    private long _lastWriteInstruction;

    /// <summary>The journal's record of the first computer that asked for a pair's flag.</summary>
    private sealed record Winner(int Pair, NodeId Node) : Message;

    /// <summary>The winner of each pair's test-and-set.</summary>
    public IReadOnlyDictionary<int, NodeId> WinnerByPair => _winnerByPair;

    /// <inheritdoc/>
    protected override void Start()
    {
        foreach (var change in new Journal<Message>(Disk).Read()) Apply(change);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case ReadBlock read:
                from.Reply(new DiskReply(_blocks.GetValueOrDefault(read.Block, new int[Cpu.PacketSize])));
                break;
            case WriteBlock write when rules.NumberWrites && write.Executed < _lastWriteInstruction:
                from.Reply(new TooOld());
                break;
            case WriteBlock write:
                PersistAndApply(write);
                from.Reply(new DiskReply([]));
                break;
            case TestAndSet flag:
                // The disk remembers the winner, because the winner asks again if the reply is
                // lost.
                if (!_winnerByPair.ContainsKey(flag.Pair)) PersistAndApply(new Winner(flag.Pair, from));
                from.Reply(new TestAndSetReply(_winnerByPair[flag.Pair] == from.Node));
                break;
        }
    }

    private void PersistAndApply(Message change)
    {
        new Journal<Message>(Disk).Append([change]);
        Apply(change);
    }

    private void Apply(Message change)
    {
        if (change is Winner flag) _winnerByPair[flag.Pair] = flag.Node;
        if (change is WriteBlock write)
        {
            _lastWriteInstruction = write.Executed;
            _blocks[write.Block] = write.Words;
        }
    }
}
