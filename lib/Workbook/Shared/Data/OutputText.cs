using System.Runtime.CompilerServices;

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
        _ when RecordType.HasOwnText(record.GetType()) => RecordType.FormatScalar(record),
        _ => ReadableJson.Of(record),
    };
}
