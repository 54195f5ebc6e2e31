using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Workbook.Data;

/// <summary>
/// The text of a record in an output file. <c>ToString</c> alone would write only the type's name
/// for a collection or a plain class, even inside a tuple or a record.
/// </summary>
internal static class OutputText
{
    /// <exception cref="InvalidDataException">The record, or a part of it, is not data.</exception>
    public static string Of(object? record) => record switch
    {
        null => "",
        string text => text,
        _ when RecordType.IsScalar(record.GetType()) => RecordType.FormatScalar(record),
        ITuple tuple => $"({string.Join(", ", Enumerable.Range(0, tuple.Length).Select(index => Of(tuple[index])))})",
        JsonNode or JsonElement => JsonSerializer.Serialize(record, ReadableJson.Options),
        _ when RecordType.HasOwnText(record.GetType()) => RecordType.FormatScalar(record),
        _ => ReadableJson.Of(record),
    };
}
