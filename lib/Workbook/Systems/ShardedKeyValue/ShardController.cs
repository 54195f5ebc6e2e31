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

    /// <summary>Configuration n is at index n, and never changes.</summary>
    private readonly List<Configuration> _configurations = [Configuration.First];
    private readonly SortedDictionary<string, long> _lastSequenceByClient = new(StringComparer.Ordinal);

    /// <summary>All configurations, from number 0.</summary>
    public IReadOnlyList<Configuration> Configurations => _configurations;

    /// <summary>The controller as a group that clients can ask.</summary>
    internal static Groups CreateRouter(IReadOnlyList<NodeId> servers) =>
        new(new Dictionary<string, IReadOnlyList<NodeId>> { [Name] = servers });

    /// <inheritdoc/>
    protected override bool AreAllRulesOn => _rules == ShardedKeyValueRules.All;

    /// <inheritdoc/>
    protected override long? MaxRaftState => maxRaftState;

    /// <inheritdoc/>
    protected override ControllerState State
    {
        get => new(_configurations, _lastSequenceByClient);
        set
        {
            _configurations.Clear();
            _configurations.AddRange(value.Configurations);
            _lastSequenceByClient.Clear();
            foreach (var (client, sequence) in value.Changes) _lastSequenceByClient.Add(client, sequence);
        }
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is ControllerRequest request) Propose(request, from);
    }

    /// <inheritdoc/>
    protected override bool NamesItsRequest(ControllerRequest request) => request is Change;

    /// <inheritdoc/>
    protected override Message Apply(long index, ControllerRequest request)
    {
        if (request is Query { Num: >= 0 } query && query.Num < _configurations.Count)
            return _configurations[(int)query.Num];
        if (request is Change change && change.Sequence > _lastSequenceByClient.GetValueOrDefault(change.ClientId))
        {
            _lastSequenceByClient[change.ClientId] = change.Sequence;
            var last = _configurations[^1];

            // Nobody could fetch a shard from a group whose servers are not listed.
            var isImpossibleMove = change is Move move
                && (last.ServersOf(move.Group).Count == 0 || move.Shard is < 0 or >= Configuration.ShardCount);
            var tieBreaker = _rules.BreakTiesByNumber ? null : Random;
            var next = isImpossibleMove ? last with { Num = last.Num + 1 } : ApplyChange(last, change, tieBreaker);
            _configurations.Add(next);
            AssertInvariant(_configurations[^1].Num == _configurations.Count - 1);
        }

        return _configurations[^1];
    }

    /// <inheritdoc/>
    protected override Message NotLeader() => new NotLeader();

    /// <summary>
    /// Applies a change to the last configuration. If <paramref name="tieBreaker"/> is given,
    /// ties between groups are broken at random.
    /// </summary>
    internal static Configuration ApplyChange(Configuration last, Change change, Rng? tieBreaker = null)
    {
        if (change is Move move)
        {
            GroupId[] owners = [.. last.Shards];
            owners[move.Shard] = move.Group;
            return last with { Num = last.Num + 1, Shards = owners };
        }

        var groups = change switch
        {
            Join join => AddOrReplaceGroups(last.Groups, join.Groups),
            Leave leave => last.Groups.Where(group => !leave.Groups.Contains(group.Id)),
            _ => last.Groups,
        };
        Group[] sortedGroups = [.. groups.OrderBy(group => group.Id.Number)];
        GroupId[] groupIds = [.. sortedGroups.Select(group => group.Id)];
        return new(last.Num + 1, Rebalance(last.Shards, groupIds, tieBreaker), sortedGroups);
    }

    private static IEnumerable<Group> AddOrReplaceGroups(IReadOnlyList<Group> groups, IReadOnlyList<Group> newGroups)
    {
        var unchangedGroups = groups.Where(group => newGroups.All(newGroup => newGroup.Id != group.Id));
        return unchangedGroups.Concat(newGroups.DistinctBy(group => group.Id));
    }

    /// <summary>
    /// Shards without an owner go to the group with the fewest. Then the fullest group gives its
    /// lowest shard to the emptiest, as long as it has at least two more. The lowest group number
    /// breaks ties, because all servers must get the same result.
    /// </summary>
    private static GroupId[] Rebalance(IReadOnlyList<GroupId> shards, GroupId[] groups, Rng? tieBreaker)
    {
        if (groups.Length == 0) return new GroupId[Configuration.ShardCount];
        tieBreaker?.Shuffle<GroupId>(groups);
        GroupId[] owners = [.. shards];
        for (var shard = 0; shard < owners.Length; shard++)
        {
            if (!groups.Contains(owners[shard])) owners[shard] = groups.MinBy(CountShards);
        }

        while (true)
        {
            var fullest = groups.MaxBy(CountShards);
            var emptiest = groups.MinBy(CountShards);
            if (CountShards(fullest) < CountShards(emptiest) + 2) return owners;
            owners[Array.IndexOf(owners, fullest)] = emptiest;
        }

        int CountShards(GroupId group) => owners.Count(owner => owner == group);
    }
}
