using System.Net;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// A notebook's exercises. Each is a text cell with the tag <c>exercise</c>, and the code cells
/// with that tag below it. The last of them is its check. "Write it yourself" follows its check.
/// </summary>
internal sealed partial class Exercises
{
    /// <summary>For each code cell that belongs to a text, the id of that text.</summary>
    private readonly Dictionary<string, string> _textOf = new(StringComparer.Ordinal);

    /// <summary>For each exercise that has a check, the id of the cell with that check.</summary>
    private readonly Dictionary<string, string> _checkOf = new(StringComparer.Ordinal);

    public Exercises(Notebook notebook)
    {
        Cell? text = null;
        foreach (var cell in notebook.Cells)
        {
            if (!cell.Has(CellTag.Exercise) || cell.Has(CellTag.Solution, CellTag.RemoveCell))
            {
                text = null;
            }
            else if (cell.Kind == CellKind.Markdown)
            {
                text = cell;
            }
            else if (text is not null)
            {
                _textOf[cell.Id] = text.Id;
                if (!text.Has(CellTag.OpenEnded)) _checkOf[text.Id] = cell.Id;
            }
        }

        foreach (var section in ProtocolSection.In(notebook))
        {
            if (section.Exercise is { } exercise) _checkOf[exercise.Id] = section.Check.Id;
        }
    }

    /// <summary>Whether a text cell is an exercise with a check.</summary>
    public bool HasCheck(Cell text) => _checkOf.ContainsKey(text.Id);

    /// <summary>
    /// Ties an exercise's code to its text. A check that the starter code fails is left out,
    /// because the reader has not tried anything yet.
    /// </summary>
    public CodeCellBlock Prepare(Cell cell, CodeCellBlock code)
    {
        if (!cell.Has(CellTag.Exercise) || cell.Has(CellTag.Solution)) return code;
        var text = _textOf.GetValueOrDefault(cell.Id);
        code = code with { FollowsItsText = text is not null };
        var result = code.Outputs.OfType<MarkupOutput>()
            .Select(output => CheckResult().Match(output.Html))
            .LastOrDefault(match => match.Success);
        if (cell.Has(CellTag.Workbench)) code = OnWorkbench(cell, code, result?.Groups["name"].Value);
        if (result is null || code.Outcome == CellOutcome.Failed) return code;
        if (text is not null && _checkOf.GetValueOrDefault(text) == cell.Id)
            code = code with { Checks = (text, WebUtility.HtmlDecode(result.Groups["name"].Value)) };
        return result.Groups["passed"].Value == "true" ? code : code with { Outputs = [], IsUntried = true };
    }

    /// <summary>A stage with the starter code would show nothing, so it is left out, too.</summary>
    private static CodeCellBlock OnWorkbench(Cell cell, CodeCellBlock code, string? check)
    {
        if (code.HasStage) return code with { Workbench = ("stage", "Stage"), Outputs = [], IsUntried = true };
        var classes = string.Join(", ", ClassName().Matches(cell.Source));
        var isPart = check is not null && classes.Length == 0;
        return code with { Workbench = isPart ? ("tests", WebUtility.HtmlDecode(check!)) : ("code", classes) };
    }

    [GeneratedRegex(@"(?<=^class )\w+", RegexOptions.Multiline)]
    private static partial Regex ClassName();

    /// <summary>The mark that the library's checks put on their results.</summary>
    [GeneratedRegex("^<div data-check=\"(?<name>[^\"]*)\" data-passed=\"(?<passed>true|false)\">")]
    private static partial Regex CheckResult();
}
