using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>Places each key on the server with the same number in every datacenter.</summary>
/// <param name="Datacenters">The names of the datacenters: A, B…</param>
/// <param name="Servers">The number of servers per datacenter.</param>
public sealed record CopsPlacement(IReadOnlyList<string> Datacenters, int Servers)
{
    /// <summary>All servers.</summary>
    public IEnumerable<NodeId> AllServers =>
        Datacenters.SelectMany(name => Enumerable.Range(1, Servers).Select(number => (NodeId)$"{name}{number}"));

    /// <summary>The server that has a key in a datacenter.</summary>
    public NodeId ServerOf(string key, string datacenter)
    {
        var hash = key.Sum(letter => letter);
        var serverNumber = 1 + (hash % Servers);
        return $"{datacenter}{serverNumber}";
    }

    /// <summary>Returns the name, if a datacenter has it.</summary>
    /// <exception cref="ArgumentException">There is none.</exception>
    internal string CheckDatacenter(string datacenter) => Datacenters.Contains(datacenter)
        ? datacenter
        : throw new ArgumentException($"There is no datacenter {datacenter}; there are {Words.List(Datacenters)}.");

    /// <summary>The datacenter of a server: the letter with which its name begins.</summary>
    public string DatacenterOf(NodeId server) => server.Name[..1];

    /// <summary>The servers that have the same keys elsewhere.</summary>
    public IEnumerable<NodeId> RemoteReplicas(NodeId server)
    {
        var serverNumber = server.Name[1..];
        var otherDatacenters = Datacenters.Where(name => name != DatacenterOf(server));
        return otherDatacenters.Select(name => (NodeId)$"{name}{serverNumber}");
    }
}
