using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;
using Workbook.Kernel.Running;

namespace Workbook.Cli.Grading;

/// <summary>The program that gives a submission namespaces of its own.</summary>
internal enum Isolation
{
    /// <summary>The submission is not isolated.</summary>
    None,

    /// <summary>The first choice, because many people have reviewed it.</summary>
    Bubblewrap,

    /// <summary>Our own script, with util-linux, which nearly every Linux has.</summary>
    Unshare,
}

/// <summary>Starts a submission's process, isolated where Linux allows it.</summary>
internal sealed class Sandbox
{
    private const string SearchPath = "/usr/sbin:/usr/bin:/sbin:/bin";

    private static readonly string[] SystemFolders =
        ["usr/bin", "usr/sbin", "usr/lib", "usr/lib64", "bin", "sbin", "lib", "lib64"];

    /// <summary>Limits the threads and programs, and forbids crash dumps.</summary>
    private static readonly string[] LimitCommand = ["prlimit", "--nproc=256", "--core=0"];

    /// <summary>
    /// Builds a new, read-only root with the system's programs and libraries, .NET and the
    /// workbook. It is built on /sys, which always exists, so nothing is left to delete. The shell
    /// stays as the first process of the namespace: when it ends, Linux kills all the others.
    /// A real /proc would offer a process's memory and pipes as files. So it is covered by a folder
    /// with the two entries that .NET needs to start: its own path, and its memory map.
    /// </summary>
    private const string UnshareScript = """
        set -eu
        dotnet=$1 workbook=$2 folders=$3; shift 3
        mount -n -t tmpfs -o size=1m,mode=755 sandbox /sys
        cd /sys
        umask 022
        mkdir -p usr etc dev proc cover/self old
        ln -s /dotnet/dotnet cover/self/exe
        : > cover/self/maps
        show() { mount -n --bind "$1" "$2"; mount -n -o remount,bind,ro,nosuid "$2"; }
        for folder in $folders; do
          if [ -L "/$folder" ]; then cp -P "/$folder" "$folder"
          elif [ -d "/$folder" ]; then mkdir "$folder"; show "/$folder" "$folder"; fi
        done
        mkdir dotnet workbook
        show "$dotnet" dotnet
        show "$workbook" workbook
        if [ -f /etc/ld.so.cache ]; then cp /etc/ld.so.cache etc; fi
        for device in dev/null dev/urandom; do : > $device; mount -n --bind /$device $device; done
        mount -n -t proc -o ro,nosuid,nodev,noexec proc proc
        pivot_root . old
        cd /
        umount -n -l /old
        mount -n -o remount,bind,ro /
        unset OLDPWD
        (
          read -r self rest < /proc/self/stat
          mount -n --bind "/proc/$self/maps" /cover/self/maps
          mount -n --rbind /cover /proc
          exec setsid "$@"
        )
        exit $?
        """;

    private readonly string _program;
    private readonly bool _hasOwnUser;

    /// <param name="isolation">The program that isolates.</param>
    /// <param name="hasOwnUser">Whether each submission gets a user; that needs root.</param>
    /// <param name="program">The path of <c>Workbook.Cli.dll</c>.</param>
    internal Sandbox(Isolation isolation, bool hasOwnUser, string program)
    {
        Isolation = isolation;
        _hasOwnUser = hasOwnUser;
        _program = program;
    }

    /// <summary>Why submissions can't be isolated here; null when they can.</summary>
    public string? WhyNotIsolated { get; private init; }

    internal Isolation Isolation { get; }

    /// <summary>
    /// Finds the best isolation with which the program really starts on this machine.
    /// </summary>
    public static async Task<Sandbox> FindAsync()
    {
        var program = typeof(SubmissionProgram).Assembly.Location;
        var reason = "isolation needs Linux";
        foreach (var sandbox in ListCandidates(program))
        {
            var failure = await sandbox.FindStartErrorAsync();
            if (failure is null) return sandbox;
            reason = failure;
        }

        return new Sandbox(Isolation.None, hasOwnUser: false, program) { WhyNotIsolated = reason };
    }

    /// <summary>The sandboxes that may work here, the best one first.</summary>
    private static IEnumerable<Sandbox> ListCandidates(string program)
    {
        if (!OperatingSystem.IsLinux()) yield break;

        // A user of its own matters more than the program that makes the namespaces.
        if (Environment.IsPrivilegedProcess)
        {
            yield return new(Isolation.Bubblewrap, hasOwnUser: true, program);
            yield return new(Isolation.Unshare, hasOwnUser: true, program);
        }

        yield return new(Isolation.Bubblewrap, hasOwnUser: false, program);
        yield return new(Isolation.Unshare, hasOwnUser: false, program);
    }

