using System.Globalization;
using System.Text.Json;

namespace Workbook.Site.Pages;

/// <summary>
/// Reads the facts that cells showed. Any library may have written them, so they are not trusted. A
/// member of the wrong type counts as missing, and an unreadable fact is left out with one
/// sentence.
/// </summary>
internal static class FactReader
{
    /// <summary>Converts a fact's JSON object; null when the fact can't be read.</summary>
    public static T? Read<T>(CourseFact fact, Func<JsonElement, T?> convert)
        where T : class
    {
        try
        {
            using var document = JsonDocument.Parse(fact.Json);
            return document.RootElement.ValueKind == JsonValueKind.Object ? convert(document.RootElement) : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>The sentence that a page shows in place of an unreadable fact.</summary>
    public static string DescribeUnreadable(LectureCard lecture, string subject) =>
        $"A cell of “{lecture.Title}” showed {subject} that cannot be read; they are left out here.";

    /// <summary>One member's text; empty when it has none, or nothing can be read.</summary>
    public static string ReadMemberText(string json, string name)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return document.RootElement.ValueKind == JsonValueKind.Object ? document.RootElement.GetText(name) : "";
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return "";
        }
    }

    /// <summary>A member's text, or that of its number; empty when it has neither.</summary>
    public static string GetText(this JsonElement facts, string name)
    {
        if (!facts.TryGetProperty(name, out var member)) return "";
        if (member.ValueKind == JsonValueKind.String) return member.GetString()!;
        if (member.ValueKind != JsonValueKind.Number) return "";

        return member.TryGetInt64(out var integer)
            ? integer.ToString("N0", CultureInfo.InvariantCulture)
            : member.GetRawText();
    }

    /// <summary>A member's number; null when it has none.</summary>
    public static long? GetNumber(this JsonElement facts, string name)
    {
        if (!facts.TryGetProperty(name, out var member) || member.ValueKind != JsonValueKind.Number) return null;
        return member.TryGetInt64(out var number) ? number : null;
    }

    /// <summary>Whether a member is true.</summary>
    public static bool IsTrue(this JsonElement facts, string name) =>
        facts.TryGetProperty(name, out var member) && member.ValueKind == JsonValueKind.True;

    /// <summary>The objects of a member that is a list; none when it is not.</summary>
    public static IEnumerable<JsonElement> GetObjects(this JsonElement facts, string name) =>
        facts.TryGetProperty(name, out var member) && member.ValueKind == JsonValueKind.Array
            ? member.EnumerateArray().Where(item => item.ValueKind == JsonValueKind.Object)
            : [];
}
