using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// A test's handle on an administrator. Each change is a step that a shrunk run may leave out.
/// </summary>
internal sealed class LabAdministrator(ShardHarness harness, NodeId name)
{
    private const long LatestNum = -1;

    public NodeId Name => name;

    /// <summary>These groups join in one request.</summary>
    public Task Join(params IReadOnlyList<Group> groups) =>
        RequestChange($"join {JoinIds(groups.Select(group => group.Id))}", admin => admin.Join(groups));

    /// <summary>These groups leave in one request.</summary>
    public Task Leave(params IReadOnlyList<GroupId> groups) =>
        RequestChange($"leave {JoinIds(groups)}", admin => admin.Leave(groups));

    /// <inheritdoc cref="Leave(IReadOnlyList{GroupId})"/>
    public Task Leave(params IReadOnlyList<Group> groups) => Leave([.. groups.Select(group => group.Id)]);

    /// <summary>This group gets that shard.</summary>
    public Task Move(int shard, GroupId group) =>
        RequestChange($"move {shard} to {group}", admin => admin.Move(shard, group));

    /// <summary>
    /// Gets the configuration with that number (the latest by default), and checks that it is well
    /// formed.
    /// </summary>
    public async Task<Configuration> Query(long num = LatestNum)
    {
        var configuration = await harness.CallController(name, $"query({num})", admin => admin.Query(num));
        if (configuration.Shards?.Count != Configuration.ShardCount || configuration.Groups is null)
        {
            harness.Fail(
                "No configuration",
                $"the controller answered query({num}) with {configuration}: "
                    + $"there must be {Configuration.ShardCount} shards, and a list of groups.",
                isCertain: true);
        }

        return configuration;
    }

    private Task RequestChange(string description, Func<Administrator, Task<Configuration>> change) =>
        harness.ShouldTakeStep(description) ? harness.CallController(name, description, change) : Task.CompletedTask;

    private static string JoinIds(IEnumerable<GroupId> groups) => string.Join(" ", groups);
}
