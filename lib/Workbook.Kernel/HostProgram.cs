using System.Diagnostics;
using System.IO.Pipes;
using Workbook.Cells;
using Workbook.Kernel.Running;
using Workbook.Kernel.Running.Host;

namespace Workbook.Kernel;

/// <summary>
/// The process in which one notebook's cells run. It lives as long as the pipe to the program that
/// started it.
/// </summary>
internal static class HostProgram
{
    private const int FailureExitCode = 2;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(0.2);

    private static int Main(string[] args)
    {
        if (args is not [HostStart.RunCells, var mark, var folder, var runner]
            || !int.TryParse(runner, out var runnerId))
        {
            Console.Error.WriteLine("This program is an internal part of `workbook`; use `workbook run FILE`.");
            return FailureExitCode;
        }

        OwnProcessGroup.Create();
        foreach (var name in HostStart.PrivateEnvironment) Environment.SetEnvironmentVariable(name, null);

        var temporary = new HostFolder(folder);
        var pipeName = temporary.GetPipeName(mark);
        using var stream = new NamedPipeClientStream(".", pipeName, PipeDirection.InOut, PipeOptions.Asynchronous);
        if (TryConnect(stream, runnerId))
            RunCells(new(stream, ProtocolJson.Default.HostReport, ProtocolJson.Default.HostRequest), mark);

        // The runner is gone or done. Programs that cells started must not outlive this process.
        Leftovers.Kill(HostStart.MarkVariable, mark);
        temporary.DiscardFromInside();
        OwnProcessGroup.End();
        return 0;
    }

    /// <summary>Connects to the runner, unless the runner dies first.</summary>
    private static bool TryConnect(NamedPipeClientStream stream, int runnerId)
    {
        var stopwatch = Stopwatch.StartNew();
        while (stopwatch.Elapsed < ConnectTimeout && OwnProcessGroup.IsChildOf(runnerId))
        {
            try
            {
                stream.Connect(PollInterval);
                return true;
            }
            catch (TimeoutException)
            {
                // The runner is slow, or it was killed.
            }
        }

        return false;
    }

    /// <summary>
    /// Reads requests on this thread, which no cell can block. So the end of the pipe is noticed
    /// whatever a cell does.
    /// </summary>
    private static void RunCells(MessagePipe<HostReport, HostRequest> pipe, string processMark)
    {
        if (pipe.Receive() is not NotebookSettings start) return;
        var session = new HostSession(pipe, start, processMark);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => session.ReportExit(new ProcessExits(Environment.ExitCode));
        AppDomain.CurrentDomain.UnhandledException += (_, crash) =>
        {
            var error = crash.ExceptionObject as Exception ?? new InvalidOperationException("not an exception");
            session.ReportExit(new ProcessFails(CellErrors.From(error)));
        };

        while (pipe.Receive() is { } request) session.OnRequest(request);
    }
}
