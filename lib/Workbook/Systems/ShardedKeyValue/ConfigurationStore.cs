using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// Stores the configurations of the driven design (the lab of 2025), in which a <see
/// cref="ShardMover"/> tells the groups to move shards. It is a small key/value store on one disk,
/// which knows nothing about shards. The key <c>current</c> holds the configuration in force. The
/// key <c>next</c> holds the one that a mover is working towards. Both are equal while no shards
/// are moving.
/// </summary>
/// <param name="initial">The initial value of both keys.</param>
public sealed class ConfigurationStore(Configuration initial) : ReplicatedService<KeyValueRequest, ShardContents>
{
    internal const string CurrentKey = "current";
    internal const string NextKey = "next";

    /// <summary>
    /// Holds the two keys, each with a configuration as text. A <see cref="Shard"/> serves here
    /// only as a table that can execute requests.
    /// </summary>
    private Shard _storage = new(ShardState.Served, Shard.Empty with
    {
        Data = new Dictionary<string, string>
        {
            [CurrentKey] = RecordText.Of(initial),
            [NextKey] = RecordText.Of(initial),
        },
    });

    /// <inheritdoc/>
    protected override ShardContents State
    {
        get => _storage.Contents;
        set => _storage = new Shard(ShardState.Served, value);
    }

    /// <summary>
    /// Answers a client's query with the current configuration, as a controller would.
    /// </summary>
    protected override void Receive(Message message, Sender from)
    {
        if (message is Query) from.Reply(RecordText.Parse<Configuration>(_storage.Contents.Data[CurrentKey]));
        if (message is KeyValueRequest request) Propose(request, from);
    }

    /// <inheritdoc/>
    protected override Message Apply(long index, KeyValueRequest request) => _storage.Execute(request);

    /// <inheritdoc/>
    protected override Message NotLeader() => new KeyValueReply(Err.WrongLeader);
}
