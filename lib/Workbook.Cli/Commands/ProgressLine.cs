using System.Diagnostics;
using Spectre.Console;

namespace Workbook.Cli.Commands;

/// <summary>
/// The progress of the running cell. A terminal gets one line, which must be erased before anything
/// else is printed. With a pipe, a new line goes to standard error now and then.
/// </summary>
internal sealed class ProgressLine : IDisposable
{
    private static readonly TimeSpan PipeInterval = TimeSpan.FromSeconds(10);

    private Stopwatch? _sinceLastLine;
    private int _shownWidth;

    internal void Show(string text)
    {
        text = RenderScreen.Sanitize(text);
        if (Console.IsOutputRedirected)
        {
            if (_sinceLastLine?.Elapsed < PipeInterval) return;
            _sinceLastLine = Stopwatch.StartNew();
            Console.Error.WriteLine(text);
            return;
        }

        // A line that wraps could not be erased.
        Erase();
        _shownWidth = Math.Min(text.Length, AnsiConsole.Profile.Width - 1);
        Console.Write(text[.._shownWidth]);
    }

    internal void Erase()
    {
        if (_shownWidth > 0) Console.Write($"\r{new string(' ', _shownWidth)}\r");
        _shownWidth = 0;
    }

    public void Dispose() => Erase();
}
