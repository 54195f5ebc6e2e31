using System.Diagnostics;
using System.Text;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>A data folder of Jupyter's for one test, and programs that use it.</summary>
internal sealed class JupyterFolder : IDisposable
{
    /// <summary>Debian's packages are installed for this Python.</summary>
    private const string Python = "/usr/bin/python3";

    private readonly TemporaryFolder _folder = new();

    public string Spec => Path.Combine(_folder.Path, "kernels", ".net-csharp", "kernel.json");

    /// <summary>All programs that are started here, and their children, bear this mark.</summary>
    public string Mark => _folder.Path;

    public Task<(int ExitCode, string Output, string Errors)> WorkbookAsync(params string[] arguments) =>
        RunAsync("dotnet", ["exec", "Workbook.Cli.dll", "jupyter", .. arguments]);

    /// <summary>Installs the kernel and runs Python; skips the test without a module.</summary>
    public async Task<(int ExitCode, string Output, string Errors)> PythonAsync(
        string module, params string[] arguments)
    {
        Assert.SkipUnless(
            OperatingSystem.IsLinux() && File.Exists(Python)
                && (await RunAsync(Python, ["-c", $"import {module}"])).ExitCode == 0,
            $"{module} is not installed (Debian: python3-{module.Replace('_', '-')}).");
        Assert.Equal(0, (await WorkbookAsync("install")).ExitCode);
        return await RunAsync(Python, arguments);
    }

    public void Dispose() => _folder.Dispose();

    private async Task<(int ExitCode, string Output, string Errors)> RunAsync(string program, string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = AppContext.BaseDirectory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            Environment = { ["JUPYTER_DATA_DIR"] = _folder.Path, [CommandLine.Mark] = Mark },
        })!;
        return await CommandLine.EndAsync(process);
    }
}
