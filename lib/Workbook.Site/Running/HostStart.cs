using System.Diagnostics;
using System.Globalization;

namespace Workbook.Site.Running;

/// <summary>The command line and the environment of a cell process or a page process.</summary>
internal static class HostStart
{
    /// <summary>
    /// The first argument of a process that runs cells. The second names the pipe, the third is the
    /// process id of the program that asks.
    /// </summary>
    internal const string RunCells = "run-cells";

    /// <summary>
    /// The first argument of a process that lays out pages; the others are the same.
    /// </summary>
    internal const string LayOutPages = "lay-out-pages";

    /// <summary>
    /// The environment variable that marks the process and all that it starts. It holds the name of
    /// the pipe.
    /// </summary>
    internal const string MarkVariable = "WORKBOOK_NOTEBOOK_PROCESS";
    internal const string HeapLimitVariable = "DOTNET_GCHeapHardLimit";

    /// <summary>
    /// The variables that are set for this process alone, and must not reach the programs that
    /// cells start.
    /// </summary>
    internal static readonly string[] PrivateEnvironment = [HeapLimitVariable];

    /// <summary>
    /// Tunes the runtime for a process that runs cells. The other settings are in the project file.
    /// </summary>
    internal static void Quicken(ProcessStartInfo info, RunOptions options)
    {
        // Cells allocate many short-lived objects, so a large nursery nearly halves a simulation's
        // time. The runtime wants sizes in hexadecimal.
        var nursery = Math.Min(128L << 20, options.MemoryLimitBytes / 32);
        info.Environment["DOTNET_GCgen0size"] = nursery.ToString("X", CultureInfo.InvariantCulture);
        // Keeping memory either writable or executable slows down a process that compiles a lot.
        info.Environment["DOTNET_EnableWriteXorExecute"] = "0";
        // Nobody debugs this process. It ends by being killed, so the debugger's pipes would stay
        // in the temporary folder.
        info.Environment.TryAdd("DOTNET_EnableDiagnostics", "0");
    }

    internal static ProcessStartInfo StartInfo(string command, string pipeName, string folder, RunOptions options)
    {
        var program = typeof(HostStart).Assembly.Location;
        var info = new ProcessStartInfo(DotNet.Path)
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in (string[])[
            "exec",
            program,
            command,
            pipeName,
            Environment.ProcessId.ToString(CultureInfo.InvariantCulture),
        ])
        {
            info.ArgumentList.Add(argument);
        }

        info.Environment[MarkVariable] = pipeName;
        Quicken(info, options);
        if (command == LayOutPages)
        {
            // Most layout code runs only a few times, so compiling it quickly first saves a third
            // of the time.
            info.Environment["DOTNET_TC_QuickJit"] = "1";
            // Only a method that was called 4096 times is worth compiling again.
            info.Environment["DOTNET_TC_CallCountThreshold"] = "1000";
        }

        info.Environment[HeapLimitVariable] = options.MemoryLimitBytes.ToString("X", CultureInfo.InvariantCulture);
        return info;
    }
}
