using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Publishing;

namespace Workbook.Site.Standalone;

/// <summary>The HTML of a page that is one file, and all that its author should know about it.</summary>
internal sealed record StandalonePage(string Html, EmbeddedFiles Files, IReadOnlyList<string> Warnings);

/// <summary>Lays out a page that is one file.</summary>
/// <param name="course">A course whose root is the notebook's folder.</param>
/// <param name="scripts">Finds MathJax.</param>
internal sealed class StandaloneLayout(Course course, ScriptStore scripts)
{
    private const string SampleCode = """
        var numbers = Enumerable.Range(1, 10).Select(number => number * 2).ToList();
        Console.WriteLine($"{numbers.Count}");
        numbers.Sum() + 1
        """;

    /// <summary>Most of the first layout's time goes into loading and compiling its own code.</summary>
    private static Task? _warmUp;

    /// <summary>The installed tool has the library beside itself, and so does a build.</summary>
    private static string Library => Path.Combine(AppContext.BaseDirectory, $"{LibraryFiles.Workbook}.dll");

    /// <summary>Lays out a sample on another thread, once, while the first notebook runs.</summary>
    public Task WarmUpAsync() => _warmUp ??= Task.Run(() =>
    {
        Cell[] cells =
        [
            new("text", CellKind.Markdown, "# Title\n\nSome *words*.", Tags: []),
            new("code", CellKind.Code, SampleCode, Tags: []),
        ];
        var notebook = new Notebook(Path.Combine(course.Root, "sample.ipynb"), cells);
        var output = new Cells.StreamOutput(IsError: false, "10");
        var run = new NotebookRun([new("code", CellOutcome.Succeeded, Reason: null, [output], default)], default);
        return LayOutAsync(LectureReader.CreateCard(notebook, run), notebook, run, CancellationToken.None);
    });

    public async Task<StandalonePage> LayOutAsync(
        LectureCard card, Notebook notebook, NotebookRun run, CancellationToken cancellationToken)
    {
        var shown = ShownCells.Of(notebook, run);
        var files = new EmbeddedFiles(course, notebook.Path);
        var page = LectureReader.CreatePage(
            LectureReader.WithRun(card, shown.Run),
            shown.Notebook,
            shown.Run,
            lectures: [],
            sources: null,
            words: null,
            course,
            new PageSetting(files.Resolve, Library, shown.HiddenSetup));
        var mathJax = page.HasFormula ? await scripts.FindAsync(PinnedScript.MathJax, cancellationToken) : null;
        var parts = StandaloneParts.Of(page, shown.Notebook, course.Cover.Notices, mathJax);
        var html = await PageRenderer.RenderAsync<StandaloneDocument>(new()
        {
            [nameof(StandaloneDocument.Page)] = page,
            [nameof(StandaloneDocument.Parts)] = parts,
            [nameof(StandaloneDocument.Language)] = course.Cover.Language,
        });

        var label = course.LabelOf(notebook.Path);
        List<string> warnings = [.. CheckLinks(page.Links, label, ref html)];
        if (page.HasFormula && mathJax is null)
        {
            warnings.Add($"{label}: its formulas appear as TeX, because MathJax could not be fetched "
                + "with npm or from jsDelivr; render it again online.");
        }

        return new(html, files, warnings);
    }

    /// <summary>Points links at their sections, and returns one sentence per broken link.</summary>
    private static IEnumerable<string> CheckLinks(IEnumerable<PageLink> links, string label, ref string html)
    {
        var firstHtml = html;
        var ids = new Lazy<string[]>(() => SiteLinks.ListIds(firstHtml));
        List<FileWarning> warnings = [];
        foreach (var link in links)
        {
            var problem = link.Href.StartsWith('#')
                ? SiteLinks.PointAtSection(link, _ => ids.Value, ref html)
                : link.Problem;
            if (problem is not null) warnings.Add(link.Warn(label, problem));
        }

        return FileWarning.Summarize(warnings);
    }
}
