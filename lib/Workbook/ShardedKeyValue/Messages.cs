using Workbook.KeyValue;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// A request to the controller. The reply is a <see cref="Configuration"/>, or
/// <see cref="Raft.AskAnother"/> from a server that is not the leader.
/// </summary>
public abstract record ControllerRequest : Message;

/// <summary>
/// Asks for the configuration with the given number. For -1, or a number that does not exist yet,
/// the reply is the latest configuration.
/// </summary>
public sealed record Query(long Num = -1) : ControllerRequest;

/// <summary>
/// A change, which makes one new configuration. One that is sent again keeps its number.
/// </summary>
/// <param name="ClientId">Who asks.</param>
/// <param name="Sequence">Numbers the client's changes from 1 on.</param>
public abstract record Change(string ClientId, long Sequence) : ControllerRequest;

/// <summary>Adds these groups and gives them their share of the shards.</summary>
public sealed record Join(string ClientId, long Sequence, IReadOnlyList<Group> Groups) : Change(ClientId, Sequence);

/// <summary>Removes these groups and gives their shards to the others.</summary>
public sealed record Leave(string ClientId, long Sequence, IReadOnlyList<GroupId> Groups) : Change(ClientId, Sequence);

/// <summary>Assigns a shard to a group until the next Join or Leave.</summary>
public sealed record Move(string ClientId, long Sequence, int Shard, GroupId Group) : Change(ClientId, Sequence);

/// <summary>What stands in a group's log.</summary>
public abstract record ShardEntry : Message;

/// <summary>A client's request.</summary>
public sealed record Serve(KeyValueRequest Request) : ShardEntry;

/// <summary>From here on this configuration counts.</summary>
public sealed record Configure(Configuration Next) : ShardEntry;

/// <summary>A group asks the one that had a shard before configuration <c>Num</c> for it.</summary>
public sealed record FetchShard(int Shard, long Num) : Message;

/// <summary>What is in a shard: its data, and its table of duplicates.</summary>
public sealed record ShardContents(
    IReadOnlyDictionary<string, string> Data, IReadOnlyDictionary<string, Session> Sessions) : Message
{
    /// <inheritdoc/>
    public override long WireBytes() =>
        8 + Data.Sum(one => 8L + one.Key.Length + one.Value.Length) + Sessions.Sum(one => 16L + one.Key.Length);
}

/// <summary>The shard has arrived, and is served from here on.</summary>
public sealed record InstallShard(int Shard, long Num, ShardContents Contents) : ShardEntry;

/// <summary>
/// The new owner has the shard safely: a message to the old one, which puts it into its log and
/// deletes its copy.
/// </summary>
public sealed record ReleaseShard(int Shard, long Num) : ShardEntry;

/// <summary>
/// The copy is gone: the old owner's answer, which the new one puts into its log, to ask no more.
/// </summary>
public sealed record Released(int Shard, long Num) : ShardEntry;

/// <summary>
/// The driven design: a mover tells the old owner to answer for a shard no longer. The answer is
/// what is in it.
/// </summary>
public sealed record FreezeShard(int Shard, long Num) : ShardEntry;

/// <summary>
/// The driven design: a mover tells the old owner that the new one has the shard.
/// </summary>
public sealed record DeleteShard(int Shard, long Num) : ShardEntry;

/// <summary>A group has done what a mover told it, now or before.</summary>
public sealed record Obeyed(int Shard, long Num) : Message;

/// <summary>
/// A group has obeyed a later configuration, <c>Num</c>: whoever gives this order is not in charge
/// any more.
/// </summary>
public sealed record Stale(int Shard, long Num) : Message;
