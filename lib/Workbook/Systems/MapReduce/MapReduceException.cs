using System.Text;
using Workbook.Data;

namespace Workbook.MapReduce;

/// <summary>
/// A job could not be run, or could not be finished. The message is one sentence that says what to
/// do about it.
/// </summary>
public sealed class MapReduceException(string message, Exception? inner = null) : Exception(message, inner)
{
    private const int MaxQuotedBytes = 80;

    /// <summary>The input file whose line the map function failed on; otherwise null.</summary>
    public string? File { get; init; }

    /// <summary>
    /// The number of that line, from 1. <see cref="Job.RunMapTask"/> counts from the start of the
    /// split.
    /// </summary>
    public long? LineNumber { get; init; }

    /// <summary>
    /// The key that the reduce function failed on, as it would be written to the output; otherwise
    /// null.
    /// </summary>
    public string? Key { get; init; }

    internal static Exception Create(string sentence, Exception? cause) => new MapReduceException(sentence, cause);

    /// <summary>The map function threw on the reader's current line.</summary>
    internal static MapReduceException FromMapError(LineReader lines, Exception error)
    {
        var number = lines.GetLineNumber();
        var place = $"line {number} of {lines.File}, {Quote(lines.Current.Span)}";
        return new MapReduceException($"The map function failed on {place}: {DescribeError(error)}.", error)
        {
            File = lines.File,
            LineNumber = number,
        };
    }

    /// <summary>The reduce function threw on a key.</summary>
    internal static MapReduceException FromReduceError(ReadOnlySpan<byte> printedKey, Exception error) =>
        new($"The reduce function failed on the key {Quote(printedKey)}: {DescribeError(error)}.", error)
        {
            Key = Encoding.UTF8.GetString(printedKey),
        };

    internal static string Quote(ReadOnlySpan<byte> bytes)
    {
        var isTooLong = bytes.Length > MaxQuotedBytes;
        var text = Encoding.UTF8.GetString(isTooLong ? bytes[..MaxQuotedBytes] : bytes).ReplaceLineEndings("⏎");
        return isTooLong ? $"'{text}…'" : $"'{text}'";
    }

    /// <summary>
    /// Formats an exception as the end of a sentence: on one line, without its full stop.
    /// </summary>
    internal static string DescribeError(Exception exception) =>
        $"{exception.GetType().Name}: {exception.Message.ReplaceLineEndings(" ").TrimEnd('.')}";
}
