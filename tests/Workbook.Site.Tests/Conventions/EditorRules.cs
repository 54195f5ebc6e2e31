using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Tests.Conventions;

/// <summary>A notebook must be as true in an editor as on its page.</summary>
internal static partial class EditorRules
{
    /// <summary>The opening of a solution in words. Most editors can't fold a text cell.</summary>
    public const string SolutionFold = "<details><summary>Solution</summary>";

    /// <summary>One sentence for each rule that a cell of this notebook breaks.</summary>
    public static IEnumerable<string> Broken(string path, Cell cell)
    {
        if (cell.IsSourceHidden || cell.IsOutputHidden)
            yield return $"Cell {cell.Id} is collapsed, and no tag says so: tag it, or delete its metadata “jupyter”.";
        if (cell.Kind != CellKind.Markdown) yield break;
        if (cell.HasTag(CellTag.Solution) && !IsOneFold(cell.Source))
            yield return $"Cell {cell.Id} is a solution: put it between “{SolutionFold}” and “</details>”, with blank lines around it.";
        foreach (var link in PageLink().Matches(cell.Source).Select(match => match.Value))
            yield return $"Cell {cell.Id} links to {link}, which only the site has: link to a file of the repository.";
        foreach (var link in SectionLink().Matches(cell.Source).Select(match => match.Groups))
        {
            var file = link["file"].Length == 0 ? path : Path.Combine(Path.GetDirectoryName(path)!, link["file"].Value);
            if (File.Exists(file) && !Anchors(file).Contains(link["anchor"].Value))
                yield return $"Cell {cell.Id} links to #{link["anchor"]}: spell it as Jupyter does, like the heading but with hyphens for spaces.";
        }
    }

    private static bool IsOneFold(string text) =>
        text.StartsWith($"{SolutionFold}\n\n", StringComparison.Ordinal)
            && text.EndsWith("\n\n</details>", StringComparison.Ordinal);

    private static IEnumerable<string> Anchors(string file) =>
        from cell in NotebookFile.Read(file).Cells
        from line in cell.Source.Split('\n')
        where cell.Kind == CellKind.Markdown && line.StartsWith('#')
        select line.TrimStart('#').Trim().Replace(' ', '-');

    [GeneratedRegex(@"(?<=\]\()[^):]+\.html")]
    private static partial Regex PageLink();

    [GeneratedRegex(@"\]\((?<file>[^)#:]+\.ipynb)?#(?<anchor>[^)]+)\)")]
    private static partial Regex SectionLink();
}
