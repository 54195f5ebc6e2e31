using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Workbook.Files;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// The file that the search reads. It is a script, since a page opened from a file may load scripts
/// and nothing else; pages load it when the search is opened for the first time.
/// </summary>
internal static partial class SearchIndex
{
    /// <summary>
    /// The address of a small script that names the index and its engine. The index has a hash in
    /// its name. If pages named it, a change to one page would change them all.
    /// </summary>
    public const string File = "assets/search.js";

    private const string ScriptPrefix = "document.currentScript.index = ";

    private static readonly JsonWriterOptions WriterOptions =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    [GeneratedRegex(@"\s+")]
    private static partial Regex SpacesRegex();

    /// <summary>Writes the index, and the script that names it.</summary>
    /// <param name="site">The site's folder.</param>
    /// <param name="records">The searchable places.</param>
    /// <param name="lectures">The pages that rank above other pages.</param>
    /// <param name="examples">The places that rank above other sections.</param>
    /// <param name="terms">The glossary's terms, for their Chinese names.</param>
    /// <param name="engine">The search library; null when the site has none, and pages fall back on
    /// a simpler search.</param>
    public static void Write(
        string site, IEnumerable<SearchRecord> records, IEnumerable<LectureCard> lectures,
        IEnumerable<CourseLink> examples, IEnumerable<GlossaryTerm> terms, PinnedScript? engine)
    {
        var index = AssetFiles.WriteScript(site, "search-index", Format(records, lectures, examples, terms));
        var engineEntry = engine is null ? "" : $", \"assets/{engine.Name}#{engine.Bytes}\"";
        AtomicFile.Write(Path.Combine(site, File), $"document.currentScript.files = [\"{index}\"{engineEntry}];\n");
    }

    /// <summary>The index's text: each page's address and title once, then the records.</summary>
    private static string Format(
        IEnumerable<SearchRecord> records, IEnumerable<LectureCard> lectures,
        IEnumerable<CourseLink> examples, IEnumerable<GlossaryTerm> terms)
    {
        var pages = records.GroupBy(record => record.Page, StringComparer.Ordinal).ToArray();
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream, WriterOptions))
        {
            json.WriteStartObject();
            json.WriteStartArray("lectures");
            foreach (var lecture in lectures) json.WriteStringValue(lecture.Href);
            json.WriteEndArray();
            json.WriteStartArray("examples");
            foreach (var example in examples) json.WriteStringValue(example.Href);
            json.WriteEndArray();
            json.WriteStartArray("chinese");
            foreach (var term in terms)
            {
                foreach (var name in term.Chinese) WriteRow(json, [name, term.Name, .. term.Notebooks]);
            }

            json.WriteEndArray();
            json.WriteStartArray("pages");
            foreach (var page in pages) WriteRow(json, page.Key, page.First().Title);
            json.WriteEndArray();
            json.WriteStartArray("records");
            for (var index = 0; index < pages.Length; index++)
            {
                foreach (var record in pages[index])
                {
                    json.WriteStartArray();
                    json.WriteNumberValue(index);
                    json.WriteStringValue(record.Section);
                    json.WriteStringValue(record.Id);
                    json.WriteStringValue(SpacesRegex().Replace(record.Text, " "));
                    json.WriteStringValue(record.Code);
                    if (record.Members.Length > 0) json.WriteStringValue(record.Members);
                    json.WriteEndArray();
                }
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        return ScriptPrefix + Encoding.UTF8.GetString(stream.ToArray()) + ";\n";
    }

    /// <summary>
    /// The records of the index that a site's <see cref="File"/> names; none when there is none.
    /// </summary>
    public static IReadOnlyList<SearchRecord> Read(string file)
    {
        try
        {
            // The script's first string is the index's address, a # and its size.
            var address = System.IO.File.ReadAllText(file).Split('"', '#')[1];
            var index = Path.GetFileName(address);
            var text = System.IO.File.ReadAllText(Path.Combine(Path.GetDirectoryName(file)!, index));
            using var document = JsonDocument.Parse(text[ScriptPrefix.Length..].TrimEnd('\n', ';'));
            var pages = document.RootElement.GetProperty("pages").EnumerateArray().ToArray();
            return document.RootElement.GetProperty("records").EnumerateArray().Select(row =>
            {
                var page = pages[row[0].GetInt32()];
                return new SearchRecord(
                    Page: page[0].GetString()!,
                    Title: page[1].GetString()!,
                    Section: row[1].GetString()!,
                    Id: row[2].GetString()!,
                    Text: row[3].GetString()!,
                    Code: row[4].GetString()!)
                {
                    Members = row.GetArrayLength() > 5 ? row[5].GetString()! : "",
                };
            }).ToArray();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException
            or ArgumentException
            or KeyNotFoundException or InvalidOperationException or IndexOutOfRangeException)
        {
            return [];
        }
    }

    private static void WriteRow(Utf8JsonWriter json, params string[] values)
    {
        json.WriteStartArray();
        foreach (var value in values) json.WriteStringValue(value);
        json.WriteEndArray();
    }
}
