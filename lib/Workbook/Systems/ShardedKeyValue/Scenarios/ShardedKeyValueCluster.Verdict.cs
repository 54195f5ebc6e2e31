using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>This part ends a scene, and judges it.</summary>
public sealed partial class ShardedKeyValueCluster
{
    internal static readonly Guarantee Migration = new(
        "Migration", "Once the faults are over, every shard reaches its new owner.", "A shard never arrives");

    /// <summary>Groups catch up one configuration at a time, and ask for each of them.</summary>
    protected override TimeSpan Patience => base.Patience
        + 3 * _options.LookForConfigurationEvery * Run.Requests.Count(request => request.Operation.Client == Admin);

    /// <summary>
    /// Clients wait for as long as the store has no group. So if it has none when the faults are
    /// over, the first group joins. A new write must succeed, and every move must come to its end.
    /// </summary>
    public override ShardedKeyValueCluster EndInPeace()
    {
        if (!Mend(Run.Nodes.Select(node => node.Id))) return this;
        Administrate(async admin =>
        {
            // A Leave from before a crash may still be under way.
            for (; ; await admin.Pause(1.Seconds()))
            {
                if ((await admin.Query()).Groups.Count == 0) await admin.Join(Groups[0]);
            }
        });
        base.EndInPeace();
        WriteOnceMore();
        if (!Run.IsCutOff) Run.Eventually(Migration, () => Unmoved() ?? Undeleted(), Patience).RunToDeadlines();
        return this;
    }

    /// <summary>
    /// Says in one sentence which server still lacks the latest configuration or a shard; null if
    /// none does.
    /// </summary>
    public string? Unmoved()
    {
        foreach (var server in Up<ShardServer>())
        {
            if (server.Current.Num < Latest.Num)
                return $"{server.Self} is still at configuration {server.Current.Num} of {Latest.Num}";
            for (var shard = 0; shard < Configuration.ShardCount; shard++)
            {
                if (server.Shards[shard].State == ShardState.Awaited)
                    return $"{server.Self} still waits for shard {shard}";
            }
        }

        return null;
    }

    /// <summary>
    /// Lets group 1 join, and plays the workload. In the end, every shard must have reached its
    /// owner.
    /// </summary>
    internal SceneRun PlayChanges(StoreWorkload workload, IEnumerable<PlannedFault> faults)
    {
        Run.Plan(faults.Concat(workload.Draw(Run.Seed, Clients)).OrderBy(planned => planned.At));
        return Play(_ =>
        {
            Join(1);
            if (!Mend(Servers)) return;
            Run.Eventually(Migration, Unmoved, 5.Seconds()).RunToDeadlines();
            EndInPeace(workload.Keys, 5.Seconds());
        });
    }

    /// <inheritdoc/>
    protected override SceneRun Judged(SceneRun played)
    {
        played = base.Judged(played);
        if (played.Broken is not { } broken) return played;
        if (Disagreements().FirstOrDefault() is { } cause)
            played = played.Breaking(broken with { Sentence = $"{broken.Sentence} {cause}" });
        var shards = Up<ShardServer>().OrderBy(server => server.Current.Num)
            .SelectMany(server => server.Shards.Index());
        return ShardedKeyValuePictures.WithMoves(
            played, shards.FirstOrDefault(shard => shard.Item.State == ShardState.Awaited).Index);
    }

    private string? Undeleted() => Up<ShardServer>().FirstOrDefault(server => server.Kept.Count > 0) is { } keeper
        ? $"{keeper.Self} still keeps its copy of shard {keeper.Kept[0].Shard}"
        : null;

    private IEnumerable<string> Disagreements() =>
        from versions in Up<ShardController>().SelectMany(server => server.Configurations).GroupBy(made => made.Num)
        from shard in Enumerable.Range(0, Configuration.ShardCount)
        let owners = versions.Select(version => version.Shards[shard]).Distinct().ToList()
        where owners.Count > 1
        select $"The controller's servers disagree: in configuration {versions.Key}, "
            + $"one gives shard {shard} to group {owners[0]}, and another to group {owners[1]}.";
}
