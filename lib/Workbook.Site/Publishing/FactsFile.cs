using System.Text.Json;
using Workbook.Site.Layout;

namespace Workbook.Site.Publishing;

/// <summary>
/// A lecture's facts, stored beside its page in the site. A page that is taken over from the old
/// site brings along the facts that it was made with.
/// </summary>
internal static class FactsFile
{
    /// <summary>The facts that lie in a site; none where the file is missing or damaged.</summary>
    public static LectureFacts Read(string site, string lecture)
    {
        try
        {
            var facts = JsonSerializer.Deserialize(
                File.ReadAllText(FileOf(site, lecture)), CacheJson.Default.LectureFacts);
            return facts is { Facts: not null, Mentions: not null } ? facts : new LectureFacts([], []);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            return new LectureFacts([], []);
        }
    }

    /// <summary>Writes them into a site; a lecture that has none leaves no file.</summary>
    public static void Write(this LectureFacts facts, string site, string lecture)
    {
        if (facts.Facts.Count == 0 && facts.Mentions.Count == 0) return;
        Directory.CreateDirectory(Path.GetDirectoryName(FileOf(site, lecture))!);
        File.WriteAllText(FileOf(site, lecture), JsonSerializer.Serialize(facts, CacheJson.Default.LectureFacts));
    }

    private static string FileOf(string site, string lecture) =>
        Path.Combine(site, "assets", "facts", lecture + ".json");
}
