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
    /// In the environment of the process and of all that it starts: the name of its pipe.
    /// </summary>
    internal const string MarkVariable = "WORKBOOK_NOTEBOOK_PROCESS";
    internal const string HeapLimitVariable = "DOTNET_GCHeapHardLimit";

    /// <summary>
    /// What is set for this process alone, and must not reach the programs that cells start.
    /// </summary>
    internal static readonly string[] PrivateEnvironment = [HeapLimitVariable];

    /// <summary>
    /// Sets the runtime up for a process that runs cells; what else is set stands in its project
    /// file.
    /// </summary>
    internal static void Quicken(ProcessStartInfo info, RunOptions options)
    {
        // Cells make much that lives briefly: a large nursery nearly halves a simulation's time.
        // The runtime wants sizes in hexadecimal.
        var nursery = Math.Min(128L << 20, options.MemoryLimitBytes / 32);
        info.Environment["DOTNET_GCgen0size"] = nursery.ToString("X", CultureInfo.InvariantCulture);
        // Pages that are never writable and executable at once cost a process that compiles much.
        info.Environment["DOTNET_EnableWriteXorExecute"] = "0";
        // Nobody debugs it, and as it ends by being killed, the pipes for that would stay in the
        // folder for temporary files.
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
            StandardOutputEncoding = System.Text.Encoding.UTF8,
            StandardErrorEncoding = System.Text.Encoding.UTF8,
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
            // Most of the code that lays pages out runs a few times: there, compiling it quickly
            // first takes a third less.
            info.Environment["DOTNET_TieredCompilation"] = "1";
            info.Environment["DOTNET_TieredPGO"] = "0";
            // Only a method that was called 1024 times is worth compiling again.
            info.Environment["DOTNET_TC_CallCountThreshold"] = "400";
        }

        info.Environment[HeapLimitVariable] = options.MemoryLimitBytes.ToString("X", CultureInfo.InvariantCulture);
        return info;
    }
}
