namespace Workbook.Files;

/// <summary>A row of Linux's table of sockets. An address is "host:port", in hex.</summary>
internal sealed record TcpSocket(string LocalAddress, string RemoteAddress, string UserId, string Inode)
{
    /// <summary>An IPv4 address has this prefix on a socket for IPv6.</summary>
    private const string MappedPrefix = "0000000000000000FFFF0000";

    /// <summary>The target of the socket's link in <c>/proc/PID/fd</c>.</summary>
    public string Name => $"socket:[{Inode}]";

    public bool IsOpen => Inode != "0";

    /// <summary>False for the table's header, and for a socket that only listens.</summary>
    public bool HasPeer => RemoteAddress.Contains(':') && !HasRemotePort(0);

    /// <summary>The sockets of all users. Other systems have no such table.</summary>
    public static IEnumerable<TcpSocket> ListAll()
    {
        string[] tables = ["/proc/net/tcp", "/proc/net/tcp6"];
        foreach (var line in tables.Where(File.Exists).SelectMany(File.ReadLines))
        {
            var fields = line.Replace(MappedPrefix, "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
            yield return new(LocalAddress: fields[1], RemoteAddress: fields[2], UserId: fields[7], Inode: fields[9]);
        }
    }

    public bool HasLocalPort(int port) => LocalAddress.EndsWith($":{port:X4}", StringComparison.Ordinal);

    public bool HasRemotePort(int port) => RemoteAddress.EndsWith($":{port:X4}", StringComparison.Ordinal);
}
