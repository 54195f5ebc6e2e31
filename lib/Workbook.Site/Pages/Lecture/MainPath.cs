using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// A lecture's main path is all of it except the section "Going further". That section holds the
/// extras, and the page folds each of its subsections.
/// </summary>
internal static partial class MainPath
{
    /// <summary>The title of the section with the extras.</summary>
    public const string ExtrasTitle = "Going further";

    /// <summary>The heading level of a lecture's sections.</summary>
    public const int SectionLevel = 2;

    /// <summary>The heading level of an extra.</summary>
    public const int FoldLevel = 3;

    /// <summary>Whether a block has the heading "Going further".</summary>
    public static bool BeginsExtras(PageBlock block) =>
        block is TextBlock { Heading: { Level: SectionLevel, Text: ExtrasTitle } };

    /// <summary>The headings that a cell adds to its page.</summary>
    public static IEnumerable<(int Level, string Text)> ListHeadings(Cell cell) =>
        cell.Kind == CellKind.Markdown && !cell.HasTag(CellTag.RemoveCell, CellTag.Solution)
            ? MarkdownText.ListHeadings(cell.Source)
            : [];

    /// <summary>The cells of the main path.</summary>
    public static IEnumerable<Cell> Of(IEnumerable<Cell> cells)
    {
        var isInExtras = false;
        foreach (var cell in cells)
        {
            foreach (var heading in ListHeadings(cell))
            {
                if (heading.Level <= SectionLevel) isInExtras = heading is (SectionLevel, ExtrasTitle);
            }

            if (!isInExtras) yield return cell;
        }
    }

    /// <summary>Puts each subsection of "Going further" into a fold of its own.</summary>
    public static IReadOnlyList<PageBlock> FoldExtras(IReadOnlyList<PageBlock> blocks)
    {
        var page = new List<PageBlock>();
        var isInExtras = false;
        foreach (var block in blocks)
        {
            if (block is TextBlock { Level: <= SectionLevel })
            {
                isInExtras = BeginsExtras(block);
                page.Add(block);
            }
            else if (isInExtras && block is TextBlock { Heading: { Level: FoldLevel } heading } text)
            {
                page.Add(CreateFold(text, heading));
            }
            else if (page is [.., DeeperBlock fold])
            {
                page[^1] = fold with { Blocks = [.. fold.Blocks, block] };
            }
            else
            {
                page.Add(block);
            }
        }

        return page;
    }

    /// <summary>The heading becomes the fold's button, and a button must hold no link.</summary>
    private static DeeperBlock CreateFold(TextBlock firstBlock, TextHeading heading)
    {
        var rest = firstBlock.Html.Replace(heading.Html, "", StringComparison.Ordinal);
        var isEmpty = rest.Length == 0 && firstBlock.Exercise is null;
        PageBlock[] blocks = isEmpty ? [] : [firstBlock with { Html = rest, Heading = null }];
        return new DeeperBlock(LinkRegex().Replace(heading.Html, "${words}"), blocks);
    }

    /// <summary>An anchor without an address is the target of links, so it must stay.</summary>
    [GeneratedRegex(@" <a class=""permalink"".*?</a>|<a\b[^>]* href=[^>]*>(?<words>.*?)</a>")]
    private static partial Regex LinkRegex();
}
