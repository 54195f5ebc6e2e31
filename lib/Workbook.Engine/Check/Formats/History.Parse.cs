using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Workbook.Check;

/// <summary>Histories as texts.</summary>
public sealed partial class History
{
    /// <summary>
    /// Parses a history in any <see cref="HistoryFormat"/>, and guesses the format from the text.
    /// </summary>
    /// <exception cref="HistoryFormatException">The text cannot be read; one sentence says which
    /// line is wrong.</exception>
    public static History Parse(string text) => Parse(text, format: null);

    /// <summary>Reads a history from a text in one format.</summary>
    /// <exception cref="HistoryFormatException">The text cannot be read; one sentence says which
    /// line is wrong.</exception>
    public static History Parse(string text, HistoryFormat format) => Parse(text, (HistoryFormat?)format);

    /// <summary>
    /// Writes one JSON object per operation and line. <see cref="Parse(string)"/> reads it back.
    /// </summary>
    public string ToJson()
    {
        var lines = new ArrayBufferWriter<byte>();
        foreach (var operation in Operations)
        {
            using (var json = new Utf8JsonWriter(
                lines, new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
            {
                JsonOperations.Write(json, operation);
            }

            lines.Write("\n"u8);
        }

        return Encoding.UTF8.GetString(lines.WrittenSpan);
    }

    /// <summary>
    /// Copies some operations from the text that this history was read from, in the same format.
    /// Use it to show others a part of a long log.
    /// </summary>
    /// <param name="text">The input that was parsed.</param>
    /// <param name="operations">The items of <see cref="Operations"/> to keep, not copies.</param>
    public string Excerpt(string text, IEnumerable<Operation> operations)
    {
        ArgumentNullException.ThrowIfNull(text);
        text = HistoryTitle.Remove(text);
        var keptOperations = operations.ToHashSet<object>(ReferenceEqualityComparer.Instance);
        return FormatGuess.Of(text) switch
        {
            HistoryFormat.Drawing => DrawingReader.CopyExcerpt(text, IsKept),
            HistoryFormat.Json when JsonOperations.AreOperations(text) => Check.Excerpt.OfOperations(text, IsKept),
            _ => Check.Excerpt.OfEvents(text, EventPairs.Of(EventPairs.ReadEvents(text)), IsKept),
        };

        bool IsKept(int number) => keptOperations.Contains(Operations[number]);
    }

    /// <summary>
    /// The line on which each operation began; empty if the history was not parsed from text.
    /// </summary>
    internal IReadOnlyList<int> Lines { get; } = [];

    /// <summary>
    /// The names of the events' members that the parser didn't know, and ignored.
    /// </summary>
    internal IReadOnlyList<string> UnknownMembers { get; private init; } = [];

    /// <summary>
    /// The prefix <c>line N: </c> for a sentence about an operation; empty if the history was not
    /// parsed from text.
    /// </summary>
    internal string FormatLinePrefix(int operation) =>
        operation < Lines.Count ? string.Create(CultureInfo.InvariantCulture, $"line {Lines[operation]}: ") : "";

    /// <summary>Skips validation, for operations that are known to be well formed.</summary>
    private History(List<Operation> operations, List<int> lines)
    {
        Operations = operations;
        Lines = lines;
    }

    private static History Parse(string text, HistoryFormat? format)
    {
        ArgumentNullException.ThrowIfNull(text);
        text = HistoryTitle.Remove(text);
        var history = (format ?? FormatGuess.Of(text)) switch
        {
            HistoryFormat.Drawing => FromParsedOperations(DrawingReader.Read(text)),
            HistoryFormat.JepsenLog => EventPairs.BuildHistory(LogEvents.Read(text)),
            HistoryFormat.Edn => EventPairs.BuildHistory(EdnEvents.Read(text)),
            HistoryFormat.Json when JsonOperations.AreOperations(text) =>
                FromParsedOperations(JsonOperations.ReadOperations(text)),
            HistoryFormat.Json => EventPairs.BuildHistory(JsonOperations.ReadEvents(text)),
            _ => throw new ArgumentOutOfRangeException(nameof(format), format, "There is no such format."),
        };

        // An empty history passes every check, which would hide that a test never began.
        if (history.Operations.Count == 0)
            throw new HistoryFormatException(
                line: 1, "no client calls anything here; a history has at least one operation.");
        return history;
    }

    /// <summary>
    /// Builds and validates a history whose times come from the text, and so may contradict each
    /// other.
    /// </summary>
    private static History FromParsedOperations(IEnumerable<(Operation Operation, int Line)> parsedOperations)
    {
        var operations = new List<Operation>();
        var lines = new List<int>();
        foreach (var (operation, line) in parsedOperations)
        {
            operations.Add(operation);
            lines.Add(line);
        }

        if (FindError(operations) is { } error) throw new HistoryFormatException(lines[error.Index], error.Message);
        return new(operations, lines);
    }

    /// <summary>
    /// Builds a history from paired events. Pairing has already checked that each client has one
    /// call open at a time.
    /// </summary>
    internal static History OfPairs(List<Operation> operations, List<int> lines, string[] unknownMembers) =>
        new(operations, lines) { UnknownMembers = unknownMembers };
}
