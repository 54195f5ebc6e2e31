using System.Diagnostics;
using System.Text;

namespace Workbook.Kernel.Running;

/// <summary>Runs the programs that we only wait for, such as <c>dotnet restore</c>.</summary>
internal static class OtherPrograms
{
    /// <summary>
    /// Runs a program, and reads its output as UTF-8. A cancellation or the timeout
    /// kills it, together with the programs that it has started.
    /// </summary>
    /// <returns>Its output and exit code; null when it took too long.</returns>
    /// <exception cref="System.ComponentModel.Win32Exception">It can't be started.</exception>
    internal static async Task<ProcessTextOutput?> RunAsync(
        this ProcessStartInfo command, TimeSpan timeout, CancellationToken stop)
    {
        using var emptyInput = File.OpenNullHandle();
        if (!command.RedirectStandardInput) command.StandardInputHandle = emptyInput;
        command.RedirectStandardOutput = command.RedirectStandardError = true;
        command.StandardOutputEncoding = command.StandardErrorEncoding = Encoding.UTF8;
        command.CreateNoWindow = true;
        // Only on Windows does this also end the programs that the program starts.
        if (OperatingSystem.IsWindows()) command.KillOnParentExit = true;

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(timeout);
        // Process.RunAndCaptureTextAsync would kill only the program, and leave its children.
        using var process = Process.Start(command)!;
        try
        {
            var (output, errors) = await process.ReadAllTextAsync(limit.Token);
            return new(await process.WaitForExitStatusAsync(limit.Token), output, errors, process.Id);
        }
        catch (OperationCanceledException)
        {
            ProcessTree.KillTree(process);
            process.WaitForExit(TimeSpan.FromSeconds(3));
            stop.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>
    /// Makes a program end when we do, even by <c>kill -9</c>: a shell watches its own input, which
    /// the system then closes. On Windows, <see cref="RunAsync"/> sees to that.
    /// </summary>
    internal static ProcessStartInfo TieToThisProcess(this ProcessStartInfo command)
    {
        // The script starts the program, and a watcher that reads our pipe (descriptor 3). When the
        // pipe closes, `end` freezes the program, ends its children in the same way, and kills it.
        const string script = """
            exec 3<&0
            "$@" & child=$!
            end() { kill -STOP "$1"; for id in $(pgrep -P "$1"); do end "$id"; done; kill -KILL "$1"; }
            (read -r _ <&3; end $child) >/dev/null 2>&1 & watcher=$!
            wait $child; code=$?
            kill $watcher
            exit $code
            """;
        if (OperatingSystem.IsWindows()) return command;

        string[] shellArguments = ["-c", script, "sh", command.FileName];
        foreach (var (index, argument) in shellArguments.Index()) command.ArgumentList.Insert(index, argument);
        command.FileName = "/bin/sh";
        command.RedirectStandardInput = true;
        return command;
    }
}
