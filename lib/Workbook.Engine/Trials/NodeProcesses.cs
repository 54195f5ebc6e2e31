using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;

namespace Workbook.Trials;

/// <summary>Finds the processes of a node in <c>/proc</c>, and sends them signals.</summary>
internal static partial class NodeProcesses
{
    public const int Kill = 9, Continue = 18, Stop = 19;

    /// <summary>
    /// The node's shell, the processes with its mark, and their descendants and sessions. It takes
    /// all three: Redis overwrites its environment, and a daemon leaves parent and session.
    /// </summary>
    public static HashSet<int> Of(int shell, string folder)
    {
        var mark = Encoding.UTF8.GetBytes($"{TrialFolder.Mark}={folder}\0");
        var found = new HashSet<int> { shell };
        var others = new List<(int Id, int Parent, int Session)>();
        foreach (var path in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(path), out var id) || Status(id) is not { } status) continue;
            if (Read($"{path}/environ").AsSpan().IndexOf(mark) >= 0) found.Add(id);
            else others.Add((id, Number(status[1]), Number(status[3])));
        }

        for (var before = 0; before < found.Count;)
        {
            before = found.Count;
            foreach (var (id, parent, session) in others)
            {
                if (found.Contains(parent) || found.Contains(session)) found.Add(id);
            }
        }

        return found;

        static int Number(string word) => int.Parse(word, CultureInfo.InvariantCulture);
    }

    /// <summary>Stops all of them, also those that are born meanwhile.</summary>
    public static HashSet<int> StopAll(int shell, string folder)
    {
        var stopped = new HashSet<int>();
        while (Of(shell, folder).Where(stopped.Add).ToList() is { Count: > 0 } more) Send(more, Stop);
        return stopped;
    }

    public static void Send(IEnumerable<int> processes, int signal)
    {
        foreach (var process in processes) _ = Signal(process, signal);
    }

    /// <summary>A zombie whose threads have all ended holds no port and no file.</summary>
    public static bool IsGone(int process) =>
        Status(process) is not { } status || (status[0] is "Z" or "X" && status[17] is "0" or "1");

    /// <summary>
    /// The inode of the socket that has called from one port to another; null if it is closed.
    /// </summary>
    public static string? Socket(int from, int to)
    {
        var local = $":{from:X4}";
        var remote = $":{to:X4}";
        return Sockets()
            .Where(words => words[1].EndsWith(local, StringComparison.Ordinal)
                && words[2].EndsWith(remote, StringComparison.Ordinal) && words[9] != "0")
            .Select(words => $"socket:[{words[9]}]")
            .FirstOrDefault();
    }

    /// <summary>
    /// Whether the processes hold a connection, or one to their ports has ended in the last minute.
    /// </summary>
    public static bool AreConnected(HashSet<int> processes, List<int> ports) => Sockets()
        .Where(words => !words[2].EndsWith(":0000", StringComparison.Ordinal) && words[2].Contains(':'))
        .Any(words => ports.Exists(port => $"{words[1]} {words[2]} ".Contains($":{port:X4} ", StringComparison.Ordinal))
            || (words[9] != "0" && processes.Any(process => Holds(process, $"socket:[{words[9]}]"))));

    public static bool Holds(int process, string socket)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries($"/proc/{process}/fd")
                .Any(file => new FileInfo(file).LinkTarget == socket);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>The fields of each TCP socket: number, local end, remote end … inode.</summary>
    private static IEnumerable<string[]> Sockets() =>
        new[] { "/proc/net/tcp", "/proc/net/tcp6" }.Where(File.Exists).SelectMany(File.ReadLines)
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    /// <summary>The fields after the name: state, parent, group, session … (see proc(5)).</summary>
    private static string[]? Status(int process) =>
        Encoding.UTF8.GetString(Read($"/proc/{process}/stat")) is { Length: > 0 } line
            ? line[(line.LastIndexOf(')') + 2)..].Split(' ')
            : null;

    /// <summary>The file is empty if its process has ended or belongs to another user.</summary>
    private static byte[] Read(string file)
    {
        try
        {
            return File.ReadAllBytes(file);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Signal(int process, int signal);
}
