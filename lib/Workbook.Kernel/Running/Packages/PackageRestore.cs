using System.Text.Json;
using Workbook.Files;

namespace Workbook.Kernel.Running.Packages;

/// <summary>The result of restoring packages: their files, or why they are unavailable.</summary>
internal sealed record RestoreResult(RestoredPackages? Packages, string? Problem)
{
    /// <summary>Whether the restore failed because a package source could not be reached.</summary>
    internal bool IsOffline { get; init; }
}

/// <summary>
/// Restores packages with <c>dotnet restore</c>, so that sources, credentials and caches are the
/// same as for the reader's other projects. A NuGet.Config beside or above the notebook applies as
/// it would to a project there.
/// </summary>
internal sealed class PackageRestore(string notebookFolder, RunOptions options)
{
    /// <summary>Two notebooks that want the same wait for one restore.</summary>
    private static readonly Dictionary<string, SharedRestore> RestoresByKey = [];

    private readonly string _cacheFolder = options.PackageCacheFolder
        ?? Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData), "workbook", "packages");

    internal async Task<RestoreResult> RestoreAsync(
        IReadOnlyList<PackageDirective> packages, CancellationToken cancellationToken)
    {
        var project = new RestoreProject(notebookFolder, packages);
        var file = CacheFileOf(project);
        if (project.IsRepeatable && ReadCache(file) is { } cached)
        {
            var directives = packages.Select(package => package.Text).ToList();
            return new RestoreResult(cached with { Directives = directives }, Problem: null);
        }

        var restore = JoinRestore(project.Key, stop => RestoreNowAsync(project, file, stop));
        try
        {
            return await restore.Result.WaitAsync(cancellationToken);
        }
        finally
        {
            await LeaveRestoreAsync(project.Key, restore);
        }
    }

    /// <summary>The result of the latest restore of these packages; null without one.</summary>
    internal RestoredPackages? FindCachedResult(IReadOnlyList<PackageDirective> packages) =>
        ReadCache(CacheFileOf(new RestoreProject(notebookFolder, packages)));

    private string CacheFileOf(RestoreProject project) => Path.Combine(_cacheFolder, project.Key + ".json");

    private static SharedRestore JoinRestore(string key, Func<CancellationToken, Task<RestoreResult>> begin)
    {
        lock (RestoresByKey)
        {
            if (!RestoresByKey.TryGetValue(key, out var restore))
            {
                restore = new SharedRestore(begin);
                RestoresByKey[key] = restore;
            }

            restore.WaiterCount++;
            return restore;
        }
    }

    /// <summary>
    /// The last one to leave ends the restore, and waits until its process is gone.
    /// </summary>
    private static async Task LeaveRestoreAsync(string key, SharedRestore restore)
    {
        lock (RestoresByKey)
        {
            restore.WaiterCount--;
            if (restore.WaiterCount > 0) return;
            RestoresByKey.Remove(key);
        }

        await restore.EndAsync();
    }

    private async Task<RestoreResult> RestoreNowAsync(RestoreProject project, string cacheFile, CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory("workbook-packages-").FullName;
        try
        {
            project.Write(folder);
            var sources = DotNet.FormatProperty("RestoreRootConfigDirectory", notebookFolder);
            var restore = DotNet.CreateCommand(folder, "restore", RestoreProject.FileName, sources);
            var result = await restore.RunAsync(options.RestoreTimeout, stop);
            if (result is null)
                return CreateFailure(
                    project,
                    $"it took longer than {Durations.FormatSeconds(options.RestoreTimeout)}; give a longer --timeout.");
            var output = result.StandardOutput + result.StandardError;
            if (project.FindProblem(result.ExitStatus.ExitCode, output) is { } problem)
                return CreateFailure(project, problem + ".") with { IsOffline = RestoreProject.IsOffline(output) };

            var directives = project.Packages.Select(package => package.Text).ToList();
            var restored = AssetsFile.Read(Path.Combine(folder, "obj", "project.assets.json"), directives);
            WriteCache(cacheFile, restored);
            return new RestoreResult(restored, Problem: null);
        }
        catch (Exception error) when (error is IOException
            or UnauthorizedAccessException
            or JsonException
            or System.ComponentModel.Win32Exception)
        {
            return CreateFailure(project, error.Message);
        }
        finally
        {
            BusyFiles.Discard(folder);
        }
    }

    private static RestoreResult CreateFailure(RestoreProject project, string reason) =>
        new(Packages: null, $"{project.Names} could not be restored: {reason}");

    private static RestoredPackages? ReadCache(string file)
    {
        try
        {
            using var stream = File.OpenRead(file);
            var cached = JsonSerializer.Deserialize(stream, ProtocolJson.Default.RestoredPackages);
            // Someone may have emptied the packages folder since.
            return cached?.Assemblies.All(File.Exists) == true ? cached : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    private static void WriteCache(string file, RestoredPackages restored) =>
        AtomicFile.Write(file, JsonSerializer.SerializeToUtf8Bytes(restored, ProtocolJson.Default.RestoredPackages));

    /// <summary>A running restore, and the number of callers that wait for it.</summary>
    private sealed class SharedRestore
    {
        private readonly CancellationTokenSource _stop = new();

        public SharedRestore(Func<CancellationToken, Task<RestoreResult>> begin) =>
            Result = Task.Run(() => begin(_stop.Token));

        public Task<RestoreResult> Result { get; }

        public int WaiterCount { get; set; }

        public async Task EndAsync()
        {
            await _stop.CancelAsync();
            await ((Task)Result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _stop.Dispose();
        }
    }
}
