using System.Buffers.Binary;
using Workbook.Data;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// A chunk on a server's disk, in blocks with one checksum each (§5.2). A changed block is appended
/// to the file, and its newest copy counts. So a crash during a write can tear only data that was
/// never acknowledged.
/// </summary>
internal sealed class ChunkFile
{
    // A block's header: its number, its length, the checksum of its bytes, and the checksum of
    // these three fields.
    private const int Heading = 16;
    private const int VersionBlock = -1;

    private readonly IDisk _disk;
    private readonly string _name;
    private readonly int _blockSize;
    private readonly bool _isVerified;
    private readonly List<Block> _blocks = [];
    private int _end;

    private readonly record struct Block(int Position, int Length, uint Checksum);

    private ChunkFile(IDisk disk, long handle, int blockSize, bool isVerified) =>
        (_disk, _name, _blockSize, _isVerified) = (disk, NameOf(handle), blockSize, isVerified);

    /// <summary>The newest version that the master has told this server of.</summary>
    public long Version { get; private set; }

    /// <summary>The chunk's length in bytes.</summary>
    public int Length => _blocks.Count == 0 ? 0 : ((_blocks.Count - 1) * _blockSize) + _blocks[^1].Length;

    /// <summary>The chunks on a disk.</summary>
    public static IEnumerable<long> On(IDisk disk) =>
        disk.Files()
            .Where(file => file.StartsWith("chunk-", StringComparison.Ordinal))
            .Select(file => long.Parse(file.AsSpan(6), provider: null));

    /// <summary>Creates a chunk, and replaces any old file with its handle.</summary>
    public static ChunkFile Create(IDisk disk, long handle, long version, byte[] bytes, int blockSize, bool isVerified)
    {
        disk.Delete(NameOf(handle));
        var file = new ChunkFile(disk, handle, blockSize, isVerified);
        using var blocks = new MemoryStream();
        for (var at = 0; at < bytes.Length; at += blockSize)
            file.Add(blocks, at / blockSize, bytes.AsSpan(at, Math.Min(blockSize, bytes.Length - at)));

        // The version comes last, so a chunk that a crash tore during creation has none, and is
        // discarded.
        file.AddVersion(blocks, version);
        disk.Append(file._name, blocks.ToArray());
        return file;
    }

    /// <summary>
    /// Reads a chunk after a boot. If the file is not a valid chunk, this deletes it and returns
    /// null.
    /// </summary>
    public static ChunkFile? Open(IDisk disk, long handle, int blockSize, bool isVerified)
    {
        var file = new ChunkFile(disk, handle, blockSize, isVerified);
        if (file.TakeIn(disk.Read(file._name)!)) return file;
        disk.Delete(file._name);
        return null;
    }

    /// <summary>Puts the new version on the disk.</summary>
    public void RaiseVersion(long version)
    {
        using var blocks = new MemoryStream();
        AddVersion(blocks, version);
        _disk.Append(_name, blocks.ToArray());
    }

    /// <summary>
    /// Writes at an offset, and fills any gap before it with zeros. Returns false if the write
    /// would hide damaged bytes.
    /// </summary>
    public bool Write(int offset, ReadOnlySpan<byte> bytes)
    {
        var (from, to) = (Math.Min(offset, Length), offset + bytes.Length);
        var file = _disk.Read(_name)!;
        using var blocks = new MemoryStream();
        for (var number = from / _blockSize; number * _blockSize < to; number++)
        {
            var start = number * _blockSize;
            var old = number < _blocks.Count ? BytesOf(file, _blocks[number]) : default;
            if (number < _blocks.Count && !IsRight(old, _blocks[number])) return false;
            var block = new byte[Math.Max(old.Length, Math.Min(_blockSize, to - start))];
            old.CopyTo(block);
            var (first, last) = (Math.Max(offset, start), Math.Min(to, start + block.Length));
            if (first < last) bytes[(first - offset)..(last - offset)].CopyTo(block.AsSpan(first - start));
            Add(blocks, number, block);
        }

        _disk.Append(_name, blocks.ToArray());
        return true;
    }

