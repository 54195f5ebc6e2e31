using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// The number of a server group. It has its own type because it is easily mistaken for a shard
/// number.
/// </summary>
/// <param name="Number">1 or more; 0 stands for no group.</param>
public readonly record struct GroupId(int Number)
{
    /// <summary>The owner of any shard that no group owns.</summary>
    public static readonly GroupId Nobody;

    /// <summary><c>2</c></summary>
    public override string ToString() => Number.ToString(System.Globalization.CultureInfo.InvariantCulture);

    public static implicit operator GroupId(int number) => new(number);
}

/// <summary>A group of servers that keep the same shards.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Servers">The names of its servers.</param>
public sealed record Group(GroupId Id, IReadOnlyList<NodeId> Servers)
{
    /// <summary><c>group 2 (2a 2b 2c)</c></summary>
    public override string ToString() => $"group {Id} ({string.Join(" ", Servers)})";

    /// <summary>
    /// Refuses a group that does not exist, because its shards would be lost. Without a list of the
    /// existing groups, it accepts all.
    /// </summary>
    internal static void CheckExist(IReadOnlyList<Group> groups, IReadOnlyList<Group>? existing)
    {
        if (existing is null or []) return;
        foreach (var group in groups)
        {
            if (!existing.Any(known => known.Id == group?.Id && known.Servers.SequenceEqual(group.Servers)))
                throw new ArgumentException($"There is no {group}: pick one from the cluster's Groups.");
        }
    }
}

/// <summary>An assignment of shards to groups, valid from one change to the next.</summary>
/// <param name="Num">Its number, from 0.</param>
/// <param name="Shards">For each of the ten shards the group that owns it.</param>
/// <param name="Groups">The groups that have joined, sorted by number.</param>
public sealed record Configuration(long Num, IReadOnlyList<GroupId> Shards, IReadOnlyList<Group> Groups) : Message
{
    /// <summary>Keys are divided into that many shards.</summary>
    public const int ShardCount = 10;

    /// <summary>Configuration 0, which has no groups and no shard owners.</summary>
    public static readonly Configuration First = new(0, Array.AsReadOnly(new GroupId[ShardCount]), []);

    /// <summary>
    /// The shard of a key: the code of its first character, modulo 10. <c>x</c> is in shard 0,
    /// <c>a</c> in 7.
    /// </summary>
    public static int ShardOf(string key) => key.Length == 0 ? 0 : key[0] % ShardCount;

    internal static int CheckShard(int shard) => shard is >= 0 and < ShardCount
        ? shard
        : throw new ArgumentException($"There is no shard {shard}; there are 0 to {ShardCount - 1}.");

    /// <summary>The servers of a group; none if the group is not in this configuration.</summary>
    public IReadOnlyList<NodeId> ServersOf(GroupId group) =>
        Groups.FirstOrDefault(member => member.Id == group)?.Servers ?? [];

    /// <summary>The servers of the group that owns a key.</summary>
    public IReadOnlyList<NodeId> ServersOf(string key) => ServersOf(Shards[ShardOf(key)]);

    /// <inheritdoc/>
    public override long WireBytes()
    {
        var ownerBytes = sizeof(int) * ShardCount;
        var groupBytes = Groups.Sum(group => sizeof(int) + group.Servers.Sum(server => server.Name.Length));

        // The long is the configuration's number.
        return sizeof(long) + ownerBytes + groupBytes;
    }
}
