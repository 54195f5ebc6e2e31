using Workbook.Draw;

namespace Workbook.Spark.Apps;

/// <summary>The result of <see cref="PageRank"/>. A cell shows its ten highest ranks.</summary>
[TypeFormatterSource]
public sealed class Ranking<TPage> : IDisplay
{
    internal Ranking(
        Rdd<(TPage Key, double Value)> result, IReadOnlyList<IterationReport> iterations, string description)
    {
        Result = result;
        Iterations = iterations;
        Description = description;
    }

    /// <summary>The ranks as a dataset, for more work in Spark.</summary>
    public Rdd<(TPage Key, double Value)> Result { get; }

    /// <summary>The cost of each round that ran a job.</summary>
    public IReadOnlyList<IterationReport> Iterations { get; }

    /// <summary>Says whether the ranks have settled, and how the links were read.</summary>
    public string Description { get; }

    /// <summary>All pages, with the highest rank first. The first use collects them.</summary>
    public IReadOnlyList<(TPage Page, double Rank)> Ranks =>
        field ??= [.. Result.Collect().OrderByDescending(page => page.Value)];

    /// <summary>The pages with the highest ranks, highest first.</summary>
    public IReadOnlyList<(TPage Page, double Rank)> Top(int count = 10) => [.. Ranks.Take(count)];

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        var table = Table.Of($"The highest ranks among {Words.Count(Ranks.Count, "page")}", Top(),
            ("page", row => $"{row.Page}"), ("rank", row => row.Rank));
        return table.ToMimeBundle().WithCaption(Description);
    }

    public override string ToString() => ToMimeBundle().Plain;
}