    /// <summary>
    /// Reads a range, up to the chunk's end. Returns null if a block fails its checksum.
    /// </summary>
    public byte[]? Read(int offset, int length)
    {
        var bytes = new byte[Math.Max(0, Math.Min(length, Length - offset))];
        var file = _disk.Read(_name)!;
        for (var number = offset / _blockSize;
            bytes.Length > 0 && number * _blockSize < offset + bytes.Length;
            number++)
        {
            var block = BytesOf(file, _blocks[number]);
            if (!IsRight(block, _blocks[number])) return null;
            var start = number * _blockSize;
            var (first, last) = (Math.Max(offset, start), Math.Min(offset + bytes.Length, start + block.Length));
            block[(first - start)..(last - start)].CopyTo(bytes.AsSpan(first - offset));
        }

        return bytes;
    }

    /// <summary>Deletes the chunk from the disk.</summary>
    public void Delete() => _disk.Delete(_name);

    private static string NameOf(long handle) => $"chunk-{handle}";

    private bool TakeIn(byte[] bytes)
    {
        while (_end + Heading <= bytes.Length)
        {
            var heading = bytes.AsSpan(_end, Heading);
            if (Checksum(heading[..12]) != BinaryPrimitives.ReadUInt32LittleEndian(heading[12..])) return false;
            var number = BinaryPrimitives.ReadInt32LittleEndian(heading);
            var block = new Block(
                _end + Heading,
                BinaryPrimitives.ReadInt32LittleEndian(heading[4..]),
                BinaryPrimitives.ReadUInt32LittleEndian(heading[8..]));
            if (block.Position + block.Length > bytes.Length) break;
            if (number == VersionBlock)
            {
                if (Checksum(BytesOf(bytes, block)) != block.Checksum) return false;
                Version = BinaryPrimitives.ReadInt64LittleEndian(BytesOf(bytes, block));
            }

            Know(number, block);
        }

        if (_end < bytes.Length) CutTornEnd(bytes);
        return Version > 0;
    }

    /// <summary>
    /// Cuts off the end that a crash has torn, so that new blocks do not follow junk. That data was
    /// never acknowledged.
    /// </summary>
    private void CutTornEnd(byte[] bytes)
    {
        const string whole = "whole";
        _disk.Write(whole, bytes.AsSpan(0, _end));
        _disk.Flush();
        _disk.Rename(whole, _name);
        _disk.Flush();
    }

    private static ReadOnlySpan<byte> BytesOf(byte[] file, Block block) => file.AsSpan(block.Position, block.Length);

    private bool IsRight(ReadOnlySpan<byte> bytes, Block block) => !_isVerified || Checksum(bytes) == block.Checksum;

    private static uint Checksum(ReadOnlySpan<byte> bytes) => (uint)StableHash.Of(bytes);

    private void AddVersion(MemoryStream blocks, long version)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, version);
        Add(blocks, VersionBlock, bytes);
        Version = version;
    }

    private void Add(MemoryStream blocks, int number, ReadOnlySpan<byte> bytes)
    {
        Span<byte> heading = stackalloc byte[Heading];
        BinaryPrimitives.WriteInt32LittleEndian(heading, number);
        BinaryPrimitives.WriteInt32LittleEndian(heading[4..], bytes.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(heading[8..], Checksum(bytes));
        BinaryPrimitives.WriteUInt32LittleEndian(heading[12..], Checksum(heading[..12]));
        blocks.Write(heading);
        blocks.Write(bytes);
        Know(number, new Block(_end + Heading, bytes.Length, Checksum(bytes)));
    }

    private void Know(int number, Block block)
    {
        _end = block.Position + block.Length;
        if (number == VersionBlock) return;
        if (number == _blocks.Count) _blocks.Add(block);
        else _blocks[number] = block;
    }
}
