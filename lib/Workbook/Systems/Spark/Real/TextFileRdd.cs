using System.Text;
using Workbook.Data;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Real;

/// <summary>The lines of text files. Each partition is one split, read again on each use.</summary>
internal sealed class TextFileRdd(SparkContext context, IReadOnlyList<Split> splits)
    : Rdd<string>(context, "textFile", splits.Count)
{
    /// <summary>The size of an HDFS block at the time of the paper.</summary>
    private const long LargestSplit = 64L << 20;

    private static readonly TextInput Input = new(SparkException.Refusal);

    /// <summary>Cuts a file, or all files of a folder, into splits of similar size.</summary>
    /// <param name="path">The file or folder.</param>
    /// <param name="partitions">The minimum number of splits, if there are that many bytes.</param>
    /// <exception cref="SparkException">There is no such file, or it cannot be read.</exception>
    public static IReadOnlyList<Split> Cut(string path, int partitions)
    {
        var files = Files(path).Select(name => (Name: name, Length: Input.LengthOf(name))).ToList();
        var total = Math.Max(1, files.Sum(file => file.Length));
        return
        [
            .. from file in files
               let share = ((file.Length * partitions) + total - 1) / total
               let fewest = Math.Max(1, (file.Length + LargestSplit - 1) / LargestSplit)
               let count = Math.Clamp(share, fewest, Math.Max(1, file.Length))
               from index in Enumerable.Range(0, (int)count)
               let offset = file.Length * index / count
               select new Split(file.Name, offset, (file.Length * (index + 1) / count) - offset),
        ];
    }

    internal override IEnumerable<string> Compute(int partition, TaskContext task)
    {
        task.Metrics.SourceBytes += SourceBytes(partition);
        return task.At(this, partition).Produce(() => Lines(splits[partition]));
    }

    internal override long SourceBytes(int partition) => splits[partition].Length;

    internal override string PlaceOf(int partition, long record) =>
        $"line {Input.LinesBefore(splits[partition]) + record + 1} of {splits[partition].File}";

    private static IEnumerable<string> Lines(Split split)
    {
        using var lines = Input.Lines(split);
        while (lines.MoveNext()) yield return Encoding.UTF8.GetString(lines.Current.Span);
    }

    private static List<string> Files(string path)
    {
        if (!Directory.Exists(path)) return [path];
        try
        {
            var files = Directory.GetFiles(path).Where(file => !Path.GetFileName(file).StartsWith('.')).ToList();
            return files.Count > 0
                ? [.. files.Order(StringComparer.Ordinal)]
                : throw new SparkException($"The folder {path} has no files to read.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SparkException($"{path} cannot be read: {e.Message.TrimEnd('.')}.", e);
        }
    }
}
