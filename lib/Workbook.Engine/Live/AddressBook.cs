using System.Net;
using System.Net.Sockets;
using Workbook.Sim;

namespace Workbook.Live;

/// <summary>
/// Finds the address of a node. It uses the addresses given at the start, then the name itself if
/// it is an address (<c>127.0.0.1:4711</c>), then the address from the node's greeting.
/// </summary>
internal sealed class AddressBook
{
    private readonly Dictionary<NodeId, IPEndPoint> _configuredByNode;
    private readonly Dictionary<NodeId, IPEndPoint> _announcedByNode = [];

    public AddressBook(IReadOnlyDictionary<NodeId, IPEndPoint> addressByNode)
    {
        foreach (var (node, address) in addressByNode)
        {
            if (!IsLoopback(address))
                throw new ArgumentException(
                    $"{node} at {address} is not on this machine; nodes talk over 127.0.0.1 only.");
        }

        _configuredByNode = new(addressByNode);
    }

    public void LearnAddress(NodeId node, IPEndPoint address) => _announcedByNode[node] = address;

    /// <summary>
    /// The address of a node on this machine; null if it is unknown. Names also come from other
    /// nodes, so they may be anything.
    /// </summary>
    public IPEndPoint? Find(NodeId node)
    {
        if (node.Name is null) return null;
        if (_configuredByNode.TryGetValue(node, out var address)) return address;
        if (TryParse(node.Name, out address)) return IsLoopback(address) ? address : null;
        return _announcedByNode.GetValueOrDefault(node);
    }

    /// <summary>Reads <c>127.0.0.1:4711</c>, <c>[::1]:4711</c> and <c>localhost:4711</c>.</summary>
    public static bool TryParse(string text, out IPEndPoint address)
    {
        const string localhost = "localhost:";
        if (text.StartsWith(localhost, StringComparison.OrdinalIgnoreCase))
            text = $"{IPAddress.Loopback}:{text[localhost.Length..]}";

        // A bare number would be read as an address with port 0.
        var isAddress = IPEndPoint.TryParse(text, out var parsed) && parsed.Port != 0;
        address = parsed!;
        return isAddress;
    }

    /// <summary>Whether an address is on this machine.</summary>
    public static bool IsLoopback(IPEndPoint address) =>
        address.AddressFamily is (AddressFamily.InterNetwork or AddressFamily.InterNetworkV6)
        && IPAddress.IsLoopback(address.Address);
}
