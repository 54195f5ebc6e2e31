using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;
using Workbook.Site.Notebooks;
using Workbook.Site.Running.Packages;

namespace Workbook.Site.Exporting;

/// <summary>
/// A code cell during export: its source, the meaning of its names, and its text in the program.
/// </summary>
internal sealed class ExportedCell(Cell cell, int number)
{
    internal Cell Cell { get; } = cell with { Source = CellLanguage.WithoutChoice(cell.Source) };

    /// <summary>The cell's number in the notebook, from 1, counting text cells too.</summary>
    internal int Number { get; } = number;

    internal IReadOnlyList<PackageDirective> Packages { get; } = PackageDirective.In(cell.Source);

    /// <summary>Assemblies of its packages and of those that they need.</summary>
    internal IReadOnlyList<string> PackageFiles { get; set; } = [];

    /// <summary>The cell as a script; null before it is bound.</summary>
    internal CSharpCompilation? Script { get; set; }

    internal SyntaxTree Tree => Script!.SyntaxTrees[0];

    /// <summary>The new names of renamed declarations, by position.</summary>
    internal Dictionary<(SyntaxTree, TextSpan), string> NewNames { get; set; } = [];

    /// <summary>Its statements, as they stand in the program.</summary>
    internal string Statements { get; set; } = "";

    /// <summary>Its types, which a program has at its end.</summary>
    internal string Types { get; set; } = "";

    /// <summary>Its extension methods, which a program has in a class of their own.</summary>
    internal string Extensions { get; set; } = "";

    /// <summary>Its <c>using</c> directives.</summary>
    internal IReadOnlyList<string> Usings { get; set; } = [];

    /// <summary>Why it is not in the program; null when it is.</summary>
    internal string? Reason { get; private set; }

    internal bool IsKept => Reason is null;

    internal string Notice => $"cell {Number} is left out: {Reason}";

    internal void LeaveOut(string reason) => Reason ??= reason.TrimEnd('.') + ".";

    internal static IReadOnlyList<ExportedCell> Of(Notebook notebook, bool withEcosystem)
    {
        var cells = notebook.Cells.Select((cell, index) => new ExportedCell(cell, index + 1))
            .Where(cell => cell.Cell.Kind == CellKind.Code)
            .ToList();
        foreach (var cell in cells.Where(cell => !withEcosystem && cell.Cell.Tags.Contains(CellTag.Ecosystem)))
            cell.LeaveOut("it is an ecosystem cell, which may need NuGet packages; --ecosystem keeps it");
        foreach (var cell in cells)
        {
            if (cell.Cell.WhyNotRun is { } why) cell.LeaveOut(char.ToLowerInvariant(why[0]) + why[1..]);
            if (cell.Cell.Has(CellTag.RaisesException)) cell.LeaveOut("its exception would end the program");
        }

        return cells;
    }
}
