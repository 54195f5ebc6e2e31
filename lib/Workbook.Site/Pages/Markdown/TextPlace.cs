using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>Names a line for its author: <c>line 7</c>, or <c>text cell 2, line 7</c>.</summary>
internal static class TextPlace
{
    /// <summary>
    /// Describes a cell's line, given from 0. Text cells and code cells are numbered separately.
    /// </summary>
    public static string Describe(Notebook notebook, Cell cell, int line)
    {
        if (NotebookFile.IsMarkdown(notebook.Path)) return $"line {line + 1}";

        var cellsAbove = notebook.Cells.TakeWhile(other => other != cell);
        var number = cellsAbove.Count(other => other.Kind == cell.Kind) + 1;
        var noun = cell.Kind == CellKind.Code ? "cell" : "text cell";
        return $"{noun} {number}, line {line + 1}";
    }

    /// <summary>The first place that links to an address; null if no cell spells it so.</summary>
    public static string? FindLink(Notebook notebook, string address)
    {
        const string linkOpening = """(?:[(<"'=]|\]: *)""";
        const string beforeLinkClosing = """(?![^\s)>"'\\])""";

        // PageLinks shortens a private path to "…/name", so only its end can be matched.
        var opening = address.StartsWith('…') ? "" : linkOpening;
        var path = Regex.Escape(address.TrimStart('…'));
        // A pattern that begins with plain text is found much faster.
        var linkPattern = new Regex($"{path}(?<={opening}{path}){beforeLinkClosing}");
        foreach (var cell in notebook.Cells.OrderBy(cell => cell.Kind != CellKind.Markdown))
        {
            var match = linkPattern.Match(cell.Source);
            if (match.Success) return Describe(notebook, cell, CountLines(cell.Source, match.Index));
        }

        return null;
    }

    /// <summary>The number of lines that end before a position.</summary>
    public static int CountLines(string text, int position) => text.AsSpan(0, position).Count('\n');
}
