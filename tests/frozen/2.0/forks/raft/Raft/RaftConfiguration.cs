using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// The servers that make up the group (§6). During a change it holds the old set and the new set,
/// and every decision needs a majority of each.
/// </summary>
public sealed class RaftConfiguration
{
    /// <summary>The only set, or the old set of a joint configuration.</summary>
    private readonly NodeId[] _oldServers;

    /// <summary>Empty unless the configuration is joint.</summary>
    private readonly NodeId[] _newServers;

    private RaftConfiguration(NodeId[] oldServers, NodeId[] newServers)
    {
        _oldServers = oldServers;
        _newServers = newServers;
        Servers = _newServers.Length == 0 ? _oldServers : [.. _oldServers.Union(_newServers)];
    }

    /// <summary>The servers that vote; during a change, those of both sets.</summary>
    public IReadOnlyList<NodeId> Servers { get; }

    /// <summary>Whether the old and the new set must both agree.</summary>
    public bool IsJoint => _newServers.Length > 0;

    /// <summary>The set that a joint configuration leads to; otherwise the set itself.</summary>
    public RaftConfiguration Target => IsJoint ? new(_newServers, []) : this;

    /// <summary>One set of servers.</summary>
    public static RaftConfiguration Of(IEnumerable<NodeId> servers)
    {
        NodeId[] set = [.. servers];
        if (set.Distinct().Count() != set.Length)
            throw new ArgumentException($"{string.Join(" ", set)} names a server twice.");
        return new(set, []);
    }

    /// <summary>
    /// The joint configuration that leads from this set to another: C-old,new of §6. The new set
    /// passes through <see cref="Of"/>, which rejects duplicates.
    /// </summary>
    public RaftConfiguration JointWith(IEnumerable<NodeId> servers) => new(_oldServers, Of(servers)._oldServers);

    /// <summary>Reads what <see cref="ToString"/> writes.</summary>
    public static RaftConfiguration Parse(string text)
    {
        var sides = text.Split(" -> ");
        return new(ParseServers(sides[0]), sides.Length > 1 ? ParseServers(sides[1]) : []);

        static NodeId[] ParseServers(string names) =>
            [.. names.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => new NodeId(name))];
    }

    /// <summary>Whether the server votes.</summary>
    public bool Contains(NodeId server) => Servers.Contains(server);

    /// <summary>
    /// Whether the servers that <paramref name="agrees"/> picks are a majority. A joint
    /// configuration needs a majority of each set.
    /// </summary>
    public bool HasMajority(Func<NodeId, bool> agrees) =>
        HasMajorityIn(_oldServers, agrees) && (!IsJoint || HasMajorityIn(_newServers, agrees));

    /// <summary>
    /// The largest value that a majority has reached. A joint configuration needs a majority of
    /// each set.
    /// </summary>
    public long ReachedByMajority(Func<NodeId, long> valueOf) =>
        IsJoint
            ? Math.Min(GetMajorityValue(_oldServers, valueOf), GetMajorityValue(_newServers, valueOf))
            : GetMajorityValue(_oldServers, valueOf);

    /// <summary><c>s1 s2 s3</c>, or <c>s1 s2 s3 -> s3 s4 s5</c>.</summary>
    public override string ToString() =>
        IsJoint ? $"{string.Join(" ", _oldServers)} -> {string.Join(" ", _newServers)}" : string.Join(" ", _oldServers);

    private static bool HasMajorityIn(NodeId[] set, Func<NodeId, bool> agrees)
    {
        var count = 0;
        foreach (var server in set)
        {
            if (agrees(server)) count++;
        }

        return count > set.Length / 2;
    }

    private static long GetMajorityValue(NodeId[] set, Func<NodeId, long> valueOf)
    {
        Span<long> values = stackalloc long[set.Length];
        for (var index = 0; index < set.Length; index++) values[index] = valueOf(set[index]);

        // The lower median and the values above it are a majority.
        values.Sort();
        return set.Length == 0 ? 0 : values[(set.Length - 1) / 2];
    }
}
