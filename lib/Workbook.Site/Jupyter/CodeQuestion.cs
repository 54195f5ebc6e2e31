using System.Text.Json.Nodes;
using Workbook.Site.Running;

namespace Workbook.Site.Jupyter;

/// <summary>An editor's question about the code at its cursor, and the three replies.</summary>
internal sealed class CodeQuestion(KernelNotebook notebook, JsonObject asked)
{
    private readonly string _code = (string?)asked["code"] ?? "";

    /// <summary>Jupyter counts Unicode characters, while .NET counts UTF-16 code units.</summary>
    private int Cursor =>
        _code.EnumerateRunes().Take((int?)asked["cursor_pos"] ?? _code.Length).Sum(rune => rune.Utf16SequenceLength);

    internal async Task<JsonObject> CompleteAsync()
    {
        var found = await notebook.AskAsync<CodeCompleted>(new CompleteCode(_code, Cursor)) ?? new(Cursor, Cursor, []);
        var (start, end) = (_code[..found.Start].EnumerateRunes().Count(), _code[..found.End].EnumerateRunes().Count());
        var kinds = found.Names.Select(
            name => new JsonObject { ["start"] = start, ["end"] = end, ["text"] = name.Text, ["type"] = name.Kind });
        return new()
        {
            ["matches"] = new JsonArray([.. found.Names.Select(name => (JsonNode)name.Text)]),
            ["cursor_start"] = start,
            ["cursor_end"] = end,
            ["metadata"] = new JsonObject { ["_jupyter_types_experimental"] = new JsonArray([.. kinds]) },
        };
    }

    internal async Task<JsonObject> InspectAsync()
    {
        var data = new JsonObject();
        if (await notebook.AskAsync<CodeExplained>(new ExplainCode(_code, Cursor)) is { Declarations: [_, ..] } found)
        {
            var declarations = string.Join('\n', found.Declarations);
            data["text/plain"] = $"{declarations}\n\n{found.Summary}".TrimEnd();
            data["text/markdown"] = $"```csharp\n{declarations}\n```\n\n{found.Summary}".TrimEnd();
        }

        return new() { ["found"] = data.Count > 0, ["data"] = data, ["metadata"] = new JsonObject() };
    }

    internal async Task<JsonObject> IsCompleteAsync() =>
        await notebook.AskAsync<CodeJudged>(new JudgeCode(_code)) switch
        {
            null => new() { ["status"] = "unknown" },
            { IsComplete: false } => new() { ["status"] = "incomplete", ["indent"] = "" },
            var judged => new() { ["status"] = judged.HasErrors ? "invalid" : "complete" },
        };
}
