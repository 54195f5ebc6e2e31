namespace Workbook.Spark.Apps;

/// <summary>
/// The rules for a PageRank program, in addition to Spark's own
/// (<see cref="SparkRules"/>). Switch one off to see what it saves.
/// </summary>
public sealed record PageRankRules
{
    /// <summary>All rules switched on.</summary>
    public static PageRankRules Default { get; } = new();

    /// <summary>
    /// The table of links is cached (§2.2). Without this rule, each job reads and groups the links
    /// again.
    /// </summary>
    public bool PersistLinks { get; init; } = true;

    /// <summary>
    /// Links and ranks are partitioned the same way, so joining them moves no data (§3.2.2).
    /// Without this rule, all links go through a shuffle in every round. The ranks are the same,
    /// apart from rounding.
    /// </summary>
    public bool CoPartition { get; init; } = true;

    /// <summary>
    /// The number of rounds between checkpoints (§5.4), or 0 for none. Without checkpoints, a
    /// late failure can make all rounds run again.
    /// </summary>
    public int CheckpointEvery { get; init; } = 10;

    /// <summary>
    /// Every page keeps a rank, and all pages share the ranks of pages without outgoing links. The
    /// ranks then always add up to the number of pages. Without this rule, the program is the short
    /// one of the lecture's notes: rank leaks away, and a page that receives nothing drops out.
    /// </summary>
    public bool KeepAllMass { get; init; } = true;

    internal bool IsCheckpointDue(int iteration, int iterations) =>
        CheckpointEvery > 0 && iteration % CheckpointEvery == 0 && iteration < iterations;
}
