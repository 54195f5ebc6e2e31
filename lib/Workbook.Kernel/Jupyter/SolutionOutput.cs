using System.Net;
using System.Text.Json.Nodes;
using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Jupyter;

/// <summary>
/// Folds the results of a solution, so that "Run All" gives no answer away. A notebook's file can't
/// do that: VS Code ignores its folds, and JupyterLab opens a cell's output when the cell runs.
/// </summary>
internal static class SolutionOutput
{
    private const string HtmlMimeType = "text/html";
    private const string PlainMimeType = "text/plain";

    /// <summary>A message for the front ends, folded if it shows a solution's result.</summary>
    /// <param name="cell">The request that the message answers.</param>
    /// <param name="type">The message's type.</param>
    /// <param name="content">The message's content.</param>
    internal static (string Type, JsonObject Content) FoldIfSolution(
        JupyterRequest? cell, string type, JsonObject content)
    {
        var code = cell?.Code ?? "";
        // Errors stay in sight, and so does text that may be the question above an input box.
        var isPrinted = type == "stream" && $"{content["name"]}" == "stdout" && !ReadsInput(code);
        var isResult = isPrinted || content.ContainsKey("data");
        var isProgress = $"{content["transient"]?["display_id"]}"
            .StartsWith(KernelOutput.ProgressIdPrefix, StringComparison.Ordinal);
        if (!isResult || isProgress || !IsSolution(code)) return (type, content);
        if (isPrinted)
        {
            var printed = new JsonObject { [PlainMimeType] = $"{content["text"]}" };
            type = "display_data";
            content = new() { ["data"] = printed, ["metadata"] = new JsonObject() };
        }

        if (content["data"] is JsonObject forms && (forms[HtmlMimeType] ?? forms[PlainMimeType]) is { } result)
        {
            var html = result.ToString();
            if (!forms.ContainsKey(HtmlMimeType)) html = $"<pre>{WebUtility.HtmlEncode(html)}</pre>";
            forms[HtmlMimeType] = $"<details><summary>The solution's result</summary>{html}</details>";
        }

        return (type, content);
    }

    private static bool ReadsInput(string code) =>
        code.Contains("Console.Read", StringComparison.Ordinal)
        || code.Contains("Console.In.", StringComparison.Ordinal);

    private static bool IsSolution(string code) => code.Split('\n', 2)[0].TrimEnd() == CellTag.SolutionLine;
}
