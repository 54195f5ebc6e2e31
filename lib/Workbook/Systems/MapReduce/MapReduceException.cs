using System.Text;
using Workbook.Data;

namespace Workbook.MapReduce;

/// <summary>
/// A job could not be run, or could not be finished. The message is one sentence that says what to
/// do about it.
/// </summary>
public sealed class MapReduceException(string message, Exception? inner = null) : Exception(message, inner)
{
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

    internal static Exception Refuse(string sentence, Exception? cause) => new MapReduceException(sentence, cause);

    /// <summary>The map function threw on the reader's current line.</summary>
    internal static MapReduceException InMap(LineReader lines, Exception error)
    {
        var number = lines.LineNumber();
        return new MapReduceException(
            $"The map function failed on line {number} of {lines.File}, {Quote(lines.Current.Span)}: {Of(error)}.",
            error)
        {
            File = lines.File,
            LineNumber = number,
        };
    }

    /// <summary>The reduce function threw on a key.</summary>
    internal static MapReduceException InReduce(ReadOnlySpan<byte> printedKey, Exception error) =>
        new($"The reduce function failed on the key {Quote(printedKey)}: {Of(error)}.", error)
        {
            Key = Encoding.UTF8.GetString(printedKey),
        };

    internal static string Quote(ReadOnlySpan<byte> bytes)
    {
        var text = Encoding.UTF8.GetString(bytes.Length > 80 ? bytes[..80] : bytes).ReplaceLineEndings("⏎");
        return bytes.Length > 80 ? $"'{text}…'" : $"'{text}'";
    }

    /// <summary>
    /// Formats an exception as the end of a sentence: on one line, without its full stop.
    /// </summary>
    internal static string Of(Exception exception) =>
        $"{exception.GetType().Name}: {exception.Message.ReplaceLineEndings(" ").TrimEnd('.')}";
}
