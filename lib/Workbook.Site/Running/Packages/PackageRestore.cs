using System.Text.Json;
using Workbook.Live;

namespace Workbook.Site.Running.Packages;

/// <summary>The result of restoring packages: their files, or why they are unavailable.</summary>
internal sealed record RestoreResult(RestoredPackages? Packages, string? Problem);

/// <summary>
/// Restores packages with <c>dotnet restore</c>, so that sources, credentials and caches are the
/// same as for the reader's other projects. A NuGet.Config beside or above the notebook applies as
/// it would to a project there.
/// </summary>
internal sealed class PackageRestore(string notebookFolder, RunOptions options)
{
    /// <summary>Two notebooks that want the same wait for one restore.</summary>
    private static readonly Dictionary<string, SharedRestore> Running = [];

    private readonly string _cacheFolder = options.PackageCacheFolder
        ?? Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData), "workbook", "packages");

    internal async Task<RestoreResult> RestoreAsync(
        IReadOnlyList<PackageDirective> packages, CancellationToken cancellationToken)
    {
        var project = new RestoreProject(notebookFolder, packages);
        var file = CacheFile(project);
        if (project.IsRepeatable && ReadCache(file) is { } known)
            return new RestoreResult(known with { Directives = [.. packages.Select(package => package.Text)] }, null);
        var restore = Join(project.Key, stop => RestoreNowAsync(project, file, stop));
        try
        {
            return await restore.Result.WaitAsync(cancellationToken);
        }
        finally
        {
            await LeaveAsync(project.Key, restore);
        }
    }

    /// <summary>The result of the latest restore of these packages; null without one.</summary>
    internal RestoredPackages? Latest(IReadOnlyList<PackageDirective> packages) =>
        ReadCache(CacheFile(new RestoreProject(notebookFolder, packages)));

    private string CacheFile(RestoreProject project) => Path.Combine(_cacheFolder, project.Key + ".json");

    private static SharedRestore Join(string key, Func<CancellationToken, Task<RestoreResult>> begin)
    {
        lock (Running)
        {
            if (!Running.TryGetValue(key, out var restore)) Running[key] = restore = new SharedRestore(begin);
            restore.Waiting++;
            return restore;
        }
    }

    /// <summary>
    /// The last one to leave ends the restore, and waits until its process is gone.
    /// </summary>
    private static async Task LeaveAsync(string key, SharedRestore restore)
    {
        lock (Running)
        {
            if (--restore.Waiting > 0) return;
            Running.Remove(key);
        }

        await restore.EndAsync();
    }

    private async Task<RestoreResult> RestoreNowAsync(RestoreProject project, string cacheFile, CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory("workbook-packages-").FullName;
        try
        {
            project.Write(folder);
            var sources = DotNet.Property("RestoreRootConfigDirectory", notebookFolder);
            var restore = DotNet.Command(folder, "restore", RestoreProject.FileName, sources);
            if (await restore.RunAsync(options.RestoreTimeout, stop) is not var (exitCode, output, errors))
                return Failed(project, $"it took longer than {Durations.Seconds(options.RestoreTimeout)}.");
            if (project.Problem(exitCode, output + errors) is { } problem) return Failed(project, problem + ".");
            var directives = project.Packages.Select(package => package.Text).ToList();
            var restored = AssetsFile.Read(Path.Combine(folder, "obj", "project.assets.json"), directives);
            WriteCache(cacheFile, restored);
            return new RestoreResult(restored, null);
        }
        catch (Exception error) when (error is IOException
            or UnauthorizedAccessException
            or JsonException
            or System.ComponentModel.Win32Exception)
        {
            return Failed(project, error.Message);
        }
        finally
        {
            BusyFiles.Discard(folder);
        }
    }

    private static RestoreResult Failed(RestoreProject project, string why) =>
        new(null, $"{project.Names} could not be restored: {why}");

    private static RestoredPackages? ReadCache(string file)
    {
        try
        {
            using var stream = File.OpenRead(file);
            var known = JsonSerializer.Deserialize(stream, ProtocolJson.Default.RestoredPackages);
            // Someone may have emptied the packages folder since.
            return known?.Assemblies.All(File.Exists) == true ? known : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    private void WriteCache(string file, RestoredPackages restored)
    {
        Directory.CreateDirectory(_cacheFolder);
        var half = $"{file}.{Guid.NewGuid():N}";
        File.WriteAllBytes(half, JsonSerializer.SerializeToUtf8Bytes(restored, ProtocolJson.Default.RestoredPackages));
        BusyFiles.MoveFile(half, file);
    }

    /// <summary>A running restore, and the number of callers that wait for it.</summary>
    private sealed class SharedRestore
    {
        private readonly CancellationTokenSource _stop = new();

        public SharedRestore(Func<CancellationToken, Task<RestoreResult>> begin) =>
            Result = Task.Run(() => begin(_stop.Token));

        public Task<RestoreResult> Result { get; }

        public int Waiting { get; set; }

        public async Task EndAsync()
        {
            await _stop.CancelAsync();
            await ((Task)Result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _stop.Dispose();
        }
    }
}
