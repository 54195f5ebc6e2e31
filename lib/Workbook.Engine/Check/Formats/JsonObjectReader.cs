using System.Text;
using System.Text.Json;

namespace Workbook.Check;

/// <summary>
/// The objects of a JSON text, one after the other: of one array, or with nothing but blanks
/// between them. Members come as data, with the line of each object.
/// </summary>
internal sealed class JsonObjectReader
{
    private static readonly JsonReaderOptions Options = new()
    {
        AllowMultipleValues = true,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
        MaxDepth = Datum.MaxDepth,
    };

    private readonly byte[] _bytes;
    private readonly TextPool _pool = new();
    private readonly char[] _buffer = new char[1024];
    private JsonReaderState _state = new(Options);
    private int _position;
    private int _linesCountedUpTo;
    private bool _isInArray;

    public JsonObjectReader(string text) => _bytes = Encoding.UTF8.GetBytes(text);

    /// <summary>The start and end of the last object read, in bytes.</summary>
    public (int From, int To) Range { get; private set; }

    /// <summary>The line of the object that was read last; the first is 1.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>
    /// Reads the next object into the list, which is emptied first; false when there is none.
    /// </summary>
    /// <exception cref="HistoryFormatException">
    /// The text is not JSON, or holds something other than objects.
    /// </exception>
    public bool TryReadObject(List<(string Name, Datum Value)> members)
    {
        LongWork.ThrowIfInterrupted();
        members.Clear();
        try
        {
            var reader = new Utf8JsonReader(_bytes.AsSpan(_position), isFinalBlock: true, _state);
            var found = TryReadObject(ref reader, members);
            _state = reader.CurrentState;
            _position += (int)reader.BytesConsumed;

            // Lines were last counted up to the object's opening brace, so the object begins there.
            Range = (_linesCountedUpTo, _position);
            return found;
        }
        catch (JsonException error)
        {
            throw CreateSyntaxError((int)(error.LineNumber ?? 0) + 1, (int)(error.BytePositionInLine ?? 0));
        }
    }

    /// <summary>
    /// Builds the error message. The character at which the JSON breaks decides the advice.
    /// </summary>
    private HistoryFormatException CreateSyntaxError(int line, int column)
    {
        var rest = _bytes.AsSpan();
        for (var skipped = 1; skipped < line; skipped++) rest = rest[(rest.IndexOf((byte)'\n') + 1)..];
        rest = rest[Math.Min(column, rest.Length)..];
        if (rest.IndexOfAnyExcept(" \t\r\n"u8) < 0)
            return new(line, "the text ends in the middle of the JSON; is a bracket missing, or was the file cut off?");
        if (rest[0] is (byte)'\n' or (byte)'\r')
            return new(line, "the line ends in the middle of a text in quotes; was it cut off?");

        const int maxBytesPerCharacter = 4;
        var nextText = Encoding.UTF8.GetString(rest[..Math.Min(rest.Length, maxBytesPerCharacter)]);
        var character = Texts.Abbreviate(nextText.AsSpan(0, 1));
        var advice = character switch
        {
            "," => "objects on lines of their own have no commas between them, unless they are in one array, [ ].",
            "[" or "{" => $"is a comma missing before it, or is it nested more than {Datum.MaxDepth} deep?",
            _ =>
                "JSON has names and texts in double quotes, commas between members, "
                    + "and each bracket closed by its like.",
        };
        return new(line, $"the JSON breaks at {character} (byte {column + 1} of the line): {advice}");
    }

    private bool TryReadObject(ref Utf8JsonReader reader, List<(string, Datum)> members)
    {
        while (reader.Read())
        {
            CountLines(_position + (int)reader.TokenStartIndex);
            switch (reader.TokenType)
            {
                case JsonTokenType.StartArray when !_isInArray:
                    _isInArray = true;
                    break;
                case JsonTokenType.EndArray:
                    _isInArray = false;
                    break;
                case JsonTokenType.StartObject:
                    ReadMembers(ref reader, members);
                    return true;
                default:
                    throw new HistoryFormatException(Line,
                        "there should be an object for each event, {\"process\": 0, \"type\": \"invoke\", "
                            + "\"f\": \"read\"}, alone or in one array.");
            }
        }

        return false;
    }

    private void ReadMembers(ref Utf8JsonReader reader, List<(string, Datum)> members)
    {
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var name = ReadString(ref reader);
            reader.Read();
            members.Add((name, ReadValue(ref reader)));
        }
    }

    private Datum ReadValue(ref Utf8JsonReader reader)
    {
        switch (reader.TokenType)
        {
            case JsonTokenType.Null:
                return Datum.Nil;
            case JsonTokenType.True or JsonTokenType.False or JsonTokenType.Number:
                return new(DatumKind.Word, _pool.Intern(Encoding.UTF8.GetString(reader.ValueSpan)));
            case JsonTokenType.String:
                return new(DatumKind.Quoted, ReadString(ref reader));
        }

        // The reader has a limit of its own for the depth, so this recursion has one too.
        var isMap = reader.TokenType == JsonTokenType.StartObject;
        var items = new List<Datum>();
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndArray or JsonTokenType.EndObject))
        {
            items.Add(reader.TokenType == JsonTokenType.PropertyName
                ? new(DatumKind.Quoted, ReadString(ref reader))
                : ReadValue(ref reader));
        }

        return new(isMap ? DatumKind.Map : DatumKind.List, "", [.. items]);
    }

    private string ReadString(ref Utf8JsonReader reader)
    {
        try
        {
            var maxLength = reader.ValueSpan.Length;
            if (maxLength > _buffer.Length) return reader.GetString()!;
            var length = reader.CopyString(_buffer);
            return _pool.Intern(_buffer.AsSpan(0, length));
        }
        catch (InvalidOperationException)
        {
            throw new HistoryFormatException(Line,
                "this text in quotes holds half a character (an unpaired surrogate such as \\ud800); "
                    + "write the whole character.");
        }
    }

    private void CountLines(int end)
    {
        Line += _bytes.AsSpan(_linesCountedUpTo, end - _linesCountedUpTo).Count((byte)'\n');
        _linesCountedUpTo = end;
    }
}
