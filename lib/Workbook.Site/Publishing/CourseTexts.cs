using System.Text.Json;
using Workbook.Site.Layout;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// The texts about the whole course. An unreadable text affects only its own part of the site,
/// which then says why.
/// </summary>
/// <param name="Map">The parts of the course, for the first page.</param>
/// <param name="Mistakes">The kinds of mistakes, for the atlas of failures.</param>
/// <param name="Threads">The ideas that come back.</param>
/// <param name="Glossary">The glossary; null when there is none.</param>
internal sealed record CourseTexts(CourseText Map, CourseText Mistakes, CourseText Threads, Glossary? Glossary)
{
    private const string Kept = "texts";

    /// <summary>Changes whenever a text does, or the reason why it can't be read.</summary>
    public string Version => $"{Map.Version} {Mistakes.Version} {Threads.Version} {Glossary?.Version}";

    /// <summary>Sorts lectures by <see cref="CourseMap.ReadingOrder"/>.</summary>
    public IReadOnlyList<RenderedLecture> InReadingOrder(IReadOnlyList<RenderedLecture> lectures)
    {
        var order = CourseMap.ReadingOrder([.. lectures.Select(lecture => lecture.Card)], Map);
        return [.. lectures.OrderBy(lecture => order.IndexOf(lecture.Card))];
    }

    /// <summary>
    /// Reads them. What the page process finds in a text is kept until that text changes.
    /// </summary>
    public static async Task<CourseTexts> ReadAsync(
        string root, PageProcess process, ContentCache cache, CancellationToken cancellationToken)
    {
        return new CourseTexts(
            await ReadAsync("data/course/map.md"),
            await ReadAsync("data/course/mistakes.md"),
            await ReadAsync("data/course/threads.md"),
            File.Exists(Path.Combine(root, Glossary.File)) ? Glossary.Of(await ReadAsync(Glossary.File)) : null);

        async Task<CourseText> ReadAsync(string file)
        {
            var path = Path.Combine(root, file);
            if (!File.Exists(path)) return CourseText.None;
            string text;
            try
            {
                text = await File.ReadAllTextAsync(path, cancellationToken);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                return Broken(file, new PrivatePaths(root).Hide(error.Message).TrimEnd('.'));
            }

            var key = TextHash.Of($"{typeof(CourseTexts).Module.ModuleVersionId} {text}");
            if (cache.Read(Kept, key) is { } kept)
                return JsonSerializer.Deserialize(kept, CacheJson.Default.CourseText)!;
            var answer = await process.AskAsync(new ReadText(text), cancellationToken);
            if (answer is not TextIsRead { Text: var read }) return Broken(file, ((PageFails)answer).Reason);
            cache.Write(Kept, key, JsonSerializer.Serialize(read, CacheJson.Default.CourseText));
            return read;
        }

        static CourseText Broken(string file, string why) => new([], why) { Failure = $"{file} can't be read: {why}." };
    }
}
