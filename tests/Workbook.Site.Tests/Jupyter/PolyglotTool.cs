using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>
/// The real <c>dotnet-interactive</c>, started as Polyglot Notebooks starts it. Each command and
/// each event is a line of JSON. <c>tests/.config/dotnet-tools.json</c> pins the version.
/// </summary>
internal sealed class PolyglotTool : IDisposable
{
    internal static readonly string Notebooks = Path.Combine(Repository.Root, "notebooks");

    private static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(20);

    private readonly Process _process;
    private readonly Task<string> _errors;
    private readonly Task _ready;

    internal PolyglotTool(string dotnet = "dotnet")
    {
        _process = PolyglotLauncher.StartKernel(dotnet, Notebooks);
        _errors = _process.StandardError.ReadToEndAsync();
        _ready = NextAsync();
    }

    /// <summary>Runs a cell that must succeed, and returns the HTML that it has shown.</summary>
    internal async Task<string> ShowAsync(string code)
    {
        await _ready;
        var (token, html) = ($"{Guid.NewGuid():N}", new StringBuilder());
        await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(
            new { token, commandType = "SubmitCode", command = new { code, targetKernelName = "csharp" } }));
        while (true)
        {
            var message = await NextAsync();
            var (type, content) = ((string?)message["eventType"], message["event"]);
            if (type == "CommandFailed") Assert.Fail($"{content!["message"]}\nin the cell\n{code}");
            if (type == "CommandSucceeded" && (string?)message["command"]!["token"] == token) return $"{html}";
            foreach (var form in content?["formattedValues"]?.AsArray() ?? [])
            {
                // VS Code would prefer any other form, and look for its renderer.
                Assert.StartsWith("text/", (string?)form!["mimeType"]);
                if ((string?)form["mimeType"] == "text/html") html.Append((string?)form["value"]);
            }
        }
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
    }

    private async Task<JsonNode> NextAsync()
    {
        var stop = TestContext.Current.CancellationToken;
        while (await _process.StandardOutput.ReadLineAsync().WaitAsync(LongestSilence, stop) is { } line)
        {
            if (line.StartsWith('{')) return JsonNode.Parse(line)!;
        }

        throw new InvalidOperationException(
            $"dotnet-interactive has ended; tests/README.md says how to install it.\n{await _errors}");
    }
}
