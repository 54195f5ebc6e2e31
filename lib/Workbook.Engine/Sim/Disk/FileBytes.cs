namespace Workbook.Sim;

/// <summary>
/// A file's contents at one moment: a prefix of a buffer that later appends share. Visible bytes
/// never change, so keeping an older version costs nothing. The exception is a flipped bit, which
/// shows in all versions.
/// </summary>
internal readonly record struct FileBytes
{
    private readonly SharedBuffer _buffer;

    private FileBytes(SharedBuffer buffer, int length)
    {
        _buffer = buffer;
        Length = length;
    }

    public int Length { get; }

    public ReadOnlySpan<byte> Span => _buffer.Bytes.AsSpan(0, Length);

    private sealed class SharedBuffer(byte[] bytes)
    {
        public byte[] Bytes { get; set; } = bytes;

        /// <summary>The number of bytes that some version uses. They must not change.</summary>
        public int UsedLength { get; set; } = bytes.Length;
    }

    public static FileBytes Of(ReadOnlySpan<byte> bytes) => new(new SharedBuffer(bytes.ToArray()), bytes.Length);

    /// <summary>
    /// Appends bytes: in place if no other version has appended to this buffer, and otherwise to a
    /// copy.
    /// </summary>
    public FileBytes WithAppended(ReadOnlySpan<byte> newBytes)
    {
        var length = Length + newBytes.Length;
        var buffer = _buffer.UsedLength == Length ? _buffer : new SharedBuffer(Span.ToArray());
        if (length > buffer.Bytes.Length)
        {
            var doubledLength = Math.Min(buffer.Bytes.Length * 2L, Array.MaxLength);
            var largerArray = new byte[Math.Max(length, doubledLength)];
            buffer.Bytes.AsSpan(0, Length).CopyTo(largerArray);
            buffer.Bytes = largerArray;
        }

        newBytes.CopyTo(buffer.Bytes.AsSpan(Length));
        buffer.UsedLength = length;
        return new FileBytes(buffer, length);
    }

    /// <summary>Only the first bytes.</summary>
    public FileBytes TakePrefix(int length) => new(_buffer, length);

    /// <summary>Flips one bit in place, in all versions that share these bytes.</summary>
    public void FlipBit(long bit)
    {
        var mask = (byte)(1 << (int)(bit % 8));
        _buffer.Bytes[bit / 8] ^= mask;
    }

    public bool SharesBytesWith(FileBytes other) => ReferenceEquals(_buffer, other._buffer);
}
