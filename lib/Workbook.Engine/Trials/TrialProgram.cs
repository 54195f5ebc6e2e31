using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Workbook.Draw;
using Workbook.Files;
using OsProcess = System.Diagnostics.Process;

namespace Workbook.Trials;

/// <summary>Finds the programs of servers, and builds a reader's own.</summary>
public static class TrialProgram
{
    private const string PostgresFolder = "/usr/lib/postgresql";
    private const int FolderNameLength = 16;

    /// <summary>
    /// The full path of a program such as <c>redis-server</c>, <c>etcd</c> or <c>initdb</c>: on the
    /// PATH, or where Debian puts it. A node's command searches the same folders.
    /// </summary>
    /// <exception cref="TrialException">It is missing; the message says how to get it.</exception>
    public static string Find(string name) =>
        FindOrNull(name) ?? throw new TrialException(DescribeMissingProgram(name));

    /// <summary>True if <see cref="Find"/> would find the program.</summary>
    public static bool IsInstalled(string name) => FindOrNull(name) is not null;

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
        var folder = Path.Combine(CreateCacheFolder(), Convert.ToHexStringLower(hash)[..FolderNameLength]);
        if (!Directory.Exists(folder)) await Compile(source, folder);

        var dotnet = ShellWords.QuoteForSh(Find("dotnet"));
        var server = ShellWords.QuoteForSh(Path.Combine(folder, "server.dll"));
        return $"{dotnet} {server}";
    }

    /// <summary>The PATH, then Debian's folders; the newest PostgreSQL comes first.</summary>
    internal static IEnumerable<string> ListSearchFolders()
    {
        var pathVariable = Environment.GetEnvironmentVariable("PATH") ?? "";
        var folders = pathVariable.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(Path.GetFullPath)
            .Where(Directory.Exists)
            .ToList();
        folders.Add("/usr/bin");
        folders.Add("/usr/sbin");

        if (Directory.Exists(PostgresFolder))
        {
            var naturalOrder = Comparer<string>.Create(Words.CompareNaturally);
            var versions = Directory.GetDirectories(PostgresFolder).OrderDescending(naturalOrder);
            folders.AddRange(versions.Select(version => $"{version}/bin"));
        }

        var dotnetRoot = Environment.GetEnvironmentVariable("DOTNET_ROOT");
        if (!string.IsNullOrEmpty(dotnetRoot)) folders.Add(dotnetRoot);
        return folders;
    }

    internal static string DescribeMissingProgram(string name) => DebianPackageOf(name) is { } package
        ? $"{name} is not installed: on Debian or Ubuntu, run “sudo apt install {package}”."
        : $"{name} was not found: install it, or give its full path.";

    private static string? DebianPackageOf(string name) => name switch
    {
        "redis-server" or "redis-cli" => "redis-server",
        "etcd" => "etcd-server",
        "etcdctl" => "etcd-client",
        "postgres" or "initdb" or "pg_basebackup" or "pg_ctl" or "psql" => "postgresql",
        "setsid" or "setpriv" => "util-linux",
        _ => null,
    };

    private static string? FindOrNull(string name) =>
        ListSearchFolders().Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    /// <summary>
    /// Creates the cache in the user's own folder. In the shared temporary folder, another user
    /// could plant a program for us to run.
    /// </summary>
    private static string CreateCacheFolder()
    {
        try
        {
            var dataFolder = Environment.GetFolderPath(
                Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.Create);
            return Directory.CreateDirectory(Path.Combine(dataFolder, "workbook", "programs")).FullName;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new TrialException($"A build needs a folder: set HOME to one that you may write. {error.Message}");
        }
    }

    /// <summary>
    /// Builds in a temporary folder, and then renames the result. So an interrupted build never
    /// leaves half a program in the cache.
    /// </summary>
    private static async Task Compile(string source, string folder)
    {
        var workFolder = Directory.CreateDirectory($"{folder}-{Guid.NewGuid():N}").FullName;
        try
        {
            await File.WriteAllTextAsync(Path.Combine(workFolder, "server.cs"), source);

            // The command `publish` and the option -o both fail if the path has an apostrophe.
            string[] arguments =
            [
                "build", "server.cs", "-c", "Release", "-v", "q", "-p:OutDir=out/", "-p:PublishAot=false",
                "--disable-build-servers",
            ];
            var build = await OsProcess.RunAndCaptureTextAsync(new ProcessStartInfo(Find("dotnet"), arguments)
            {
                WorkingDirectory = workFolder,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            });

            var errors = (build.StandardOutput + build.StandardError).Replace($"{workFolder}/", "").Trim();
            if (build.ExitStatus.ExitCode != 0) throw new TrialException($"The program does not compile:\n{errors}");
            BusyFiles.MoveFolder(Path.Combine(workFolder, "out"), folder);
        }
        catch (IOException) when (Directory.Exists(folder))
        {
            // Another trial has built the same program meanwhile.
        }
        finally
        {
            BusyFiles.Discard(workFolder);
        }
    }
}
