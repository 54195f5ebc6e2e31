using Workbook.Data;

namespace Workbook.MapReduce.Real;

/// <summary>Checks the input files of a job, and divides them among map tasks (§3.1).</summary>
internal static class InputFiles
{
    private const long MaxSplitBytes = 16 << 20;
    private const long MinSplitBytes = 1 << 20;
    private const int TasksPerWorker = 3;

    /// <summary>
    /// If there are more splits than this, several small ones share a map task, because each map
    /// task writes a file for every reducer.
    /// </summary>
    private const int MaxSingleSplitTasks = 1000;

    /// <summary>The splits of each map task.</summary>
    public static IReadOnlyList<IReadOnlyList<Split>> PlanMapTasks(
        TextInput input, IEnumerable<string> paths, long? splitSize, int workers)
    {
        var files = paths.SelectMany(input.Find).Select(input.Measure).ToList();
        if (files.Count == 0) throw new MapReduceException("The job was given no input files; name at least one.");
        if (splitSize < 1) throw new MapReduceException(Split.DescribeInvalidSize(splitSize.Value));

        var totalBytes = files.Sum(file => file.Length);
        var size = splitSize ?? Math.Clamp(totalBytes / (TasksPerWorker * workers), MinSplitBytes, MaxSplitBytes);
        var splits = new List<Split>();
        foreach (var file in files)
        {
            var limit = file.IsSplittable ? size : long.MaxValue;
            splits.AddRange(
                Split.Cut(file.Name, file.Length, limit, offset => input.FindNextLineStart(file.Name, offset)));
        }

        if (splitSize is null && splits.Count > MaxSingleSplitTasks) return PackSplits(splits, size);
        return [.. splits.Select(split => new[] { split })];
    }

    private static List<IReadOnlyList<Split>> PackSplits(IEnumerable<Split> splits, long size)
    {
        var tasks = new List<IReadOnlyList<Split>>();
        var currentTask = new List<Split>();
        foreach (var split in splits)
        {
            if (currentTask.Count > 0 && currentTask.Sum(other => other.Length) + split.Length > size)
            {
                tasks.Add(currentTask);
                currentTask = [];
            }

            currentTask.Add(split);
        }

        return [.. tasks, currentTask];
    }
}
