using System.Globalization;
using System.Runtime.InteropServices;
using Workbook.Files;

namespace Workbook.Kernel.Jupyter;

/// <summary>Keeps a machine's other users away from a port. Only Linux says who they are.</summary>
internal static partial class OtherUsers
{
    /// <summary>Root can read our memory anyway, and may be the one that runs Jupyter.</summary>
    private const string RootId = "0";

    private const int BothDirections = 2;

    /// <summary>Ends other users' connections to a port of this process.</summary>
    internal static void Disconnect(int port)
    {
        // A connection within this machine is listed twice, once for each end.
        var sockets = TcpSocket.ListAll().Where(socket => socket.IsOpen).ToList();
        var unwantedNames = (
            from ours in sockets
            where ours.HasLocalPort(port)
            join theirs in sockets
                on (ours.LocalAddress, ours.RemoteAddress) equals (theirs.RemoteAddress, theirs.LocalAddress)
            where theirs.UserId != ours.UserId && theirs.UserId != RootId
            select ours.Name).ToHashSet();
        if (unwantedNames.Count == 0) return;

        // NetMQ offers no way to drop a peer. It takes this for a peer that has hung up.
        foreach (var descriptor in new DirectoryInfo("/proc/self/fd").EnumerateFileSystemInfos())
        {
            if (descriptor.LinkTarget is { } name && unwantedNames.Contains(name))
                _ = ShutDown(int.Parse(descriptor.Name, CultureInfo.InvariantCulture), BothDirections);
        }
    }

    [LibraryImport("libc", EntryPoint = "shutdown")]
    private static partial int ShutDown(int descriptor, int directions);
}
