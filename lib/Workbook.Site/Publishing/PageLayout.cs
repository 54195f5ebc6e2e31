using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Sources;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// Lays out the pages of notebooks and source files, on any thread. It reads each source only once,
/// so it serves only one render.
/// </summary>
/// <param name="course">The course.</param>
/// <param name="glossary">The terms that a notebook's text links to; null for none.</param>
internal sealed class PageLayout(Course course, Glossary? glossary)
{
    private readonly SourceLinks _links = new(course.WorkbookRoot);
    private readonly SourceReader _sources = new(course.WorkbookRoot);
    private readonly Lazy<GlossaryWords?> _words = new(() => glossary is null ? null : new(glossary));

    public Course Course { get; } = course;

    /// <summary>A notebook's page.</summary>
    public async Task<LaidOutPage> LayOutLectureAsync(
        SiteMap site, LectureCard card, Notebook notebook, NotebookRun run)
    {
        // Our lectures are English in any course, and our glossary explains only their words.
        if (!Course.Holds(notebook.Path)) site = site with { Cover = site.Cover with { Language = "en" } };
        // In a guide, words such as "term" and "commit" have their everyday meanings.
        var usesGlossary = Course.IsFromWorkbook(notebook.Path) && !Course.IsGuide(notebook.Path);
        var words = usesGlossary ? _words.Value : null;
        var page = LectureReader.CreatePage(card, notebook, run, ListLectureNames(site), _links, words, Course);
        var files = new CellFiles(new FileListing(Course), notebook);
        var pack = files.NeedsOwnPack ? CellFiles.OwnPack : "";
        var plan = page.Plan! with
        {
            Folder = files.Folder,
            Pack = pack,
            CellsLackingFiles = files.FindCellsLackingFiles(page.Plan!.Inputs),
        };
        page = page with { Plan = plan };

        var parts = new SharedParts();
        if (page.Practice.Count > 0)
        {
            var questionsFile = parts.AddHtmlScript(await PageRenderer.RenderQuestionsAsync(page));
            page = page with { Tasks = page.Tasks! with { Pack = questionsFile } };
        }

        return new LaidOutPage(await PageRenderer.RenderAsync(site, page), page.Search, page.Mentions)
        {
            Scripts = page.Scripts.Concat(parts.Scripts).ToDictionary(),
            Links = page.Links,
        };
    }

    /// <summary>The page of a source file or a guide.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="path">The file, from the repository's folder on.</param>
    /// <param name="code">Its text.</param>
    /// <param name="users">The lectures that link to it.</param>
    /// <param name="linkedTexts">The texts that are published with a guide, by their paths.</param>
    public async Task<LaidOutPage> LayOutSourceAsync(
        SiteMap site,
        string path,
        string code,
        IReadOnlyList<LectureCard> users,
        Dictionary<string, string> linkedTexts)
    {
        var page = ReadPage();
        return new LaidOutPage(await PageRenderer.RenderSourceAsync(site, page, users), page.Search, Mentions: []);

        SourcePage ReadPage()
        {
            if (NotebookFile.IsMarkdown(path))
                return GuideReader.Read(path, code, ListLectureNames(site), Course, linkedTexts);

            var isWorkbookCode = Path.GetExtension(path) == ".cs" && Course.Locate(path).Folder == Course.WorkbookRoot;
            return isWorkbookCode ? _sources.Read(path, code) : SourcePage.FromPlainText(path, code);
        }
    }

    private static IEnumerable<string> ListLectureNames(SiteMap site) => site.Lectures.Select(card => card.Name);
}
