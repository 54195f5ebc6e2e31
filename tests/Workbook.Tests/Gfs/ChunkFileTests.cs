using Workbook.Gfs;

namespace Workbook.Tests.Gfs;

/// <summary>A chunk's blocks on a disk.</summary>
public sealed class ChunkFileTests
{
    [Fact]
    public void A_write_that_meets_a_damaged_block_leaves_the_earlier_blocks_unchanged()
    {
        var disk = new GfsCluster(chunkservers: 1).Run["s1"].Disk;
        var chunk = ChunkFile.Create(
            disk, handle: 1, version: 1, [.. "goodweak"u8], blockSize: 4, verifiesChecksums: true);
        var secondBlockStart = disk.Read("chunk-1").AsSpan().IndexOf("weak"u8);
        disk.FlipBit("chunk-1", bit: 8 * secondBlockStart);

        Assert.False(chunk.TryWrite(offset: 2, "XXXX"u8));
        Assert.Equal("good"u8.ToArray(), chunk.Read(offset: 0, length: 4));

        Assert.True(chunk.TryWrite(offset: 0, "fine"u8));
        Assert.Equal("fine"u8.ToArray(), chunk.Read(offset: 0, length: 4));
    }
}
