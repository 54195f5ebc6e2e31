using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// A lecture's main path runs from its title to the end of the section "What you now know", or of
/// a "Test yourself" right after it. Each later section is folded. A notebook without the first of
/// these headings is all main path.
/// </summary>
internal static partial class MainPath
{
    /// <summary>The line that begins the last section of the main path's text.</summary>
    public const string LastHeading = "## What you now know";

    /// <summary>The line that begins the questions at the main path's end.</summary>
    public const string TestHeading = "## Test yourself";

    /// <summary>A fold may begin with one of these, as a paragraph: <c>*Extra.*</c></summary>
    public static readonly string[] Marks = ["In MIT's lecture", "Extra"];

    /// <summary>Whether a cell has the <see cref="LastHeading"/>.</summary>
    public static bool HasLastHeading(Cell cell) =>
        cell.Kind == CellKind.Markdown && cell.Source.Split('\n').Any(line => line.TrimEnd() == LastHeading);

    /// <summary>Whether a cell begins with the <see cref="TestHeading"/>.</summary>
    public static bool BeginsTest(Cell cell) => cell.Source.Split('\n')[0].TrimEnd() == TestHeading;

    /// <summary>The cells of the main path.</summary>
    public static IEnumerable<Cell> Of(IReadOnlyList<Cell> cells)
    {
        var lastSectionStart = cells.TakeWhile(cell => !HasLastHeading(cell)).Count();
        return cells.TakeWhile((cell, index) => index <= lastSectionStart || !BeginsFold(cell));
    }

    /// <summary>Puts each section after the main path into a fold of its own.</summary>
    public static IReadOnlyList<PageBlock> FoldTheRest(IReadOnlyList<PageBlock> blocks)
    {
        var page = new List<PageBlock>();
        var isPastLastHeading = false;
        foreach (var block in blocks)
        {
            var heading = block is TextBlock text ? SectionHeadingRegex().Match(text.Html) : Match.Empty;
            var line = $"## {heading.Groups["words"].Value}";
            var isTestOfMainPath = line == TestHeading && page.LastOrDefault() is not DeeperBlock;
            if (heading.Success && isPastLastHeading && !isTestOfMainPath)
                page.Add(CreateFold((TextBlock)block, heading.Value));
            else if (page is [.., DeeperBlock section])
                page[^1] = section with { Blocks = [.. section.Blocks, block] };
            else
                page.Add(block);
            if (line == LastHeading) isPastLastHeading = true;
        }

        return page;
    }

    /// <summary>Removes the <see cref="Marks"/> from a text, to show it outside its fold.</summary>
    public static string WithoutMark(string html)
    {
        foreach (var mark in Marks) html = html.Replace(ToParagraph(mark), "", StringComparison.Ordinal);
        return html;
    }

    private static bool BeginsFold(Cell cell) =>
        cell.Kind == CellKind.Markdown && cell.Source.StartsWith("## ", StringComparison.Ordinal) && !BeginsTest(cell);

    /// <summary>The heading becomes the fold's button, and a button must hold no link.</summary>
    private static DeeperBlock CreateFold(TextBlock firstBlock, string heading)
    {
        var rest = firstBlock.Html[heading.Length..];
        var mark = Marks.FirstOrDefault(mark => rest.StartsWith(ToParagraph(mark), StringComparison.Ordinal));
        if (mark is not null) rest = rest[ToParagraph(mark).Length..];

        var isEmpty = rest.Length == 0 && firstBlock.Exercise is null;
        PageBlock[] blocks = isEmpty ? [] : [firstBlock with { Html = rest, Level = null }];
        return new DeeperBlock(LinkRegex().Replace(heading, ""), blocks, mark);
    }

    private static string ToParagraph(string mark) => $"<p><em>{mark}.</em></p>\n";

    [GeneratedRegex(@"(?s)\A<h2[^>]*>(?<words>.*?) <a class=""permalink"".*?</h2>\s*")]
    private static partial Regex SectionHeadingRegex();

    [GeneratedRegex(@" <a class=""permalink"".*?</a>|</?a\b[^>]*>")]
    private static partial Regex LinkRegex();
}
