using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>A client of the controller, which adds and removes groups.</summary>
public sealed class Administrator : GroupClient<Administrator>
{
    private Task _last = Task.CompletedTask;
    private long _sequence;

    /// <summary>A client that has not booted yet.</summary>
    /// <param name="controller">The controller's servers.</param>
    /// <param name="groups">The groups that it may add.</param>
    public Administrator(IReadOnlyList<NodeId> controller, IReadOnlyList<Group>? groups = null)
        : base(ShardController.At(controller), 1.Hours(), 100.Milliseconds()) => Groups = groups ?? [];

    /// <summary>The groups that it may add.</summary>
    public IReadOnlyList<Group> Groups { get; }

    /// <summary>Whether it waits for the controller.</summary>
    public bool IsBusy => !_last.IsCompleted;

    /// <summary>Adds these groups, and gives them their share of the shards.</summary>
    /// <returns>The latest configuration, once the change is made.</returns>
    public Task<Configuration> Join(params IReadOnlyList<Group> groups) =>
        Ask(new Join(UniqueName, ++_sequence, groups));

    /// <summary>Removes these groups, and gives their shards to the others.</summary>
    /// <returns>The latest configuration, once the change is made.</returns>
    public Task<Configuration> Leave(params IReadOnlyList<GroupId> groups) =>
        Ask(new Leave(UniqueName, ++_sequence, groups));

    /// <summary>Assigns a shard to a group, until the next Join or Leave.</summary>
    /// <returns>The latest configuration, once the change is made.</returns>
    public Task<Configuration> Move(int shard, GroupId group) => Ask(new Move(UniqueName, ++_sequence, shard, group));

    /// <summary>The configuration of that number; the latest when left out.</summary>
    public Task<Configuration> Query(long num = -1) => Ask(new Query(num));

    /// <summary>
    /// Makes one request at a time. The controller remembers only the number of the last change, so
    /// it would drop a change that a later one has overtaken.
    /// </summary>
    private async Task<Configuration> Ask(ControllerRequest request)
    {
        var (before, isOver) = (_last, new TaskCompletionSource());
        _last = isOver.Task;
        await before;
        var answer = await Ask<Configuration>(ShardController.Name, request);
        isOver.SetResult();
        return answer ?? throw new TimeoutException($"The controller has not answered {request} for an hour.");
    }
}
