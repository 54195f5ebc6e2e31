using System.Text.Json.Serialization;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>A page as it is written.</summary>
/// <param name="Html">Its HTML.</param>
/// <param name="Search">Its search records.</param>
/// <param name="Mentions">The places where it uses the glossary's terms.</param>
internal sealed record LaidOutPage(string Html, IReadOnlyList<SearchRecord> Search, IReadOnlyList<Mention> Mentions)
{
    /// <summary>
    /// The scripts that come with it: their texts, by their files relative to the site's folder.
    /// </summary>
    public IReadOnlyDictionary<string, string> Scripts { get; init; } = new Dictionary<string, string>();

    /// <summary>The links and pictures whose targets must be checked.</summary>
    public IReadOnlyList<PageLink> Links { get; init; } = [];

    /// <summary>The parts for which <see cref="Html"/> has only stand-ins.</summary>
    [JsonIgnore]
    public LargeParts LargeParts { get; init; } = new();
}

/// <summary>A lecture's contribution to the pages of the whole course.</summary>
/// <param name="Facts">The values that its cells showed.</param>
/// <param name="Mentions">The places where it uses the glossary's terms.</param>
/// <param name="RunWarnings">See <see cref="RenderedLecture.RunWarnings"/>.</param>
internal sealed record LectureFacts(
    IReadOnlyList<CourseFact> Facts, IReadOnlyList<Mention> Mentions, IReadOnlyList<string>? RunWarnings = null);
