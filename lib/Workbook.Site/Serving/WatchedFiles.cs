using System.Collections.Immutable;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Serving;

/// <summary>
/// Looks out for changes of notebooks, their pictures, <c>data/</c> and built libraries. Changes
/// that come close together count as one.
/// </summary>
internal sealed class WatchedFiles(string root, TimeSpan quiet) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _signal = new(0);
    private readonly List<FileSystemWatcher> _watchers = [];
    private FileChanges _changes = FileChanges.None;
    private IReadOnlyList<string> _linked = [];
    private long _count;

    /// <summary>Sets the files beside the notebooks whose changes count, by full path.</summary>
    internal void Follow(IReadOnlyList<string> linked)
    {
        lock (_lock) _linked = linked;
    }

    /// <exception cref="SiteException">The system can't watch any more folders.</exception>
    internal void Start()
    {
        Watch(
            "notebooks",
            "*.ipynb",
            isDeep: false,
            path => _changes.AndNotebook(Path.GetFileNameWithoutExtension(path)));
        Watch("notebooks", "*", isDeep: true, path => IsLinked(path) ? FileChanges.All : FileChanges.None);
        Watch("data", "*", isDeep: true, _ => FileChanges.All);
        // Any library counts. The cache knows which notebooks it affects.
        Watch("lib", "*.dll", isDeep: true, path => IsBuilt(path) ? FileChanges.All : FileChanges.None);
    }

    /// <summary>The next changes, once nothing has changed for a while.</summary>
    internal async Task<FileChanges> NextAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _signal.WaitAsync(cancellationToken);
            for (var before = -1L; before != Interlocked.Read(ref _count);)
            {
                before = Interlocked.Read(ref _count);
                await Task.Delay(quiet, cancellationToken);
            }

            lock (_lock)
            {
                var changes = _changes;
                _changes = FileChanges.None;
                if (changes != FileChanges.None) return changes;
            }
        }
    }

    public void Dispose()
    {
        foreach (var watcher in _watchers) watcher.Dispose();
    }

    /// <summary>A picture may also arrive or leave with its whole folder.</summary>
    private bool IsLinked(string path) => _linked.Any(file => (file + Path.DirectorySeparatorChar)
        .StartsWith(Path.GetFullPath(path) + Path.DirectorySeparatorChar, StringComparison.Ordinal));

    private static bool IsBuilt(string path) =>
        path.Contains($"{Path.DirectorySeparatorChar}bin{Path.DirectorySeparatorChar}", StringComparison.Ordinal);

    private void Watch(string name, string filter, bool isDeep, Func<string, FileChanges> changes)
    {
        var folder = Path.Combine(root, name);
        if (!Directory.Exists(folder)) return;
        try
        {
            var watcher = new FileSystemWatcher(folder, filter)
            {
                IncludeSubdirectories = isDeep,
                NotifyFilter =
                    NotifyFilters.FileName | NotifyFilters.LastWrite | NotifyFilters.Size | NotifyFilters.DirectoryName,
            };
            watcher.Changed += (_, change) => Note(() => changes(change.FullPath));
            watcher.Created += (_, change) => Note(() => changes(change.FullPath));
            watcher.Deleted += (_, change) => Note(() => changes(change.FullPath));
            // Many editors write a temporary file, and then rename it.
            watcher.Renamed += (_, change) => Note(() => changes(change.FullPath).And(changes(change.OldFullPath)));
            watcher.Error += (_, _) => Note(() => FileChanges.All);
            watcher.EnableRaisingEvents = true;
            _watchers.Add(watcher);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SiteException($"{folder} cannot be watched: {error.Message}", error);
        }
    }

    private void Note(Func<FileChanges> changes)
    {
        lock (_lock)
        {
            var more = changes();
            if (more == FileChanges.None) return;
            _changes = _changes.And(more);
        }

        Interlocked.Increment(ref _count);
        _signal.Release();
    }
}

/// <summary>The changes since the last render.</summary>
/// <param name="Everything">
/// Whether more than notebooks changed: the library, the data, or a linked file.
/// </param>
/// <param name="Notebooks">The names of the notebooks that changed.</param>
internal sealed record FileChanges(bool Everything, ImmutableSortedSet<string> Notebooks)
{
    internal static FileChanges None { get; } = new(false, []);

    internal static FileChanges All { get; } = new(true, []);

    internal FileChanges And(FileChanges more) => new(Everything || more.Everything, Notebooks.Union(more.Notebooks));

    internal FileChanges AndNotebook(string name) => this with { Notebooks = Notebooks.Add(name) };
}
