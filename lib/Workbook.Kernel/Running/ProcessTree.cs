using System.Diagnostics;

namespace Workbook.Kernel.Running;

/// <summary>
/// A process and all that it has started, as they were in one moment. Linux lists each process's
/// children; elsewhere there is only the process itself.
/// </summary>
internal sealed class ProcessTree
{
    /// <summary>The search stops at this many processes, which is far above any limit.</summary>
    private const int MaxProcesses = 4096;

    private const string ZombieState = "Z";
    private const string DeadState = "X";

    private readonly List<int> _ids;

    private ProcessTree(List<int> ids, long bytes, long rootBytes)
    {
        _ids = ids;
        Bytes = bytes;
        RootBytes = rootBytes;
    }

    /// <summary>The number of processes, including the first.</summary>
    internal int Count => _ids.Count;

    /// <summary>
    /// The bytes of private memory that all of them hold. Mapped files don't count, where the
    /// system reports them apart.
    /// </summary>
    internal long Bytes { get; }

    /// <summary>The same for the first one alone.</summary>
    internal long RootBytes { get; }

    /// <summary>Kills a process and its descendants, on any system.</summary>
    internal static void KillTree(Process root)
    {
        try
        {
            root.Kill(entireProcessTree: true);
        }
        catch (Exception error) when (error is InvalidOperationException
            or AggregateException
            or ArgumentOutOfRangeException
            or System.ComponentModel.Win32Exception)
        {
            // The process is already gone, or another one ended during the search for children.
            // Such a process may even have no valid start time.
        }
    }

    internal static ProcessTree Of(Process root)
    {
        if (!OperatingSystem.IsLinux())
        {
            var bytes = WorkingSetOf(root);
            return new ProcessTree([root.Id], bytes, bytes);
        }

        var ids = new List<int> { root.Id };
        var rootBytes = BytesOf(root.Id) ?? 0;
        var total = rootBytes;
        for (var index = 0; index < ids.Count && ids.Count < MaxProcesses; index++)
        {
            foreach (var child in ChildrenOf(ids[index]))
            {
                if (BytesOf(child) is not { } bytes) continue;
                ids.Add(child);
                total += bytes;
            }
        }

        return new ProcessTree(ids, total, rootBytes);
    }

    /// <summary>
    /// The CPU time that they have used; one that has ended counts no more.
    /// </summary>
    internal TimeSpan GetCpuTime() => TimeSpan.FromTicks(_ids.Sum(id => CpuTimeOf(id).Ticks));

    /// <summary>Ends those that the first process has started and that still run.</summary>
    internal void KillDescendants()
    {
        foreach (var id in _ids.Skip(1)) Leftovers.TryKill(id);
    }

    /// <summary>Waits for the killed processes to end, for at most a second.</summary>
    internal async Task WaitForExitAsync()
    {
        for (var attempt = 0; attempt < 100; attempt++)
        {
            var isAnyAlive = _ids.Skip(1).Any(id => BytesOf(id) is not null);
            if (!isAnyAlive) return;
            await Task.Delay(millisecondsDelay: 10);
        }
    }

    private static TimeSpan CpuTimeOf(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            return process.TotalProcessorTime;
        }
        catch (Exception error) when (error is ArgumentException
            or InvalidOperationException
            or System.ComponentModel.Win32Exception)
        {
            return TimeSpan.Zero;
        }
    }

    private static long WorkingSetOf(Process process)
    {
        try
        {
            process.Refresh();
            return process.WorkingSet64;
        }
        catch (InvalidOperationException)
        {
            return 0;
        }
    }

    private static List<int> ChildrenOf(int id)
    {
        var children = new List<int>();
        try
        {
            // A child belongs to the thread that started it.
            foreach (var thread in Directory.EnumerateDirectories($"/proc/{id}/task"))
            {
                var childIds = ReadOrEmpty(Path.Combine(thread, "children"));
                children.AddRange(childIds.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It has ended.
        }

        return children;
    }

    /// <summary>
    /// The bytes of a process's private memory; null when it has ended, even if it is still a
    /// zombie.
    /// </summary>
    private static long? BytesOf(int id)
    {
        var status = ReadOrEmpty($"/proc/{id}/status");
        if (FindField(status, "State:") is null or ZombieState or DeadState) return null;
        return FindField(status, "RssAnon:") is { } kibibytes ? long.Parse(kibibytes) << 10 : 0;
    }

    private static string? FindField(string status, string name)
    {
        var index = status.IndexOf("\n" + name, StringComparison.Ordinal);
        if (index < 0) return null;

        var afterName = status[(index + 1 + name.Length)..];
        return afterName.Split([' ', '\t', '\n'], 2, StringSplitOptions.RemoveEmptyEntries)[0];
    }

    /// <summary>
    /// The text of a small file of the system's; empty when its thread has ended or the system does
    /// not keep such a file.
    /// </summary>
    private static string ReadOrEmpty(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
