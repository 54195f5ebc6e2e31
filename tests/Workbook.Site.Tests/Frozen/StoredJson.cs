using System.Text.Json.Nodes;
using Xunit;

namespace Workbook.Site.Tests.Frozen;

/// <summary>Compares what an earlier release stored with what today's code has read.</summary>
internal static class StoredJson
{
    /// <summary>Every stored value must be there. Today's objects may have more members.</summary>
    public static void AssertKept(JsonNode? stored, JsonNode? read, string path = "$")
    {
        if (stored is JsonObject members && read is JsonObject)
        {
            foreach (var (name, member) in members) AssertKept(member, read[name], $"{path}.{name}");
        }
        else if (stored is JsonArray items && read is JsonArray readItems && items.Count == readItems.Count)
        {
            foreach (var (index, item) in items.Index()) AssertKept(item, readItems[index], $"{path}[{index}]");
        }
        else if (path.EndsWith(".version", StringComparison.Ordinal) && $"{read}".Split(", ") is [var start, _])
        {
            // A prediction's version also has the hash of its words.
            Assert.Equal($"{stored}".Split(", ")[0], start);
        }
        else if (!JsonNode.DeepEquals(stored, read))
        {
            Assert.Fail($"{path} was stored as {stored}, but came back as {read}.");
        }
    }
}
