using System.Diagnostics;
using System.Net;
using System.Text;
using Workbook.Cells;

namespace Workbook.Browser;

/// <summary>
/// Sends a cell's console text and displayed values to the page as HTML, in order. It is the
/// browser's counterpart of the class that sends them to the rendering process.
/// </summary>
internal sealed class CellSink : ICellSink
{
    private const int MaxTextLength = 1 << 20;
    private const int MaxValues = 1000;
    private const int MaxTotalValueLength = 64 << 20;
    private const int OmittedValueId = -1;
    private static readonly TimeSpan SendInterval = TimeSpan.FromMilliseconds(100);

    private readonly OutputReader _reader;
    private readonly bool _isVisible;
    private readonly StringBuilder _text = new();
    private bool _textIsError;
    private long _lastFlushTimestamp;
    private int _printedLength;
    private int _outputCount;
    private int _valueCount;
    private long _totalValueLength;
    private bool _isFull;

    /// <param name="cell">
    /// The cell's name, which prefixes its ids. It is null for a hidden cell that runs only because
    /// another needs it.
    /// </param>
    internal CellSink(string? cell)
    {
        _isVisible = cell is not null;
        _reader = new OutputReader(new PageIds($"run of {cell}"), text => $"<pre>{WebUtility.HtmlEncode(text)}</pre>");
        CurrentSink.BeginCell(this);
    }

    /// <summary>Pictures use the plain text as their description.</summary>
    public bool WithPlainText => true;

    public string? WhyNoInput =>
        "A page can't ask for input, so the console's input is empty. Put the text into a variable.";

    /// <summary>A page's only thread can't wait for the reader.</summary>
    public string? AskLine(string prompt) => null;

    public void Print(bool isError, ReadOnlySpan<char> text)
    {
        if (_printedLength >= MaxTextLength) return;
        if (isError != _textIsError) EndText();
        _textIsError = isError;
        _text.Append(text[..Math.Min(text.Length, MaxTextLength - _printedLength)]);
        _printedLength += text.Length;
        if (_printedLength >= MaxTextLength) _text.Append("\n… the rest of the output is not shown.\n");

        // Flush now and then. An endless cell still shows its output, and a cell that prints a lot
        // is not slowed down.
        if (Stopwatch.GetElapsedTime(_lastFlushTimestamp) > SendInterval) Flush();
    }

    public long Show(Dictionary<string, string> data)
    {
        EndText();
        _totalValueLength += data.Values.Sum(text => (long)text.Length);
        _valueCount++;
        if (_valueCount > MaxValues || _totalValueLength > MaxTotalValueLength)
        {
            if (!_isFull) AppendOutput(new StreamOutput(IsError: true, "… further values are not shown.\n"));
            _isFull = true;
            return OmittedValueId;
        }

        return AppendOutput(new DisplayOutput(data));
    }

    public void UpdateValue(long id, Dictionary<string, string> data)
    {
        if (id != OmittedValueId) Send((int)id, new DisplayOutput(data));
    }

    /// <summary>Shows what went wrong.</summary>
    internal void ShowError(ErrorOutput error)
    {
        EndText();
        AppendOutput(error);
    }

    public void Flush()
    {
        if (_text.Length > 0) Send(_outputCount, new StreamOutput(_textIsError, _text.ToString()));
        _lastFlushTimestamp = Stopwatch.GetTimestamp();
    }

    /// <summary>Ends the current text, so that the next output is a separate one.</summary>
    internal void EndText()
    {
        if (_text.Length == 0) return;
        Flush();
        _text.Clear();
        _outputCount++;
    }

    /// <summary>Shows a lab's rows so far (<c>Labs/Reports/LabReport.cs</c>).</summary>
    internal static void ShowProgress(string html)
    {
        if (CurrentSink.Latest is not CellSink { _isVisible: true } sink) return;
        sink.EndText();
        Program.ShowProgress(html);
        MarkExceptionLines(html);
    }

    /// <summary>Marks the lines of exceptions that a text names, as a lab's report does.</summary>
    internal static void MarkExceptionLines(string text)
    {
        foreach (var (cell, line, exception) in CellLine.FindExceptionsIn(text))
            Program.MarkLine(cell, line, $"{exception.GetType().Name}: {exception.Message}");
    }

    /// <returns>The index of the new output.</returns>
    private int AppendOutput(CellOutput output)
    {
        var index = _outputCount;
        _outputCount++;
        Send(index, output);
        return index;
    }

    private void Send(int index, CellOutput output)
    {
        // The page puts all output under the running cell, so late output of another is dropped.
        if (!_isVisible || CurrentSink.Latest != this) return;
        var html = OutputHtml.Of(_reader.Read(output));
        Program.ShowOutput(index, html);
        MarkExceptionLines(html);
    }
}
