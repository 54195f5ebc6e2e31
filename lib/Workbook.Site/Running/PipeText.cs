using System.Text;

namespace Workbook.Site.Running;

/// <summary>
/// Reads UTF-8 text from another process as soon as it arrives. A <see cref="StreamReader"/> can't:
/// when a read has just filled its buffer, it keeps that text and waits for more.
/// </summary>
internal sealed class PipeText(Stream pipe)
{
    private const int Most = 16 << 10;

    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly byte[] _bytes = new byte[Most];
    private readonly char[] _letters = new char[Encoding.UTF8.GetMaxCharCount(Most)];

    /// <summary>The next piece, which is valid until the next call; empty at the end.</summary>
    internal async Task<ReadOnlyMemory<char>> ReadAsync()
    {
        while (true)
        {
            var bytes = await pipe.ReadAsync(_bytes);
            var letters = _decoder.GetChars(_bytes.AsSpan(0, bytes), _letters, flush: bytes == 0);
            // The bytes may be only the start of a letter.
            if (letters > 0 || bytes == 0) return _letters.AsMemory(0, letters);
        }
    }
}
