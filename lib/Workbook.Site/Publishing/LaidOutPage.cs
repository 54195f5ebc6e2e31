using System.Text.Json;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>A page as it is written.</summary>
/// <param name="Html">Its HTML.</param>
/// <param name="Search">What the search can find in it.</param>
/// <param name="Mentions">Where it uses the glossary's terms.</param>
internal sealed record LaidOutPage(string Html, IReadOnlyList<SearchRecord> Search, IReadOnlyList<Mention> Mentions)
{
    private const string Pages = "pages";
    private const string Besides = "besides";

    /// <summary>
    /// The scripts that come with it: their texts, by their files relative to the site's folder.
    /// </summary>
    public IReadOnlyDictionary<string, string> Scripts { get; init; } = new Dictionary<string, string>();

    /// <summary>The links and pictures whose targets must be checked.</summary>
    public IReadOnlyList<PageLink> Links { get; init; } = [];

    /// <summary>
    /// Whether it holds what it should. One that only says why it does not is laid out again by the
    /// next render.
    /// </summary>
    public bool IsWhole { get; init; } = true;

    /// <summary>
    /// The page that an earlier render has kept under a key; null when it has kept none.
    /// </summary>
    public static LaidOutPage? Kept(ContentCache cache, string key)
    {
        try
        {
            return cache.Read(Pages, key) is { } html && cache.Read(Besides, key) is { } besides
                ? JsonSerializer.Deserialize(besides, CacheJson.Default.LaidOutPage)! with { Html = html }
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Keeps it for the next render.</summary>
    public void Keep(ContentCache cache, string key)
    {
        cache.Write(Pages, key, Html);
        cache.Write(Besides, key, JsonSerializer.Serialize(this with { Html = "" }, CacheJson.Default.LaidOutPage));
    }
}
