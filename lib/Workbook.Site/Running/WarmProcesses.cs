using System.Collections.Concurrent;

namespace Workbook.Site.Running;

/// <summary>
/// Hands cell processes from one notebook of a render to the next. A new process spends about three
/// seconds on compiling Roslyn and the library, and a warm one has done that already.
/// </summary>
/// <param name="wanted">The number of notebooks that will start after another has ended.</param>
internal sealed class WarmProcesses(int wanted) : IAsyncDisposable
{
    private readonly ConcurrentStack<CellProcess> _waiting = new();
    private int _wanted = wanted;

    /// <summary>A process that waits for a notebook; null when there is none.</summary>
    internal CellProcess? Take() => _waiting.TryPop(out var process) ? process : null;

    /// <summary>
    /// Keeps the process of a notebook that has ended, if another notebook needs it and can't tell
    /// it from a new one. Otherwise returns false, and the caller ends the process.
    /// </summary>
    internal async Task<bool> TryKeepAsync(CellProcess process)
    {
        if (Interlocked.Decrement(ref _wanted) < 0 || !await process.IsAsGoodAsNewAsync()) return false;
        _waiting.Push(process);
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        while (Take() is { } process) await process.DisposeAsync();
    }
}
