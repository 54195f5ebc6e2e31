using System.Diagnostics;
using System.Text;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// The file for a render's report. It is written at once, marked unfinished, so that nobody
/// mistakes an old report for that of a killed render.
/// </summary>
public sealed class ReportFile
{
    private readonly string _path;
    private readonly DateTime _started = DateTime.UtcNow;
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly Lock _lock = new();
    private readonly List<NotebookResult> _ended = [];

    private ReportFile(string path) => _path = path;

    /// <summary>Writes the first, unfinished report.</summary>
    /// <param name="path">The file; relative to the working directory. An earlier report there is
    /// overwritten, and nothing else.</param>
    /// <exception cref="SiteException">It can't be written.</exception>
    public static ReportFile Begin(string path)
    {
        if (path.Length == 0 || Directory.Exists(path))
            throw new SiteException(
                $"The report can't be written to “{path}”, which is not a file; give another one with --report.");
        var report = new ReportFile(path);
        report.Write(report.Of(RenderOutcome.Unfinished, null, null), isFirst: true);
        return report;
    }

    /// <summary>Takes note of each notebook that ends, and passes the news on.</summary>
    public IProgress<RenderProgress> Watch(IProgress<RenderProgress>? next) => new Watcher(this, next);

    /// <summary>Writes the report of a render that came to its end.</summary>
    /// <exception cref="SiteException">It can't be written.</exception>
    public void End(RenderResult result)
    {
        lock (_lock)
        {
            _ended.Clear();
            _ended.AddRange(result.Notebooks);
        }

        var outcome = result.Failed == 0 ? RenderOutcome.Succeeded : RenderOutcome.Failed;
        Write(Of(outcome, result.RunnerFailure, result.Site));
    }

    /// <summary>
    /// Writes the report of a render that stopped early. If that fails, the unfinished report
    /// stays.
    /// </summary>
    public void Abandon(RenderOutcome outcome, string message)
    {
        try
        {
            Write(Of(outcome, message, null));
        }
        catch (SiteException)
        {
            // The reason why the render stopped has already been reported.
        }
    }

    private RenderReport Of(RenderOutcome outcome, string? message, string? site)
    {
        var paths = RenderOptions.PathsAround(Environment.CurrentDirectory);
        lock (_lock)
        {
            return new RenderReport(
                outcome,
                message is null ? null : paths.Hide(message),
                site is null ? null : paths.Hide(site),
                _started,
                Math.Round(Stopwatch.GetElapsedTime(_start).TotalSeconds, 3),
                [.. _ended.Select(ReportedNotebook.Of)]);
        }
    }

    private void Write(RenderReport report, bool isFirst = false)
    {
        try
        {
            if (isFirst && !OwnFile.MayBeWritten(_path, RenderReport.Opening))
                throw new SiteException(
                    $"The report can't be written to {_path}, which is not a report and would be lost; "
                        + "give another file with --report.");
            File.WriteAllText(_path, report.ToJson());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new SiteException(
                $"The report {_path} can't be written ({SiteFolder.Reason(error)}); make its folder writable or give another file with --report.",
                error);
        }
    }

    private sealed class Watcher(ReportFile report, IProgress<RenderProgress>? next) : IProgress<RenderProgress>
    {
        public void Report(RenderProgress news)
        {
            if (news.Result is { } result)
            {
                lock (report._lock) report._ended.Add(result);
            }

            next?.Report(news);
        }
    }
}

/// <summary>
/// Tells files that a command made, and may overwrite, from files that are somebody's work.
/// </summary>
public static class OwnFile
{
    /// <summary>
    /// Whether a file can be written without loss: it is missing, it is empty, or it starts as ours
    /// do.
    /// </summary>
    /// <param name="path">The file.</param>
    /// <param name="opening">The text that each of our files of this kind starts with.</param>
    /// <exception cref="IOException">The existing file can't be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The existing file may not be read.</exception>
    public static bool MayBeWritten(string path, string opening)
    {
        var file = new FileInfo(path);
        if (file.Exists && file.ResolveLinkTarget(returnFinalTarget: true) is FileInfo target) file = target;
        // A device or a pipe has no length either, and must not be read.
        if (!file.Exists || file.Length == 0) return true;
        var beginning = new byte[Encoding.UTF8.GetByteCount(opening)];
        using var stream = file.OpenRead();
        return stream.ReadAtLeast(beginning, beginning.Length, throwOnEndOfStream: false) == beginning.Length
            && Encoding.UTF8.GetString(beginning) == opening;
    }
}
