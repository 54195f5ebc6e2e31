namespace Workbook.Cells;

/// <summary>Takes one cell's console text and shown values, and gives the cell its input.</summary>
internal interface ICellSink
{
    /// <summary>Whether each value is shown as plain text as well.</summary>
    bool WithPlainText { get; }

    /// <summary>The sentence that tells the reader why the cell gets no input, or null.</summary>
    string? WhyNoInput { get; }

    /// <summary>Waits for a line from the reader; null without one.</summary>
    string? AskLine(string prompt);

    void Print(bool isError, ReadOnlySpan<char> text);

    /// <summary>Shows a value, given as one text per MIME type.</summary>
    /// <returns>A number by which it can be shown again.</returns>
    long Show(Dictionary<string, string> data);

    /// <summary>Updates a value that this sink has shown. The caller may be a later cell.</summary>
    void UpdateValue(long id, Dictionary<string, string> data);

    /// <summary>Sends the text that waits.</summary>
    void Flush();
}
