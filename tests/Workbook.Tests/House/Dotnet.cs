using System.Diagnostics;

namespace Workbook.Tests.House;

/// <summary>Runs the <c>dotnet</c> commands of a README.</summary>
internal static class Dotnet
{
    /// <summary>Checks the command's exit code, and returns what it has printed.</summary>
    public static async Task<string> RunAsync(
        string folder, string[] arguments, int exitCode, params (string Name, string Value)[] variables)
    {
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            StandardOutputEncoding = System.Text.Encoding.UTF8,
        };
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["UseSharedCompilation"] = "false";
        foreach (var (name, value) in variables) start.Environment[name] = value;
        using var dotnet = Process.Start(start)!;
        var output = await dotnet.StandardOutput.ReadToEndAsync();
        await dotnet.WaitForExitAsync();
        Assert.True(
            dotnet.ExitCode == exitCode,
            $"dotnet {string.Join(' ', arguments)} ended with {dotnet.ExitCode}:\n{output}");
        return output;
    }
}
