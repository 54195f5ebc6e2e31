using System.Diagnostics;
using System.IO.Pipes;
using System.Threading.Channels;
using Workbook.Kernel.Running.Host;

namespace Workbook.Kernel.Running;

/// <summary>
/// A cell process, seen from the program that started it: its requests, its reports and its end.
/// </summary>
internal sealed class HostProcess : IAsyncDisposable
{
    private readonly Process _process;

    /// <summary>
    /// A unique name. The process's children inherit it in their environment, by which we find
    /// them.
    /// </summary>
    private readonly string _mark;

    private readonly HostFolder _temporary;
    private ProcessTree? _killedTree;
    private readonly MessagePipe<HostRequest, HostReport> _pipe;
    private readonly Channel<HostReport> _reports = Channel.CreateUnbounded<HostReport>();

    private HostProcess(
        Process process,
        string mark,
        HostFolder temporary,
        MessagePipe<HostRequest, HostReport> pipe,
        Action<bool, string> print)
    {
        _process = process;
        _mark = mark;
        _temporary = temporary;
        _pipe = pipe;
        Output = new NativeOutput(process.StandardOutput.BaseStream, mark, text => print(false, text));
        Errors = new NativeOutput(process.StandardError.BaseStream, mark, text => print(true, text));
        new Thread(ReadReports) { IsBackground = true, Name = "notebook reports" }.Start();
    }

    /// <summary>
    /// The process's reports, in order. The channel completes when the process has ended.
    /// </summary>
    internal ChannelReader<HostReport> Reports => _reports.Reader;

    /// <summary>
    /// The standard output that bypasses .NET's console: from native code, and from programs that
    /// cells start.
    /// </summary>
    internal NativeOutput Output { get; }

    /// <summary>The same for standard error.</summary>
    internal NativeOutput Errors { get; }

    /// <param name="folder">The notebook's folder, which becomes the working directory.</param>
    /// <param name="options">The limits.</param>
    /// <param name="print">
    /// Receives the standard output (false) and error (true) that bypass .NET's console, on any
    /// thread.
    /// </param>
    /// <param name="cancellationToken">Cancels the start.</param>
    internal static async Task<HostProcess> StartAsync(
        string folder, RunOptions options, Action<bool, string> print, CancellationToken cancellationToken)
    {
        var mark = $"workbook-{Guid.NewGuid():N}"[..24];
        var (temporary, server) = CreateFolderAndPipe(mark);
        Process? process = null;
        try
        {
            process = Process.Start(HostStart.CreateStartInfo(mark, temporary, folder, options))
                ?? throw new InvalidOperationException("the process was not started");
            // A cell that reads the console gets end of input, and does not wait forever.
            process.StandardInput.Close();
            await ConnectAsync(server, process, options.StartTimeout, cancellationToken);
            var json = ProtocolJson.Default;
            var pipe = new MessagePipe<HostRequest, HostReport>(server, json.HostRequest, json.HostReport);
            return new HostProcess(process, mark, temporary, pipe, print);
        }
        catch (Exception error)
        {
            await server.DisposeAsync();
            if (process is not null) ProcessTree.KillTree(process);
            process?.Dispose();
            temporary.Discard();
            if (error is System.ComponentModel.Win32Exception)
                throw new InvalidOperationException(
                    $"The process that runs cells could not be started: {error.Message}", error);
            throw;
        }
    }

    /// <summary>
    /// Waits until the process is ready, so that startup does not count as the first cell's time.
    /// </summary>
    internal async Task WaitUntilReadyAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            if (await Reports.ReadAsync(limit.Token) is Ready) return;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InvalidOperationException(
                $"The process that runs cells could not be started: {DescribeTimeout(timeout)}");
        }
        catch (ChannelClosedException)
        {
            // The process has died, and its crash message says why.
        }

        var message = $"The process that runs cells did not become ready. {Errors.CrashMessage}";
        throw new InvalidOperationException(message.Trim());
    }

    /// <summary>
    /// Sends a request. If the process is gone, the end of its reports shows that.
    /// </summary>
    internal void Send(HostRequest request)
    {
        try
        {
            _pipe.Send(request);
        }
        catch (IOException)
        {
        }
    }

    /// <summary>Ends the process and all that it started, at once.</summary>
    internal void Kill()
    {
        // List the children first, because a process that has ended no longer has any.
        if (!_process.HasExited) _killedTree = ProcessTree.Of(_process);
        OwnProcessGroup.End(_process.Id);
        ProcessTree.KillTree(_process);
        _killedTree?.KillDescendants();
        Leftovers.Kill(HostStart.MarkVariable, _mark);
    }

    /// <summary>The exit code, once the process has ended.</summary>
    internal async Task<int> WaitForExitCodeAsync()
    {
        await _process.WaitForExitAsync();
        return _process.ExitCode;
    }

    /// <summary>The process and all that it has started, as they are now.</summary>
    internal ProcessTree GetProcessTree() => ProcessTree.Of(_process);

    public async ValueTask DisposeAsync()
    {
        Kill();
        await _process.WaitForExitAsync();
        if (_killedTree is { } killed) await killed.WaitForExitAsync();
        _pipe.Dispose();
        _process.Dispose();
        _temporary.Discard();
    }

    private static async Task ConnectAsync(
        NamedPipeServerStream server, Process process, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        var exit = process.WaitForExitAsync(limit.Token);
        var connection = server.WaitForConnectionAsync(limit.Token);
        var first = await Task.WhenAny(connection, exit);
        cancellationToken.ThrowIfCancellationRequested();
        if (first == connection && connection.IsCompletedSuccessfully) return;
        var reason = process.HasExited
            ? await process.StandardError.ReadToEndAsync(cancellationToken)
            : DescribeTimeout(timeout);
        throw new InvalidOperationException($"The process that runs cells could not be started: {reason.Trim()}");
    }

    private static string DescribeTimeout(TimeSpan limit) =>
        $"it took longer than {Durations.FormatSeconds(limit)}; on a busy machine, give a longer --timeout.";

    private static (HostFolder Folder, NamedPipeServerStream Pipe) CreateFolderAndPipe(string mark)
    {
        HostFolder? folder = null;
        try
        {
            folder = HostFolder.Create();
            var pipe = new NamedPipeServerStream(
                folder.GetPipeName(mark),
                PipeDirection.InOut,
                maxNumberOfServerInstances: 1,
                PipeTransmissionMode.Byte,
                PipeOptions.Asynchronous | PipeOptions.CurrentUserOnly);
            return (folder, pipe);
        }
        catch (Exception error) when (error is ArgumentException
            or IOException
            or System.Net.Sockets.SocketException
            or UnauthorizedAccessException)
        {
            folder?.Discard();
            var variable = OperatingSystem.IsWindows() ? "TMP" : "TMPDIR";
            var reason = error.Message.ReplaceLineEndings(" ").TrimEnd('.');
            throw new InvalidOperationException(
                $"The process that runs cells can't be reached ({reason}); "
                + $"set {variable} to a writable folder with a short path, instead of {Path.GetTempPath()}.",
                error);
        }
    }

    private void ReadReports()
    {
        while (_pipe.Receive() is { } report) _reports.Writer.TryWrite(report);
        _reports.Writer.Complete();
    }
}
