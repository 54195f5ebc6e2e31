using System.Diagnostics;
using Workbook.Site.Running;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Grading;

/// <summary>
/// The user who runs the grader. Root and ordinary users get different kinds of isolation, so each
/// hostile test runs as both where it can.
/// </summary>
internal sealed class Instructor : IDisposable
{
    private readonly TemporaryFolder _copy = new();
    private readonly string[] _becomes;

    /// <param name="isRoot">False for an ordinary user: this one, or "nobody" under root.</param>
    internal Instructor(bool isRoot)
    {
        _becomes = !isRoot && Environment.IsPrivilegedProcess && OperatingSystem.IsLinux()
            ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
            : [];
        var kind = isRoot ? "setpriv --reuid=2000000000" : "";
        CanIsolate = OperatingSystem.IsLinux()
            && Succeeds($"test -x \"$0\" && unshare -{(isRoot ? "" : "r")}mpfn --mount-proc {kind} true");
        if (_becomes.Length == 0) return;

        // The repository may lie in root's home folder.
        foreach (var file in Directory.GetFiles(AppContext.BaseDirectory))
            File.Copy(file, Path.Combine(_copy.Path, Path.GetFileName(file)));
        Share(_copy.Path);
    }

    /// <summary>This asks the system, so a broken sandbox can't make its test skip.</summary>
    internal bool CanIsolate { get; }

    /// <summary>The program <c>workbook</c>, in a place that this user can read.</summary>
    internal string Program =>
        Path.Combine(_becomes.Length == 0 ? AppContext.BaseDirectory : _copy.Path, "Workbook.Cli.dll");

    public void Dispose() => _copy.Dispose();

    internal void SkipUnlessIsolating() =>
        Assert.SkipUnless(CanIsolate, "This user can't make the namespaces, or can't read .NET.");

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
        using var process = Start(CommandLine.DotNetInfo(folder, ["exec", Program, .. arguments]));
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
