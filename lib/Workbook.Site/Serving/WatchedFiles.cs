using System.Collections.Immutable;
using Workbook.Site.Notebooks;
using Workbook.Site.Publishing;

namespace Workbook.Site.Serving;

/// <summary>
/// Looks for changes of a course's pages, their linked files, its data and built libraries.
/// Changes that come close together count as one.
/// </summary>
/// <remarks>
/// It compares lengths and times. The system's own notifications would also report each file of
/// each new site, because that lies inside an instructor's folder.
/// </remarks>
internal sealed class WatchedFiles(Course course, TimeSpan quiet)
{
    /// <summary>
    /// A cell creates its file in the first render, and writes the same bytes in the second. So the
    /// third runs nothing, unless the bytes differ each time.
    /// </summary>
    private const int RendersToSettle = 3;

    private readonly Lock _lock = new();
    private HashSet<Stamp> _seen = [];
    private IReadOnlyList<string> _linked = [];
    private HashSet<Stamp> _data = [];
    private bool _isDataPaused;
    private int _unsettledRenders;

    /// <summary>Holds back changes of data, because a running cell may be their cause.</summary>
    internal void PauseData()
    {
        lock (_lock) _isDataPaused = true;
    }

    /// <summary>Lets the changes since the pause count, unless each render brings more.</summary>
    /// <returns>One of the files whose change is dropped; null if there is none.</returns>
    internal string? ResumeData()
    {
        lock (_lock)
        {
            _isDataPaused = false;
            _unsettledRenders = _data.SetEquals(StampData()) ? 0 : _unsettledRenders + 1;
            return _unsettledRenders < RendersToSettle ? null : TakeDataChanges().FirstOrDefault();
        }
    }

    /// <summary>Sets the linked files, by full path. Their changes count from now on.</summary>
    internal void Follow(IReadOnlyList<string> linked)
    {
        lock (_lock)
        {
            _seen.RemoveWhere(stamp => stamp.IsLinked);
            _linked = linked;
            _seen.UnionWith(Stamps(linked, areLinked: true));
        }
    }

    /// <summary>Notes the files as they are now.</summary>
    internal void Start() => Look();

    /// <summary>The next changes, once nothing has changed for a while.</summary>
    internal async Task<FileChanges> NextAsync(CancellationToken cancellationToken)
    {
        for (ImmutableHashSet<string> changed = []; ;)
        {
            await Task.Delay(quiet, cancellationToken);
            var more = Look();
            if (more.Count == 0 && changed.Count > 0) return new(false, changed);
            changed = changed.Union(more);
        }
    }

    /// <summary>The files that have changed since the last look.</summary>
    private List<string> Look()
    {
        var lib = Path.Combine(course.Root, "lib");
        var files = Below(course.Folder).Where(file => CourseFolder.IsPage(file) || Path.GetExtension(file) is ".csx")
            .Append(Path.Combine(course.Folder, CourseFile.Name))
            .Concat(course.IsWorkbook ? Below(Path.Combine(course.Root, "data")) : [])
            .Concat((course.IsWorkbook && Directory.Exists(lib) ? Directory.GetDirectories(lib) : [])
                .SelectMany(project => Below(Path.Combine(project, "bin")))
                .Where(file => Path.GetExtension(file) == ".dll"));
        lock (_lock)
        {
            var changed = _seen;
            _seen = [.. Stamps(files, areLinked: false), .. Stamps(_linked, areLinked: true)];
            changed.SymmetricExceptWith(_seen);
            return [.. changed.Select(stamp => stamp.File), .. _isDataPaused ? [] : TakeDataChanges()];
        }
    }

    private List<string> TakeDataChanges()
    {
        var changed = _data;
        _data = [.. StampData()];
        changed.SymmetricExceptWith(_data);
        return [.. changed.Select(stamp => stamp.File)];
    }

    private IEnumerable<Stamp> StampData() => Stamps(DataFiles.Find(course), areLinked: false);

    private static IEnumerable<string> Below(string folder) => CourseFolder.Files(folder).Select(file => file.FullName);

    private static IEnumerable<Stamp> Stamps(IEnumerable<string> files, bool areLinked) =>
        from file in files.Select(file => new FileInfo(file))
        where file.Exists
        select new Stamp(file.FullName, file.Length, file.LastWriteTimeUtc, areLinked);

    private sealed record Stamp(string File, long Length, DateTime Time, bool IsLinked);
}

/// <summary>The changes since the last render.</summary>
/// <param name="IsFirst">Whether the server has not finished a render yet.</param>
/// <param name="Files">The full paths of the files that have changed.</param>
internal sealed record FileChanges(bool IsFirst, ImmutableHashSet<string> Files)
{
    internal FileChanges And(FileChanges more) => this with { Files = Files.Union(more.Files) };
}
