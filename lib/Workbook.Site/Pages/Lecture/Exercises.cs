using System.Net;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// A notebook's exercises. Each is a text cell with the tag <c>exercise</c>, and the code cells
/// with that tag below it. The last of them is its check. A protocol's exercise "Write it yourself"
/// is the exception: it uses the protocol's check, which is above it.
/// </summary>
internal sealed partial class Exercises
{
    /// <summary>For each code cell that belongs to a text, the id of that text.</summary>
    private readonly Dictionary<string, string> _textIdByCodeId = new(StringComparer.Ordinal);

    /// <summary>For each exercise that has a check, the id of the cell with that check.</summary>
    private readonly Dictionary<string, string> _checkIdByTextId = new(StringComparer.Ordinal);

    public Exercises(Notebook notebook)
    {
        Cell? text = null;
        foreach (var cell in notebook.Cells)
        {
            if (!cell.HasTag(CellTag.Exercise) || cell.HasTag(CellTag.Solution, CellTag.RemoveCell))
            {
                text = null;
            }
            else if (cell.Kind == CellKind.Markdown)
            {
                text = cell;
            }
            else if (text is not null)
            {
                _textIdByCodeId[cell.Id] = text.Id;
                if (!text.HasTag(CellTag.OpenEnded)) _checkIdByTextId[text.Id] = cell.Id;
            }
        }

        foreach (var section in ProtocolSection.FindAll(notebook))
        {
            if (section.Exercise is { } exercise) _checkIdByTextId[exercise.Id] = section.Check.Id;
        }
    }

    /// <summary>Whether a text cell is an exercise with a check.</summary>
    public bool HasCheck(Cell text) => _checkIdByTextId.ContainsKey(text.Id);

    /// <summary>
    /// Ties an exercise's code to its text. If the starter code fails a check, the output is left
    /// out, because the reader has not tried anything yet.
    /// </summary>
    public CodeCellBlock PrepareCode(Cell cell, CodeCellBlock code)
    {
        if (!cell.HasTag(CellTag.Exercise) || cell.HasTag(CellTag.Solution)) return code;

        var textId = _textIdByCodeId.GetValueOrDefault(cell.Id);
        code = code with { FollowsItsText = textId is not null };
        var result = code.Outputs.OfType<MarkupOutput>()
            .Select(output => CheckResultRegex().Match(output.Html))
            .LastOrDefault(match => match.Success);
        if (cell.HasTag(CellTag.Workbench)) code = AssignWorkbenchRole(cell, code, result?.Groups["name"].Value);
        if (result is null || code.Outcome == CellOutcome.Failed) return code;

        if (textId is not null && _checkIdByTextId.GetValueOrDefault(textId) == cell.Id)
            code = code with { Checks = (textId, WebUtility.HtmlDecode(result.Groups["name"].Value)) };
        var hasPassed = result.Groups["passed"].Value == "true";
        return hasPassed ? code : code with { Outputs = [], IsUntried = true };
    }

    /// <summary>The names of the classes that a cell declares.</summary>
    public static IEnumerable<string> ListClasses(Cell cell) => CellSyntax.Parse(cell.Source).Members
        .OfType<ClassDeclarationSyntax>().Select(declaration => declaration.Identifier.ValueText);

    /// <summary>
    /// Gives a cell its role and name in a lab's workbench. A stage's output is left out, because
    /// with the starter code it would show nothing.
    /// </summary>
    private static CodeCellBlock AssignWorkbenchRole(Cell cell, CodeCellBlock code, string? checkName)
    {
        if (code.HasStage) return code with { Workbench = ("stage", "Stage"), Outputs = [], IsUntried = true };
        var classes = string.Join(", ", ListClasses(cell));
        if (checkName is null || classes.Length > 0) return code with { Workbench = ("code", classes) };
        return code with { Workbench = ("tests", WebUtility.HtmlDecode(checkName)) };
    }

    /// <summary>The mark that the library's checks put on their results.</summary>
    [GeneratedRegex("^<div data-check=\"(?<name>[^\"]*)\" data-passed=\"(?<passed>true|false)\"")]
    private static partial Regex CheckResultRegex();
}
