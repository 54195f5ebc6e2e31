using System.Text;

namespace Workbook.Kernel.Running;

/// <summary>
/// Reads UTF-8 text from another process as soon as it arrives. A <see cref="StreamReader"/> can't:
/// when a read has just filled its buffer, it keeps that text and waits for more.
/// </summary>
internal sealed class PipeText(Stream pipe)
{
    private const int BufferSize = 16 << 10;

    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly byte[] _bytes = new byte[BufferSize];
    private readonly char[] _characters = new char[Encoding.UTF8.GetMaxCharCount(BufferSize)];

    /// <summary>The next piece, which is valid until the next call; empty at the end.</summary>
    internal async Task<ReadOnlyMemory<char>> ReadAsync()
    {
        while (true)
        {
            var byteCount = await pipe.ReadAsync(_bytes);
            var characterCount = _decoder.GetChars(_bytes.AsSpan(0, byteCount), _characters, flush: byteCount == 0);
            // If the bytes were only the start of a character, read more.
            if (characterCount > 0 || byteCount == 0) return _characters.AsMemory(0, characterCount);
        }
    }
}
