using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Workbook.Files;

namespace Workbook.Trials;

/// <summary>Finds the processes of a node in <c>/proc</c>, and sends them signals.</summary>
internal static partial class NodeProcesses
{
    public const int KillSignal = 9;
    public const int ContinueSignal = 18;
    public const int StopSignal = 19;

    /// <summary>
    /// Finds the node's shell, and the processes whose environment names the node's folder. Then it
    /// adds their descendants, and the members of their sessions. No single test is enough: Redis
    /// overwrites its environment, and a daemon leaves its parent and its session.
    /// </summary>
    public static HashSet<int> FindAll(int shellId, string folder)
    {
        var environmentEntry = Encoding.UTF8.GetBytes($"{TrialFolder.NodeFolderVariable}={folder}\0");
        var nodeProcesses = new HashSet<int> { shellId };
        var otherProcesses = new List<ProcessStatus>();
        foreach (var path in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(path), out var id)) continue;
            if (ReadStatus(id) is not { } status) continue;

            var environment = ReadOrEmpty($"{path}/environ");
            if (environment.AsSpan().IndexOf(environmentEntry) >= 0) nodeProcesses.Add(id);
            else otherProcesses.Add(status);
        }

        int countBefore;
        do
        {
            countBefore = nodeProcesses.Count;
            foreach (var process in otherProcesses)
            {
                if (nodeProcesses.Contains(process.Parent) || nodeProcesses.Contains(process.Session))
                    nodeProcesses.Add(process.Id);
            }
        }
        while (nodeProcesses.Count > countBefore);

        return nodeProcesses;
    }

    /// <summary>
    /// Suspends all processes of a node (SIGSTOP), including those that start meanwhile.
    /// </summary>
    public static HashSet<int> SuspendAll(int shellId, string folder)
    {
        var suspendedProcesses = new HashSet<int>();
        while (true)
        {
            var runningProcesses = FindAll(shellId, folder).Except(suspendedProcesses).ToList();
            if (runningProcesses.Count == 0) return suspendedProcesses;

            SendSignal(runningProcesses, StopSignal);
            suspendedProcesses.UnionWith(runningProcesses);
        }
    }

    public static void SendSignal(IEnumerable<int> processes, int signal)
    {
        foreach (var process in processes) _ = SendSignalToProcess(process, signal);
    }

    /// <summary>A zombie whose threads have all ended holds no port and no file.</summary>
    public static bool IsGone(int process)
    {
        var status = ReadStatus(process);
        return status is null || (status.IsZombieOrDead && status.ThreadCount <= 1);
    }

    /// <summary>
    /// The name of the socket that has called from one port to another; null if it is closed.
    /// </summary>
    public static string? FindSocket(int localPort, int remotePort)
    {
        var match = TcpSocket.ListAll().FirstOrDefault(
            socket => socket.IsOpen && socket.HasLocalPort(localPort) && socket.HasRemotePort(remotePort));
        return match?.Name;
    }

    /// <summary>
    /// Whether the processes hold a connection, or a connection to their ports has ended lately.
    /// Linux still lists a closed connection for a minute (TIME_WAIT).
    /// </summary>
    public static bool AreConnected(HashSet<int> processes, List<int> ports)
    {
        foreach (var socket in TcpSocket.ListAll().Where(socket => socket.HasPeer))
        {
            if (ports.Exists(port => socket.HasLocalPort(port) || socket.HasRemotePort(port))) return true;
            if (socket.IsOpen && processes.Any(process => HasSocket(process, socket.Name))) return true;
        }

        return false;
    }

    public static bool HasSocket(int process, string socket)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries($"/proc/{process}/fd")
                .Any(file => new FileInfo(file).LinkTarget == socket);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Null if the process has ended. The format is in proc(5).</summary>
    private static ProcessStatus? ReadStatus(int process)
    {
        var line = Encoding.UTF8.GetString(ReadOrEmpty($"/proc/{process}/stat"));
        if (line.Length == 0) return null;

        // The fields follow the program's name, which is in parentheses and may contain spaces.
        var fieldsStart = line.LastIndexOf(')') + ") ".Length;
        var fields = line[fieldsStart..].Split(' ');
        return new ProcessStatus(
            process,
            IsZombieOrDead: fields[0] is "Z" or "X",
            Parent: int.Parse(fields[1], CultureInfo.InvariantCulture),
            Session: int.Parse(fields[3], CultureInfo.InvariantCulture),
            ThreadCount: int.Parse(fields[17], CultureInfo.InvariantCulture));
    }

    /// <summary>The file is empty if its process has ended or belongs to another user.</summary>
    private static byte[] ReadOrEmpty(string file)
    {
        try
        {
            return File.ReadAllBytes(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignalToProcess(int process, int signal);

    private sealed record ProcessStatus(int Id, bool IsZombieOrDead, int Parent, int Session, int ThreadCount);
}
