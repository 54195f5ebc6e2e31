using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Workbook.Draw;
using Workbook.Live;
using Program = System.Diagnostics.Process;

namespace Workbook.Trials;

/// <summary>Finds the programs of servers, and builds a reader's own.</summary>
public static class TrialProgram
{
    private const string Postgres = "/usr/lib/postgresql";

    /// <summary>
    /// The full path of a program such as <c>redis-server</c>, <c>etcd</c> or <c>initdb</c>: on the
    /// PATH, or where Debian puts it. A node's command searches the same folders.
    /// </summary>
    /// <exception cref="TrialException">It is missing; the message says how to get it.</exception>
    public static string Find(string name) => Search(name) ?? throw new TrialException(Advice(name));

    /// <summary>True if <see cref="Find"/> would find the program.</summary>
    public static bool IsInstalled(string name) => Search(name) is not null;

    /// <summary>
    /// Builds a program of one file, as <c>dotnet run app.cs</c> takes it. The result is kept in
    /// the user's local application data, so the same text is built only once.
    /// </summary>
    /// <returns>The command that starts it.</returns>
    /// <exception cref="TrialException">
    /// It does not compile; the message has the errors.
    /// </exception>
    public static async Task<string> Build(string source)
    {
        if (OperatingSystem.IsBrowser())
            throw new PlatformNotSupportedException("A browser cannot build this: run the cell on your own machine.");
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{Environment.Version.Major}\n{source}"));
        var folder = Path.Combine(Programs(), Convert.ToHexStringLower(hash)[..16]);
        if (!Directory.Exists(folder)) await Publish(source, folder);
        return $"{Quoted(Find("dotnet"))} {Quoted(Path.Combine(folder, "server.dll"))}";

        static string Quoted(string path) => path.All(letter => char.IsLetterOrDigit(letter) || "/._-".Contains(letter))
            ? path
            : $"'{path.Replace("'", @"'\''")}'";
    }

    /// <summary>The PATH, then Debian's folders; the newest PostgreSQL comes first.</summary>
    internal static IEnumerable<string> Folders() =>
    [
        .. (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries).Select(Path.GetFullPath)
            .Where(Directory.Exists),
        "/usr/bin",
        "/usr/sbin",
        .. (Directory.Exists(Postgres) ? Directory.GetDirectories(Postgres) : [])
            .OrderDescending(Comparer<string>.Create(Words.CompareNaturally)).Select(version => $"{version}/bin"),
        .. Environment.GetEnvironmentVariable("DOTNET_ROOT") is { Length: > 0 } root ? [root] : Array.Empty<string>(),
    ];

    internal static string Advice(string name) => Package(name) is { } package
        ? $"{name} is not installed: on Debian or Ubuntu, run “sudo apt install {package}”."
        : $"{name} was not found: install it, or give its full path.";

    private static string? Package(string name) => name switch
    {
        "redis-server" or "redis-cli" => "redis-server",
        "etcd" => "etcd-server",
        "etcdctl" => "etcd-client",
        "postgres" or "initdb" or "pg_basebackup" or "pg_ctl" or "psql" => "postgresql",
        "setsid" or "setpriv" => "util-linux",
        _ => null,
    };

    private static string? Search(string name) =>
        Folders().Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    /// <summary>In the shared temporary folder, another user could plant a program.</summary>
    private static string Programs()
    {
        try
        {
            var data = Environment.GetFolderPath(
                Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.Create);
            return Directory.CreateDirectory(Path.Combine(data, "workbook", "programs")).FullName;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new TrialException($"A build needs a folder: set HOME to one that you may write. {error.Message}");
        }
    }

    /// <summary>The folder appears in one step, so a build that is cut short leaves none.</summary>
    private static async Task Publish(string source, string folder)
    {
        var work = Directory.CreateDirectory($"{folder}-{Guid.NewGuid():N}").FullName;
        try
        {
            await File.WriteAllTextAsync(Path.Combine(work, "server.cs"), source);
            string[] arguments =
            [
                "publish", "server.cs", "-o", "out", "-v", "q", "-p:PublishAot=false", "--disable-build-servers",
            ];
            using var build = Program.Start(new ProcessStartInfo(Find("dotnet"), arguments)
            {
                WorkingDirectory = work,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            var words = await Task.WhenAll(build.StandardOutput.ReadToEndAsync(), build.StandardError.ReadToEndAsync());
            await build.WaitForExitAsync();
            var errors = string.Concat(words).Replace($"{work}/", "").Trim();
            if (build.ExitCode != 0) throw new TrialException($"The program does not compile:\n{errors}");
            BusyFiles.MoveFolder(Path.Combine(work, "out"), folder);
        }
        catch (IOException) when (Directory.Exists(folder))
        {
            // Another trial has built the same program meanwhile.
        }
        finally
        {
            Directory.Delete(work, recursive: true);
        }
    }
}
