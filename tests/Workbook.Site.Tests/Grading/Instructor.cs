using System.Diagnostics;
using Workbook.Kernel.Running;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Grading;

/// <summary>
/// The user who runs the grader. Root and ordinary users get different kinds of isolation, with
/// bubblewrap and without it, so each hostile test runs in all four ways where it can.
/// </summary>
internal sealed class Instructor : IDisposable
{
    private readonly TemporaryFolder _copy = new();
    private readonly TemporaryFolder _programs = new();
    private readonly string[] _becomes;
    private readonly bool _hasCopy;

    /// <param name="isRoot">False for an ordinary user: this one, or "nobody" under root.</param>
    /// <param name="hasBubblewrap">
    /// True breaks the grader's <c>unshare</c>, false its bubblewrap, and null neither.
    /// </param>
    internal Instructor(bool isRoot, bool? hasBubblewrap = null)
    {
        _hasCopy = Environment.IsPrivilegedProcess && OperatingSystem.IsLinux() && (!isRoot || hasBubblewrap == true);
        _becomes = !isRoot && _hasCopy ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] : [];
        var kind = isRoot ? "setpriv --reuid=2000000000" : "";
        CanIsolate = OperatingSystem.IsLinux() && Succeeds(hasBubblewrap == true
            ? $"{kind} bwrap --unshare-all --unshare-user --ro-bind / / test -x \"$0\""
            : $"test -x \"$0\" && unshare -{(isRoot ? "" : "r")}mpfn --mount-proc {kind} true");
        if (hasBubblewrap is not null && OperatingSystem.IsLinux())
        {
            var broken = hasBubblewrap.Value ? "unshare" : "bwrap";
            File.CreateSymbolicLink(Path.Combine(_programs.Path, broken), "/bin/false");
            Share(_programs.Path);
        }

        if (!_hasCopy) return;

        // The repository may lie in root's home folder.
        foreach (var file in Directory.GetFiles(AppContext.BaseDirectory))
            File.Copy(file, Path.Combine(_copy.Path, Path.GetFileName(file)));
        Share(_copy.Path);
    }

    /// <summary>This asks the system, so a broken sandbox can't make its test skip.</summary>
    internal bool CanIsolate { get; }

    /// <summary>The program <c>workbook</c>, in a place that this user can read.</summary>
    internal string Program => Path.Combine(_hasCopy ? _copy.Path : AppContext.BaseDirectory, "Workbook.Cli.dll");

    public void Dispose()
    {
        _copy.Dispose();
        _programs.Dispose();
    }

    internal void SkipUnlessIsolating() =>
        Assert.SkipUnless(CanIsolate, "This user can't make the namespaces in this way, or can't read .NET.");

    /// <summary>Starts a command as this user.</summary>
    internal Process Start(ProcessStartInfo info)
    {
        if (_becomes is not [var program, .. var options]) return Process.Start(info)!;
        foreach (var (place, word) in options.Append(info.FileName).Index()) info.ArgumentList.Insert(place, word);
        info.FileName = program;
        return Process.Start(info)!;
    }

    /// <summary>Runs <c>workbook</c> in a folder, which must succeed.</summary>
    internal async Task RunAsync(string folder, params string[] arguments)
    {
        if (_becomes.Length > 0) Share(folder);
        var info = CommandLine.DotNetInfo(folder, ["exec", Program, .. arguments]);
        info.Environment["PATH"] = $"{_programs.Path}{Path.PathSeparator}{Environment.GetEnvironmentVariable("PATH")}";
        using var process = Start(info);
        var (exitCode, _, errors) = await CommandLine.EndAsync(process);
        Assert.True(exitCode == 0, errors);
    }

    private static void Share(string folder)
    {
        using var process = Process.Start("chmod", ["-R", "a+rwX", folder]);
        process.WaitForExit();
    }

    private bool Succeeds(string script)
    {
        using var process = Start(new("/bin/sh", ["-c", $"{script} 2>/dev/null", DotNet.Path]));
        process.WaitForExit();
        return process.ExitCode == 0;
    }
}
