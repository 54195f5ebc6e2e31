using System.Net;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>A value that a cell showed and that a page of the whole course collects.</summary>
/// <param name="Kind">Its kind: <see cref="Rules"/>, <see cref="Comparison"/>,
/// <see cref="Challenges"/>, <see cref="Opening"/> or <see cref="Protocol"/>.</param>
/// <param name="Cell">The id of the cell's element in the lecture's page.</param>
/// <param name="Plot">The id of the element of the cell that draws it; null when none does.</param>
/// <param name="Json">The facts, as the value's formatter wrote them.</param>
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
    /// The challenges of a stage that need a rule off. The stage's HTML holds them, because a MIME
    /// type of their own would record all its runs once more.
    /// </summary>
    public const string Challenges = "challenges";

    /// <summary>
    /// The HTML output of a cell with the tag <see cref="CellTag.FirstPage"/>. It also appears on
    /// the site's first page.
    /// </summary>
    public const string Opening = "text/html";

    /// <summary>A protocol with that tag. The first page shows it with its switch.</summary>
    public const string Protocol = "protocol";

    private static readonly string[] Kinds = [Rules, Comparison];

    /// <summary>All such values of a notebook's run, each kind in the order of the cells.</summary>
    public static IReadOnlyList<CourseFact> Of(Notebook notebook, NotebookRun run)
    {
        var runs = run.Cells.DistinctBy(cell => cell.CellId).ToDictionary(cell => cell.CellId, StringComparer.Ordinal);
        var cells = notebook.Cells.Where(cell => cell.Kind == CellKind.Code)
            .Select(cell => (cell.Id, Shown: Shown(runs.GetValueOrDefault(cell.Id)),
                IsOpening: cell.Tags.Contains(CellTag.FirstPage)))
            .ToList();
        return
        [
            .. from at in Enumerable.Range(0, cells.Count)
               from shown in cells[at].Shown
               from kind in cells[at].IsOpening ? [.. Kinds, Opening] : Kinds
               where shown.ContainsKey(kind)
               let plot = kind == Comparison ? Plot(at, shown[kind]) : -1
               let drawn = plot < 0 ? null : cells[plot].Shown.First(LectureReader.HasFigure)
               select new CourseFact(
                   kind, PageIds.OfCell(cells[at].Id), plot < 0 ? null : PageIds.OfCell(cells[plot].Id), shown[kind])
               {
                   Drawing = drawn?.GetValueOrDefault("application/vnd.plotly.v1+json"),
                   DrawingInWords = drawn?.GetValueOrDefault("text/plain") ?? "",
               },
            .. from cell in cells
               from shown in cell.Shown
               from stage in ForAtlas().Matches(shown.GetValueOrDefault("text/html", ""))
               select new CourseFact(
                   Challenges, PageIds.OfCell(cell.Id), null, WebUtility.HtmlDecode(stage.Groups["json"].Value)),
            .. from section in ProtocolSection.In(notebook)
               where section.Protocol.Has(CellTag.FirstPage)
               let recording = ProtocolRecording.Of(section, notebook, run)
               where recording is not null
               select new CourseFact(Protocol, PageIds.OfCell(section.Protocol.Id), null, "") { Recording = recording },
        ];

        // The cell itself, or the one whose figure has the title that the facts name.
        int Plot(int at, string json)
        {
            var title = FactReader.Member(json, "drawn");
            return cells[at].Shown.Any(LectureReader.HasFigure) ? at
                : title.Length == 0 ? -1 : cells.FindIndex(
                    cell => cell.Shown.Any(shown => LectureReader.HasFigure(shown) && IsCalled(shown, title)));
        }

        // A figure in words begins with its title.
        static bool IsCalled(IReadOnlyDictionary<string, string> shown, string title) =>
            shown.GetValueOrDefault("text/plain", "").StartsWith(title, StringComparison.Ordinal);
    }

    private static IReadOnlyList<IReadOnlyDictionary<string, string>> Shown(CellRun? run) =>
        [.. (run?.Outputs ?? []).OfType<DisplayOutput>().Select(output => output.Data)];

    [GeneratedRegex("<div class=\"wb-stage\"[^>]* data-atlas=\"(?<json>[^\"]*)\"")]
    private static partial Regex ForAtlas();
}

/// <summary>A place of a lecture's page.</summary>
/// <param name="Lecture">The lecture.</param>
/// <param name="Id">The id of an element of its page.</param>
public sealed record PlaceInLecture(LectureCard Lecture, string Id)
{
    /// <summary>The address, relative to the site's folder.</summary>
    public string Href => Id.Length == 0 ? Lecture.Href : $"{Lecture.Href}#{Uri.EscapeDataString(Id)}";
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
        "figures", "Every figure", "How close our simulations come to the published numbers, and why they differ.");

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

    /// <summary>The names that no notebook may have.</summary>
    internal static readonly IReadOnlyDictionary<string, string> Reserved = new Dictionary<string, string>(
        StringComparer.OrdinalIgnoreCase)
    {
        [First.Name] = "the site's first page",
        [Practice.Name] = "the page for practice",
        [Rules.Name] = "the atlas of failures",
        [Figures.Name] = "the page of all figures",
        [Threads.Name] = "the page of ideas that come back",
        [Glossary.Name] = "the glossary",
        [License.Name] = "the page with the license",
        [Missing.Name] = "the page for wrong addresses",
    };

    /// <summary>The page's address, relative to the site's folder.</summary>
    public string Href => Name + ".html";

    /// <summary>A search record for one place in the page.</summary>
    internal SearchRecord Record(string section, string id, string text) => new(Href, Title, section, id, text, "");
}
