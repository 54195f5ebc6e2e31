using System.Text;
using Workbook.Cells;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Sends one cell's console text and shown values to the runner, in order, from any thread. Output
/// above the limits is counted and dropped here, so a cell that prints forever costs the runner
/// nothing.
/// </summary>
/// <param name="cell">The cell's <see cref="RunCell.Id"/>.</param>
/// <param name="allSinks">The sinks of all cells.</param>
/// <param name="input">The cell's input.</param>
/// <param name="progress">The progress of the cell's long calls.</param>
internal sealed class CellSink(int cell, CellSinks allSinks, CellInput input, WorkProgress progress) : ICellSink
{
    // A crash loses buffered text, so text is buffered only when a cell prints a lot.
    private const int UnbufferedBytes = 16 << 10;
    private const int MaxBufferLength = 8 << 10;
    private const int MaxErrors = 10;
    private const int MaxRepeatedFigureLength = 500_000;

    private readonly Lock _lock = new();
    private readonly StringBuilder _buffer = new();
    private readonly long _outputLimitBytes = allSinks.Settings.OutputLimitBytes;
    private readonly DisplayAllowance _allowance =
        new(allSinks.Settings.DisplayLimit, allSinks.Settings.DisplayLimitBytes);
    private readonly Dictionary<long, long> _bytesByValueId = [];
    private bool _bufferIsError;
    private long _printedBytes;
    private long _droppedBytes;
    private long _reportedDroppedBytes;
    private long _withheldBytes;
    private long _withheldValues;
    private long _reportedWithheldValues;
    private long _errorCount;

    public bool WithPlainText => allSinks.Settings.WithPlainText;

    internal CellInput Input => input;

    internal WorkProgress Progress => progress;

    public string? WhyNoInput => input.WhyNoInput;

    private int Cell => cell;

    /// <summary>Sends the output so far, and waits for a line; null without one.</summary>
    public string? AskLine(string prompt) => input.WaitForLine(() =>
    {
        allSinks.Flush();
        Send(new LineWanted(prompt));
    });

    /// <summary>Reports an exception of the cell's background work.</summary>
    internal void ReportError(ErrorOutput error, bool isUncaught)
    {
        lock (_lock)
        {
            FlushLocked();
            _errorCount++;
            if (_errorCount <= MaxErrors) Send(new WorkFailed(error, isUncaught));
            if (_errorCount == MaxErrors + 1) Print(isError: true, "Further errors of background work are left out.\n");
        }
    }

    public void Flush()
    {
        progress.ReportIfDue();
        lock (_lock)
        {
            FlushLocked();
            if (_withheldValues != _reportedWithheldValues) ReportWithheld();
        }
    }

    public void Print(bool isError, ReadOnlySpan<char> text)
    {
        lock (_lock)
        {
            var bytes = Encoding.UTF8.GetByteCount(text);
            if (_printedBytes + bytes > _outputLimitBytes)
            {
                var prefix = TakePrefix(text, _outputLimitBytes - _printedBytes);
                _droppedBytes += bytes - Encoding.UTF8.GetByteCount(prefix);
                text = prefix;
                _printedBytes = _outputLimitBytes;
            }
            else
            {
                _printedBytes += bytes;
            }

            if (text.IsEmpty) return;
            if (isError != _bufferIsError) FlushLocked();
            _bufferIsError = isError;
            _buffer.Append(text);
            if (_printedBytes < UnbufferedBytes || _buffer.Length >= MaxBufferLength) FlushLocked();
        }
    }

    public long Show(Dictionary<string, string> data) => Show(data, isResult: false);

    internal long Show(Dictionary<string, string> data, bool isResult)
    {
        lock (_lock)
        {
            FlushLocked();
            // A value that is left out gets a number, too: its updates must not hit another value.
            var id = allSinks.CreateValueId();
            if (TryAdmitValue(id, data)) Send(new Shown(id, data, isResult));
            return id;
        }
    }

    public void UpdateValue(long id, Dictionary<string, string> data)
    {
        lock (_lock)
        {
            if (!_bytesByValueId.ContainsKey(id)) return;
            if (!TryAdmitValue(id, data)) return;

            var caller = (CellSink)CurrentSink.Value;
            allSinks.QueueUpdate(new ValueUpdated(id, data) { Cell = caller.Cell });
        }
    }

    /// <summary>An update replaces its value, so only its growth counts.</summary>
    private bool TryAdmitValue(long id, Dictionary<string, string> data)
    {
        // A figure's HTML repeats all its data, and only an editor may need that form.
        var isHugeFigure = data.GetValueOrDefault(PlotlyJson.MimeType)?.Length > MaxRepeatedFigureLength;
        if (isHugeFigure && !allSinks.Settings.IsForEditor) data.Remove("text/html");

        var bytes = DisplayAllowance.BytesOf(data);
        var isNew = !_bytesByValueId.TryGetValue(id, out var oldBytes);
        if (_allowance.TryReserve(bytes - oldBytes, isNew))
        {
            _bytesByValueId[id] = bytes;
            return true;
        }

        _withheldBytes += bytes;
        _withheldValues++;
        // The first report fixes the notice's place in the output. Later totals wait for a flush.
        if (_reportedWithheldValues == 0) ReportWithheld();
        return false;
    }

    private void Send(CellReport report) => allSinks.Send(report with { Cell = cell });

    private void ReportWithheld()
    {
        Send(new ValuesWithheld(_withheldValues, _withheldBytes));
        _reportedWithheldValues = _withheldValues;
    }

    private void FlushLocked()
    {
        if (_buffer.Length > 0)
        {
            Send(new Printed(_bufferIsError, _buffer.ToString()));
            _buffer.Clear();
        }

        if (_droppedBytes != _reportedDroppedBytes)
        {
            Send(new TextDropped(_droppedBytes));
            _reportedDroppedBytes = _droppedBytes;
        }
    }

    /// <summary>As much of the text as fits into some bytes, never half a character.</summary>
    private static ReadOnlySpan<char> TakePrefix(ReadOnlySpan<char> text, long bytes)
    {
        var length = 0;
        foreach (var rune in text.EnumerateRunes())
        {
            bytes -= rune.Utf8SequenceLength;
            if (bytes < 0) break;
            length += rune.Utf16SequenceLength;
        }

        return text[..Math.Min(length, text.Length)];
    }
}
