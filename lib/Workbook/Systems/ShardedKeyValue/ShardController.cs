using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>The controller's snapshot.</summary>
/// <param name="Configurations">All of them, from number 0.</param>
/// <param name="Changes">The number of each client's last change.</param>
public sealed record ControllerState(
    IReadOnlyList<Configuration> Configurations, IReadOnlyDictionary<string, long> Changes);

/// <summary>
/// A server of the controller (lab 4A). It keeps a numbered list of configurations, which assign
/// shards to groups. After a Join or Leave, the groups' shares differ by at most one shard, and as
/// few shards as possible have moved.
/// </summary>
/// <param name="maxRaftState">The log's bytes at which it takes a snapshot; null for none.</param>
public sealed class ShardController(ShardedKeyValueRules? rules = null, long? maxRaftState = null)
    : ReplicatedService<ControllerRequest, ControllerState>
{
    internal const string Name = "controller";

    private readonly ShardedKeyValueRules _rules = rules ?? ShardedKeyValueRules.All;
    private readonly List<Configuration> _configurations = [Configuration.First];
    private readonly SortedDictionary<string, long> _changes = new(StringComparer.Ordinal);

    /// <summary>All configurations, from number 0.</summary>
    public IReadOnlyList<Configuration> Configurations => _configurations;

    /// <summary>The controller as a group that clients can ask.</summary>
    internal static Groups At(IReadOnlyList<NodeId> servers) =>
        new(new Dictionary<string, IReadOnlyList<NodeId>> { [Name] = servers });

    /// <inheritdoc/>
    protected override long? MaxRaftState => maxRaftState;

    /// <inheritdoc/>
    protected override ControllerState State
    {
        get => new(_configurations, _changes);
        set
        {
            _configurations.Clear();
            _configurations.AddRange(value.Configurations);
            _changes.Clear();
            foreach (var (client, sequence) in value.Changes) _changes.Add(client, sequence);
        }
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is ControllerRequest request) Propose(request, from);
    }

    /// <inheritdoc/>
    protected override Message Apply(long index, ControllerRequest request)
    {
        if (request is Query { Num: >= 0 } query && query.Num < _configurations.Count)
            return _configurations[(int)query.Num];
        if (request is Change change && change.Sequence > _changes.GetValueOrDefault(change.ClientId))
        {
            _changes[change.ClientId] = change.Sequence;
            var last = _configurations[^1];

            // Nobody could fetch a shard from a group whose servers are not listed.
            _configurations.Add(change is Move move && last.ServersOf(move.Group).Count == 0
                ? last with { Num = last.Num + 1 }
                : After(last, change, _rules.BreakTiesByNumber ? null : Random));
            if (_rules == ShardedKeyValueRules.All) Assert(_configurations[^1].Num == _configurations.Count - 1);
        }

        return _configurations[^1];
    }

    /// <inheritdoc/>
    protected override Message NotLeader() => new NotLeader();

    /// <summary>
    /// Applies a change to the last configuration. If <paramref name="chance"/> is given, ties
    /// between groups are broken at random.
    /// </summary>
    internal static Configuration After(Configuration last, Change change, Rng? chance = null)
    {
        if (change is Move move)
        {
            GroupId[] owners = [.. last.Shards];
            owners[move.Shard] = move.Group;
            return last with { Num = last.Num + 1, Shards = owners };
        }

        var groups = change switch
        {
            Join join => last.Groups.Where(group => join.Groups.All(joining => joining.Id != group.Id))
                .Concat(join.Groups.DistinctBy(joining => joining.Id)),
            Leave leave => last.Groups.Where(group => !leave.Groups.Contains(group.Id)),
            _ => last.Groups,
        };
        Group[] sorted = [.. groups.OrderBy(group => group.Id.Number)];
        return new(last.Num + 1, Rebalanced(last.Shards, [.. sorted.Select(group => group.Id)], chance), sorted);
    }

    /// <summary>
    /// Shards without an owner go to the group with the fewest. Then the fullest group gives its
    /// lowest shard to the emptiest, as long as it has at least two more. The lowest group number
    /// breaks ties, because all servers must get the same result.
    /// </summary>
    private static GroupId[] Rebalanced(IReadOnlyList<GroupId> shards, GroupId[] groups, Rng? chance)
    {
        if (groups.Length == 0) return new GroupId[Configuration.ShardCount];
        chance?.Shuffle<GroupId>(groups);
        GroupId[] owners = [.. shards];
        for (var shard = 0; shard < owners.Length; shard++)
        {
            if (!groups.Contains(owners[shard])) owners[shard] = groups.MinBy(Count);
        }

        while (true)
        {
            var (fullest, emptiest) = (groups.MaxBy(Count), groups.MinBy(Count));
            if (Count(fullest) < Count(emptiest) + 2) return owners;
            owners[Array.IndexOf(owners, fullest)] = emptiest;
        }

        int Count(GroupId group) => owners.Count(owner => owner == group);
    }
}
