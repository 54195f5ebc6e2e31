using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Workbook.Kernel.Running;

/// <summary>
/// The <c>dotnet</c> program of the runtime that this process runs on, which need not be on the
/// search path.
/// </summary>
internal static class DotNet
{
    private static readonly Dictionary<string, string> Settings = new()
    {
        ["DOTNET_CLI_UI_LANGUAGE"] = "en",
        ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
        ["NUGET_ENABLE_ENHANCED_HTTP_RETRY"] = "true",
        ["NUGET_ENHANCED_MAX_NETWORK_TRY_COUNT"] = "2",
        ["NUGET_ENHANCED_NETWORK_RETRY_DELAY_MILLISECONDS"] = "200",

        // A killed program would leave the debugger's pipes in the temporary folder.
        ["DOTNET_EnableDiagnostics"] = "0",

        // MSBuild and the trimmer get the compiler's settings: see Directory.Build.props.
        ["DOTNET_TieredPGO"] = "0",
        ["DOTNET_TC_CallCountThreshold"] = "1000",
        ["DOTNET_TC_CallCountingDelayMs"] = "0",
        ["DOTNET_gcServer"] = "0",
        ["DOTNET_gcConcurrent"] = "0",
        ["DOTNET_GCgen0size"] = "10000000",
        ["DOTNET_EnableWriteXorExecute"] = "0",
    };

    internal static string Path { get; } = FindProgram();

    /// <summary>
    /// One of the SDK's commands: quiet, in English, and quick to notice that there is no network.
    /// It leaves no MSBuild node behind, which would hold memory and our pipes for ten minutes.
    /// </summary>
    internal static ProcessStartInfo CreateCommand(string folder, params IEnumerable<string> arguments)
    {
        var command = new ProcessStartInfo(Path, [.. arguments, "-nodeReuse:false", "-v:quiet", "-nologo"])
        {
            WorkingDirectory = folder,
        };
        foreach (var (name, value) in Settings) command.Environment[name] = value;
        return command;
    }

    /// <summary>
    /// An argument that sets a property of MSBuild. Unescaped, a comma or a semicolon would end the
    /// value, and other signs would be read as variables or wildcards.
    /// </summary>
    internal static string FormatProperty(string name, string value) =>
        $"-p:{name}=" + string.Concat(value.Select(EscapeForMsBuild));

    private static string EscapeForMsBuild(char character)
    {
        const string specialCharacters = "%$@;,'\"*?";
        return specialCharacters.Contains(character) ? $"%{(int)character:X2}" : character.ToString();
    }

    private static string FindProgram()
    {
        var name = OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet";
        // The runtime lies three folders below the program: shared/Microsoft.NETCore.App/11.0.x.
        var fullPath = System.IO.Path.GetFullPath(
            System.IO.Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", name));
        return File.Exists(fullPath) ? fullPath : name;
    }
}
