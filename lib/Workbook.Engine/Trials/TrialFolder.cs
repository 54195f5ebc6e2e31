using System.Diagnostics;
using OsProcess = System.Diagnostics.Process;

namespace Workbook.Trials;

/// <summary>
/// The temporary folder of a trial, and its watchdog: a shell that waits for its input to close.
/// The system closes it when our process ends, even by <c>kill -9</c>. The watchdog then kills
/// every process of the trial and removes the folder.
/// </summary>
internal sealed class TrialFolder : IAsyncDisposable
{
    /// <summary>The environment variable that holds the folder of a process's node.</summary>
    public const string NodeFolderVariable = "WORKBOOK_TRIAL_NODE";

    private const string Prefix = "workbook-trial-";

    /// <summary>
    /// The watchdog's script; $1 is the folder. It finds the trial's processes as
    /// <see cref="NodeProcesses"/> does, because our own process may be dead by then. It begins
    /// with the ids of the nodes' shells. Even after a shell is killed, its id names the session of
    /// its children.
    /// </summary>
    private const string WatchdogScript = $$"""
        # Keep the output open as file 8 until the end, and lock the folder as file 9.
        exec 8>&1 >/dev/null 2>&1 9<"$1"
        folder=$1
        flock 9

        # An old folder without a lock has lost its watchdog, so remove it.
        find "${folder%/*}" -maxdepth 1 -type d -name '{{Prefix}}*' -user "$(id -u)" -mmin +10 \
            -exec flock -n {} rm -rf {} \;

        # The list of process ids has a space before and after each id.
        ids=' '
        is_listed() {
            case $ids in *" $1 "*) return 0 ;; esac
            return 1
        }
        stop_and_list() {
            is_listed "$1" && return
            kill -STOP "$1"
            ids="$ids$1 "
            has_grown=1
        }

        # Until the input closes, "+ id" adds a shell to the list, and "- id" removes it.
        while read -r change id; do
            if [ "$change" = + ]; then
                ids="$ids$id "
            elif is_listed "$id"; then
                ids_before=${ids%% $id *}
                ids_after=${ids#* $id }
                ids="$ids_before $ids_after"
            fi
        done

        has_grown=1
        while [ -n "$has_grown" ]; do
            has_grown=
            for id in $(grep -lzF "{{NodeFolderVariable}}=$folder/" /proc/[0-9]*/environ | cut -d/ -f3); do
                stop_and_list "$id"
            done
            for file in /proc/[0-9]*/stat; do
                # The line is: id (name) state parent group session ...
                read -r line <"$file" || continue
                id=${line%% *}
                set -- ${line##*) }
                parent=$2
                session=$4
                if is_listed "$parent" || is_listed "$session"; then stop_and_list "$id"; fi
            done
        done

        kill -KILL $ids
        rm -rf "$folder" || { sleep 1; rm -rf "$folder"; }
        """;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string _path;
    private readonly OsProcess _watchdog;
    private readonly Lock _gate = new();
    private bool _isClosed;

    public TrialFolder()
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new PlatformNotSupportedException(
                "A trial can start servers only on Linux: use WSL, a container or a virtual machine.");
        }

        // A notebook's runner may kill all our children, and all processes with our environment.
        // The watchdog must survive that. So it gets an empty environment, and runs in the
        // background of a shell that exits at once. A background job loses its standard input, so
        // we pass that as file descriptor 7.
        var startInfo = PrepareShell($"exec 7<&0\n(\n{WatchdogScript}\n) <&7 &");
        startInfo.RedirectStandardOutput = true;
        startInfo.Environment.Clear();
        startInfo.Environment["PATH"] = string.Join(':', [.. TrialProgram.ListSearchFolders(), "/bin"]);

        _path = Directory.CreateTempSubdirectory(Prefix).FullName;
        // Root may hand a node's folder to the server's own user, who must be able to reach it.
        if (Environment.IsPrivilegedProcess) File.SetUnixFileMode(_path, OwnerOnly | UnixFileMode.OtherExecute);
        startInfo.ArgumentList.Add(_path);
        _watchdog = OsProcess.Start(startInfo)!;
    }

    /// <summary>
    /// Prepares to run a script in its own session, where signals to our process group do not reach
    /// it. The last "sh" becomes $0, so further arguments begin at $1.
    /// </summary>
    public static ProcessStartInfo PrepareShell(string script) =>
        new(TrialProgram.Find("setsid"), ["/bin/sh", "-c", script, "sh"]) { RedirectStandardInput = true };

    /// <summary>Makes a folder inside that only its owner can enter.</summary>
    public string CreateSubfolder(string name)
    {
        var path = Path.Combine(_path, name);
        if (OperatingSystem.IsLinux()) Directory.CreateDirectory(path, OwnerOnly);
        return path;
    }

    /// <summary>Tells the watchdog about a node's shell.</summary>
    public void RegisterShell(int shellId) => SendToWatchdog($"+ {shellId}");

    /// <summary>
    /// Tells the watchdog that a shell has ended. An unrelated process may get its id.
    /// </summary>
    public void UnregisterShell(int shellId) => SendToWatchdog($"- {shellId}");

    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
            _watchdog.StandardInput.Close();
        }

        // The watchdog is not our child, but its output closes when it ends.
        await _watchdog.StandardOutput.ReadToEndAsync();
        _watchdog.Dispose();
    }

    private void SendToWatchdog(string line)
    {
        using var lockScope = _gate.EnterScope();
        if (!_isClosed) _watchdog.StandardInput.WriteLine(line);
    }
}
