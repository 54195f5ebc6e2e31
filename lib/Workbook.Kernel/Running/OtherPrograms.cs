using System.Diagnostics;
using System.Text;
using CliWrap;
using CliWrap.Buffered;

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
    internal static async Task<BufferedCommandResult?> RunAsync(
        this Command command, TimeSpan timeout, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(timeout);
        var output = new StringBuilder();
        var errors = new StringBuilder();
        try
        {
            var result = await command.WithValidation(CommandResultValidation.None)
                .WithStandardOutputPipe(AlsoInto(output, command.StandardOutputPipe))
                .WithStandardErrorPipe(AlsoInto(errors, command.StandardErrorPipe))
                .ExecuteAsync(TieOnWindows, configureProcess: null, limit.Token, CancellationToken.None);
            return new(result.ExitCode, result.StartTime, result.ExitTime, $"{output}", $"{errors}");
        }
        // CliWrap throws a TimeoutException when a killed program takes seconds to end.
        catch (Exception error) when (error is OperationCanceledException or TimeoutException)
        {
            stop.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>
    /// Makes a program end when we do, even by <c>kill -9</c>: a shell watches its own input, which
    /// the system then closes. On Windows, <see cref="RunAsync"/> sees to that.
    /// </summary>
    internal static Command TieToThisProcess(this Command command)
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

        string[] shellArguments = ["-c", script, "sh", command.TargetFilePath];
        var inputThatStaysOpen = PipeSource.Create((_, stop) => Task.Delay(Timeout.Infinite, stop));
        return command.WithTargetFile("/bin/sh")
            .WithArguments(arguments => arguments.Add(shellArguments).Add(command.Arguments, escape: false))
            .WithStandardInputPipe(inputThatStaysOpen);
    }

    private static PipeTarget AlsoInto(StringBuilder text, PipeTarget target) =>
        PipeTarget.Merge(target, PipeTarget.ToStringBuilder(text, Encoding.UTF8));

    /// <summary>Only on Windows does this also end the programs that the program starts.</summary>
    private static void TieOnWindows(ProcessStartInfo program)
    {
        if (OperatingSystem.IsWindows()) program.KillOnParentExit = true;
    }
}
