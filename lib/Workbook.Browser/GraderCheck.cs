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

    /// <summary>The classes that were last found to be allowed, and their cells.</summary>
    private List<string> _allowedCode = [];

    /// <summary>The last answer, which holds for all tests of one part in one cell.</summary>
    private (CSharpCompilation? Cell, string Classes, string? StaticSetting) _lastCheck;

    /// <summary>Says whether the tests of the cell that begins count toward the lab.</summary>
    internal void BeginCell(bool isGraded) => AppContext.SetData(
        HookName, isGraded ? new Func<IReadOnlyList<string>, (bool, string?)>(CheckClasses) : null);

    /// <returns>
    /// Whether the grader would test these classes, because a teacher's own lab may have others.
    /// And the running cell's code that changes their static state, or null.
    /// </returns>
    /// <exception cref="RefusedCodeException">The grader would refuse the code.</exception>
    private (bool IsGraded, string? StaticSetting) CheckClasses(IReadOnlyList<string> expectedClasses)
    {
        if (expectedClasses.Except(skeletonClasses).Any()) return (false, null);

        var classes = string.Join(' ', expectedClasses);
        try
        {
            if (_lastCheck.Cell != engine.LastCell || _lastCheck.Classes != classes)
                _lastCheck = (engine.LastCell, classes, CheckCells(engine.CompileAsSubmission(), expectedClasses));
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

        return (true, _lastCheck.StaticSetting);
    }

    /// <returns>The last cell's code that changes the classes' static state, or null.</returns>
    private string? CheckCells(List<CSharpCompilation> chain, IReadOnlyList<string> expectedClasses)
    {
        // The check takes seconds, and the parts of a lab differ only in a last cell with one call.
        var trees = chain.SelectMany(cell => cell.SyntaxTrees).ToList();
        var isOneCall = trees[^1].GetCompilationUnitRoot() is { Usings: [], Members: [GlobalStatementSyntax call] }
            && !call.DescendantNodes().OfType<AssignmentExpressionSyntax>().Any();
        List<string> code = [.. expectedClasses, .. trees.SkipLast(isOneCall ? 1 : 0).Select(tree => $"{tree}")];
        if (code.SequenceEqual(_allowedCode)) return null;

        // Only the cells that the part uses have run. Of two declarations, the later one counts.
        var classes = trees.Select(tree => tree.GetRoot())
            .SelectMany(root => root.DescendantNodes(node => node is CompilationUnitSyntax or TypeDeclarationSyntax))
            .OfType<ClassDeclarationSyntax>()
            .Where(type => expectedClasses.Contains(type.Identifier.ValueText))
            .GroupBy(type => type.Identifier.ValueText, (_, copies) => copies.Last())
            .ToList();
        if (classes.Count == 0) return null;

        // A class is graded in isolation, where files are allowed.
        var reachable = new ReachableCode(chain, classes);
        new AllowedCode(OutputPrefixes, mayUseFiles: true).Check(reachable);

        // The grader runs no statement after a notebook's first test, and this cell may come later.
        var isCellOfTests = classes.TrueForAll(type => type.SyntaxTree != trees[^1]);
        if (isCellOfTests && reachable.FindStaticSetting(trees[^1]) is { } setting) return $"{setting}";

        _allowedCode = code;
        return null;
    }
}
