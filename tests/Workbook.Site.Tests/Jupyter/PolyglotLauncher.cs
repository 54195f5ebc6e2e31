using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Workbook.Tests.Conventions;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>
/// Starts <c>dotnet-interactive</c> as the extension Polyglot Notebooks does in our folder: with
/// <c>.vscode/settings.json</c>, and with its own defaults for the rest.
/// </summary>
/// <remarks>
/// The folder <c>tests</c> stands in for the extension's storage. Its tool manifest says what the
/// extension's says, so the tool may not roll forward by itself.
/// </remarks>
internal static class PolyglotLauncher
{
    private static readonly string[] RunTool = ["{dotnet_path}", "tool", "run", "dotnet-interactive", "--"];

    private static JsonNode Settings => JsonNode.Parse(Repository.Text(".vscode/settings.json"))!;

    /// <param name="dotnet">The program <c>dotnet</c>.</param>
    /// <param name="notebooks">The folder of the notebook.</param>
    public static Process StartKernel(string dotnet, string notebooks)
    {
        var command = ReadCommand("kernelTransportArgs", "[vscode]", "stdio", "--working-dir", "{working_dir}");
        var start = Describe(dotnet, [.. command.Select(word => word.Replace("{working_dir}", notebooks))]);
        foreach (var (name, value) in Settings["polyglot-notebook.kernelEnvironmentVariables"]?.AsObject() ?? [])
            start.Environment[name] = (string?)value;
        return Process.Start(start)!;
    }

    /// <summary>
    /// The parser reads <c>.dib</c> files. It does not get the kernel's variables.
    /// </summary>
    public static Process StartParser() =>
        Process.Start(Describe("dotnet", ReadCommand("notebookParserArgs", "notebook-parser")))!;

    private static string[] ReadCommand(string setting, params string[] defaultArguments) =>
        Settings[$"dotnet-interactive.{setting}"] is JsonArray words
            ? [.. words.GetValues<string>()]
            : [.. RunTool, .. defaultArguments];

    private static ProcessStartInfo Describe(string dotnet, string[] command)
    {
        var start = new ProcessStartInfo(command[0].Replace("{dotnet_path}", dotnet), command[1..])
        {
            WorkingDirectory = Path.Combine(Repository.Root, "tests"),
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            Environment = { ["DOTNET_INTERACTIVE_CLI_TELEMETRY_OPTOUT"] = "1" },
        };

        // A reader's editor has none of the variables with which a build chooses its .NET.
        string[] prefixes = ["DOTNET_ROLL_FORWARD", "DOTNET_HOST_PATH"];
        foreach (var name in start.Environment.Keys.Where(name => prefixes.Any(name.StartsWith)).ToList())
            start.Environment.Remove(name);
        return start;
    }
}
