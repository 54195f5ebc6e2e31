using System.Text;

namespace Workbook.Cells;

/// <summary>
/// The console's input while cells run. It asks the reader for one line at a time. Where nobody can
/// answer, the input is at its end, and the cell's output says why.
/// </summary>
internal sealed class SinkReader : TextReader
{
    /// <summary>A loop that waits for "quit" would otherwise never end.</summary>
    private const int MaxReadsAtEnd = 100;

    private readonly Dictionary<ICellSink, int> _readsAtEndBySink = [];
    private StringReader _buffer = new("");

    public override int Peek() => FillBuffer().Peek();

    public override int Read() => FillBuffer().Read();

    public override int Read(char[] buffer, int index, int count) =>
        count == 0 ? 0 : FillBuffer().Read(buffer, index, count);

    public override string? ReadLine() => FillBuffer().ReadLine();

    /// <summary>Editors have no key for the end of the input, so an empty line ends it.</summary>
    public override string ReadToEnd()
    {
        var text = new StringBuilder(_buffer.ReadToEnd());
        while (AskForLine("Type a line, or an empty line to finish: ") is { Length: > 0 } line)
            text.Append(line).Append('\n');
        return text.ToString();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _buffer.Dispose();
        _buffer = new("");
        base.Dispose(disposing);
    }

    private StringReader FillBuffer()
    {
        if (_buffer.Peek() < 0 && AskForLine("") is { } line) _buffer = new(line + "\n");
        return _buffer;
    }

    private string? AskForLine(string prompt)
    {
        var sink = CurrentSink.Value;
        if (sink.AskLine(prompt) is { } line) return line;
        if (sink.WhyNoInput is not { } reason) return null;

        var reads = _readsAtEndBySink.GetValueOrDefault(sink) + 1;
        _readsAtEndBySink[sink] = reads;
        if (reads == 1) sink.Print(isError: true, reason + "\n");
        if (reads <= MaxReadsAtEnd) return null;
        throw new EndOfStreamException("The cell keeps reading after the end of its input: stop at null.");
    }
}
