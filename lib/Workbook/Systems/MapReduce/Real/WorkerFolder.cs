using Workbook.Live;

namespace Workbook.MapReduce.Real;

/// <summary>
/// A worker's own disk: a new folder for its map output, which is removed when the worker exits.
/// </summary>
internal sealed class WorkerFolder : IDisposable
{
    private const string Prefix = "workbook-worker-";

    /// <summary>
    /// A folder younger than this is never removed, because its worker may not have locked it yet.
    /// </summary>
    private static readonly TimeSpan TimeToStart = TimeSpan.FromMinutes(1);

    private WorkerFolder(string path) => Path = path;

    public string Path { get; }

    /// <summary>
    /// Creates a folder in the given parent, or among the temporary files. It also removes the
    /// folders that killed workers left there.
    /// </summary>
    /// <exception cref="MapReduceException">The folder can't be created.</exception>
    public static WorkerFolder Create(string? parent)
    {
        parent ??= System.IO.Path.GetTempPath();
        try
        {
            Directory.CreateDirectory(parent);
            foreach (var folder in Directory.EnumerateDirectories(parent, $"{Prefix}*")) RemoveIfAbandoned(folder);
            return new WorkerFolder(
                Directory.CreateDirectory(System.IO.Path.Combine(parent, $"{Prefix}{Guid.NewGuid():N}")).FullName);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MapReduceException(
                $"The worker's folder cannot be made in {parent}: {e.Message.TrimEnd('.')}. Name another one.", e);
        }
    }

    public void Dispose()
    {
        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (IOException)
        {
            // A task was still writing. The next worker will remove the folder.
        }
    }

    private static void RemoveIfAbandoned(string folder)
    {
        try
        {
            if (DateTime.UtcNow - Directory.GetCreationTimeUtc(folder) < TimeToStart) return;

            // This throws if the folder's worker is alive, because it holds the lock.
            new LiveDisk(folder).Dispose();
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }
    }
}
