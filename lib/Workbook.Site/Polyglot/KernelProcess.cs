using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Workbook.Site.Running;

namespace Workbook.Site.Polyglot;

/// <summary>
/// A process of <see cref="KernelProgram"/>. It talks over its standard streams, one JSON object
/// per line.
/// </summary>
internal sealed class KernelProcess : IAsyncDisposable
{
    /// <summary>The most events that may be queued. A kernel that sends more has to wait.</summary>
    private const int MostWaiting = 1_000;

    private const int LongestExcuse = 4 << 10;

    private readonly Process _process;
    private readonly string _mark;
    private readonly Channel<KernelEvent> _events = Channel.CreateBounded<KernelEvent>(MostWaiting);
    private readonly KernelLines _lines;
    private readonly StringBuilder _beforeReady = new();
    private volatile bool _isReady;

    private KernelProcess(Process process, string mark, RunOptions options, Action<string> printError)
    {
        (_process, _mark) = (process, mark);
        // JSON escapes make a text longer: some letters take six characters.
        _lines = new KernelLines(
            process.StandardOutput.BaseStream,
            (int)Math.Min(int.MaxValue / 4, (2 * options.DisplayLimitBytes) + (1 << 20)));
        Errors = new NativeOutput(process.StandardError.BaseStream, mark, text =>
        {
            if (_isReady) printError(text);
            else if (_beforeReady.Length < LongestExcuse) _beforeReady.Append(text);
        });
        _ = Task.Run(ReadAsync);
    }

    /// <summary>
    /// The kernel's events, in order. The channel completes when the kernel has ended.
    /// </summary>
    internal ChannelReader<KernelEvent> Events => _events.Reader;

    /// <summary>The kernel's standard error.</summary>
    internal NativeOutput Errors { get; }

    /// <summary>The number of events that were dropped because they were too long.</summary>
    internal int Lost => _lines.Lost;

    /// <exception cref="EngineException">It can't be started, or does not get ready.</exception>
    internal static async Task<KernelProcess> StartAsync(
        string program,
        string folder,
        RunOptions options,
        Action<string> printError,
        CancellationToken cancellationToken)
    {
        var mark = $"workbook-{Guid.NewGuid():N}"[..24];
        KernelProcess kernel;
        try
        {
            kernel =
                new KernelProcess(Process.Start(StartInfo(program, folder, mark, options))!, mark, options, printError);
        }
        catch (System.ComponentModel.Win32Exception error)
        {
            throw new EngineException($"The kernel of .NET Interactive could not be started: {error.Message}", error);
        }

        try
        {
            await kernel.ReadyAsync(options.StartTimeout, cancellationToken);
            return kernel;
        }
        catch
        {
            await kernel.DisposeAsync();
            throw;
        }
    }

    /// <summary>Submits a cell. If the kernel is gone, the end of its events shows that.</summary>
    internal async Task SubmitAsync(string token, string code, CancellationToken cancellationToken)
    {
        var command = new JsonObject
        {
            ["token"] = token,
            ["commandType"] = "SubmitCode",
            ["command"] = new JsonObject { ["code"] = code, ["targetKernelName"] = "csharp" },
            ["routingSlip"] = new JsonArray(),
        };
        try
        {
            await _process.StandardInput.WriteAsync((command.ToJsonString() + "\n").AsMemory(), cancellationToken);
            await _process.StandardInput.FlushAsync(cancellationToken);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // A kernel that does not read will run into its time limit.
        }
    }

    /// <summary>The process and all that it has started, as they are now.</summary>
    internal ProcessTree Tree() => ProcessTree.Of(_process);

    internal async Task<int> ExitCodeAsync()
    {
        await _process.WaitForExitAsync();
        return _process.ExitCode;
    }

    /// <summary>Ends the kernel and all that it started, at once.</summary>
    internal void Kill()
    {
        ProcessTree.End(_process);
        Leftovers.Kill(HostStart.MarkVariable, _mark);
    }

    public async ValueTask DisposeAsync()
    {
        Kill();
        // The task that reads events must not wait forever for room in the queue.
        _events.Writer.TryComplete();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private static ProcessStartInfo StartInfo(string program, string folder, string mark, RunOptions options)
    {
        var info = new ProcessStartInfo(DotNet.Path)
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = new UTF8Encoding(false),
        };
        info.ArgumentList.Add("exec");
        info.ArgumentList.Add(program);
        info.Environment[HostStart.MarkVariable] = mark;
        HostStart.Quicken(info, options);
        return info;
    }

    private async Task ReadyAsync(TimeSpan atMost, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(atMost);
        try
        {
            // Greetings and news of first use come before.
            while ((await Events.ReadAsync(limit.Token)).Type != "KernelReady")
            {
            }

            _isReady = true;
        }
        catch (ChannelClosedException)
        {
            await Task.WhenAny(Errors.Ended, Task.Delay(TimeSpan.FromSeconds(5), cancellationToken));
            throw new EngineException(
                $"The kernel of .NET Interactive ended before it was ready. {$"{_beforeReady}{Errors.LastWords}".Trim()}"
                    .Trim());
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new EngineException(
                $"The kernel of .NET Interactive did not become ready in {Durations.Seconds(atMost)}.");
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            while (await _lines.ReadAsync() is { } line) await _events.Writer.WriteAsync(KernelEvent.Parse(line));
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // The process is gone, and so is the stream.
        }
        finally
        {
            _events.Writer.TryComplete();
        }
    }
}
