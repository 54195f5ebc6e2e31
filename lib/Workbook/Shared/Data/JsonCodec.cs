using System.Buffers;
using System.Collections;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Workbook.Data;

/// <summary>
/// Encodes any plain data with <see cref="RecordJson"/>. Equal values may get different bytes, so
/// this codec is not for keys.
/// </summary>
internal sealed class JsonCodec<T> : Codec<T>
{
    private readonly JsonSerializerOptions _printOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = RecordType.MaxDepth,
    };

    public override void Encode(T value, IBufferWriter<byte> to)
    {
        using var json = new MemoryStream();
        RecordJson.Write(json, value, reason => new InvalidDataException(
            $"A {TypeNames.Of(typeof(T))} cannot be written: {reason}. Use plain records, lists and numbers."));
        to.Write(json.ToArray());
    }

    public override T Decode(ReadOnlySpan<byte> bytes) => RecordJson.Read<T>(bytes);

    /// <summary>A record's own ToString would leave out the items of its lists.</summary>
    public override void Print(T value, IBufferWriter<byte> to)
    {
        if (value is not null && RecordType.IsScalar(value.GetType())) base.Print(value, to);
        else Encoding.UTF8.GetBytes(ToReadableJson(value)?.ToJsonString(_printOptions) ?? "null", to);
    }

    private static JsonNode? ToReadableJson(object? value) => value switch
    {
        null => null,
        bool truth => truth,
        double number when double.IsFinite(number) => number,
        float number when float.IsFinite(number) => number,
        sbyte or byte or short or ushort or int or uint or long or ulong or decimal =>
            JsonNode.Parse(RecordType.FormatScalar(value)),
        _ when value is ByteString || RecordType.IsScalar(value.GetType()) => RecordType.FormatScalar(value),
        IDictionary table when RecordType.IsScalar(table.GetType().GenericTypeArguments[0]) =>
            ToObject(table.Keys.Cast<object>().Select(key => (RecordType.FormatScalar(key), table[key]))),
        IEnumerable items => ToArray(items.Cast<object?>()),
        ITuple tuple => ToArray(Enumerable.Range(0, tuple.Length).Select(index => tuple[index])),
        _ => ToObject(
            RecordType.FieldsOf(value.GetType()).Select(field => (RecordType.NameOf(field), field.GetValue(value)))),
    };

    private static JsonArray ToArray(IEnumerable<object?> items) => new([.. items.Select(ToReadableJson)]);

    private static JsonObject ToObject(IEnumerable<(string Name, object? Value)> members) =>
        new(members.Select(member => KeyValuePair.Create(member.Name, ToReadableJson(member.Value))));
}
