using System.Buffers;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;

namespace Workbook.Live;

/// <summary>Turns the bytes of a file into UTF-8, and refuses those that are not text.</summary>
/// <param name="refuse">Creates the exception from a sentence and its cause.</param>
/// <param name="encoding">The encoding that the user has named, if any.</param>
/// <param name="option">How the user names an encoding; null if there is no way.</param>
internal sealed class TextFormat(
    Func<string, Exception?, Exception> refuse, string? encoding = null, string? option = null)
{
    private const int MaxBytes = 1 << 29;
    private const string Unpack = "unpack it first, because only gzip is read directly";

    /// <summary>A file's bytes, or those inside it if it is compressed with gzip.</summary>
    public PeekedStream Decompress(Stream input, string file) => Reading(file, () =>
    {
        var bytes = new PeekedStream(input);
        return bytes.IsGzip ? new(new GZipStream(bytes, CompressionMode.Decompress)) { Compressed = bytes } : bytes;
    });

    /// <summary>
    /// The text as UTF-8, and whether those are the file's own bytes. Only the start is checked, so
    /// the caller must look for zeros and for invalid UTF-8.
    /// </summary>
    public (Stream Text, bool IsPlain) Decode(Stream input, string file)
    {
        var bytes = Decompress(input, file);
        if (OtherFormat(bytes.Head) is { } format) throw Refuse($"The file {file} is {format}.");
        var found = EncodingOf(bytes.Head, file);
        return found is UTF8Encoding
            ? (bytes, bytes.Compressed is null)
            : (Encoding.CreateTranscodingStream(bytes, found, Encoding.UTF8), false);
    }

    /// <summary>Reads a stream into memory, up to a limit, because some never end.</summary>
    public byte[] ReadToEnd(Stream input, string file) => Reading(file, () =>
    {
        using var bytes = new MemoryStream();
        var buffer = new byte[1 << 16];
        while (input.Read(buffer) is var count and > 0)
        {
            if (bytes.Length + count > MaxBytes)
                throw new IOException("it has more than 512 MB; split it into independent parts");
            bytes.Write(buffer, 0, count);
        }

        return bytes.ToArray();
    });

    /// <summary>Runs code that opens or reads a file, and turns its errors into refusals.</summary>
    public T Reading<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (
            error is IOException or UnauthorizedAccessException or InvalidDataException or DecoderFallbackException)
        {
            throw Refuse(CannotBeRead(file, error), error);
        }
    }

    public Exception HasZeros(string file) => Refuse(
        $"The file {file} contains NUL bytes, so it is binary data, or UTF-16 without a byte order mark: "
        + $"{Advice("utf-16")}.");

    public Exception IsNotUtf8(string place) => Refuse($"{place} is not UTF-8: {Advice("windows-1252")}.");

    public static string CannotBeRead(string file, Exception error) => error switch
    {
        InvalidDataException => $"The gzip file {file} is damaged or incomplete: download or compress it again.",
        DecoderFallbackException =>
            $"The file {file} has bytes that its encoding doesn't allow: check the encoding, or save it as UTF-8.",
        _ => $"The input file {file} cannot be read: {error.Message.TrimEnd('.')}.",
    };

    /// <summary>The encoding that a byte order mark names; null without a mark.</summary>
    public static string? MarkedEncoding(ReadOnlySpan<byte> head) => head switch
    {
        [0xEF, 0xBB, 0xBF, ..] => "utf-8",
        [0xFF, 0xFE, 0, 0, ..] => "utf-32LE",
        [0, 0, 0xFE, 0xFF, ..] => "utf-32BE",
        [0xFF, 0xFE, ..] => "utf-16LE",
        [0xFE, 0xFF, ..] => "utf-16BE",
        _ => null,
    };

    private static string? OtherFormat(ReadOnlySpan<byte> head) => head switch
    {
        _ when head.StartsWith("%PDF-"u8) => "a PDF document: save it as plain text first",
        _ when head.StartsWith(@"{\rtf"u8) => "an RTF document: save it as plain text first",
        [0x50, 0x4B, 3, 4, ..] => "a zip archive, or a document such as .docx: unpack it, or save it as plain text",
        [0x42, 0x5A, 0x68, _, 0x31, 0x41, 0x59, ..] => $"compressed with bzip2: {Unpack}",
        [0xFD, 0x37, 0x7A, 0x58, 0x5A, ..] => $"compressed with xz: {Unpack}",
        [0x28, 0xB5, 0x2F, 0xFD, ..] => $"compressed with zstd: {Unpack}",
        [0x1F, 0x8B, ..] => "compressed twice: unpack it first",
        { Length: >= 512 } when head[256..].StartsWith("\0ustar"u8) => "a tar archive: unpack it first",
        _ => null,
    };

    private Encoding EncodingOf(ReadOnlySpan<byte> head, string file)
    {
        var named = encoding is null ? null : Named(encoding, file);
        if (MarkedEncoding(head) is { } marked) return Named(marked, file);

        var (isWide, hasZeros) = (named is UnicodeEncoding or UTF32Encoding, head.Contains((byte)0));
        if (hasZeros && !isWide) throw HasZeros(file);

        // These encodings switch alphabets by escape sequences, so their bytes are valid UTF-8.
        if (named is null && head.IndexOf("\e$"u8) >= 0)
            throw Refuse($"The file {file} has the escape sequences of ISO 2022: {Advice("iso-2022-jp")}.");
        if (named is null or UTF8Encoding) return Encoding.UTF8;

        // Many encodings accept any bytes, but their texts are hardly ever valid UTF-8 by chance.
        var status = Utf8.ToUtf16(
            head, new char[head.Length], out var valid, out _, replaceInvalidSequences: false, isFinalBlock: false);
        if (status != OperationStatus.InvalidData && (isWide ? valid > 0 && !hasZeros : !Ascii.IsValid(head[..valid])))
            throw Refuse($"The file {file} looks like UTF-8, not {encoding}: read it without naming an encoding.");

        // In the wrong byte order, each space becomes U+2000 and each line feed becomes U+0A00.
        if (named is UnicodeEncoding && Encoding.GetEncoding(named.CodePage).GetString(head) is var text
            && text.AsSpan().ContainsAny('\u2000', '\u0A00') && !text.AsSpan().ContainsAny(' ', '\n'))
        {
            var other = named.CodePage == Encoding.Unicode.CodePage ? "utf-16BE" : "utf-16LE";
            throw Refuse($"The file {file} doesn't have the byte order of {encoding}: {Advice(other)}.");
        }

        return named;
    }

    private Encoding Named(string name, string file)
    {
        try
        {
            return Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return CodePage(name) ?? throw Refuse(
                $"The encoding '{name}' for {file} is unknown: "
                + "use a name such as utf-8, utf-16, latin1, windows-1252 or shift_jis.");
        }
    }

    // This is a separate method, so that a page fetches the code pages only when it needs them.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Encoding? CodePage(string name) => CodePagesEncodingProvider.Instance
        .GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);

    private Exception Refuse(string sentence, Exception? cause = null) => refuse(sentence, cause);

    private string Advice(string example) =>
        "save the file as UTF-8 text" + (option is null ? "" : $", or name its encoding, as in {option} \"{example}\"");
}
