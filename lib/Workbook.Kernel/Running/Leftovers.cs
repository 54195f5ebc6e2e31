using System.Diagnostics;
using System.Text;

namespace Workbook.Kernel.Running;

/// <summary>
/// Ends programs that a notebook started and that have left its process group. They inherit a mark
/// in their environment, which only Linux lets us read.
/// </summary>
internal static class Leftovers
{
    private const int MaxRounds = 10;

    internal static void Kill(string variable, string mark)
    {
        if (!OperatingSystem.IsLinux()) return;
        var environmentEntry = Encoding.UTF8.GetBytes($"{variable}={mark}\0");
        // A program may start others during the search. A later round finds those.
        for (var round = 0; round < MaxRounds; round++)
        {
            var killCount = KillMarkedProcesses(environmentEntry);
            if (killCount == 0) return;
        }
    }

    private static int KillMarkedProcesses(byte[] environmentEntry)
    {
        var killCount = 0;
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), out var id)) continue;
            if (id == Environment.ProcessId || !HasEnvironmentEntry(folder, environmentEntry)) continue;
            if (TryKill(id)) killCount++;
        }

        return killCount;
    }

    private static bool HasEnvironmentEntry(string folder, byte[] environmentEntry)
    {
        try
        {
            return File.ReadAllBytes(Path.Combine(folder, "environ")).AsSpan().IndexOf(environmentEntry) >= 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Ends a process.</summary>
    /// <returns>Whether it was there.</returns>
    internal static bool TryKill(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            process.Kill();
            return true;
        }
        catch (Exception error) when (error is ArgumentException
            or InvalidOperationException
            or System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }
}
