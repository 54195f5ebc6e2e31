using System.Text.Json;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>A run that an earlier render has kept.</summary>
/// <param name="Id">Stands for the run in the keys of its pages.</param>
/// <param name="Read">Reads the run.</param>
internal sealed record CachedRun(string Id, Func<NotebookRun> Read);

/// <summary>
/// Keeps the runs of notebooks. Our lectures' runs last as long as their keys. Of an author's
/// notebook it keeps only the last run, for the renders that need not run that notebook.
/// </summary>
/// <param name="cache">Holds the runs.</param>
/// <param name="acceptsSamples">Whether a run counts although it lacked a dataset.</param>
internal sealed class RunCache(ContentCache cache, bool acceptsSamples)
{
    private const string RunsKind = "runs";
    private const string SampleRunsKind = "runs-on-samples";
    private const string LastRunsKind = "last-runs";
    private const string LastIdsKind = "last-run-ids";

    /// <summary>A missing package may be available tomorrow, so such runs last one day.</summary>
    private static string TodaysRunsKind => $"{RunsKind}-{DateTime.UtcNow:yyyy-MM-dd}";

    /// <summary>The run of one of our lectures; or null.</summary>
    public CachedRun? Find(string key)
    {
        string[] kinds = acceptsSamples ? [RunsKind, TodaysRunsKind, SampleRunsKind] : [RunsKind, TodaysRunsKind];
        foreach (var kind in kinds)
        {
            if (cache.Find(kind, key) is { } readJson) return new($"{kind} {key}", () => Deserialize(readJson()));
        }

        return null;
    }

    /// <summary>Keeps the run of one of our lectures, and returns its id.</summary>
    public string Save(string key, NotebookRun run, bool usedSamples)
    {
        var kind = run.Cells.Any(cell => cell.Outcome == CellOutcome.Skipped) ? TodaysRunsKind : RunsKind;
        if (usedSamples) kind = SampleRunsKind;
        cache.Write(kind, key, run, CacheJson.Default.NotebookRun);
        return $"{kind} {key}";
    }

    /// <summary>The last run of an author's notebook, if it had this key; or null.</summary>
    public CachedRun? FindLast(string file, string key)
    {
        var id = cache.Read(LastIdsKind, TextHash.Of(file));
        if (id?.StartsWith(key, StringComparison.Ordinal) != true) return null;
        return cache.Find(LastRunsKind, TextHash.Of(file)) is { } read ? new(id, () => Deserialize(read())) : null;
    }

    /// <summary>Keeps the last run of an author's notebook, and returns its id.</summary>
    public string SaveLast(string file, string key, NotebookRun run)
    {
        var id = $"{key} {Guid.NewGuid()}";
        cache.Write(LastRunsKind, TextHash.Of(file), run, CacheJson.Default.NotebookRun);
        cache.Write(LastIdsKind, TextHash.Of(file), id);
        return id;
    }

    /// <summary>Forgets that run, because it is out of date.</summary>
    public void ForgetLast(string file) => cache.Write(LastIdsKind, TextHash.Of(file), "");

    private static NotebookRun Deserialize(string json) =>
        JsonSerializer.Deserialize(json, CacheJson.Default.NotebookRun)!;
}
