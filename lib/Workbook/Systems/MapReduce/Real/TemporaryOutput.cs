using Workbook.Data;

namespace Workbook.MapReduce.Real;

/// <summary>
/// Names output folders for jobs that were given none, and removes them when the process exits.
/// </summary>
internal static class TemporaryOutput
{
    private static readonly Lazy<string> Root = new(() => OutputFolder.CreateTemporary("workbook-mapreduce-"));

    private static int _count;

    public static string NewFolder()
    {
        var number = Interlocked.Increment(ref _count);
        return Path.Combine(Root.Value, $"output-{number}");
    }
}
