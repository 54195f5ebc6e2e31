using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Text;

namespace Workbook.Files;

/// <summary>Turns the bytes of a file into UTF-8, and refuses those that are not text.</summary>
/// <param name="createError">Creates the exception from a sentence and its cause.</param>
/// <param name="encoding">The encoding that the user has named, if any.</param>
/// <param name="option">How the user names an encoding; null if there is no way.</param>
internal sealed class TextFormat(
    Func<string, Exception?, Exception> createError, string? encoding = null, string? option = null)
{
    private const int MaxBytes = 512 << 20;
    private const int BufferBytes = 64 << 10;
    private const int TarSignatureOffset = 256;
    private const string UnpackAdvice = "unpack it first, because only gzip is read directly";

    /// <summary>A file's bytes, or those inside it if it is compressed with gzip.</summary>
    public PeekedStream Decompress(Stream input, string file) => TranslateErrors(file, () =>
    {
        var bytes = new PeekedStream(input);
        if (!bytes.IsGzip) return bytes;

        return new PeekedStream(new GZipStream(bytes, CompressionMode.Decompress)) { CompressedSource = bytes };
    });

    /// <summary>
    /// The text as UTF-8. It is <em>plain</em> if it was neither decompressed nor converted. Only
    /// the start is checked, so the caller must look for zeros and for invalid UTF-8.
    /// </summary>
    public (Stream Text, bool IsPlain) Decode(Stream input, string file)
    {
        var bytes = Decompress(input, file);
        if (DescribeOtherFormat(bytes.Head) is { } format) throw CreateError($"The file {file} is {format}.");

        var fileEncoding = ChooseEncoding(bytes.Head, file);
        if (fileEncoding is UTF8Encoding) return (bytes, IsPlain: bytes.CompressedSource is null);
        return (Encoding.CreateTranscodingStream(bytes, fileEncoding, Encoding.UTF8), IsPlain: false);
    }

    /// <summary>Reads a stream into memory, up to a limit, because some never end.</summary>
    public byte[] ReadToEnd(Stream input, string file) => TranslateErrors(file, () =>
    {
        using var bytes = new MemoryStream();
        var buffer = new byte[BufferBytes];
        while (true)
        {
            var count = input.Read(buffer);
            if (count == 0) break;

            if (bytes.Length + count > MaxBytes)
                throw new IOException("it has more than 512 MB; split it into independent parts");
            bytes.Write(buffer, 0, count);
        }

        return bytes.ToArray();
    });

    /// <summary>Runs code that opens or reads a file, and turns its errors into refusals.</summary>
    public T TranslateErrors<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (
            error is IOException or UnauthorizedAccessException or InvalidDataException or DecoderFallbackException)
        {
            throw CreateError(DescribeReadError(file, error), error);
        }
    }

    public Exception CreateNulBytesError(string file) => CreateError(
        $"The file {file} contains NUL bytes, so it is binary data, or UTF-16 without a byte order mark: "
        + $"{SuggestEncoding("\"utf-16\"")}.");

    public Exception CreateNotUtf8Error(string place) =>
        CreateError($"{place} is not UTF-8: {SuggestEncoding("\"windows-1252\" (Western) or \"gbk\" (Chinese)")}.");

    public static string DescribeReadError(string file, Exception error) => error switch
    {
        InvalidDataException => $"The gzip file {file} is damaged or incomplete: download or compress it again.",
        DecoderFallbackException =>
            $"The file {file} has bytes that its encoding doesn't allow: check the encoding, or save it as UTF-8.",
        _ => $"The input file {file} cannot be read: {error.Message.TrimEnd('.')}.",
    };

    /// <summary>The encoding that a byte order mark names; null without a mark.</summary>
    public static string? FindMarkedEncoding(ReadOnlySpan<byte> head)
    {
        // Latin-1 has no mark, and accepts all bytes.
        using var reader = new StreamReader(new MemoryStream(head.ToArray()), Encoding.Latin1);
        reader.Peek();
        return reader.CurrentEncoding == Encoding.Latin1 ? null : reader.CurrentEncoding.WebName;
    }

    /// <summary>The encoding with this name; null if .NET has none.</summary>
    public static Encoding? FindEncoding(string name, DecoderFallback fallback)
    {
        try
        {
            return Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, fallback);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return FindCodePage(name, fallback);
        }
    }

    /// <summary>Recognizes other formats than text by their first bytes; null for text.</summary>
    private static string? DescribeOtherFormat(ReadOnlySpan<byte> head) => head switch
    {
        _ when head.StartsWith("%PDF-"u8) => "a PDF document: save it as plain text first",
        _ when head.StartsWith(@"{\rtf"u8) => "an RTF document: save it as plain text first",
        [0x50, 0x4B, 3, 4, ..] => "a zip archive, or a document such as .docx: unpack it, or save it as plain text",
        [0x42, 0x5A, 0x68, _, 0x31, 0x41, 0x59, ..] => $"compressed with bzip2: {UnpackAdvice}",
        [0xFD, 0x37, 0x7A, 0x58, 0x5A, ..] => $"compressed with xz: {UnpackAdvice}",
        [0x28, 0xB5, 0x2F, 0xFD, ..] => $"compressed with zstd: {UnpackAdvice}",
        [0x1F, 0x8B, ..] => "compressed twice: unpack it first",
        _ when head.IndexOf("\0ustar"u8) == TarSignatureOffset => "a tar archive: unpack it first",
        _ => null,
    };

    /// <summary>A byte order mark wins over the user's encoding. The default is UTF-8.</summary>
    private Encoding ChooseEncoding(ReadOnlySpan<byte> head, string file)
    {
        var userEncoding = GetEncoding(encoding ?? "utf-8", file);
        if (FindMarkedEncoding(head) is { } name) return GetEncoding(name, file);

        var mayHaveZeros = userEncoding is UnicodeEncoding or UTF32Encoding;
        return mayHaveZeros || !head.Contains((byte)0) ? userEncoding : throw CreateNulBytesError(file);
    }

    private Encoding GetEncoding(string name, string file) =>
        FindEncoding(name, DecoderFallback.ExceptionFallback) ?? throw CreateError(
            $"The encoding '{name}' for {file} is unknown: "
            + "use a name such as utf-8, utf-16, latin1, windows-1252 or shift_jis.");

    // This is a separate method, so that a browser downloads the assembly with the rare encodings
    // only when it needs one.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Encoding? FindCodePage(string name, DecoderFallback fallback) =>
        CodePagesEncodingProvider.Instance.GetEncoding(name, EncoderFallback.ExceptionFallback, fallback);

    private Exception CreateError(string sentence, Exception? cause = null) => createError(sentence, cause);

    private string SuggestEncoding(string example)
    {
        var alternative = option is null ? "" : $", or name its encoding, as in {option} {example}";
        return $"save the file as UTF-8 text{alternative}";
    }
}
