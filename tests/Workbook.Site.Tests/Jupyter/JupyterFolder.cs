using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>A data folder of Jupyter's for one test, and programs that use it.</summary>
internal sealed partial class JupyterFolder : IDisposable
{
    /// <summary>Debian's packages are installed for this Python.</summary>
    private const string Python = "/usr/bin/python3";

    private readonly TemporaryFolder _folder = new();
    private Process? _lab;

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

    /// <summary>Installs the kernel, starts JupyterLab, and returns a notebook's address.</summary>
    public async Task<string> OpenInLabAsync(string program, string notebook)
    {
        Assert.Equal(0, (await WorkbookAsync("install")).ExitCode);
        _folder.Write("notebook.ipynb", notebook);
        // Otherwise a question about news covers the page's corner.
        _folder.Write(
            "lab/user-settings/@jupyterlab/apputils-extension/notification.jupyterlab-settings",
            """{"fetchNews": "false"}""");
        var token = Guid.NewGuid().ToString("N");
        _lab = Start(program, [
            "--no-browser", "--allow-root", "--ip=127.0.0.1", $"--IdentityProvider.token={token}",
            $"--ServerApp.root_dir={_folder.Path}", "--LabApp.expose_app_in_browser=True",
            "--LabApp.extension_manager=readonly"]);
        var log = new StringBuilder();
        while (await _lab.StandardError.ReadLineAsync() is { } line)
        {
            log.AppendLine(line);
            if (LabAddress().Match(line) is not { Success: true } address) continue;
            _ = _lab.StandardError.ReadToEndAsync();
            // JupyterLab prints its address before it opens the port.
            while (!_lab.HasExited && !await IsListeningAsync(new Uri(address.Value))) await Task.Delay(50);
            return $"{address.Value}/tree/notebook.ipynb?token={token}";
        }

        throw new InvalidOperationException($"JupyterLab did not start:\n{log}");
    }

    public void Dispose()
    {
        _lab?.Kill(entireProcessTree: true);
        _lab?.WaitForExit();
        _lab?.Dispose();
        _folder.Dispose();
    }

    private static async Task<bool> IsListeningAsync(Uri address)
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(address.Host, address.Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"http://127\.0\.0\.1:\d+/lab")]
    private static partial Regex LabAddress();

    private async Task<(int ExitCode, string Output, string Errors)> RunAsync(string program, string[] arguments)
    {
        using var process = Start(program, arguments);
        return await CommandLine.EndAsync(process);
    }

    private Process Start(string program, string[] arguments) => Process.Start(new ProcessStartInfo(program, arguments)
    {
        WorkingDirectory = AppContext.BaseDirectory,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
        StandardOutputEncoding = Encoding.UTF8,
        Environment =
        {
            ["JUPYTER_DATA_DIR"] = _folder.Path,
            ["JUPYTER_CONFIG_DIR"] = _folder.Path,
            [CommandLine.Mark] = Mark,
        },
    })!;
}
