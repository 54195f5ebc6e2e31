using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>The snapshot of a server in the driven design.</summary>
/// <param name="Shards">The ten shards.</param>
/// <param name="HighestNum">
/// For each shard, the highest configuration number of any order that was obeyed. It is kept after
/// the shard has left.
/// </param>
public sealed record DrivenServerState(IReadOnlyList<StoredShard> Shards, IReadOnlyList<long> HighestNum);

/// <summary>
/// A server of a group in the driven design (the lab of 2025), in which a <see cref="ShardMover"/>
/// tells the groups to move shards. The server knows no configuration. It starts to serve a shard
/// on an order to install it, and stops on an order to freeze it. Orders go through the log, like
/// requests.
/// </summary>
public sealed class DrivenServer : ReplicatedService<ShardEntry, DrivenServerState>
{
    private readonly DrivenRules _rules;
    private readonly Shard[] _shards;

    /// <summary>The highest configuration number of any obeyed order. It never falls.</summary>
    private long[] _highestNumByShard;

    /// <summary>A server that has not booted yet.</summary>
    /// <param name="initial">Says which empty shards the group owns from the start.</param>
    /// <param name="maxRaftState">A snapshot is taken when Raft's log has that many bytes; null
    /// takes none.</param>
    public DrivenServer(GroupId group, Configuration initial, DrivenRules? rules = null, long? maxRaftState = null)
    {
        _rules = rules ?? DrivenRules.All;
        MaxRaftState = maxRaftState;
        _shards =
            [.. initial.Shards.Select(owner => new Shard(owner == group ? ShardState.Served : ShardState.Elsewhere))];
        _highestNumByShard = [.. initial.Shards.Select(_ => initial.Num)];
    }

    /// <summary>All ten shards. The state of each says whether this group serves it.</summary>
    public IReadOnlyList<Shard> Shards => _shards;

    /// <summary>
    /// The number of orders from replaced movers that this server has refused since it booted.
    /// </summary>
    public int RefusedOrderCount { get; private set; }

    /// <inheritdoc/>
    protected override long? MaxRaftState { get; }

    /// <inheritdoc/>
    protected override DrivenServerState State
    {
        get => new([.. _shards.Select(shard => new StoredShard(shard.State, shard.Contents))], _highestNumByShard);
        set
        {
            for (var shard = 0; shard < _shards.Length; shard++)
                _shards[shard] = new Shard(value.Shards[shard].State, value.Shards[shard].Contents);
            _highestNumByShard = [.. value.HighestNum];
        }
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is KeyValueRequest request) Propose(new Serve(request), from);
        if (message is ShardEntry order) Propose(order, from);
    }

    /// <inheritdoc/>
    protected override Message Apply(long index, ShardEntry entry) => entry switch
    {
        Serve serve => Execute(serve.Request),
        FreezeShard freeze => ExecuteOrder(freeze, freeze.Shard, freeze.Num),
        InstallShard install => ExecuteOrder(install, install.Shard, install.Num),
        DeleteShard delete => ExecuteOrder(delete, delete.Shard, delete.Num),

        // No other entries occur in this design, so any refusal will do.
        _ => NotLeader(),
    };

    /// <inheritdoc/>
    protected override Message NotLeader() => new KeyValueReply(Err.WrongLeader, Leader: OtherLeader);

    /// <inheritdoc/>
    protected override bool NamesItsRequest(ShardEntry entry) => entry is Serve;

    /// <summary><c>put x “1”</c>, <c>freeze 4 (#2)</c>, <c>install 4 (#2)</c></summary>
    protected override string Label(ShardEntry entry) => entry.ToLabel();

    private KeyValueReply Execute(KeyValueRequest request)
    {
        var shard = _shards[Configuration.ShardOf(request.Key)];
        return shard.State is ShardState.Served ? shard.Execute(request) : new KeyValueReply(Err.WrongGroup);
    }

    /// <summary>
    /// Executes an order with a new, higher number. An order with the same number is a repeat,
    /// except for the delete that follows a freeze. An order with a lower number is refused.
    /// </summary>
    private Message ExecuteOrder(ShardEntry order, int shard, long num)
    {
        if (num < _highestNumByShard[shard] && _rules.FenceByNumber)
        {
            RefusedOrderCount++;
            return new Stale(shard, _highestNumByShard[shard]);
        }

        var isNew = num > _highestNumByShard[shard] || !_rules.FenceByNumber;
        _highestNumByShard[shard] = Math.Max(num, _highestNumByShard[shard]);
        if (order is InstallShard install && isNew)
        {
            _shards[shard] = new Shard(ShardState.Served, install.Contents);
            Note(new ShardInstalled(shard, num));
        }
        else if (order is FreezeShard && isNew)
        {
            _shards[shard] = new Shard(ShardState.Elsewhere, _shards[shard].Contents);
            Note(new ShardFrozen(shard, num));
        }
        else if (order is DeleteShard)
        {
            _shards[shard] = new Shard(ShardState.Elsewhere);
            Note(new ShardDeleted(shard, num));
        }
        else if (order is InstallShard)
        {
            Note(new RepeatIgnored());
        }

        return order is FreezeShard ? _shards[shard].Contents : new MoveReply(shard, num);
    }
}
