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
    private const int HeaderSize = 16;
    private const int LengthOffset = 4;
    private const int ChecksumOffset = 8;
    private const int HeaderChecksumOffset = 12;

    /// <summary>A block with this number holds the chunk's version instead of data.</summary>
    private const int VersionBlock = -1;
    private const string NamePrefix = "chunk-";

    private readonly IDisk _disk;
    private readonly string _name;
    private readonly int _blockSize;
    private readonly bool _verifiesChecksums;

    /// <summary>The newest copy of each block, by number. All but the last one are full.</summary>
    private readonly List<Block> _blocks = [];

    /// <summary>The end of the last whole block in the file, where the next one goes.</summary>
    private int _fileLength;

    /// <summary>A block's data. Its position counts from the start of the file on disk.</summary>
    private readonly record struct Block(int Position, int Length, uint Checksum);

    private ChunkFile(IDisk disk, long handle, int blockSize, bool verifiesChecksums)
    {
        _disk = disk;
        _name = NameOf(handle);
        _blockSize = blockSize;
        _verifiesChecksums = verifiesChecksums;
    }

    /// <summary>The newest version that the master has told this server of.</summary>
    public long Version { get; private set; }

    /// <summary>The chunk's length in bytes.</summary>
    public int Length => _blocks.Count == 0 ? 0 : ((_blocks.Count - 1) * _blockSize) + _blocks[^1].Length;

    /// <summary>The chunks on a disk.</summary>
    public static IEnumerable<long> ListHandles(IDisk disk) =>
        disk.Files()
            .Where(file => file.StartsWith(NamePrefix, StringComparison.Ordinal))
            .Select(file => long.Parse(file.AsSpan(NamePrefix.Length), provider: null));

    /// <summary>Creates a chunk, and replaces any old file with its handle.</summary>
    public static ChunkFile Create(
        IDisk disk, long handle, long version, byte[] bytes, int blockSize, bool verifiesChecksums)
    {
        disk.Delete(NameOf(handle));
        var file = new ChunkFile(disk, handle, blockSize, verifiesChecksums);
        using var blocks = new MemoryStream();
        for (var offset = 0; offset < bytes.Length; offset += blockSize)
        {
            var length = Math.Min(blockSize, bytes.Length - offset);
            file.AddBlock(blocks, offset / blockSize, bytes.AsSpan(offset, length));
        }

        // The version comes last, so a chunk that a crash tore during creation has none, and is
        // discarded.
        file.AddVersion(blocks, version);
        disk.Append(file._name, blocks.ToArray());
        return file;
    }

    /// <summary>Reads a chunk after a boot. An invalid file is deleted, and gives null.</summary>
    public static ChunkFile? Open(IDisk disk, long handle, int blockSize, bool verifiesChecksums)
    {
        var file = new ChunkFile(disk, handle, blockSize, verifiesChecksums);
        if (file.TryLoadBlocks(disk.Read(file._name)!)) return file;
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
    /// Writes at an offset, and fills any gap before it with zeros. If it touches a damaged block,
    /// it changes nothing and returns false, because a new checksum would hide the damage.
    /// </summary>
    public bool TryWrite(int offset, ReadOnlySpan<byte> bytes)
    {
        var firstBlock = Math.Min(offset, Length) / _blockSize;
        var end = offset + bytes.Length;
        var file = _disk.ReadSpan(_name);

        // Check all old blocks first. AddBlock updates the index at once, so a write that gave up
        // halfway would leave the index pointing at blocks that never reached the disk.
        for (var number = firstBlock; number < _blocks.Count && number * _blockSize < end; number++)
        {
            if (!IsIntact(BytesOf(file, _blocks[number]), _blocks[number])) return false;
        }

        using var blocks = new MemoryStream();
        for (var number = firstBlock; number * _blockSize < end; number++)
        {
            var blockExists = number < _blocks.Count;
            var oldBytes = blockExists ? BytesOf(file, _blocks[number]) : default;

            var blockStart = number * _blockSize;
            var neededLength = Math.Min(_blockSize, end - blockStart);
            var block = new byte[Math.Max(oldBytes.Length, neededLength)];
            oldBytes.CopyTo(block);

            CopyOverlap(bytes, offset, block, blockStart);
            AddBlock(blocks, number, block);
        }

        _disk.Append(_name, blocks.ToArray());
        return true;
    }

    /// <summary>Reads a range, up to the chunk's end; null if a checksum is wrong.</summary>
    public byte[]? Read(int offset, int length)
    {
        var availableLength = Math.Min(length, Length - offset);
        var bytes = new byte[Math.Max(0, availableLength)];
        var file = _disk.ReadSpan(_name);
        if (bytes.Length == 0) return bytes;

        var end = offset + bytes.Length;
        for (var number = offset / _blockSize; number * _blockSize < end; number++)
        {
            var block = BytesOf(file, _blocks[number]);
            if (!IsIntact(block, _blocks[number])) return null;
            CopyOverlap(block, number * _blockSize, bytes, offset);
        }

        return bytes;
    }

    /// <summary>Deletes the chunk from the disk.</summary>
    public void Delete() => _disk.Delete(_name);

    private static string NameOf(long handle) => $"{NamePrefix}{handle}";

    /// <summary>
    /// Copies the bytes that two ranges of the chunk share. Both offsets count from the chunk's
    /// start.
    /// </summary>
    private static void CopyOverlap(ReadOnlySpan<byte> source, int sourceOffset, Span<byte> target, int targetOffset)
    {
        var start = Math.Max(sourceOffset, targetOffset);
        var end = Math.Min(sourceOffset + source.Length, targetOffset + target.Length);
        if (start >= end) return;

        var overlap = source.Slice(start - sourceOffset, end - start);
        overlap.CopyTo(target[(start - targetOffset)..]);
    }

    /// <summary>Finds the blocks in a file. Returns false if it is not a valid chunk.</summary>
    private bool TryLoadBlocks(byte[] bytes)
    {
        while (_fileLength + HeaderSize <= bytes.Length)
        {
            var header = bytes.AsSpan(_fileLength, HeaderSize);
            var headerChecksum = BinaryPrimitives.ReadUInt32LittleEndian(header[HeaderChecksumOffset..]);
            if (ChecksumOf(header[..HeaderChecksumOffset]) != headerChecksum) return false;

            var number = BinaryPrimitives.ReadInt32LittleEndian(header);
            var block = new Block(
                _fileLength + HeaderSize,
                BinaryPrimitives.ReadInt32LittleEndian(header[LengthOffset..]),
                BinaryPrimitives.ReadUInt32LittleEndian(header[ChecksumOffset..]));
            var isTorn = block.Position + block.Length > bytes.Length;
            if (isTorn) break;

            if (number == VersionBlock)
            {
                if (ChecksumOf(BytesOf(bytes, block)) != block.Checksum) return false;
                Version = BinaryPrimitives.ReadInt64LittleEndian(BytesOf(bytes, block));
            }

            IndexBlock(number, block);
        }

        if (_fileLength < bytes.Length) CutTornEnd(bytes);

        // Versions start at 1, so 0 means that the version never reached the disk.
        return Version > 0;
    }

    /// <summary>
    /// Cuts off the end that a crash has torn, so that new blocks do not follow junk. That data was
    /// never acknowledged.
    /// </summary>
    private void CutTornEnd(byte[] bytes)
    {
        const string temporaryName = "whole";
        _disk.Write(temporaryName, bytes.AsSpan(0, _fileLength));
        _disk.Flush();
        _disk.Rename(temporaryName, _name);
        _disk.Flush();
    }

    private static ReadOnlySpan<byte> BytesOf(ReadOnlySpan<byte> file, Block block) =>
        file.Slice(block.Position, block.Length);

    private bool IsIntact(ReadOnlySpan<byte> bytes, Block block) =>
        !_verifiesChecksums || ChecksumOf(bytes) == block.Checksum;

    private static uint ChecksumOf(ReadOnlySpan<byte> bytes) => (uint)StableHash.Of(bytes);

    private void AddVersion(MemoryStream blocks, long version)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, version);
        AddBlock(blocks, VersionBlock, bytes);
        Version = version;
    }

    /// <summary>Indexes and buffers a block. The caller must append it to the file.</summary>
    private void AddBlock(MemoryStream blocks, int number, ReadOnlySpan<byte> bytes)
    {
        Span<byte> header = stackalloc byte[HeaderSize];
        BinaryPrimitives.WriteInt32LittleEndian(header, number);
        BinaryPrimitives.WriteInt32LittleEndian(header[LengthOffset..], bytes.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(header[ChecksumOffset..], ChecksumOf(bytes));
        var headerChecksum = ChecksumOf(header[..HeaderChecksumOffset]);
        BinaryPrimitives.WriteUInt32LittleEndian(header[HeaderChecksumOffset..], headerChecksum);

        blocks.Write(header);
        blocks.Write(bytes);
        IndexBlock(number, new Block(_fileLength + HeaderSize, bytes.Length, ChecksumOf(bytes)));
    }

    private void IndexBlock(int number, Block block)
    {
        _fileLength = block.Position + block.Length;
        if (number == VersionBlock) return;
        if (number == _blocks.Count) _blocks.Add(block);
        else _blocks[number] = block;
    }
}
