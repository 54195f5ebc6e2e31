using System.Collections.Concurrent;
using Workbook.Cells;

namespace Workbook.Kernel.Running.Host;

/// <summary>One cell's wait for the lines that the reader types.</summary>
/// <param name="mayAsk">Whether a reader is there to answer.</param>
/// <param name="interrupt">The cell's interrupt.</param>
internal sealed class CellInput(bool mayAsk, CancellationToken interrupt)
{
    private readonly BlockingCollection<string?> _lines = [];
    private readonly CancellationTokenSource _cellEnd = CancellationTokenSource.CreateLinkedTokenSource(interrupt);

    /// <summary>The reason why the cell can't ask; null when it can.</summary>
    internal string? WhyNoInput
    {
        get
        {
            if (!mayAsk)
            {
                return "Nobody can type here, so the console's input is empty. "
                    + "Put the text into a variable, or run the cell in VS Code or JupyterLab.";
            }

            if (_cellEnd.IsCancellationRequested)
                return "This cell has ended, so its background work gets no input. Await that work in the cell.";
            return null;
        }
    }

    /// <summary>Asks for a line and waits; null when the input, or the cell, has ended.</summary>
    internal string? WaitForLine(Action ask)
    {
        try
        {
            // An editor shows one question at a time.
            lock (_lines)
            {
                if (WhyNoInput is null) ask();
                // If the cell has ended or is interrupted, Take throws at once.
                if (mayAsk) return _lines.Take(_cellEnd.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // An interrupt throws here. A cell that has merely ended gets null.
            Interruption.Check();
        }

        return null;
    }

    /// <summary>Hands over the reader's line, or null for the end of the input.</summary>
    internal void AddLine(string? line) => _lines.Add(line, CancellationToken.None);

    /// <summary>Ends all waits, because the cell has ended.</summary>
    internal void Close() => _cellEnd.Cancel();
}
