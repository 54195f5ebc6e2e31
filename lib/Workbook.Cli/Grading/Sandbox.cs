using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;
using Workbook.Site.Running;

namespace Workbook.Cli.Grading;

/// <summary>The way a submission is isolated from the rest of the machine.</summary>
internal enum Isolation
{
    /// <summary>Not at all.</summary>
    None,

    /// <summary>By namespaces and a user of its own. Only root can do this.</summary>
    OwnUser,

    /// <summary>By namespaces inside a user namespace.</summary>
    UserNamespace,
}

/// <summary>Starts a submission's process, isolated where Linux allows it.</summary>
internal sealed class Sandbox
{
    private const string SearchPath = "/usr/sbin:/usr/bin:/sbin:/bin";

    /// <summary>
    /// Builds a new, read-only root with the system's programs and libraries, .NET and the
    /// workbook. It is built on /sys, which always exists, so nothing is left to delete. The shell
    /// stays as the first process of the namespace: when it ends, Linux kills all the others.
    /// A real /proc would offer a process's memory and pipes as files. So it is covered by a folder
    /// with the two entries that .NET needs to start: its own path, and its list of addresses.
    /// </summary>
    private const string Script = """
        set -eu
        dotnet=$1 workbook=$2 user=$3; shift 3
        mount -n -t tmpfs -o size=1m,mode=755 sandbox /sys
        cd /sys
        umask 022
        mkdir -p usr etc dev proc cover/self old
        ln -s /dotnet/dotnet cover/self/exe
        : > cover/self/maps
        show() { mount -n --bind "$1" "$2"; mount -n -o remount,bind,ro,nosuid "$2"; }
        for folder in usr/bin usr/sbin usr/lib usr/lib64 bin sbin lib lib64; do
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
          exec setsid prlimit --nproc=256 --core=0 \
            setpriv $user --no-new-privs --bounding-set=-all --inh-caps=-all "$@"
        )
        exit $?
        """;

    private readonly string _program;

    internal Sandbox(Isolation isolation, string program) => (Isolation, _program) = (isolation, program);

    /// <summary>Why submissions can't be isolated here; null when they can.</summary>
    public string? WhyNotIsolated { get; private init; }

    internal Isolation Isolation { get; }

    /// <summary>
    /// Finds the best isolation with which the program really starts on this machine.
    /// </summary>
    public static async Task<Sandbox> FindAsync()
    {
        var program = typeof(SubmissionProgram).Assembly.Location;
        var why = "isolation needs Linux";
        Isolation[] choices = !OperatingSystem.IsLinux() ? []
            : Environment.IsPrivilegedProcess ? [Isolation.OwnUser, Isolation.UserNamespace]
            : [Isolation.UserNamespace];
        foreach (var sandbox in choices.Select(isolation => new Sandbox(isolation, program)))
        {
            if (await sandbox.WhyNotStartingAsync() is not { } failure) return sandbox;
            why = failure;
        }

        return new Sandbox(Isolation.None, program) { WhyNotIsolated = why };
    }

    /// <summary>The process for one submission.</summary>
    internal ProcessStartInfo StartInfo(RunOptions limits)
    {
        string[] command = Isolation == Isolation.None
            ? [DotNet.Path, "exec", _program]
            : ["/dotnet/dotnet", "exec", $"/workbook/{Path.GetFileName(_program)}"];
        var info = Around([.. command, SubmissionProgram.Command]);
        HostStart.Quicken(info, limits);
        info.Environment[HostStart.HeapLimitVariable] = $"{limits.MemoryLimitBytes:X}";
        // With one core the seeds run in order, so even static fields behave alike on every
        // machine.
        info.Environment["DOTNET_PROCESSOR_COUNT"] = "1";
        return info;
    }

    /// <summary>Any command, isolated, and without the grader's environment.</summary>
    internal ProcessStartInfo Around(params string[] command)
    {
        if (Isolation != Isolation.None) command = [.. Unshare(), .. command];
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

    private string[] Unshare()
    {
        // No account has such a number, and two submissions practically never draw the same one.
        var user = RandomNumberGenerator.GetInt32(2_000_000_000, 2_100_000_000);
        return
        [
            "unshare", .. Isolation == Isolation.UserNamespace ? ["--map-root-user"] : Array.Empty<string>(),
            "--mount", "--pid", "--net", "--ipc", "--uts", "--fork", "--kill-child",
            "/bin/sh", "-c", Script, "sandbox", Path.GetDirectoryName(DotNet.Path)!, Path.GetDirectoryName(_program)!,
            Isolation == Isolation.OwnUser ? $"--reuid={user} --regid={user} --clear-groups" : "",
        ];
    }

    private async Task<string?> WhyNotStartingAsync()
    {
        try
        {
            using var process = Process.Start(StartInfo(new RunOptions()))!;
            process.StandardInput.Close();
            var said = await process.StandardError.ReadToEndAsync();
            await process.WaitForExitAsync();
            return process.ExitCode == 0 ? null : said.Trim().Split('\n')[0].TrimEnd('.');
        }
        catch (Win32Exception)
        {
            return "unshare, from util-linux, is not installed";
        }
    }
}
