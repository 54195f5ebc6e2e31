using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Writes a value in a few words, without running the reader's code. Each part gets only the room
/// that is left in the line, so cycles and huge values end early.
/// </summary>
internal static class ValueWriter
{
    private const int MaxItems = 60;
    private const int LongestString = 24;
    private const int RoomForItem = 48;
    private const int RoomForLine = 72;

    /// <summary>Null for a value that is no data, such as a timer or a query.</summary>
    public static FieldValue? Describe(object? value)
    {
        try
        {
            if (Write(value, RoomForLine) is not { } text) return null;
            if (OpenCollection(value) is not var (items, count))
                return new(text) { IsInteger = value is long or int or short or byte or ulong or uint };
            var shown = items.Take(MaxItems).Select(item => WritePart(item, RoomForItem));
            if (value is IDictionary) shown = shown.Order(Comparer<string>.Create(Words.CompareNaturally));
            return new(text) { Items = [.. shown], Count = count };
        }
        catch (InvalidOperationException)
        {
            // A default ImmutableArray has no items to ask for, and JSON may hold invalid text.
            return new("?");
        }
    }

    /// <summary>Text stays text. Other bytes, such as a hash, show their first digits.</summary>
    public static string WriteBytes(ReadOnlySpan<byte> bytes)
    {
        const int bytesOfHash = 4;
        var start = Encoding.Latin1.GetString(bytes[..Math.Min(bytes.Length, LongestString)]);
        var isText = start.All(letter => letter is (>= ' ' and <= '~') or '\n');
        var shown = isText ? start.Length : Math.Min(bytes.Length, bytesOfHash);
        var text = isText ? WriteString(start) : $"0x{Convert.ToHexStringLower(bytes[..shown])}";
        return bytes.Length > shown ? $"{text}… ({Words.Count(bytes.Length, "byte")})" : text;
    }

    private static string WritePart(object? value, int room) => (room > 0 ? Write(value, room) : null) ?? "…";

    private static string? Write(object? value, int room) => value switch
    {
        null or NodeId { Name: null } or JsonElement { ValueKind: JsonValueKind.Null } => "none",
        string text => WriteString(text),
        StringBuilder text => WriteString(text.ToString(0, Math.Min(text.Length, LongestString + 1))),
        bool holds => holds ? "true" : "false",
        byte[] bytes when value.GetType() == typeof(byte[]) => WriteBytes(bytes),
        ReadOnlyMemory<byte> bytes => WriteBytes(bytes.Span),
        TimeSpan length => Words.Time(length),
        Instant time => Words.Time(time.SinceStart),
        NodeId node => WriteString(node.Name),
        Sender sender => Write(sender.Node, room),
        Caller caller => Write(caller.Node, room),
        Enum or VectorClock => Words.Cut($"{value}", RoomForLine),
        BigInteger number when number.GetBitLength() > 512 => $"a number of {number.GetBitLength()} bits",
        IFormattable number and ValueType when CodePlace.IsDotNets(value.GetType().Assembly) =>
            WriteString(number.ToString(null, CultureInfo.InvariantCulture)),
        Process => null,
        _ when OpenCollection(value) is var (items, count) => $"[{Join(items, room, count)}]",
        JsonElement { ValueKind: JsonValueKind.Object } json =>
            $"({Join(json.EnumerateObject().Cast<object>(), room)})",
        JsonElement json => WriteString(json.ValueKind == JsonValueKind.String ? json.GetString()! : json.GetRawText()),
        JsonProperty { Name: ['I', 't', 'e', 'm', >= '1' and <= '7'] } ofTuple => Write(ofTuple.Value, room),
        JsonProperty member => WritePair(member.Name, member.Value, room),
        DictionaryEntry entry => WritePair(entry.Key, entry.Value, room),
        _ => WriteObject(value, room),
    };

    private static string? WriteObject(object value, int room)
    {
        var type = value.GetType();
        if (value is ITuple tuple && CodePlace.IsDotNets(type.Assembly))
            return $"({Join(Enumerable.Range(0, tuple.Length).Select(index => tuple[index]), room)})";
        if (IsGeneric(type, typeof(KeyValuePair<,>)))
            return WritePair(GetProperty(value, "Key"), GetProperty(value, "Value"), room);
        if (!ObjectFields.CanRead(type)) return null;
        var name = type.Name.Split('`', '<')[0];

        // Only a record that has the whole line has room for the names of its fields.
        var fields = ObjectFields.Read(value)
            .Select(field => room == RoomForLine ? new DictionaryEntry(field.Name, field.Value) : field.Value);
        var parts = Join(fields, room - name.Length);
        return parts.Length == 0 ? name : $"{name}({parts})";
    }

    private static string WritePair(object? key, object? value, int room)
    {
        // A large key would leave no room for its value, so a key that has a name goes by it.
        if (key is not null && ObjectFields.CanRead(key.GetType()) && ObjectFields.Read(key).ToList() is
            [{ Name: "Name", Value: string name }, _, _, ..])
        {
            key = name;
        }

        var start = $"{WritePart(key, room - 1)}=";
        return start + WritePart(value, room - start.Length);
    }

    private static string WriteString(string text)
    {
        if (text.Length == 0) return "“”";
        if (text.Length <= LongestString) return text.ReplaceLineEndings(" ");
        var end = char.IsHighSurrogate(text[LongestString - 1]) ? LongestString - 1 : LongestString;
        return text[..end].ReplaceLineEndings(" ") + "…";
    }

    private static string Join(IEnumerable<object?> parts, int room, int? count = null)
    {
        const int punctuation = 2;
        List<string> texts = [];
        foreach (var part in parts)
        {
            room -= punctuation;
            if (room <= 0)
            {
                texts.Add(count is { } all && texts.Count > 0 ? $"… {Words.Number(all - texts.Count)} more" : "…");
                break;
            }

            texts.Add(WritePart(part, room));
            room -= texts[^1].Length;
        }

        return string.Join(", ", texts);
    }

    /// <summary>Opens only .NET's collections: other sequences may run the reader's code.</summary>
    private static (IEnumerable<object?> Items, int Count)? OpenCollection(object? value)
    {
        if (value is JsonElement { ValueKind: JsonValueKind.Array } json)
            return (json.EnumerateArray().Cast<object?>(), json.GetArrayLength());
        if (value?.GetType() is not { } type || type == typeof(byte[])) return null;
        if (IsGeneric(type, typeof(PriorityQueue<,>))) return OpenCollection(GetProperty(value, "UnorderedItems"));
        if (value is not IEnumerable items) return null;
        if (!type.IsArray && !type.Name.StartsWith("<>z__ReadOnly", StringComparison.Ordinal))
        {
            if (!CodePlace.IsDotNets(type.Assembly)) return null;
            if (type.Namespace?.StartsWith("System.Collections", StringComparison.Ordinal) != true) return null;
            if (type.Namespace == "System.Collections.ObjectModel") return OpenCollection(Unwrap(value));
        }

        var count = (value as ICollection)?.Count ?? GetProperty(value, "Count") as int?;
        return count is null ? null : (items.Cast<object?>(), count.Value);
    }

    /// <summary>A read-only wrapper may hold a collection of the reader's own class.</summary>
    private static IEnumerable? Unwrap(object wrapper) => wrapper.GetType()
        .GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
        .Select(field => field.GetValue(wrapper)).OfType<IEnumerable>().FirstOrDefault();

    private static bool IsGeneric(Type type, Type definition) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == definition;

    private static object? GetProperty(object owner, string name) => owner.GetType().GetProperty(name)?.GetValue(owner);
}
