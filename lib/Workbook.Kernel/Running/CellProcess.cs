using System.Collections.Concurrent;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Running;

/// <summary>
/// A notebook's process, under its limits. It follows each cell to its end, and explains why when
/// the process dies first. Whole runs and the Jupyter kernel both use it.
/// </summary>
internal sealed class CellProcess : IAsyncDisposable
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan InterruptTimeout = TimeSpan.FromSeconds(3);
    private static readonly ErrorOutput UninterruptibleError = new(
        "Interrupted", "The cell went on in code that can't be interrupted, until its process was ended.", "");
    private static readonly ErrorOutput EarlierCellError = new(
        "NotRun", "This cell did not run. The cause was work that an earlier cell had started.", "");

    private readonly HostProcess _host;
    private readonly RunLimits _limits;
    private readonly Task _listening;

    /// <summary>The process answers requests in order, even those that were given up.</summary>
    private readonly ConcurrentQueue<TaskCompletionSource<HostAnswer>> _pendingAnswers = [];

    private readonly List<RunCell> _cells = [];
    private HostReport? _exitReport;
    private volatile Func<LineWanted, Task>? _onLineWanted;

    private CellProcess(HostProcess host, RunOptions options, Action<HostReport> onReport, CancellationToken stop)
    {
        _host = host;
        _limits = new RunLimits(host.GetProcessTree, options, stop);
        _listening = ListenAsync(onReport);
    }

    /// <summary>Whether the process has ended, and taken all variables with it.</summary>
    internal bool HasExited { get; private set; }

    /// <param name="folder">The notebook's folder.</param>
    /// <param name="options">The limits.</param>
    /// <param name="onReport">Receives all output, also between cells, on any thread.</param>
    /// <param name="stop">Ends everything.</param>
    /// <exception cref="InvalidOperationException">The process does not start.</exception>
    internal static async Task<CellProcess> StartAsync(
        string folder, RunOptions options, Action<HostReport> onReport, CancellationToken stop)
    {
        var start = new NotebookSettings(
            folder, options.OutputLimitBytes, options.DisplayLimitBytes, options.DisplayLimit, options.WithPlainText,
            options.IsForEditor);
        var host = await HostProcess.StartAsync(
            folder, options, (isError, text) => onReport(new Printed(isError, text)), stop);
        try
        {
            host.Send(start);
            await host.WaitUntilReadyAsync(options.StartTimeout, stop);
            return new CellProcess(host, options, onReport, stop);
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a cell. If the process dies, the cell fails with the reason.</summary>
    /// <param name="cell">The cell.</param>
    /// <param name="askLine">Shows a prompt and gets a line; null without a reader.</param>
    /// <param name="interrupt">Asks the cell to stop, and ends the process if it doesn't.</param>
    internal async Task<CellEnded> RunAsync(
        RunCell cell, Func<string, Task<string?>>? askLine = null, CancellationToken interrupt = default)
    {
        cell = cell with { MayAsk = askLine is not null };
        _onLineWanted = async lineRequest =>
        {
            if (lineRequest.Cell != cell.Id || askLine is null) return;
            var line = await askLine(lineRequest.Prompt);
            if (!_listening.IsCompleted) _host.Send(new GiveLine(cell.Id, line));
        };

        var limitExceeded = _limits.BeginCell();
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(_limits.Stop);
        _cells.Add(cell);
        var hadExited = _listening.IsCompleted;
        var answer = AskAsync<CellEnded>(cell with { IsInterruptible = interrupt.CanBeCanceled }, giveUp.Token);
        await using var onInterrupt = interrupt.Register(Interrupt);
        await using var onLimitExceeded = limitExceeded.Register(() =>
        {
            // If only this cell's time is up, an interrupt can save the process for later cells.
            if (_limits.MayContinue) Interrupt();
            else giveUp.Cancel();
        });

        var result = await answer;
        _limits.Stop.ThrowIfCancellationRequested();
        if (result is not null)
        {
            if (_limits.MayContinue && _limits.GetLimitError() is { } timeoutError)
            {
                var message = $"{timeoutError.Message} Some of its code may have run after that.";
                result = new CellEnded(CellOutcome.Failed, message, [timeoutError with { Message = message }]);
            }

            await Task.WhenAll(
                _host.Output.WaitForMarkAsync(DrainTimeout),
                _host.Errors.WaitForMarkAsync(DrainTimeout));
            return result;
        }

        // No answer came, so the process has died or must be killed now.
        HasExited = true;
        var reasonToKill = _limits.GetLimitError();
        if (giveUp.IsCancellationRequested) reasonToKill ??= UninterruptibleError;
        var error = await ExplainExitAsync(reasonToKill);
        return new CellEnded(CellOutcome.Failed, error.Message, hadExited ? [error, EarlierCellError] : [error]);

        void Interrupt()
        {
            giveUp.CancelAfter(InterruptTimeout);
            _host.Send(new InterruptCell());
        }
    }

    /// <summary>The answer to a request; null when the process gives none in time.</summary>
    internal async Task<TAnswer?> AskAsync<TAnswer>(HostRequest request, CancellationToken giveUp)
        where TAnswer : HostAnswer
    {
        var answer = new TaskCompletionSource<HostAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        _pendingAnswers.Enqueue(answer);
        _host.Send(request);
        Task answerOrExit = Task.WhenAny(answer.Task, _listening);
        await answerOrExit.WaitAsync(giveUp).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_listening.IsFaulted) await _listening;
        return answer.Task.IsCompleted ? await answer.Task as TAnswer : null;
    }

    public async ValueTask DisposeAsync()
    {
        _limits.Dispose();
        await _host.DisposeAsync();
    }

    private async Task ListenAsync(Action<HostReport> onReport)
    {
        await foreach (var report in _host.Reports.ReadAllAsync())
        {
            if (report is HostAnswer answer && _pendingAnswers.TryDequeue(out var waiting)) waiting.SetResult(answer);
            else if (report is ProcessExits or ProcessFails) _exitReport ??= report;
            else if (report is LineWanted lineRequest) _ = _onLineWanted?.Invoke(lineRequest);
            else onReport(report);
        }
    }

    /// <summary>Waits for the process's last output, and says why the process is gone.</summary>
    /// <param name="reasonToKill">Null when the process has died by itself.</param>
    private async Task<ErrorOutput> ExplainExitAsync(ErrorOutput? reasonToKill)
    {
        if (reasonToKill is not null) _host.Kill();
        var exitCode = await _host.WaitForExitCodeAsync();
        // Programs that it started must not keep the streams open.
        _host.Kill();
        var allOutputRead = Task.WhenAll(_listening, _host.Output.Completion, _host.Errors.Completion);
        await Task.WhenAny(allOutputRead, Task.Delay(DrainTimeout));
        return reasonToKill ?? ProcessDeath.Explain(_exitReport, exitCode, _host.Errors.CrashMessage, _cells);
    }
}
