using Workbook.Clusters;
using Workbook.KeyValue;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// A request to the controller. A server that does not lead replies <see cref="Raft.NotLeader"/>.
/// </summary>
public abstract record ControllerRequest : Message, IRequest<Configuration>;

/// <summary>
/// Asks for the configuration with the given number. For -1, or a number that does not exist yet,
/// the reply is the latest configuration.
/// </summary>
public sealed record Query(long Num = -1) : ControllerRequest;

/// <summary>
/// A request that creates one new configuration. A retry keeps its sequence number.
/// </summary>
/// <param name="ClientId">The client that asks.</param>
/// <param name="Sequence">Numbers the client's changes from 1 on.</param>
public abstract record Change(string ClientId, long Sequence) : ControllerRequest;

/// <summary>Adds these groups and gives them their share of the shards.</summary>
public sealed record Join(string ClientId, long Sequence, IReadOnlyList<Group> Groups) : Change(ClientId, Sequence);

/// <summary>Removes these groups and gives their shards to the others.</summary>
public sealed record Leave(string ClientId, long Sequence, IReadOnlyList<GroupId> Groups) : Change(ClientId, Sequence);

/// <summary>
/// Assigns a shard to a group until the next Join or Leave. A group that has not joined gets none.
/// </summary>
public sealed record Move(string ClientId, long Sequence, int Shard, GroupId Group) : Change(ClientId, Sequence);

/// <summary>An entry of a group's log.</summary>
public abstract record ShardEntry : Message
{
    /// <summary>A few words for the entry, in a log or on an arrow.</summary>
    internal string ToLabel() => this switch
    {
        Serve serve => StoreWords.Of(serve.Request),
        Configure configure => $"configuration {configure.Next.Num}",
        InstallShard install => $"install {install.Shard} (#{install.Num})",
        ReleaseShard release => $"I have {release.Shard}",
        Released => "deleted",
        FreezeShard freeze => $"freeze {freeze.Shard} (#{freeze.Num})",
        DeleteShard delete => $"delete {delete.Shard} (#{delete.Num})",
        _ => StoreWords.Of(this),
    };
}

/// <summary>A client's request.</summary>
public sealed record Serve(KeyValueRequest Request) : ShardEntry;

/// <summary>The group switches to this configuration at this point in its log.</summary>
public sealed record Configure(Configuration Next) : ShardEntry;

/// <summary>
/// The new owner of a shard in configuration <c>Num</c> asks the old owner for its contents.
/// </summary>
public sealed record FetchShard(int Shard, long Num) : Message;

/// <summary>The contents of a shard: its data and its duplicate table.</summary>
public sealed record ShardContents(
    IReadOnlyDictionary<string, string> Data, IReadOnlyDictionary<string, Session> Sessions) : Message
{
    /// <inheritdoc/>
    public override long WireBytes()
    {
        const int HeaderBytes = 8;
        const long OverheadPerKey = 8;
        const long OverheadPerSession = 16;
        var dataBytes = Data.Sum(pair => OverheadPerKey + pair.Key.Length + pair.Value.Length);
        var sessionBytes = Sessions.Sum(pair => OverheadPerSession + pair.Key.Length);
        return HeaderBytes + dataBytes + sessionBytes;
    }
}

/// <summary>The shard has arrived, and is served from here on.</summary>
public sealed record InstallShard(int Shard, long Num, ShardContents Contents) : ShardEntry;

/// <summary>
/// The new owner tells the old owner that it has stored the shard. The old owner logs this and
/// deletes its copy.
/// </summary>
public sealed record ReleaseShard(int Shard, long Num) : ShardEntry;

/// <summary>
/// The old owner replies that its copy is gone. The new owner logs this and stops asking.
/// </summary>
public sealed record Released(int Shard, long Num) : ShardEntry;

/// <summary>
/// Only for the driven design (the lab of 2025), in which a <see cref="ShardMover"/> tells the
/// groups to move shards. The old owner must stop serving the shard, and reply with its contents.
/// </summary>
public sealed record FreezeShard(int Shard, long Num) : ShardEntry;

/// <summary>
/// The driven design: a mover tells the old owner that the new one has the shard.
/// </summary>
public sealed record DeleteShard(int Shard, long Num) : ShardEntry;

/// <summary>A group has done what a mover told it, now or before.</summary>
public sealed record MoveReply(int Shard, long Num) : Message;

/// <summary>
/// A group refuses an order, because it has obeyed one from the later configuration <c>Num</c>. The
/// mover has been replaced.
/// </summary>
public sealed record Stale(int Shard, long Num) : Message;
