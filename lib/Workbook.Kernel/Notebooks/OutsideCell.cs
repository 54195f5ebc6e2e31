using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Workbook.Cells;

namespace Workbook.Kernel.Notebooks;

/// <summary>An <c>ecosystem</c> cell that needs a package or a server.</summary>
/// <param name="Cell">The cell.</param>
/// <param name="Servers">The environment variables that hold its servers' addresses.</param>
internal sealed partial record OutsideCell(Cell Cell, IReadOnlyList<string> Servers)
{
    /// <summary>Changes when the cell's code does.</summary>
    public string CodeHash => TextHash.Of(Cell.Source.TrimEnd())[..16];

    /// <summary>A variable of <see cref="Servers"/> that is not set; otherwise null.</summary>
    public string? MissingServer => Servers.FirstOrDefault(server => !IsSet(server));

    /// <summary>All such cells of a notebook. A cell inherits the needs of those it uses.</summary>
    public static IReadOnlyList<OutsideCell> FindAll(Notebook notebook)
    {
        var cells = notebook.ListCellsToRun().FindAll(cell => cell.HasTag(CellTag.Ecosystem));
        if (cells.Count == 0) return [];
        var plan = new CellPlan(cells.Select(cell => cell.Source));
        var outsideCells = new List<OutsideCell>();
        foreach (var (number, cell) in cells.Index())
        {
            var neededCells = plan.For(number).Before.Append(number);
            var code = neededCells.Select(index => CellSyntax.Parse(cells[index].Source)).ToList();
            List<string> servers = [.. code.SelectMany(CellSyntax.ListStrings).SelectMany(FindServers)];
            if (servers.Count > 0 || code.Any(CellSyntax.HasPackage)) outsideCells.Add(new OutsideCell(cell, servers));
        }

        return outsideCells;
    }

    /// <summary>The notebook with only its outside cells, and the cells that they use.</summary>
    public static Notebook CreateExcerpt(Notebook notebook)
    {
        var cells = notebook.ListCellsToRun();
        // CellPlan ignores the names that a cell uses if the cell asks for a package. We need those
        // dependencies, so the package lines are removed first.
        var plan = new CellPlan(cells.Select(cell => RemovePackages(cell.Source)));
        var needed = FindAll(notebook).Select(outside => cells.IndexOf(outside.Cell))
            .SelectMany(number => plan.For(number).Before.Append(number));
        return notebook with { Cells = [.. needed.Distinct().Order().Select(number => cells[number])] };
    }

    /// <summary>The servers that a text names and this machine has.</summary>
    public static IEnumerable<string> ListAvailableServers(string text) => FindServers(text).Where(IsSet);

    private static IEnumerable<string> FindServers(string text) =>
        ServerPattern().Matches(text).Select(name => name.Value);

    private static string RemovePackages(string source)
    {
        var cell = CellSyntax.Parse(source);
        return cell.HasPackage() ? cell.WithoutLeadingTrivia().ToFullString() : source;
    }

    private static bool IsSet(string variable) => Environment.GetEnvironmentVariable(variable) is not null;

    [GeneratedRegex("WORKBOOK_[A-Z_]+")]
    private static partial Regex ServerPattern();
}
