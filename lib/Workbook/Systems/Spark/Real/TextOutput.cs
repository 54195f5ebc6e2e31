using System.Text;
using Workbook.Data;

namespace Workbook.Spark.Real;

/// <summary>Saves a dataset as text files, one per partition, which appear all at once.</summary>
internal static class TextOutput
{
    public static void Save<T>(Rdd<T> rdd, string folder)
    {
        using var output = new OutputFolder(folder, RefuseExistingFolder, SparkException.ForUnusablePath);
        try
        {
            rdd.RunOnAllPartitions(
                "saveAsTextFile",
                (records, scope) => Write(records, PathOfPart(output.StagingFolder, scope.Partition)));
            output.Publish();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SparkException($"{folder} could not be written: {e.Message.TrimEnd('.')}.", e);
        }
    }

    private static void RefuseExistingFolder(string folder)
    {
        if (Directory.Exists(folder))
            throw new SparkException($"The folder {folder} already exists, and was not changed: name another one.");
    }

    private static string PathOfPart(string folder, int partition) => Path.Combine(folder, $"part-{partition:00000}");

    /// <returns>Always true, because a task must have a result.</returns>
    private static bool Write<T>(IEnumerable<T> records, string file)
    {
        var encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        using var writer = new StreamWriter(file, append: false, encoding, bufferSize: 1 << 16);
        foreach (var record in records)
        {
            writer.Write(OutputText.Of(record));
            writer.Write('\n');
        }

        return true;
    }
}
