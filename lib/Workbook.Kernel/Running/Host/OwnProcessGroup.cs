using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Gives this process its own Unix session and process group. Programs that cells start join the
/// group, so one signal ends them all. Ctrl-C reaches only the runner, which then shuts its
/// notebooks down. On Linux, this process also adopts orphaned programs, so none is lost while it
/// lives.
/// </summary>
internal static partial class OwnProcessGroup
{
    private const int KillSignal = 9;
    private const int CallersGroup = 0;
    private const int SetChildSubreaper = 36;
    private const uint NoCrashDialog = 2;
    private static bool _isGroupLeader;

    /// <summary>Leaves the runner's group for a new one.</summary>
    internal static void Create()
    {
        if (!OperatingSystem.IsWindows()) _isGroupLeader = StartSession() > 0;
        if (OperatingSystem.IsLinux()) _ = SetProcessOption(SetChildSubreaper, 1, 0, 0, 0);
        // A crash must end the process at once. Windows would first offer it to a debugger.
        if (OperatingSystem.IsWindows()) _ = SetErrorMode(NoCrashDialog);
    }

    /// <summary>
    /// Whether the given process started this one and still runs. Windows can't tell, so it is
    /// always true there.
    /// </summary>
    internal static bool IsChildOf(int parent) => OperatingSystem.IsWindows() || ParentId == parent;

    /// <summary>The id of the process that started this one; 0 on Windows.</summary>
    internal static int ParentId => OperatingSystem.IsWindows() ? 0 : GetParentId();

    /// <summary>Ends this process, and on Unix all of its group, at once.</summary>
    internal static void End()
    {
        if (_isGroupLeader) _ = SendSignal(CallersGroup, KillSignal);
        Process.GetCurrentProcess().Kill();
    }

    /// <summary>
    /// Ends the group that another process leads; nothing happens when there is none.
    /// </summary>
    internal static void End(int leaderId)
    {
        // A negative id names a process group.
        if (!OperatingSystem.IsWindows()) _ = SendSignal(-leaderId, KillSignal);
    }

    [LibraryImport("libc", EntryPoint = "setsid")]
    private static partial int StartSession();

    [LibraryImport("libc", EntryPoint = "getppid")]
    private static partial int GetParentId();

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int SetProcessOption(int option, nuint value, nuint third, nuint fourth, nuint fifth);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignal(int process, int signal);

    [LibraryImport("kernel32")]
    private static partial uint SetErrorMode(uint mode);
}
