using System.Diagnostics;
using Workbook.Cells;

namespace Workbook.Kernel.Running;

/// <summary>
/// Watches over time and memory while a notebook runs, and remembers what was exceeded.
/// </summary>
internal sealed class RunLimits : IDisposable
{
    /// <summary>The name of the error for a cell that has started too many programs.</summary>
    internal const string ProgramLimitError = "ProgramLimit";

    /// <summary>
    /// Extra bytes for memory outside the managed heap. The garbage collector enforces the limit on
    /// the heap itself.
    /// </summary>
    private const long NativeMemoryBytes = 256 << 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private readonly Func<ProcessTree> _getProcessTree;
    private readonly RunOptions _options;
    private readonly CancellationTokenSource _limitExceeded = new();
    private readonly Timer _pollTimer;
    private readonly long _start = Stopwatch.GetTimestamp();
    private CancellationTokenSource? _cellCancellation;
    private bool _isCellTimeout;
    private string _timeoutReason = "";
    private volatile ErrorOutput? _limitError;

    /// <param name="tree">The notebook's process and all that it has started, as they are when
    /// asked.</param>
    /// <param name="options">The limits.</param>
    /// <param name="stop">Canceled when the caller stops the run.</param>
    internal RunLimits(Func<ProcessTree> tree, RunOptions options, CancellationToken stop)
    {
        _getProcessTree = tree;
        _options = options;
        Stop = stop;
        _pollTimer = new Timer(_ => CheckLimits(), state: null, PollInterval, PollInterval);
    }

    /// <summary>Canceled when the caller stops the run.</summary>
    internal CancellationToken Stop { get; }

    /// <summary>Whether later cells may run, because only one cell's time can be up.</summary>
    internal bool MayContinue => _isCellTimeout && _limitError is null && !Stop.IsCancellationRequested;

    /// <summary>Begins a cell.</summary>
    /// <returns>Canceled as soon as the cell has exceeded something.</returns>
    internal CancellationToken BeginCell()
    {
        _cellCancellation?.Dispose();
        _cellCancellation = CancellationTokenSource.CreateLinkedTokenSource(Stop, _limitExceeded.Token);
        var notebookTimeLeft = _options.NotebookTimeout - Stopwatch.GetElapsedTime(_start);
        var hasCellTimeout = _options.CellTimeout != Timeout.InfiniteTimeSpan;
        _isCellTimeout = notebookTimeLeft is null || (hasCellTimeout && notebookTimeLeft > _options.CellTimeout);
        if (_isCellTimeout)
        {
            _timeoutReason = $"it ran longer than {Durations.FormatSeconds(_options.CellTimeout)}"
                + "; give a longer --timeout";
            _cellCancellation.CancelAfter(_options.CellTimeout);
        }
        else
        {
            _timeoutReason = $"the notebook ran longer than {Durations.FormatSeconds(_options.NotebookTimeout!.Value)}"
                + "; give a longer --notebook-timeout";
            _cellCancellation.CancelAfter(notebookTimeLeft > TimeSpan.Zero ? notebookTimeLeft.Value : TimeSpan.Zero);
        }

        return _cellCancellation.Token;
    }

    /// <summary>The error for the limit that the cell has exceeded; otherwise null.</summary>
    internal ErrorOutput? GetLimitError()
    {
        if (_limitError is { } error) return error;
        if (_cellCancellation is not { IsCancellationRequested: true }) return null;
        return new ErrorOutput("TimeLimit", $"The cell was stopped: {_timeoutReason}.", "");
    }

    public void Dispose()
    {
        _pollTimer.Dispose();
        _cellCancellation?.Dispose();
        _limitExceeded.Dispose();
    }

    private void CheckLimits()
    {
        try
        {
            if (_limitError is not null || FindExceededLimit(_getProcessTree()) is not { } error) return;
            _limitError = error;
            _limitExceeded.Cancel();
        }
        catch (InvalidOperationException)
        {
            // The run ended in this moment.
        }
    }

    private ErrorOutput? FindExceededLimit(ProcessTree tree)
    {
        var maxBytes = _options.MemoryLimitBytes + NativeMemoryBytes;
        if (tree.RootBytes > maxBytes) return CreateMemoryError("its process");
        if (tree.Bytes > maxBytes) return CreateMemoryError("its process and the programs that it started");

        var startedPrograms = tree.Count - 1;
        if (startedPrograms <= _options.ProgramLimit) return null;
        var message = $"The cell was stopped: more than {_options.ProgramLimit} programs that it started were running.";
        return new ErrorOutput(ProgramLimitError, message, "");
    }

    private ErrorOutput CreateMemoryError(string subject) =>
        new(
            "MemoryLimit",
            $"The cell was stopped: {subject} held more than {ByteSize.Format(_options.MemoryLimitBytes)} of memory. "
                + CellErrors.MemoryAdvice,
            "");
}
