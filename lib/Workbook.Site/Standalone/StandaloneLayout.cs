using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Publishing;

namespace Workbook.Site.Standalone;

/// <summary>The HTML of a page that is one file, and what its author should know.</summary>
internal sealed record StandalonePage(
    string Html, LargeParts LargeParts, EmbeddedFiles Files, IReadOnlyList<string> Warnings);

/// <summary>Lays out a page that is one file.</summary>
/// <param name="course">A course whose root is the notebook's folder.</param>
/// <param name="scripts">Finds MathJax.</param>
internal sealed partial class StandaloneLayout(Course course, ScriptStore scripts)
{
    private const int WarmUpCellCount = 3;

    /// <summary>The installed tool has the library beside itself, and so does a build.</summary>
    private static string Library => Path.Combine(AppContext.BaseDirectory, $"{LibraryFiles.Workbook}.dll");

    /// <summary>
    /// Lays out a notebook's first code cells, and drops the result. Most of a first layout's time
    /// goes into loading and compiling its own code, which can happen while the notebook runs.
    /// </summary>
    public async Task WarmUpAsync(Notebook notebook)
    {
        var codeCells = notebook.Cells.Where(cell => cell.IsFilledCode).Take(WarmUpCellCount).ToList();
        if (codeCells.Count == 0) return;

        var text = new Cell("text", CellKind.Markdown, "# Title\n\nSome *words*.", Tags: []);
        var sample = notebook with { Cells = [text, .. codeCells] };
        var output = new StreamOutput(IsError: false, "1");
        var result = new CellRun(codeCells[0].Id, CellOutcome.Succeeded, Reason: null, [output], TimeSpan.Zero);
        var run = new NotebookRun([result], TimeSpan.Zero);
        await LayOutAsync(LectureReader.CreateCard(sample, run), sample, run, CancellationToken.None);
    }

    public async Task<StandalonePage> LayOutAsync(
        LectureCard card, Notebook notebook, NotebookRun run, CancellationToken cancellationToken)
    {
        var shown = ShownCells.Of(notebook, run);
        card = LectureReader.WithRun(card, shown.Run);
        var largeParts = new LargeParts();
        var (page, files) = ReadPage(card, shown, largeParts);
        // A packed script needs the parts themselves.
        if (page.Scripts.Values.Any(largeParts.AreIn)) (page, files) = ReadPage(card, shown, largeParts: null);

        var mathJax = page.HasFormula ? await scripts.FindAsync(PinnedScript.MathJax, cancellationToken) : null;
        var parts = StandaloneParts.Of(page, shown.Notebook, course.Cover.Notices, mathJax);
        var html = await PageRenderer.RenderAsync<StandaloneDocument>(new()
        {
            [nameof(StandaloneDocument.Page)] = page,
            [nameof(StandaloneDocument.Parts)] = parts,
            [nameof(StandaloneDocument.Language)] = course.Cover.Language,
        });

        var label = course.LabelOf(notebook.Path);
        List<string> warnings = [.. CheckLinks(page.Links, label, ref html), .. FileWarning.Summarize(files.Warnings)];
        if (page.HasFormula && mathJax is null)
        {
            warnings.Add($"{label}: its formulas appear as TeX, because MathJax could not be fetched "
                + "with npm or from jsDelivr; render it again online.");
        }

        if (shown.Run.Cells.SelectMany(cell => cell.Outputs).OfType<DisplayOutput>().Any(NeedsMap))
            warnings.Add($"{label}: a single file can't fetch the map under a chart; publish it in a course instead.");

        return new(RepeatedFiles.StoreOnce(html), largeParts, files, warnings);
    }

    private (LecturePage Page, EmbeddedFiles Files) ReadPage(LectureCard card, ShownCells shown, LargeParts? largeParts)
    {
        var files = new EmbeddedFiles(course, shown.Notebook.Path, largeParts);
        var page = LectureReader.CreatePage(
            card,
            largeParts?.TakeFrom(shown.Notebook) ?? shown.Notebook,
            largeParts?.TakeFrom(shown.Run) ?? shown.Run,
            lectures: [],
            sources: null,
            words: null,
            course,
            new PageSetting(files.Resolve, Library, shown.HiddenSetup));
        return (page, files);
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

    private static bool NeedsMap(DisplayOutput output) =>
        LectureReader.HasFigure(output.Data) && output.Data.Values.Any(MapTraceRegex().IsMatch);

    [GeneratedRegex("\"type\": ?\"(scattergeo|choropleth|[a-z]+mapbox)\"")]
    private static partial Regex MapTraceRegex();
}
