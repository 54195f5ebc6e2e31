using System.Text.Json.Serialization;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Layout;

/// <summary>A request to a page process: one JSON object per line.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "ask")]
[JsonDerivedType(typeof(ReadCard), "card")]
[JsonDerivedType(typeof(LayOutLecture), "lecture")]
[JsonDerivedType(typeof(ReadText), "text")]
[JsonDerivedType(typeof(LayOutCoursePage), "course page")]
[JsonDerivedType(typeof(LayOutSource), "source")]
[JsonDerivedType(typeof(ReadCell), "cell")]
internal abstract record PageRequest;

/// <summary>A request about a notebook's page.</summary>
internal abstract record NotebookRequest(Notebook Notebook) : PageRequest;

/// <summary>Make a notebook's card, as far as its text determines it.</summary>
internal sealed record ReadCard(Notebook Notebook) : NotebookRequest(Notebook);

/// <summary>Lay out a notebook's page.</summary>
/// <param name="Notebook">The notebook.</param>
/// <param name="Run">The result of its run.</param>
/// <param name="Card">Its card.</param>
/// <param name="Site">The information about the whole site.</param>
/// <param name="Glossary">The terms that its text leads to; null for none.</param>
/// <param name="Sources">The sources that its code leads to.</param>
internal sealed record LayOutLecture(
    Notebook Notebook, NotebookRun Run, LectureCard Card, SiteMap Site, Glossary? Glossary, SourceTree Sources)
    : NotebookRequest(Notebook);

/// <summary>Find the parts of a text about the course.</summary>
internal sealed record ReadText(string Text) : PageRequest;

/// <summary>Lay out the site's first page, or one of the whole course.</summary>
/// <param name="Page">The page.</param>
/// <param name="Site">The information about the whole site.</param>
/// <param name="Lectures">Each lecture's contribution to this page.</param>
/// <param name="Text">The text that it is made of.</param>
/// <param name="Glossary">The glossary, where the page needs it.</param>
internal sealed record LayOutCoursePage(
    CoursePage Page, SiteMap Site, IReadOnlyList<LectureFacts> Lectures, CourseText Text, Glossary? Glossary)
    : PageRequest
{
    /// <summary>The first page's other inputs; null for all other pages.</summary>
    public FirstPageInputs? First { get; init; }
}

/// <summary>The inputs that the first page needs besides its own text.</summary>
/// <param name="Map">The parts of the course.</param>
/// <param name="Mistakes">The kinds of mistakes.</param>
/// <param name="Pictures">The small pictures, by their file names without extension.</param>
/// <param name="Notebooks">The full path of the notebooks' folder.</param>
internal sealed record FirstPageInputs(
    CourseText Map, CourseText Mistakes, IReadOnlyDictionary<string, Thumbnail> Pictures, string Notebooks);

/// <summary>Lay out the page of a source file.</summary>
/// <param name="Path">The file, from the repository's folder on.</param>
/// <param name="Code">Its text.</param>
/// <param name="Site">The information about the whole site.</param>
/// <param name="Users">The lectures that link to it.</param>
/// <param name="Sources">The sources around it.</param>
internal sealed record LayOutSource(
    string Path, string Code, SiteMap Site, IReadOnlyList<LectureCard> Users, SourceTree Sources) : PageRequest;

/// <summary>The sources of a repository as one render finds them.</summary>
/// <param name="Root">The repository's folder.</param>
/// <param name="Render">
/// Identifies the render. Its pages share what was found out about the sources.
/// </param>
internal sealed record SourceTree(string Root, Guid Render);

/// <summary>Say which names a cell declares.</summary>
internal sealed record ReadCell(string Source) : PageRequest;

/// <summary>The answer of a page process.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "tell")]
[JsonDerivedType(typeof(CardIsRead), "card")]
[JsonDerivedType(typeof(TextIsRead), "text")]
[JsonDerivedType(typeof(PageIsLaidOut), "page")]
[JsonDerivedType(typeof(CellIsRead), "cell")]
[JsonDerivedType(typeof(PageFails), "no page")]
internal abstract record PageReport;

/// <summary>The answer to <see cref="ReadCard"/>.</summary>
internal sealed record CardIsRead(LectureCard Card) : PageReport;

/// <summary>The answer to <see cref="ReadText"/>.</summary>
internal sealed record TextIsRead(CourseText Text) : PageReport;

/// <summary>A page that was asked for.</summary>
internal sealed record PageIsLaidOut(LaidOutPage Page) : PageReport;

/// <summary>The answer to <see cref="ReadCell"/>.</summary>
internal sealed record CellIsRead(IReadOnlyList<string> Declared) : PageReport;

/// <summary>
/// The answer to any <see cref="PageRequest"/> that can't be done. The reason is half a sentence,
/// to follow a colon.
/// </summary>
internal sealed record PageFails(string Reason) : PageReport;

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

    /// <summary>
    /// False when the page only says why it could not be made. The next render then tries again.
    /// </summary>
    public bool IsWhole { get; init; } = true;
}

/// <summary>A lecture's contribution to the pages of the whole course.</summary>
/// <param name="Facts">The values that its cells showed.</param>
/// <param name="Mentions">The places where it uses the glossary's terms.</param>
internal sealed record LectureFacts(IReadOnlyList<CourseFact> Facts, IReadOnlyList<Mention> Mentions);

[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(PageReport))]
internal sealed partial class PageJson : JsonSerializerContext;
