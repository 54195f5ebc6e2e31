using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The persistent state of a reader's own Raft: any record as JSON, and a snapshot. Both are
/// replaced in one atomic step. The disk gets a copy, so later changes in memory do not reach it.
/// The file holds the state's length, the state, a byte that says whether a snapshot follows, and
/// the snapshot.
/// </summary>
internal sealed class StateFile(IDisk disk)
{
    private const string FileName = "state";
    private const int StateOffset = sizeof(int);

    private readonly ArrayBufferWriter<byte> _file = new();
    private byte[]? _state;
    private byte[]? _snapshot;
    private bool _isLoaded;

    /// <summary>Bytes of the state, without the snapshot.</summary>
    public long StateBytes => EnsureLoaded()._state?.Length ?? 0;

    /// <summary>Bytes of the snapshot; 0 without one.</summary>
    public long SnapshotBytes => EnsureLoaded()._snapshot?.Length ?? 0;

    public T? ReadState<T>() => EnsureLoaded()._state is { } bytes ? StateJson.Deserialize<T>(bytes) : default;

    public string? ReadSnapshot() => EnsureLoaded()._snapshot is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    /// <summary>Replaces the state; a snapshot of null leaves the old one.</summary>
    public void Write<T>(T state, string? snapshot)
    {
        EnsureLoaded();
        _state = StateJson.Serialize(state);
        if (snapshot is not null) _snapshot = Encoding.UTF8.GetBytes(snapshot);

        _file.ResetWrittenCount();
        BinaryPrimitives.WriteInt32LittleEndian(_file.GetSpan(StateOffset), _state.Length);
        _file.Advance(StateOffset);
        _file.Write(_state);
        _file.Write([(byte)(_snapshot is null ? 0 : 1)]);
        _file.Write(_snapshot);

        disk.WriteAtomically(FileName, _file.WrittenSpan);
        disk.Flush();
    }

    private StateFile EnsureLoaded()
    {
        if (_isLoaded) return this;
        _isLoaded = true;
        if (disk.Read(FileName) is not { } bytes) return this;

        var flagOffset = StateOffset + BinaryPrimitives.ReadInt32LittleEndian(bytes);
        _state = bytes[StateOffset..flagOffset];
        if (bytes[flagOffset] == 1) _snapshot = bytes[(flagOffset + 1)..];
        return this;
    }
}
