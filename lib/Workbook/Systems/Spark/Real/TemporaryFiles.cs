using Workbook.Spark.Storage;

namespace Workbook.Spark.Real;

/// <summary>
/// The files for partitions on disk and checkpoints on this machine. A file is deleted when its
/// block is garbage, or when the process ends.
/// </summary>
internal static class TemporaryFiles
{
    private const int MaxDeleteAttempts = 3;

    private static readonly Lazy<string> Root = new(() =>
    {
        var root = Directory.CreateTempSubdirectory("workbook-spark-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => DeleteFolder(root);
        return root;
    });

    private static int _fileCount;

    /// <summary>Puts a partition in a file of its own.</summary>
    public static Block Write(Block block)
    {
        try
        {
            var number = Interlocked.Increment(ref _fileCount);
            var file = new TemporaryFile(Path.Combine(Root.Value, $"{number}.records"));
            return block.ToFile(() => File.Create(file.Name), () => File.OpenRead(file.Name), file.Name);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SparkException(
                $"A partition could not be written to {Path.GetTempPath()}: {e.Message.TrimEnd('.')}. Make room there, or keep less on disk.",
                e);
        }
    }

    /// <summary>
    /// Removes a folder as far as possible. A file in use must not stop the process from ending.
    /// </summary>
    internal static void DeleteFolder(string folder)
    {
        for (var attempt = 0; attempt < MaxDeleteAttempts && Directory.Exists(folder); attempt++)
        {
            IgnoreFileErrors(() =>
            {
                foreach (var file in Directory.EnumerateFiles(folder)) IgnoreFileErrors(() => File.Delete(file));
            });
            IgnoreFileErrors(() => Directory.Delete(folder, recursive: true));
        }
    }

    private static void IgnoreFileErrors(Action delete)
    {
        try
        {
            delete();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }
    }

    /// <summary>A file that lives as long as the block that reads it.</summary>
    private sealed class TemporaryFile(string name)
    {
        ~TemporaryFile() => IgnoreFileErrors(() => File.Delete(name));

        public string Name => name;
    }
}
