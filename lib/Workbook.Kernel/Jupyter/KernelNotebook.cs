using System.Text.Json.Nodes;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Kernel.Running.Packages;

namespace Workbook.Kernel.Jupyter;

/// <summary>
/// The notebook behind a kernel. It runs cells in a process of their own, and replaces that process
/// when a cell takes it down.
/// </summary>
internal sealed class KernelNotebook : IAsyncDisposable
{
    /// <summary>Cells have no time limit, because the reader has a stop button.</summary>
    internal static readonly RunOptions Limits = new()
    {
        CellTimeout = Timeout.InfiniteTimeSpan,
        RestoreTimeout = TimeSpan.FromMinutes(30),
        WithPlainText = true,
        IsForEditor = true,
    };

    private static readonly TimeSpan RestoreNoticeDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);
    private static readonly ErrorOutput RestartNotice = new(
        "Restarted", "The next cell runs in a fresh process, without your variables: run the cells above again.", "");

    private readonly string _folder;
    private readonly KernelOutput _output;
    private readonly KernelInput _input;
    private readonly CancellationToken _stop;
    private readonly List<PackageDirective> _packages = [];
    private Task<CellProcess> _process;
    private IReadOnlyList<string> _deletedCellIds = [];
    private volatile CancellationTokenSource _interrupt = new();

    /// <summary>Starts the process at once, so that it is warm for the first cell.</summary>
    internal KernelNotebook(string folder, KernelOutput output, KernelInput input, CancellationToken stop)
    {
        _folder = folder;
        _output = output;
        _input = input;
        _stop = stop;
        _process = StartProcessAsync();
    }

    internal CellHistory History { get; } = new();

    /// <summary>Runs a cell, publishes its output, and returns the reply's content.</summary>
    internal async Task<JsonObject> RunAsync(JupyterRequest request)
    {
        _interrupt = new CancellationTokenSource();
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(_stop, _interrupt.Token);
        var code = request.Code;
        var isSilent = (bool?)request.Content["silent"] == true;
        if (!isSilent && (bool?)request.Content["store_history"] != false) History.Add(code);

        var result = await RunCellAsync(request, code, isSilent, interrupt.Token);
        var reply = CreateReply(result, []);
        reply["execution_count"] = History.Count;
        if (result.Outcome == CellOutcome.Failed) return reply;

        reply["user_expressions"] = await EvaluateAsync(request, interrupt.Token);
        reply["payload"] = new JsonArray();
        return reply;
    }

    /// <summary>Interrupts the running cell, if there is one.</summary>
    internal void Interrupt() => _interrupt.Cancel();

    /// <summary>Asks the process about code; null when it gives no answer in time.</summary>
    internal async Task<TAnswer?> AskAsync<TAnswer>(HostRequest question)
        where TAnswer : HostAnswer
    {
        var process = await _process;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(_stop);
        timeout.CancelAfter(AnswerTimeout);
        return await process.AskAsync<TAnswer>(question, timeout.Token);
    }

    /// <summary>Ends the current process.</summary>
    public async ValueTask DisposeAsync()
    {
        await ((Task)_process).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_process.IsCompletedSuccessfully) await _process.Result.DisposeAsync();
    }

    private static JsonObject CreateReply(CellEnded result, JsonObject contentOnSuccess)
    {
        var hasFailed = result.Outcome == CellOutcome.Failed;
        var reply = hasFailed ? KernelOutput.CreateErrorContent(result.Errors) : contentOnSuccess;
        reply["status"] = hasFailed ? "error" : "ok";
        return reply;
    }

    /// <summary>Evaluates the expressions whose values a front end wants after a cell.</summary>
    private async Task<JsonObject> EvaluateAsync(JupyterRequest request, CancellationToken interrupt)
    {
        var values = new JsonObject();
        foreach (var (name, expression) in request.Content["user_expressions"] as JsonObject ?? [])
        {
            // The parentheses keep out declarations, which would change the notebook.
            var outsideCell = request with { CellId = null };
            var result = await RunCellAsync(outsideCell, $"({expression}\n)", isSilent: true, interrupt);
            values[name] = CreateReply(result, _output.CreateSilentResultContent());
        }

        return values;
    }

    private async Task<CellEnded> RunCellAsync(
        JupyterRequest request, string code, bool isSilent, CancellationToken interrupt)
    {
        // Errors must hide this machine's folders, because editors save them in the notebook, and
        // people share notebooks.
        var paths = PrivatePaths.Around(_folder);
        var id = _output.BeginCell(isSilent ? null : request, code, History.Count, paths);
        var result = await TryRunAsync(request, id, CellLanguage.RemoveCSharpMagic(code), interrupt);
        // "Run All" must stop even if the cell has reached its end in the meantime.
        if (interrupt.IsCancellationRequested && result.Outcome != CellOutcome.Failed) result = CellEnded.Interrupted;
        result = new(result.Outcome, paths.Hide(result.Reason ?? ""), [.. result.Errors.Select(paths.HideIn)]);
        _output.EndCell(result);
        return result;
    }

    private Task<CellProcess> StartProcessAsync()
    {
        _packages.Clear();
        // Each process numbers its shown values from 1, but a front end keeps old values across
        // restarts. This id keeps the values of different processes apart.
        var processId = Guid.NewGuid();
        return CellProcess.StartAsync(_folder, Limits, report => _output.OnReport(processId, report), _stop);
    }

    private async Task<CellEnded> TryRunAsync(JupyterRequest request, int id, string code, CancellationToken interrupt)
    {
        try
        {
            if (_process.IsFaulted) _process = StartProcessAsync();
            var restored = await RestoreAsync(code, interrupt);
            var process = await _process.WaitAsync(interrupt);
            // Most editors send no tags, and a failed cell ends "Run All". So every package counts
            // as optional while the reader is offline. A wrong name or version still fails.
            List<string> tags = restored is { IsOffline: true } ? [CellTag.Ecosystem] : [];
            if (request.ExpectsError) tags.Add(CellTag.RaisesException);
            var cell = new RunCell(History.Count, code, tags, restored?.Packages, restored?.Problem)
            {
                Id = id,
                EditorId = request.CellId,
                // "Run All" repeats the same list with each cell, even after a deleted cell is
                // back.
                DeletedEditorIds = [.. request.DeletedCellIds.Except(_deletedCellIds)],
            };
            _deletedCellIds = request.DeletedCellIds;
            Func<string, Task<string?>>? askLine = null;
            if (KernelInput.IsAllowed(request)) askLine = prompt => AskLineAsync(request, prompt);

            var result = await process.RunAsync(cell, askLine, interrupt);
            if (!process.HasExited) return result;
            await process.DisposeAsync();
            _process = StartProcessAsync();
            return result with { Errors = [.. result.Errors, RestartNotice] };
        }
        catch (OperationCanceledException) when (!_stop.IsCancellationRequested)
        {
            return CellEnded.Interrupted;
        }
        catch (InvalidOperationException error)
        {
            return new CellEnded(CellOutcome.Failed, error.Message, [new("NotRun", error.Message, "")]);
        }
    }

    private Task<string?> AskLineAsync(JupyterRequest request, string prompt)
    {
        _output.Flush();
        return _input.AskAsync(request, prompt);
    }

    /// <summary>
    /// Restores a cell's packages together with the earlier ones, so that their versions fit.
    /// </summary>
    private async Task<RestoreResult?> RestoreAsync(string code, CancellationToken interrupt)
    {
        if (PackageDirective.FindAll(code) is not { Count: > 0 } packages) return null;
        var restore = new PackageRestore(_folder, Limits).RestoreAsync([.. _packages.Union(packages)], interrupt);
        var firstFinished = await Task.WhenAny(restore, Task.Delay(RestoreNoticeDelay, interrupt));
        if (firstFinished != restore)
            _output.Print(isError: false, $"Restoring {string.Join(", ", packages)}…\n");
        var result = await restore;
        if (result.Problem is null) _packages.AddRange(packages);
        return result;
    }
}
