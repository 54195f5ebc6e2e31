namespace Workbook.Spark.Apps;

/// <summary>
/// Counts the words of a text. This is MapReduce's example (§2.1 of its paper), and Spark needs two
/// transformations for it.
/// </summary>
public static class WordCount
{
    private static readonly char[] Blanks = [' ', '\t'];

    /// <summary>Each word with its count. Nothing is computed until an action runs.</summary>
    /// <param name="lines">The text. Spaces and tabs separate its words.</param>
    /// <param name="partitions">The number of partitions. The default is that of the text.</param>
    public static Rdd<(string Key, long Value)> Of(Rdd<string> lines, int? partitions = null)
    {
        ArgumentNullException.ThrowIfNull(lines);
        return lines
            .FlatMap(line => line.Split(Blanks, StringSplitOptions.RemoveEmptyEntries).Select(word => (word, 1L)))
            .ReduceByKey((sum, count) => sum + count, partitions);
    }
}
