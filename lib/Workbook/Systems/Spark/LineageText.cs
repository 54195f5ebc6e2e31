using System.Text;

namespace Workbook.Spark;

/// <summary>
/// A lineage as text, as today's Spark prints it: each dataset above those that it is computed
/// from.
/// </summary>
internal sealed class LineageText
{
    /// <summary>After this many shuffles, the lines get too wide to read.</summary>
    private const int MaxShuffles = 50;

    private readonly StringBuilder _text = new();
    private readonly HashSet<Rdd> _printedDatasets = [];

    private LineageText()
    {
    }

    public static string Of(Rdd rdd)
    {
        var lineage = new LineageText();
        lineage.AddStage(rdd, head: "", indent: "", shuffles: 0);
        return lineage._text.ToString();
    }

    /// <summary>
    /// Prints a stage's datasets in a column. The stages that feed a shuffle go below the dataset
    /// that reads it.
    /// </summary>
    /// <param name="last">The stage's last dataset.</param>
    /// <param name="head">The prefix of the first line.</param>
    /// <param name="indent">The prefix of the other lines.</param>
    /// <param name="shuffles">The number of shuffles after the stage.</param>
    private void AddStage(Rdd last, string head, string indent, int shuffles)
    {
        var entries = ListEntries(last);
        for (var index = 0; index < entries.Count; index++)
        {
            var (rdd, endsEarlierStage, isNew) = entries[index];
            var prefix = index == 0 ? $"{head}({rdd.Partitions}) " : $"{indent} |  ";
            if (!endsEarlierStage)
            {
                _text.Append(prefix).Append(DescribeDataset(rdd, isNew)).Append('\n');
                continue;
            }

            var childIndent = index + 1 < entries.Count ? $"{indent} | " : $"{indent}   ";
            if (shuffles < MaxShuffles)
                AddStage(rdd, $"{indent} +-", childIndent, shuffles + 1);
            else
                _text.Append(
                    $"{indent} +-({rdd.Partitions}) {DescribeDataset(rdd, isNew)}, and what it is computed from\n");
        }
    }

    /// <summary>The datasets of a stage, plus the parent of each shuffle that it reads.</summary>
    private List<Entry> ListEntries(Rdd last)
    {
        var entries = new List<Entry>();
        var toVisit = new Stack<(Rdd Rdd, bool EndsEarlierStage)>([(last, EndsEarlierStage: false)]);
        while (toVisit.TryPop(out var next))
        {
            // The end of an earlier stage is marked as printed later, when that stage is listed.
            var isNew = next.EndsEarlierStage || _printedDatasets.Add(next.Rdd);
            entries.Add(new(next.Rdd, next.EndsEarlierStage, isNew));
            if (next.EndsEarlierStage || !isNew) continue;
            foreach (var dependency in next.Rdd.Dependencies.Reverse())
                toVisit.Push((dependency.Parent, dependency is WideDependency));
        }

        return entries;
    }

    private static string DescribeDataset(Rdd rdd, bool isNew)
    {
        var storage = rdd.StorageLevel == StorageLevel.None ? "" : $", {rdd.StorageLevel}";
        var checkpoint = rdd.IsCheckpointed ? ", checkpointed" : "";
        var name = rdd.Name is null ? "" : $"{rdd.Name}: ";
        var repetition = isNew ? "" : ", as above";
        return $"{name}{rdd.Operation} [{rdd.Id}]{storage}{checkpoint}{repetition}";
    }

    /// <param name="EndsEarlierStage">Whether the dataset ends an earlier stage.</param>
    /// <param name="IsNew">False if the text already has the dataset with its parents.</param>
    private readonly record struct Entry(Rdd Rdd, bool EndsEarlierStage, bool IsNew);
}
