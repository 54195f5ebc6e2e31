using System.Diagnostics;
using Workbook.Site.Grading;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Grading;

public sealed class SandboxTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_submission_reaches_no_files_secrets_or_network_and_leaves_nothing_running(bool ownUser)
    {
        Assert.SkipUnless(await CanIsolateAsync(ownUser), "This machine does not allow these namespaces.");
        using var folder = new TemporaryFolder();
        var theirs = folder.Write("ada.cs", "theirs");
        var sandbox = new Sandbox(
            ownUser ? Isolation.OwnUser : Isolation.UserNamespace, typeof(Sandbox).Assembly.Location);
        var info = sandbox.Around("/bin/sh", "-c", """
            exec 2>/dev/null
            cat "$0" "/proc/1/root$0" /etc/passwd
            for place in / /workbook /dotnet /usr/lib; do touch $place/mark && echo wrote $place; done
            mount -o remount,bind,rw /workbook && echo remounted
            test -w /proc/sys/kernel/core_pattern && echo kernel
            echo "home=$HOME"
            grep : /proc/net/dev | cut -d: -f1 | grep -E 'lo|eth|en|wl' | tr -d ' '
            grep CapEff /proc/self/status | cut -f2
            setsid sleep 1000 >/dev/null &
            """, theirs);
        var mark = Guid.NewGuid().ToString();
        info.Environment[CommandLine.Mark] = mark;

        using var process = Process.Start(info)!;

        Assert.Equal((0, "home=\nlo\n0000000000000000\n", ""), await CommandLine.EndAsync(process));
        Assert.Empty(await CommandLine.LeftAsync(mark));
    }

    /// <summary>
    /// Asks the system, so that a broken sandbox fails its test instead of skipping it.
    /// </summary>
    internal static async Task<bool> CanIsolateAsync(bool ownUser)
    {
        if (!OperatingSystem.IsLinux()) return false;
        var probe = ownUser
            ? "unshare -mpfn --mount-proc setpriv --reuid=2000000000 true"
            : "unshare -rmpfn --mount-proc true";
        using var process = Process.Start("/bin/sh", ["-c", $"{probe} 2>/dev/null"]);
        await process.WaitForExitAsync();
        return process.ExitCode == 0;
    }
}
