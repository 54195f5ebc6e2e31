using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Tests.Notebooks;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Conventions;

/// <summary>The links from a lecture to MIT's course, and other people's links to a lecture.</summary>
[Slow]
public sealed class LectureLinkTests
{
    private static IEnumerable<string> Lectures => Directory.EnumerateFiles(BuildIt.Folder, "??-*.ipynb")
        .Concat(Directory.EnumerateFiles(BuildIt.Folder, "extra-*.ipynb"));

    [Fact]
    public void Every_byline_links_to_the_notes_or_the_schedule_of_MIT() => Assert.All(Lectures, file => Assert.Matches(
        @"\[MIT's (?:latest )?(notes|schedule)(?: of \d{4})?\]"
            + @"\(https?://(nil|pdos)\.csail\.mit\.edu/6\.824/(\d{4}/)?\1",
        NotebookFile.Read(file).Cells[0].Source));

    [Fact]
    public void A_link_to_a_section_of_a_released_version_still_has_its_target()
    {
        var lines = File.ReadLines(Repository.FullPath("tests/Workbook.Site.Tests/Conventions/ReleasedSections.tsv"));
        var advice =
            from fields in lines.Skip(1).Select(line => line.Split('\t'))
            let cells = NotebookFile.Read(Path.Combine(BuildIt.Folder, $"{fields[0]}.ipynb")).Cells
            let headingIds = cells.SelectMany(MainPath.ListHeadings).Select(heading => PageIds.ToSlug(heading.Text))
            from id in fields[1].Split(' ', StringSplitOptions.RemoveEmptyEntries).Except(headingIds)
            let anchor = $"<a id=\"{id}\"></a>"
            where !cells.Any(cell => cell.Source.Contains(anchor, StringComparison.Ordinal))
            select $"{fields[0]}: put {anchor} before the text that has replaced that section.";

        Assert.Empty(advice);
    }
}
