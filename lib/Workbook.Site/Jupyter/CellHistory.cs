using System.IO.Enumeration;
using System.Text.Json.Nodes;

namespace Workbook.Site.Jupyter;

/// <summary>The cells that a kernel has run. Consoles recall them with the arrow keys.</summary>
internal sealed class CellHistory
{
    private readonly List<(int Number, string Code)> _cells = [];

    internal int Count => _cells.Count;

    internal void Add(string code) => _cells.Add((Count + 1, code));

    /// <summary>The reply to a <c>history_request</c>. Outputs are not kept.</summary>
    internal JsonObject Answer(JsonObject asked)
    {
        var (start, stop) = ((int?)asked["start"] ?? 1, (int?)asked["stop"] ?? int.MaxValue);
        var pattern = (string?)asked["pattern"] ?? "*";
        var cells = (string?)asked["hist_access_type"] switch
        {
            "range" => _cells.Where(cell => cell.Number >= start && cell.Number < stop),
            "search" => _cells.Where(cell => FileSystemName.MatchesSimpleExpression(pattern, cell.Code, false)),
            _ => _cells,
        };
        if ((bool?)asked["unique"] == true) cells = cells.Reverse().DistinctBy(cell => cell.Code).Reverse();
        var withOutput = (bool?)asked["output"] == true;
        var entries = cells.TakeLast((int?)asked["n"] ?? Count)
            .Select(cell => new JsonArray(0, cell.Number, withOutput ? new JsonArray(cell.Code, null) : cell.Code));
        return new() { ["history"] = new JsonArray([.. entries]) };
    }
}
