using System.Text.RegularExpressions;
using Workbook.Cells;

namespace Workbook.Site.Notebooks;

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
            var code = string.Join('\n', neededCells.Select(index => cells[index].Source));
            if (PackagePattern().IsMatch(code) || ServerPattern().IsMatch(code))
                outsideCells.Add(new OutsideCell(cell, [.. FindServers(code)]));
        }

        return outsideCells;
    }

    /// <summary>The notebook with only its outside cells, and the cells that they use.</summary>
    public static Notebook CreateExcerpt(Notebook notebook)
    {
        var cells = notebook.ListCellsToRun();
        // CellPlan ignores the names that a cell uses if the cell asks for a package. We need those
        // dependencies, so the package lines are removed first.
        var plan = new CellPlan(cells.Select(cell => PackagePattern().Replace(cell.Source, "")));
        var needed = FindAll(notebook).Select(outside => cells.IndexOf(outside.Cell))
            .SelectMany(number => plan.For(number).Before.Append(number));
        return notebook with { Cells = [.. needed.Distinct().Order().Select(number => cells[number])] };
    }

    /// <summary>The servers that a text names and this machine has.</summary>
    public static IEnumerable<string> ListAvailableServers(string text) => FindServers(text).Where(IsSet);

    private static IEnumerable<string> FindServers(string text) =>
        ServerPattern().Matches(text).Select(name => name.Value);

    private static bool IsSet(string variable) => Environment.GetEnvironmentVariable(variable) is not null;

    [GeneratedRegex("WORKBOOK_[A-Z_]+")]
    private static partial Regex ServerPattern();

    [GeneratedRegex("#r \"nuget:.*")]
    private static partial Regex PackagePattern();
}
