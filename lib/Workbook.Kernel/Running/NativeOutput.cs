using System.Text;

namespace Workbook.Kernel.Running;

/// <summary>
/// Reads a standard stream of the cell process, which native code and started programs write to.
/// The runtime's own crash message is kept apart.
/// </summary>
internal sealed class NativeOutput
{
    // The runtime's crash messages begin with these words.
    internal const string StackOverflow = "Stack overflow.";
    internal const string FailFast = "Process terminated.";
    internal const string UnhandledException = "Unhandled exception.";
    internal const string OutOfMemory = "Out of memory.";
    internal const string FatalError = "Fatal error.";

    private const int MaxLineLength = 8 << 10;
    private const int MaxCrashMessageLength = 64 << 10;
    private static readonly string[] CrashPrefixes =
        [StackOverflow, FailFast, UnhandledException, OutOfMemory, FatalError];

    private readonly string _mark;
    private readonly SemaphoreSlim _marks = new(0);
    private readonly StringBuilder _line = new();
    private readonly StringBuilder _crashMessage = new();
    private readonly Action<string> _print;
    private bool _isCrashing;

    /// <param name="stream">The stream.</param>
    /// <param name="mark">The process writes a line of this at the end of each cell.</param>
    /// <param name="print">Takes what is written, about a line at a time.</param>
    internal NativeOutput(Stream stream, string mark, Action<string> print)
    {
        _mark = mark + "\n";
        _print = print;
        Completion = Task.Run(() => ReadAsync(new PipeText(stream)));
    }

    /// <summary>Completes when nobody can write to the stream any more.</summary>
    internal Task Completion { get; }

    /// <summary>The runtime's crash message. Read it only after the stream has ended.</summary>
    internal string CrashMessage => _crashMessage.ToString();

    /// <summary>Waits until all that a cell has written has been read.</summary>
    internal Task WaitForMarkAsync(TimeSpan timeout) => _marks.WaitAsync(timeout);

    private async Task ReadAsync(PipeText pipe)
    {
        try
        {
            while (await pipe.ReadAsync() is { IsEmpty: false } text) AppendText(text.Span);
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The process is gone, and so is the stream.
        }

        EndLine();
    }

    private void AppendText(ReadOnlySpan<char> text)
    {
        foreach (var character in text)
        {
            _line.Append(character);
            if (character == '\n') EndLine();
            else if (_line.Length >= MaxLineLength) CutLine();
        }
    }

    /// <summary>
    /// Passes on a very long line, except for its end, which may be the start of a mark.
    /// </summary>
    private void CutLine()
    {
        var tail = _line.ToString(_line.Length - _mark.Length, _mark.Length);
        _line.Length -= tail.Length;
        EndLine();
        _line.Append(tail);
    }

    private void EndLine()
    {
        var line = _line.ToString();
        _line.Clear();
        if (line.EndsWith(_mark, StringComparison.Ordinal))
        {
            PrintText(_crashMessage + line[..^_mark.Length]);
            // The cell has ended normally, so this text was no crash message.
            _crashMessage.Clear();
            _isCrashing = false;
            _marks.Release();
            return;
        }

        _isCrashing |= CrashPrefixes.Any(prefix => line.StartsWith(prefix, StringComparison.Ordinal));
        if (!_isCrashing) PrintText(line);
        else if (_crashMessage.Length < MaxCrashMessageLength) _crashMessage.Append(line);
    }

    private void PrintText(string text)
    {
        if (text.Length > 0) _print(text);
    }
}
