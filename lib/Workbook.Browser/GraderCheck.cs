using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Cells;

namespace Workbook.Browser;

/// <summary>
/// Applies the grader's rules before a lab's tests run, so that a page ticks no code that the
/// grader would refuse. The library calls it (<c>Labs/Harness/LabPart.cs</c>).
/// </summary>
/// <param name="engine">Knows the cells that have run.</param>
/// <param name="skeletonClasses">The classes that the lab's handout asks for.</param>
internal sealed class GraderCheck(CellEngine engine, IReadOnlyList<string> skeletonClasses)
{
    private const string HookName = "Workbook.CheckClasses";

    /// <summary>
    /// The functions such as <c>display</c>, which the grader replaces with silent ones.
    /// </summary>
    private static readonly string[] OutputPrefixes =
        [$"{nameof(CellFunctions)}.", $"{nameof(DisplayedValue)}.", "Microsoft.AspNetCore.Html.IHtmlContent."];

    /// <summary>The cells that hold the code which was last found to be allowed.</summary>
    private List<string> _allowedCells = [];

    /// <summary>The running cell, once it has passed the check.</summary>
    private CSharpCompilation? _checkedCell;

    /// <summary>Says whether the tests of the cell that begins count toward the lab.</summary>
    internal void BeginCell(bool isGraded) =>
        AppContext.SetData(HookName, isGraded ? new Func<IReadOnlyList<string>, bool>(CheckClasses) : null);

    /// <returns>
    /// Whether the grader would test these classes. A teacher's own lab may have others.
    /// </returns>
    /// <exception cref="RefusedCodeException">The grader would refuse the code.</exception>
    private bool CheckClasses(IReadOnlyList<string> expectedClasses)
    {
        if (expectedClasses.Except(skeletonClasses).Any()) return false;
        if (_checkedCell == engine.LastCell) return true;

        try
        {
            CheckCells(engine.CompileAsSubmission());
        }
        catch (RefusedCodeException refusal)
        {
            if (refusal.Place.Path.Split(' ') is ["cell", var number])
            {
                var cell = int.Parse(number, CultureInfo.InvariantCulture) - 1;
                Program.MarkLine(cell, refusal.Place.StartLinePosition.Line + 1, refusal.Remark);
            }

            throw;
        }

        _checkedCell = engine.LastCell;
        return true;
    }

    private void CheckCells(List<CSharpCompilation> chain)
    {
        // The check takes seconds, and the parts of a lab differ only in a last cell with one call.
        var trees = chain.SelectMany(cell => cell.SyntaxTrees).ToList();
        var isOneCall = trees[^1].GetCompilationUnitRoot() is { Usings: [], Members: [GlobalStatementSyntax] };
        var cells = trees.SkipLast(isOneCall ? 1 : 0).Select(tree => tree.ToString()).ToList();
        if (cells.SequenceEqual(_allowedCells)) return;

        // Only the cells that the part uses have run. Of two declarations, the later one counts.
        var classes = trees.Select(tree => tree.GetRoot())
            .SelectMany(root => root.DescendantNodes(node => node is CompilationUnitSyntax or TypeDeclarationSyntax))
            .OfType<ClassDeclarationSyntax>()
            .Where(type => skeletonClasses.Contains(type.Identifier.ValueText))
            .GroupBy(type => type.Identifier.ValueText, (_, copies) => copies.Last())
            .ToList();
        if (classes.Count == 0) return;

        // A class is graded in isolation, where files are allowed.
        new AllowedCode(OutputPrefixes, mayUseFiles: true).Check(new ReachableCode(chain, classes));
        _allowedCells = cells;
    }
}
