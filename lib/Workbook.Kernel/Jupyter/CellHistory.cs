using System.IO.Enumeration;
using System.Text.Json.Nodes;

namespace Workbook.Kernel.Jupyter;

/// <summary>The cells that a kernel has run. Consoles recall them with the arrow keys.</summary>
internal sealed class CellHistory
{
    private readonly List<(int Number, string Code)> _cells = [];

    internal int Count => _cells.Count;

    internal void Add(string code) => _cells.Add((Count + 1, code));

    /// <summary>The reply to a <c>history_request</c>. Outputs are not kept.</summary>
    internal JsonObject Answer(JsonObject request)
    {
        var start = (int?)request["start"] ?? 1;
        var stop = (int?)request["stop"] ?? int.MaxValue;
        var pattern = (string?)request["pattern"] ?? "*";
        var cells = (string?)request["hist_access_type"] switch
        {
            "range" => _cells.Where(cell => cell.Number >= start && cell.Number < stop),
            "search" =>
                _cells.Where(cell => FileSystemName.MatchesSimpleExpression(pattern, cell.Code, ignoreCase: false)),
            _ => _cells,
        };

        // Of several equal cells, the latest stays.
        if ((bool?)request["unique"] == true) cells = cells.Reverse().DistinctBy(cell => cell.Code).Reverse();
        var withOutput = (bool?)request["output"] == true;
        var entries = cells.TakeLast((int?)request["n"] ?? Count)
            .Select(cell => ToEntry(cell.Number, cell.Code, withOutput));
        return new() { ["history"] = new JsonArray([.. entries]) };
    }

    private static JsonArray ToEntry(int number, string code, bool withOutput)
    {
        const int session = 0;
        if (!withOutput) return new JsonArray(session, number, code);
        var inputAndOutput = new JsonArray(code, null);
        return new JsonArray(session, number, inputAndOutput);
    }
}
