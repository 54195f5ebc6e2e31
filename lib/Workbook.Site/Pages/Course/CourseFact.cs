using System.Net;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>A value that a cell showed and that a page of the whole course collects.</summary>
/// <param name="Kind">Its kind: <see cref="Rules"/>, <see cref="Comparison"/>,
/// <see cref="Challenges"/>, <see cref="Opening"/> or <see cref="Protocol"/>.</param>
/// <param name="Cell">The id of the cell's element in the lecture's page.</param>
/// <param name="Plot">The id of the element of the cell that draws it; null when none does.</param>
/// <param name="Json">
/// The facts, as the value's formatter wrote them. For an <see cref="Opening"/>, this is HTML.
/// </param>
public sealed partial record CourseFact(string Kind, string Cell, string? Plot, string Json)
{
    /// <summary>The drawing, as Plotly's JSON; null when no cell draws it.</summary>
    public string? Drawing { get; init; }

    /// <summary>The same in words.</summary>
    public string DrawingInWords { get; init; } = "";

    /// <summary>The code and results of a <see cref="Protocol"/>; otherwise null.</summary>
    public ProtocolRecording? Recording { get; init; }

    /// <summary>The findings for each rule of a system, when that rule is off.</summary>
    public const string Rules = "application/vnd.workbook.rules+json";

    /// <summary>Published numbers beside ours.</summary>
    public const string Comparison = "application/vnd.workbook.comparison+json";

    /// <summary>
    /// The challenges of a stage that need a rule off. They are read from the stage's HTML. If they
    /// had a MIME type of their own, the stage would record all its runs again to format it.
    /// </summary>
    public const string Challenges = "challenges";

    /// <summary>
    /// The HTML output of a cell with the tag <see cref="CellTag.FirstPage"/>. It also appears on
    /// the site's first page.
    /// </summary>
    public const string Opening = "text/html";

    /// <summary>
    /// A protocol whose cell has the tag <see cref="CellTag.FirstPage"/>. The first page shows it
    /// with a switch that turns its key line off.
    /// </summary>
    public const string Protocol = "protocol";

    private static readonly string[] MimeKinds = [Rules, Comparison];

    /// <summary>All such values of a notebook's run, each kind in the order of the cells.</summary>
    public static IReadOnlyList<CourseFact> Of(Notebook notebook, NotebookRun run)
    {
        var runsById = run.Cells.DistinctBy(cell => cell.CellId)
            .ToDictionary(cell => cell.CellId, StringComparer.Ordinal);
        var cells = notebook.Cells.Where(cell => cell.Kind == CellKind.Code)
            .Select(cell => new CellDisplays(cell, ListDisplays(runsById.GetValueOrDefault(cell.Id))))
            .ToList();

        return
        [
            .. cells.SelectMany(cell => FindDisplayedFacts(cell, cells)),
            .. cells.SelectMany(FindChallenges),
            .. FindProtocols(notebook, run),
        ];
    }

    private static IEnumerable<CourseFact> FindDisplayedFacts(CellDisplays cell, List<CellDisplays> allCells)
    {
        string[] kinds = cell.Cell.Tags.Contains(CellTag.FirstPage) ? [.. MimeKinds, Opening] : MimeKinds;
        foreach (var display in cell.Displays)
        {
            foreach (var kind in kinds.Where(display.ContainsKey))
            {
                var plotCell = kind == Comparison ? FindPlotCell(cell, display[kind], allCells) : null;
                var figure = plotCell?.Figures.First();
                yield return new CourseFact(kind, cell.ElementId, plotCell?.ElementId, display[kind])
                {
                    Drawing = figure?.GetValueOrDefault(PlotlyJson.MimeType),
                    DrawingInWords = figure?.GetValueOrDefault("text/plain") ?? "",
                };
            }
        }
    }

    /// <summary>
    /// The cell that plots a comparison: its own cell if that has a figure, or else the cell whose
    /// figure has the title in the JSON's member <c>drawn</c>.
    /// </summary>
    private static CellDisplays? FindPlotCell(CellDisplays cell, string json, List<CellDisplays> allCells)
    {
        if (cell.Figures.Any()) return cell;

        var title = FactReader.ReadMemberText(json, "drawn");
        return title.Length == 0 ? null : allCells.Find(other => other.Figures.Any(HasTitle));

        // A figure's plain text begins with its title.
        bool HasTitle(IReadOnlyDictionary<string, string> figure) =>
            figure.GetValueOrDefault("text/plain", "").StartsWith(title, StringComparison.Ordinal);
    }

