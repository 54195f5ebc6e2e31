using System.Text;
using Workbook.Site.Running;

namespace Workbook.Site.Polyglot;

/// <summary>Reads lines that may be of any length without ever holding more than a limit.</summary>
internal sealed class KernelLines(Stream stream, int longest)
{
    private readonly PipeText _pipe = new(stream);
    private readonly StringBuilder _line = new();
    private ReadOnlyMemory<char> _unread;

    /// <summary>The number of lines that exceeded the limit, and were dropped.</summary>
    internal int Lost { get; private set; }

    /// <summary>The next line of at most the limit; null at the end.</summary>
    internal async Task<string?> ReadAsync()
    {
        var isLost = false;
        while (true)
        {
            if (_unread.IsEmpty) _unread = await _pipe.ReadAsync();
            if (_unread.IsEmpty) return _line.Length == 0 ? null : Take();

            var end = _unread.Span.IndexOf('\n');
            var length = end < 0 ? _unread.Length : end;
            if (_line.Length + length > longest)
            {
                isLost = true;
                _line.Clear();
            }
            else if (!isLost)
            {
                _line.Append(_unread[..length]);
            }

            _unread = _unread[(end < 0 ? length : length + 1)..];
            if (end < 0) continue;
            if (!isLost) return Take();
            Lost++;
            isLost = false;
        }
    }

    private string Take()
    {
        var line = _line.ToString().TrimEnd('\r');
        _line.Clear();
        return line;
    }
}
