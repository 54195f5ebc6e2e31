using System.Buffers.Binary;

namespace Workbook.Live;

/// <summary>
/// Splits a connection's bytes into messages: a length of four bytes, big-endian, and then that
/// many bytes.
/// </summary>
internal static class Frame
{
    public const int LengthBytes = 4;

    /// <summary>The most bytes that a frame may hold.</summary>
    public const int Longest = 256 << 20;

    private const int FirstPiece = 64 << 10;

    /// <summary>The next frame, or null where the connection ends between two.</summary>
    /// <exception cref="MalformedException">The length makes no sense.</exception>
    /// <exception cref="EndOfStreamException">The connection ends within a frame.</exception>
    public static async Task<byte[]?> Read(Stream stream, int longest, CancellationToken cancellation)
    {
        var prefix = new byte[LengthBytes];
        var got = await stream.ReadAtLeastAsync(prefix, LengthBytes, throwOnEndOfStream: false, cancellation)
            .ConfigureAwait(false);
        if (got == 0) return null;
        if (got < LengthBytes) throw new EndOfStreamException();
        var length = BinaryPrimitives.ReadUInt32BigEndian(prefix);
        if (length > longest) throw new MalformedException($"a frame of {length} bytes, where {longest} are the most");

        // The buffer grows as bytes arrive, so a false length can't claim memory.
        var frame = new byte[Math.Min(length, FirstPiece)];
        for (var filled = 0; filled < length;)
        {
            if (filled == frame.Length) Array.Resize(ref frame, (int)Math.Min(length, frame.Length * 4L));
            await stream.ReadExactlyAsync(frame.AsMemory(filled), cancellation).ConfigureAwait(false);
            filled = frame.Length;
        }

        return frame;
    }
}

/// <summary>Bytes that no correct node sends. The message says what is wrong with them.</summary>
internal sealed class MalformedException(string what, Exception? inner = null) : Exception(what, inner);
