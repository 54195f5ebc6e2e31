using System.Globalization;
using System.Text;
using Workbook.Data;
using Workbook.Spark.Readers;

namespace Workbook.Spark.Real;

/// <summary>Saves a dataset as text files, one per partition, which appear all at once.</summary>
internal static class TextOutput
{
    public static void Save<T>(Rdd<T> rdd, string folder)
    {
        using var output = new OutputFolder(folder, RefuseExisting, SparkException.Refusal);
        try
        {
            rdd.OfAll("saveAsTextFile", (reader, site) => Write(reader, site, Part(output.Finished, site.Partition)));
            output.Publish();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SparkException($"{folder} could not be written: {e.Message.TrimEnd('.')}.", e);
        }
    }

    private static void RefuseExisting(string folder)
    {
        if (Directory.Exists(folder))
            throw new SparkException($"The folder {folder} is there already, and is left as it is: name another one.");
    }

    private static string Part(string folder, int partition) => Path.Combine(folder, $"part-{partition:00000}");

    private static bool Write<T>(Reader<T> reader, Site site, string file)
    {
        using var writer = new StreamWriter(file, append: false, new UTF8Encoding(false), bufferSize: 1 << 16);
        while (reader.Read(out var batch))
        {
            var at = 0;
            try
            {
                for (; at < batch.Length; at++)
                {
                    writer.Write(Convert.ToString(batch[at], CultureInfo.InvariantCulture));
                    writer.Write('\n');
                }
            }
            catch (Exception e) when (e is not IOException && site.IsOfTheFunction(e))
            {
                throw site.Failed(at, batch[at], e);
            }

            site.Had(batch.Length);
        }

        return true;
    }
}
