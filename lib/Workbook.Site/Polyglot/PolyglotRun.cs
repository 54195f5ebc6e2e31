using System.Diagnostics;
using Workbook.Site.Layout;
using Workbook.Site.Notebooks;
using Workbook.Site.Running;
using Workbook.Site.Running.Host;
using Workbook.Site.Running.Packages;

namespace Workbook.Site.Polyglot;

/// <summary>
/// One run of a notebook in the kernel: cell after cell, to the end or to the cell that ended the
/// kernel.
/// </summary>
internal sealed class PolyglotRun(
    string program, string folder, IReadOnlyList<Cell> cells, RunOptions options, IProgress<CellProgress>? progress)
{
    private static readonly TimeSpan LongestFarewell = TimeSpan.FromSeconds(5);

    private readonly RunRecord _record = new(cells, options, progress);
    private readonly DisplayAllowance[] _allowances = [.. cells.Select(
        _ => new DisplayAllowance(options.DisplayLimit, options.DisplayLimitBytes))];
    private readonly Dictionary<string, (int Cell, int Place)> _shown = [];
    private readonly SkippedCells _skipped = new();

    /// <summary>The files that came with the library, once a cell has named it.</summary>
    private IReadOnlyList<string> _library = [];

    internal async Task<NotebookRun> ToEndAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var plan = new RestorePlan(cells, new PackageRestore(folder, options), stop.Token);
        var start = Stopwatch.GetTimestamp();
        try
        {
            await using var kernel = await KernelProcess.StartAsync(
                program, folder, options, text => _record.Of(_record.Current).Print(true, text), stop.Token);
            using var limits = new RunLimits(kernel.Tree, options, stop.Token);
            for (var i = 0; i < cells.Count; i++)
            {
                if (!await RunAsync(i, kernel, plan, limits))
                {
                    _record.LeaveOutAfter(i);
                    break;
                }
            }
        }
        finally
        {
            await stop.CancelAsync();
            await plan.EndedAsync();
        }

        return _record.Whole(Stopwatch.GetElapsedTime(start));
    }

    /// <summary>Runs a cell.</summary>
    /// <returns>Whether the kernel is still there for the next.</returns>
    private async Task<bool> RunAsync(int index, KernelProcess kernel, RestorePlan plan, RunLimits limits)
    {
        _record.Begin(index);
        RestoredPackages? packages = null;
        if (plan.For(cells[index]) is { } restore)
        {
            (packages, var problem) = await restore.WaitAsync(limits.Stop);
            if ((problem ?? NotebookReferences.Unusable(packages!)) is { } reason)
            {
                await SkipAsync(index, reason, limits.Stop);
                return true;
            }
        }

        var start = Stopwatch.GetTimestamp();
        var limit = limits.ForCell();
        var diagnostics = new List<KernelDiagnostic>();
        var ended = await SubmitAsync(index, kernel, packages, diagnostics, limit);
        limits.Stop.ThrowIfCancellationRequested();
        if (ended is null)
        {
            var error = await ObituaryAsync(kernel, limits);
            _record.End(index, CellOutcome.Failed, error.Message, [error], Stopwatch.GetElapsedTime(start));
            return false;
        }

        if (ended.Type == "CommandSucceeded")
            _record.End(index, CellOutcome.Succeeded, null, [], Stopwatch.GetElapsedTime(start));
        else
            await FailAsync(
                index, ended.Message, [.. diagnostics.Distinct()], Stopwatch.GetElapsedTime(start), limits.Stop);
        return true;
    }

    /// <summary>
    /// Submits a cell to the kernel. The files of its packages go first, so that both engines use
    /// the same ones.
    /// </summary>
    /// <returns>The final event; null when the kernel died or ran out of time.</returns>
    private async Task<KernelEvent?> SubmitAsync(
        int index,
        KernelProcess kernel,
        RestoredPackages? packages,
        List<KernelDiagnostic> diagnostics,
        CancellationToken limit)
    {
        var source = cells[index].Source;
        if (Preparation(source, packages) is { Length: > 0 } preparation)
        {
            await kernel.SubmitAsync(Token(index) + ".files", preparation, limit);
            var ended = await FollowAsync(index, Token(index) + ".files", kernel, diagnostics, limit);
            if (ended?.Type != "CommandSucceeded") return ended;
        }

        if (packages is not null) source = PackageDirective.LeaveOut(source);
        await kernel.SubmitAsync(Token(index), source, limit);
        return await FollowAsync(index, Token(index), kernel, diagnostics, limit);
    }

    /// <summary>
    /// The code that goes before a cell: the files of its packages. If the cell is the first to
    /// name the library, this code also starts the library, as our own engine does.
    /// </summary>
    private string Preparation(string source, RestoredPackages? packages)
    {
        var library = _library.Count > 0
            ? null
            : LibraryFiles.NamedIn(source, folder).FirstOrDefault(LibraryFiles.IsWorkbook);
        if (library is not null) _library = LibraryFiles.With(library);
        var files = (packages?.Without(_library) ?? []).Prepend(library).OfType<string>();
        return string.Concat(files.Select(path => $"#r \"{path}\"\n"))
            + (library is null ? "" : "Workbook.Parts.ChartPackages.Register();");
    }

    /// <summary>
    /// Handles the kernel's events until a command ends; null when the kernel died or ran out of
    /// time.
    /// </summary>
    private async Task<KernelEvent?> FollowAsync(
        int index, string token, KernelProcess kernel, List<KernelDiagnostic> diagnostics, CancellationToken limit)
    {
        var lost = kernel.Lost;
        try
        {
            while (await kernel.Events.WaitToReadAsync(limit))
            {
                while (kernel.Events.TryRead(out var told))
                {
                    if (kernel.Lost > lost)
                        _record.Of(index).Print(true,
                            $"a value is not shown: one cell may show {ByteSize.Text(options.DisplayLimitBytes)}\n");
                    lost = kernel.Lost;
                    if (told.Token == token && told.Type is ("CommandSucceeded" or "CommandFailed")) return told;
                    if (told.Type == "DiagnosticsProduced" && told.RootToken == Token(index))
                        diagnostics.AddRange(told.Errors());
                    else
                        Take(told);
                    // A kernel that talks without end must not outrun its time.
                    limit.ThrowIfCancellationRequested();
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The limits know which of them was exceeded.
        }

        return null;
    }

    /// <summary>
    /// Ends the kernel if necessary, handles its remaining events, and says why it is gone.
    /// </summary>
    private async Task<ErrorOutput> ObituaryAsync(KernelProcess kernel, RunLimits limits)
    {
        var verdict = limits.Verdict();
        if (verdict is not null) kernel.Kill();
        using var farewell = new CancellationTokenSource(LongestFarewell);
        var exit = kernel.ExitCodeAsync();
        // A kernel that has closed its output but stays is of no more use than one that is gone.
        await Task.WhenAny(exit, Task.Delay(LongestFarewell, farewell.Token));
        kernel.Kill();
        var exitCode = await exit;
        try
        {
            while (await kernel.Events.WaitToReadAsync(farewell.Token))
            {
                while (kernel.Events.TryRead(out var told)) Take(told);
            }
        }
        catch (OperationCanceledException)
        {
            // A program that a cell started may hold the stream open.
        }

        await Task.WhenAny(kernel.Errors.Ended, Task.Delay(LongestFarewell, farewell.Token));
        return verdict ?? ProcessDeath.Explain(null, exitCode, kernel.Errors.LastWords);
    }

    private void Take(KernelEvent told)
    {
        // A cell's background work may show something while a later cell runs. That output belongs
        // to the cell that started the work.
        var index = CellOf(told.RootToken) ?? _record.Current;
        switch (told.Type)
        {
            case null:
                _record.Of(index).Print(false, told.Text + "\n");
                break;
            case "StandardOutputValueProduced" or "StandardErrorValueProduced":
                _record.Of(index).Print(
                    told.Type.StartsWith("StandardError", StringComparison.Ordinal),
                    told.Values().Values.FirstOrDefault() ?? "");
                break;
            case "ReturnValueProduced" or "DisplayedValueProduced"
                when Fits(index, told.Values(), isNew: true) is { } values:
                var place = _record.Of(index).Add(new DisplayOutput(values));
                if (told.ValueId is { } id) _shown[id] = (index, place);
                break;
            case "DisplayedValueUpdated" when _shown.TryGetValue(told.ValueId ?? "", out var where)
                && Fits(where.Cell, told.Values(), isNew: false) is { } changed:
                _record.Of(where.Cell).Replace(where.Place, new DisplayOutput(changed));
                break;
            case "ErrorProduced":
                _record.Of(index).Print(true, told.Message + "\n");
                break;
        }
    }

    private Dictionary<string, string>? Fits(int index, Dictionary<string, string> values, bool isNew)
    {
        if (values.Count == 0) return null;
        if (values.TryGetValue("text/plain", out var text)) values["text/plain"] = ValueForms.Cut(text);
        var bytes = DisplayAllowance.BytesOf(values);
        if (_allowances[index].Take(bytes, isNew)) return values;
        _record.Of(index).Withhold(bytes);
        return null;
    }

    private async Task FailAsync(
        int index,
        string message,
        IReadOnlyList<KernelDiagnostic> diagnostics,
        TimeSpan elapsed,
        CancellationToken cancellationToken)
    {
        var cell = cells[index];
        var names = diagnostics.Select(error => (error.Code, KernelErrors.NameAt(error, cell.Source)));
        if (diagnostics.Count > 0 && _skipped.ReasonToSkip(names, cell.Tags) is { } inherited)
        {
            await SkipAsync(index, inherited, cancellationToken);
            return;
        }

        _skipped.RememberFailure(await DeclaredAsync(cell, cancellationToken));
        var errors = KernelErrors.From(message, diagnostics, cell.Source);
        _record.End(index, CellOutcome.Failed, CellErrors.Sentence(errors[0]), errors, elapsed);
    }

    private async Task SkipAsync(int index, string reason, CancellationToken cancellationToken)
    {
        _skipped.Remember(await DeclaredAsync(cells[index], cancellationToken), reason);
        _record.End(index, CellOutcome.Skipped, reason, [], TimeSpan.Zero);
    }

    /// <summary>The names that a cell declares; none when it can't be read.</summary>
    private async Task<IReadOnlyList<string>> DeclaredAsync(Cell cell, CancellationToken cancellationToken) =>
        await new PageProcess(options.CellTimeout)
            .AskAsync(new ReadCell(cell.Source), cancellationToken) is CellIsRead read ? read.Declared : [];

    private static string Token(int index) => $"t{index + 1}";

    private int? CellOf(string token) =>
        token is ['t', .. var number] && int.TryParse(number, out var cell) && cell >= 1 && cell <= cells.Count
            ? cell - 1
            : null;
}

/// <summary>
/// Runs notebooks in the C# kernel of .NET Interactive, each in a process of its own.
/// </summary>
/// <param name="program">The file of <see cref="KernelProgram"/>.</param>
internal sealed class PolyglotRunner(string program)
{
    /// <inheritdoc cref="NotebookRunner.RunAsync"/>
    internal async Task<NotebookRun> RunAsync(
        Notebook notebook,
        RunOptions options,
        IProgress<CellProgress>? progress = null,
        CancellationToken cancellationToken = default)
    {
        var cells = notebook.CellsToRun();
        if (cells.Count == 0) return new NotebookRun([], TimeSpan.Zero);
        return await new PolyglotRun(program, Path.GetDirectoryName(notebook.Path)!, cells, options, progress)
            .ToEndAsync(cancellationToken);
    }
}