    private static IEnumerable<CourseFact> FindChallenges(CellDisplays cell) =>
        from display in cell.Displays
        from stage in AtlasAttributeRegex().Matches(display.GetValueOrDefault("text/html", ""))
        let json = WebUtility.HtmlDecode(stage.Groups["json"].Value)
        select new CourseFact(Challenges, cell.ElementId, Plot: null, json);

    private static IEnumerable<CourseFact> FindProtocols(Notebook notebook, NotebookRun run)
    {
        foreach (var section in ProtocolSection.FindAll(notebook))
        {
            if (!section.Protocol.HasTag(CellTag.FirstPage)) continue;
            if (ProtocolRecording.Of(section, notebook, run) is not { } recording) continue;

            var elementId = PageIds.OfCell(section.Protocol.Id);
            yield return new CourseFact(Protocol, elementId, Plot: null, Json: "") { Recording = recording };
        }
    }

    private static IReadOnlyList<IReadOnlyDictionary<string, string>> ListDisplays(CellRun? run) =>
        [.. (run?.Outputs ?? []).OfType<DisplayOutput>().Select(output => output.Data)];

    [GeneratedRegex("<div class=\"wb-stage\"[^>]* data-atlas=\"(?<json>[^\"]*)\"")]
    private static partial Regex AtlasAttributeRegex();

    /// <summary>A code cell and the values that it displayed, each by MIME type.</summary>
    private sealed record CellDisplays(Cell Cell, IReadOnlyList<IReadOnlyDictionary<string, string>> Displays)
    {
        public string ElementId => PageIds.OfCell(Cell.Id);

        public IEnumerable<IReadOnlyDictionary<string, string>> Figures => Displays.Where(LectureReader.HasFigure);
    }
}

/// <summary>A place of a lecture's page.</summary>
/// <param name="Lecture">The lecture.</param>
/// <param name="Id">The id of an element of its page.</param>
/// <param name="Words">Words that the page marks there, and scrolls to; empty for none.</param>
public sealed record PlaceInLecture(LectureCard Lecture, string Id, string Words = "")
{
    /// <summary>The address, relative to the site's folder.</summary>
    public string Href => Lecture.Href + Query + (Id.Length == 0 ? "" : $"#{Uri.EscapeDataString(Id)}");

    private string Query => Words.Length == 0 ? "" : $"?mark={Uri.EscapeDataString(Words)}";
}

/// <summary>A page of the site that is not a lecture.</summary>
/// <param name="Name">Its file name without extension.</param>
/// <param name="Title">Its title.</param>
/// <param name="Summary">One sentence about it.</param>
public sealed record CoursePage(string Name, string Title, string Summary)
{
    /// <summary>The site's first page.</summary>
    internal static readonly CoursePage First = new("index", "The course", "");

    /// <summary>The questions of all lectures, asked again.</summary>
    public static readonly CoursePage Practice = new(
        "practice", "Practice", "Ten questions from your lectures, the missed ones first. Or twenty before an exam.");

    /// <summary>Every rule of the course, by the mistake that it prevents.</summary>
    public static readonly CoursePage Rules = new(
        "rules", "Atlas of failures", "The few mistakes that break distributed systems, in pictures.");

    /// <summary>All published figures that are reproduced.</summary>
    public static readonly CoursePage Figures = new(
        "figures", "Every figure", "Our simulations beside the published numbers, and what we fitted.");

    /// <summary>Ideas that come back.</summary>
    public static readonly CoursePage Threads = new(
        "threads", "Ideas that come back", "Follow leases, epochs and quorums from one system to the next.");

    /// <summary>The words of the course.</summary>
    public static readonly CoursePage Glossary = new(
        "glossary", "Glossary", "The words of the course, each in a sentence or two, and where they are used.");

    /// <summary>The license and the third-party notices. Every page's foot links to it.</summary>
    internal static readonly CoursePage License = new(
        "license", "License and notices", "The workbook's license, and those of the code and data that it ships.");

    /// <summary>The page that a host shows for a wrong address.</summary>
    internal static readonly CoursePage Missing = new(
        "404", "Page not found", "The course has no page at this address.");

    /// <summary>The names that no notebook's page may have.</summary>
    internal static readonly IReadOnlySet<string> Reserved =
        new[] { First, Practice, Rules, Figures, Threads, Glossary, License, Missing }
            .Select(page => page.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>The page's address, relative to the site's folder.</summary>
    public string Href => Name + ".html";

    /// <summary>A search record for one place in the page.</summary>
    internal SearchRecord CreateSearchRecord(string section, string id, string text) =>
        new(Href, Title, section, id, text, Code: "");
}
