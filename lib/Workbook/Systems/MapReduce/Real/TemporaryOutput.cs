using Workbook.Live;

namespace Workbook.MapReduce.Real;

/// <summary>
/// Names output folders for jobs that were given none, and removes them when the process exits.
/// </summary>
internal static class TemporaryOutput
{
    private static readonly Lazy<string> Root = new(() =>
    {
        var root = Directory.CreateTempSubdirectory("workbook-mapreduce-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => BusyFiles.Discard(root);
        return root;
    });

    private static int _count;

    public static string NewFolder() => Path.Combine(Root.Value, $"output-{Interlocked.Increment(ref _count)}");
}
