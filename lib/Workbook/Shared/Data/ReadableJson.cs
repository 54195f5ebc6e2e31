using System.Collections;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Workbook.Data;

/// <summary>
/// Writes a value as one line of JSON for an output file. Unlike <see cref="RecordJson"/>, it names
/// the fields, and nothing has to read the value back.
/// </summary>
internal static class ReadableJson
{
    public static readonly JsonSerializerOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = RecordType.MaxDepth,
    };

    /// <exception cref="InvalidDataException">The value, or a part of it, is not data.</exception>
    public static string Of(object? value) => ToNode(value, depth: 0)?.ToJsonString(Options) ?? "null";

    private static JsonNode? ToNode(object? value, int depth) => value switch
    {
        null => null,
        bool truth => truth,
        double number when double.IsFinite(number) => number,
        float number when float.IsFinite(number) => number,
        sbyte or byte or short or ushort or int or uint or long or ulong or decimal =>
            JsonNode.Parse(RecordType.FormatScalar(value)),
        _ when value is ByteString || RecordType.IsScalar(value.GetType()) => RecordType.FormatScalar(value),
        _ when depth >= RecordType.MaxDepth => throw new InvalidDataException(
            $"A record contains itself, or is nested more than {RecordType.MaxDepth} levels deep: "
            + "select the parts that you need."),
        JsonNode json => json.DeepClone(),
        IDictionary table when HasScalarKeys(table) =>
            ToObject(table.Keys.Cast<object>().Select(key => (RecordType.FormatScalar(key), table[key])), depth),
        DictionaryEntry entry => ToObject([("key", entry.Key), ("value", entry.Value)], depth),
        Array { Rank: > 1 } grid => ToArray(ListRows(grid), depth),
        IEnumerable items when IsBuiltInCollection(items.GetType()) => FromCollection(items, depth),
        ITuple tuple => ToArray(Enumerable.Range(0, tuple.Length).Select(index => tuple[index]), depth),
        _ => FromFields(value, depth),
    };

    /// <summary>A group of LINQ has a key besides its items.</summary>
    private static JsonNode FromCollection(IEnumerable collection, int depth)
    {
        var items = collection.Cast<object?>();
        var group = collection.GetType().GetInterfaces()
            .FirstOrDefault(type => RecordType.IsGeneric(type, typeof(IGrouping<,>)));
        if (group is null) return ToArray(items, depth);

        var key = group.GetProperty("Key")!.GetValue(collection);
        return ToObject([("Key", key), ("Items", items.ToList())], depth);
    }

    private static JsonNode FromFields(object value, int depth)
    {
        var type = value.GetType();
        if (RecordType.ExplainWhyNotPlain(type) is null)
        {
            var fields = RecordType.FieldsOf(type).Select(field => (RecordType.NameOf(field), field.GetValue(value)));
            return ToObject(fields, depth);
        }

        // A Uri or an IP address is best written as its text.
        if (RecordType.HasOwnText(type)) return RecordType.FormatScalar(value);
        throw new InvalidDataException(
            $"A {TypeNames.Of(type)} cannot be written as text: "
            + "select its data as numbers, strings, tuples, records, arrays or lists.");
    }

    private static bool HasScalarKeys(IDictionary table) => IsBuiltInCollection(table.GetType())
        && table.GetType().GenericTypeArguments is [var keyType, _]
        && RecordType.IsScalar(keyType);

    /// <summary>A program's own collection may hold more data than its items.</summary>
    private static bool IsBuiltInCollection(Type type) =>
        type.IsArray || RecordType.IsFrameworkType(type) || type.IsDefined(typeof(CompilerGeneratedAttribute), false);

    /// <summary>Turns an array with several dimensions into arrays of arrays.</summary>
    private static IEnumerable<object?> ListRows(Array grid)
    {
        var rows = grid.Cast<object?>();
        if (grid.Length == 0) return rows;

        for (var dimension = grid.Rank - 1; dimension > 0; dimension--) rows = rows.Chunk(grid.GetLength(dimension));
        return rows;
    }

    private static JsonArray ToArray(IEnumerable<object?> items, int depth) =>
        new([.. items.Select(item => ToNode(item, depth + 1))]);

    private static JsonObject ToObject(IEnumerable<(string Name, object? Value)> members, int depth) =>
        new(members.Select(member => KeyValuePair.Create(member.Name, ToNode(member.Value, depth + 1))));
}
