using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// A client of the controller, which adds and removes groups. Overlapping calls run one at a time,
/// in order.
/// </summary>
public sealed class Administrator : GroupClient<Administrator>
{
    private Task _lastRequest = Task.CompletedTask;
    private long _sequence;

    /// <summary>A client that has not booted yet.</summary>
    /// <param name="controller">The controller's servers.</param>
    /// <param name="groups">The groups that it may add.</param>
    public Administrator(IReadOnlyList<NodeId> controller, IReadOnlyList<Group>? groups = null)
        : base(ShardController.CreateRouter(controller), timeout: 1.Hours(), retryAfter: 100.Milliseconds())
    {
        Groups = groups ?? [];
    }

    /// <summary>The groups that it may add.</summary>
    public IReadOnlyList<Group> Groups { get; }

    /// <summary>Whether it waits for the controller.</summary>
    public bool IsBusy => !_lastRequest.IsCompleted;

    /// <summary>Adds these groups, and gives them their share of the shards.</summary>
    /// <returns>The latest configuration, once the change is made.</returns>
    public Task<Configuration> Join(params IReadOnlyList<Group> groups)
    {
        Group.CheckExist(groups, Groups);
        return AskController(new Join(UniqueName, TakeNextSequence(), groups));
    }

    /// <summary>Removes these groups, and gives their shards to the others.</summary>
    /// <returns>The latest configuration, once the change is made.</returns>
    public Task<Configuration> Leave(params IReadOnlyList<GroupId> groups) =>
        AskController(new Leave(UniqueName, TakeNextSequence(), groups));

    /// <summary>Assigns a shard to a group, until the next Join or Leave.</summary>
    /// <returns>The latest configuration, once the change is made.</returns>
    public Task<Configuration> Move(int shard, GroupId group) =>
        AskController(new Move(UniqueName, TakeNextSequence(), Configuration.CheckShard(shard), group));

    /// <summary>The configuration of that number. The default, -1, asks for the latest.</summary>
    public Task<Configuration> Query(long num = -1) => AskController(new Query(num));

    private long TakeNextSequence() => ++_sequence;

    /// <summary>
    /// Makes one request at a time. The controller remembers only the number of the last change, so
    /// it would drop a change that a later one has overtaken.
    /// </summary>
    private async Task<Configuration> AskController(ControllerRequest request)
    {
        var previousRequest = _lastRequest;
        var completion = new TaskCompletionSource();
        _lastRequest = completion.Task;
        await previousRequest;

        var answer = await Ask<Configuration>(ShardController.Name, request);
        completion.SetResult();
        if (answer is not null) RecordAnswer();
        return answer ?? throw new TimeoutException($"The controller has not answered {request} for an hour.");
    }
}
