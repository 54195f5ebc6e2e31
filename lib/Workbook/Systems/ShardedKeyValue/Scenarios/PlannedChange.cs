using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// A change that the administrator will request, unless it is still waiting for another one. It is
/// planned like a fault, so that shrinking a run can remove it.
/// </summary>
/// <param name="At">The time of the request.</param>
/// <param name="Draw">
/// The seed that picks a group and a change. A group that has not joined yet joins. Any other group
/// leaves, or gets a shard.
/// </param>
public sealed record PlannedChange(TimeSpan At, ulong Draw) : PlannedFault(At)
{
    /// <summary>Draws changes from a seed, on average one per <paramref name="every"/>.</summary>
    public static IReadOnlyList<PlannedChange> From(ulong seed, TimeSpan every, TimeSpan until)
    {
        var plan = new List<PlannedChange>();
        var random = new Rng(seed).Fork("changes");
        for (var time = DrawInterval(); time < until; time += DrawInterval())
            plan.Add(new PlannedChange(time, random.NextUInt64()));
        return plan;

        TimeSpan DrawInterval() => new((long)random.NextExponential(every.Ticks));
    }

    internal override void Apply(Simulation run)
    {
        if (run[ShardedKeyValueCluster.Admin].Process is Administrator { IsBusy: false } admin)
            admin.Do(MakeRandomChange);
    }

    /// <summary><c>1.204s change the configuration</c></summary>
    public override string ToString() => FormatLine($"change the configuration");

    private async Task MakeRandomChange(Administrator admin)
    {
        var random = new Rng(Draw);
        var latest = await admin.Query();
        var group = random.Pick(admin.Groups);
        var hasJoined = latest.Groups.Any(member => member.Id == group.Id);

        if (!hasJoined) await admin.Join(group);
        else if (latest.Groups.Count > 1 && random.Chance(0.6)) await admin.Leave(group.Id);
        else await admin.Move(random.Next(Configuration.ShardCount), group.Id);
    }
}
