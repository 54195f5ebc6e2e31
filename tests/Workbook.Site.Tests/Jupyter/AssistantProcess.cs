using System.Diagnostics;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Workbook.Kernel.Running;
using Workbook.Site.Tests.Running;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary><c>workbook jupyter assist</c>, started and asked as the extension does it.</summary>
public sealed class AssistantProcess : IAsyncDisposable
{
    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Process _process;

    public AssistantProcess() : this(Path.Combine(Repository.Root, "notebooks"))
    {
    }

    internal AssistantProcess(string folder)
    {
        var start = CommandLine.StartInfo(folder, "jupyter", "assist");
        start.RedirectStandardInput = true;
        start.StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        _process = Process.Start(start)!;
    }

    /// <summary>Asks about the last cell, where ‸ marks the cursor. Null means no answer.</summary>
    internal async Task<TAnswer?> AskAsync<TAnswer>(string topic, params string[] cells)
        where TAnswer : HostAnswer
    {
        var position = Math.Max(0, cells[^1].IndexOf('‸'));
        var question = new { topic, position, cells = cells.Select(cell => cell.Replace("‸", "")) };
        await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(question, Json));
        var line = await _process.StandardOutput.ReadLineAsync()
            ?? throw new InvalidOperationException(await _process.StandardError.ReadToEndAsync());
        return line == "{}" ? null : JsonSerializer.Deserialize<TAnswer>(line, Json);
    }

    internal async Task<string[]> NamesAsync(params string[] cells) =>
        [.. (await AskAsync<CodeCompleted>("complete", cells))!.Names.Select(name => name.Text)];

    /// <summary>Each error's number, and the text that it marks.</summary>
    internal async Task<string> ErrorsAsync(params string[] cells) => string.Join(
        ", ",
        (await AskAsync<ErrorsFound>("errors", cells))!.Errors
            .Select(error => $"{error.Code} {cells[^1][error.Start..error.End]}"));

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        using (_process) Assert.Equal((0, "", ""), await CommandLine.EndAsync(_process));
    }
}