    /// <summary>The process for one submission.</summary>
    internal ProcessStartInfo CreateStartInfo(RunOptions limits)
    {
        string[] command = Isolation == Isolation.None
            ? [DotNet.Path, "exec", _program]
            : ["/dotnet/dotnet", "exec", $"/workbook/{Path.GetFileName(_program)}"];
        var info = WrapCommand([.. command, SubmissionProgram.Command]);
        HostStart.TuneRuntime(info, limits);
        info.Environment[HostStart.HeapLimitVariable] = $"{limits.MemoryLimitBytes:X}";
        // With one core the seeds run in order, so even static fields behave alike on every
        // machine.
        info.Environment["DOTNET_PROCESSOR_COUNT"] = "1";
        return info;
    }

    /// <summary>Any command, isolated, and without the grader's environment.</summary>
    internal ProcessStartInfo WrapCommand(params string[] command)
    {
        command = Isolation switch
        {
            Isolation.Bubblewrap => [.. BuildBubblewrapCommand(), .. command],
            Isolation.Unshare => [.. BuildUnshareCommand(), .. command],
            _ => command,
        };
        var info = new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = Path.GetDirectoryName(_program),
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // Windows can't start a program without SystemRoot.
        foreach (var name in info.Environment.Keys.ToList())
            if (!name.Equals("SystemRoot", StringComparison.OrdinalIgnoreCase)) info.Environment.Remove(name);
        info.Environment["PATH"] = SearchPath;
        return info;
    }

    /// <summary>
    /// Makes the same root as <see cref="UnshareScript"/>. The mounted <c>/proc/self/maps</c>
    /// describes the process that builds the root, which is process 1. With <c>--as-pid-1</c>, the
    /// command runs in that very process, and so sees its own memory map.
    /// </summary>
    private string[] BuildBubblewrapCommand()
    {
        // Bubblewrap dies with the thread that started it, and a .NET thread may end early. So a
        // shell starts it, and waits for it.
        List<string> command = ["/bin/sh", "-c", "\"$@\"; exit $?", "sandbox"];
        if (_hasOwnUser) command.AddRange(["setpriv", .. CreateUserOptions()]);

        command.Add(FindOnPath("bwrap"));
        command.AddRange("--unshare-all", "--unshare-user", "--as-pid-1", "--die-with-parent");
        command.AddRange("--new-session", "--cap-drop", "ALL");

        foreach (var path in SystemFolders.Append("etc/ld.so.cache"))
            command.AddRange("--ro-bind-try", $"/{path}", $"/{path}");
        command.AddRange("--ro-bind", Path.GetDirectoryName(DotNet.Path)!, "/dotnet");
        command.AddRange("--ro-bind", Path.GetDirectoryName(_program)!, "/workbook");
        command.AddRange("--dev-bind", "/dev/null", "/dev/null");
        command.AddRange("--dev-bind", "/dev/urandom", "/dev/urandom");
        command.AddRange("--ro-bind", "/proc/self/maps", "/proc/self/maps");
        command.AddRange("--symlink", "/dotnet/dotnet", "/proc/self/exe");
        command.AddRange("--remount-ro", "/", "--chdir", "/");
        return [.. command, .. LimitCommand];
    }

    private string[] BuildUnshareCommand()
    {
        List<string> command = ["unshare"];
        if (!_hasOwnUser) command.Add("--map-root-user");
        command.AddRange("--mount", "--pid", "--net", "--ipc", "--uts", "--fork", "--kill-child");

        // The script takes three arguments, and then runs the rest of the command.
        command.AddRange("/bin/sh", "-c", UnshareScript, "sandbox");
        command.Add(Path.GetDirectoryName(DotNet.Path)!);
        command.Add(Path.GetDirectoryName(_program)!);
        command.Add(string.Join(' ', SystemFolders));

        command.AddRange(LimitCommand);
        command.Add("setpriv");
        if (_hasOwnUser) command.AddRange(CreateUserOptions());
        command.AddRange("--no-new-privs", "--bounding-set=-all", "--inh-caps=-all");
        return [.. command];
    }

    /// <summary>The options of <c>setpriv</c> for a new user.</summary>
    private static string[] CreateUserOptions()
    {
        // No account has such a number, and two submissions practically never draw the same one.
        var user = RandomNumberGenerator.GetInt32(2_000_000_000, 2_100_000_000);
        return [$"--reuid={user}", $"--regid={user}", "--clear-groups"];
    }

    /// <summary>
    /// Searches the user's own PATH, because users of a shared cluster install programs into their
    /// own folders.
    /// </summary>
    private static string FindOnPath(string program)
    {
        var searchPath = Environment.GetEnvironmentVariable("PATH") ?? "";
        var folders = searchPath.Split(Path.PathSeparator).Where(Path.IsPathRooted);
        return folders.Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists) ?? program;
    }

    /// <summary>Starts the program once. Returns the error's first line, or null.</summary>
    private async Task<string?> FindStartErrorAsync()
    {
        try
        {
            using var process = Process.Start(CreateStartInfo(new RunOptions()))!;
            process.StandardInput.Close();
            var errorOutput = await process.StandardError.ReadToEndAsync();
            await process.WaitForExitAsync();
            return process.ExitCode == 0 ? null : errorOutput.Trim().Split('\n')[0].TrimEnd('.');
        }
        catch (Win32Exception)
        {
            return "unshare, from util-linux, is not installed";
        }
    }
}
