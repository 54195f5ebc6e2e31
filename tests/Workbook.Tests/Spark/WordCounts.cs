using Workbook.Data;
using Workbook.Spark;

namespace Workbook.Tests.Spark;

/// <summary>MapReduce's example, in two of Spark's transformations.</summary>
internal static class WordCounts
{
    public static Rdd<(string Key, long Value)> Of(
        Rdd<string> lines, int? partitions = null, Func<string, IEnumerable<string>>? words = null) => lines
        .FlatMap(line => (words ?? Prose.Words)(line).Select(word => (word, 1L)))
        .ReduceByKey((sum, count) => sum + count, partitions);
}
