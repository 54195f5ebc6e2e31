using System.Collections.Concurrent;
using System.Globalization;
using Workbook.Site.Layout;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Running;

namespace Workbook.Site.Publishing;

/// <summary>Runs the notebooks of the repository and publishes the course site.</summary>
public sealed class SiteRenderer
{
    private readonly RenderOptions _options;
    private readonly LectureSource _source;
    private readonly ContentCache _cache;
    private readonly RememberedTimes _times;
    private readonly ScriptStore _scripts;
    private readonly PageProcess _pages;
    private readonly BrowserProgram _program;

    /// <param name="options">The options of the render.</param>
    /// <param name="run">Runs one notebook; null for the engine that the options name.</param>
    public SiteRenderer(RenderOptions options, RunNotebook? run = null)
    {
        _options = options with { Root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(options.Root)) };
        var kept = Path.Combine(_options.Root, ".workbook");
        _cache = new ContentCache(Path.Combine(kept, "cache"), options.IgnoresCache);
        _pages = new PageProcess(_options.PageTimeout);
        _source = new LectureSource(
            _options, _cache, new NotebookKeys(_options.Root, options.Engine.Key), run ?? options.Engine.Run, _pages);
        _times = new RememberedTimes(new ContentCache(Path.Combine(kept, "cache"), ignoresOldEntries: false));
        _scripts = new ScriptStore(options.Scripts ?? Path.Combine(kept, "scripts"));
        _program = new BrowserProgram(_options.Root, Path.Combine(kept, "browser"));
    }

    /// <summary>Renders. The site on disk is the old one until the new one is whole.</summary>
    /// <param name="progress">Receives each notebook's progress, on any thread.</param>
    /// <param name="cancellationToken">Ends the render and keeps the old site.</param>
    /// <exception cref="SiteException">There is nothing to render, or the site's folder can't be
    /// used.</exception>
    /// <exception cref="OperationCanceledException">The render was cancelled.</exception>
    public async Task<RenderResult> RenderAsync(
        IProgress<RenderProgress>? progress = null, CancellationToken cancellationToken = default)
    {
        var notebooks = FindNotebooks();
        var asked = Asked(notebooks);
        using var folder = SiteFolder.Open(_options.Output ?? Path.Combine(_options.Root, "site"));
        // Only the very first render has to fetch and build these two.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var miniSearch = _scripts.FindAsync(PinnedScript.MiniSearch, stop.Token);
        var program = Task.Run(() => FindProgramAsync(stop.Token), CancellationToken.None);
        IReadOnlyList<RenderedLecture> lectures;
        IReadOnlyList<string> linked;
        bool isRemote, lacksMathJax;
        try
        {
            lectures = await GetLecturesAsync(folder, notebooks, asked, progress, cancellationToken);
            var hasFigure = lectures.Any(lecture => lecture.Card.HasFigure);
            var plotly = hasFigure ? await _scripts.FindAsync(PinnedScript.Plotly, cancellationToken) : null;
            isRemote = hasFigure && plotly is null;
            if (!program.IsCompleted)
            {
                progress?.Report(new RenderProgress("pages", 0, 0, "building the browser runtime, once", null)
                {
                    Ended = asked.Length,
                    Total = asked.Length,
                });
            }

            var scripts = new SiteScripts(plotly, await miniSearch, await program);
            var texts = await CourseTexts.ReadAsync(_options.Root, _pages, _cache, cancellationToken);
            var writer = new SiteWriter(folder, _cache, _pages, scripts, _options.Root, texts);
            lectures = await writer.WriteAsync(texts.InReadingOrder(lectures), cancellationToken);
            linked = writer.Links.Files;
            lacksMathJax = writer.HasFormula && !await AddMathJaxAsync(folder, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SiteException(
                $"The new site could not be written ({SiteFolder.Reason(error)}); the old one is kept.", error);
        }
        finally
        {
            await stop.CancelAsync();
            await ((Task)program).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        cancellationToken.ThrowIfCancellationRequested();
        var results = lectures.Where(lecture => asked.Contains(lecture.File)).Select(Result).ToArray();
        folder.Publish();
        _cache.DeleteUnused();
        return new RenderResult(folder.Path, results, isRemote)
        {
            WhyNoRunner = (await program).Problem,
            UsesRemoteMathJax = lacksMathJax,
            LinkedFiles = linked,
        };
    }

    private async Task<PublishedProgram> FindProgramAsync(CancellationToken cancellationToken)
    {
        var program = await _program.FindAsync(cancellationToken);
        return program.Problem is { } problem
            ? program with { Problem = new PrivatePaths(_options.Root).Hide(problem) }
            : program;
    }

    private async Task<bool> AddMathJaxAsync(SiteFolder folder, CancellationToken cancellationToken)
    {
        if (await _scripts.FindAsync(PinnedScript.MathJax, cancellationToken) is not { } file) return false;
        File.Copy(file, Path.Combine(folder.Staging, "assets", PinnedScript.MathJax.Name));
        return true;
    }

    private string[] FindNotebooks()
    {
        var folder = Path.Combine(_options.Root, "notebooks");
        var files = Directory.Exists(folder) ? Directory.GetFiles(folder, "?*.ipynb") : [];
        if (files.Length == 0) throw new SiteException("There are no notebooks in notebooks/; put .ipynb files there.");

        // Sort by number, 21 before 2020. Notebooks without a number come last.
        return [.. files.OrderBy(file => Path.GetFileName(file)
            .TakeWhile(char.IsAsciiDigit)
            .Count() is > 0 and var digits ? digits : int.MaxValue)
            .ThenBy(Path.GetFileName, StringComparer.Ordinal)];
    }

    private string[] Asked(string[] notebooks)
    {
        if (_options.Only.Count == 0) return notebooks;
        var names = notebooks.Select(Path.GetFileNameWithoutExtension).ToArray();
        foreach (var name in _options.Only.Where(name => !names.Contains(NameOf(name))))
            throw new SiteException($"There is no notebook {name}; choose from {string.Join(", ", names)}.");
        return notebooks.Where(file => _options.Only.Select(NameOf).Contains(Path.GetFileNameWithoutExtension(file)))
            .ToArray();
    }

    /// <summary>A reader may well give the file instead of the name.</summary>
    private static string NameOf(string name) =>
        name.EndsWith(".ipynb", StringComparison.Ordinal) ? Path.GetFileNameWithoutExtension(name) : name;

    private NotebookResult Result(RenderedLecture lecture) => lecture.Result(_options.TellsCells);

    /// <summary>
    /// Runs the requested notebooks that have changed. Of the other notebooks, includes those that
    /// already have a page.
    /// </summary>
    private async Task<IReadOnlyList<RenderedLecture>> GetLecturesAsync(
        SiteFolder folder,
        string[] notebooks,
        string[] asked,
        IProgress<RenderProgress>? progress,
        CancellationToken cancellationToken)
    {
        var lectures = new ConcurrentDictionary<string, RenderedLecture>(StringComparer.Ordinal);
        var isAsked = asked.ToHashSet(StringComparer.Ordinal);
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = Math.Max(1, _options.Jobs),
            CancellationToken = cancellationToken,
        };
        var texts = notebooks.ToDictionary(file => file, file => new NotebookText(file), StringComparer.Ordinal);
        await Parallel.ForEachAsync(texts.Values, cancellationToken, async (text, cancelled) =>
        {
            var lecture = _source.Remembered(text);
            if (lecture is not null || isAsked.Contains(text.File)) folder.Copy(text);
            else lecture = await _source.PublishedAsync(text, folder, cancelled);
            if (lecture is not null) lectures[text.File] = lecture;
        });
        var toRun = LongestFirst(asked.Where(file => !lectures.ContainsKey(file)));
        var news = new RenderNews(
            new RenderPace(toRun, asked.Length - toRun.Count, _options.Jobs, TimeProvider.System), progress);
        news.Unchanged(asked.Where(lectures.ContainsKey).Select(file => Result(lectures[file])));
        await Parallel.ForEachAsync(toRun, parallel, async (notebook, cancelled) =>
        {
            news.Begin(notebook.Name);
            var lecture = await _source.RunAsync(texts[notebook.File], news.Of(notebook.Name), cancelled);
            _times.Keep(notebook.Name, news.End(Result(lecture)));
            lectures[notebook.File] = lecture;
        });
        return notebooks.Where(lectures.ContainsKey).Select(file => lectures[file]).ToArray();
    }

    /// <summary>
    /// The longest notebooks start first, so that all workers end at about the same time. An
    /// unknown one counts as long.
    /// </summary>
    private List<(string File, string Name, TimeSpan? Expected)> LongestFirst(IEnumerable<string> files) =>
        [.. files.Select(file => (File: file, Name: Path.GetFileNameWithoutExtension(file)))
            .Select(notebook => (notebook.File, notebook.Name, Expected: _times.Of(notebook.Name)))
            .OrderByDescending(notebook => notebook.Expected ?? TimeSpan.MaxValue)];
}

/// <summary>
/// The duration of each notebook's last run, as a guess for the next. No page depends on it, so it
/// is cached under the notebook's name alone.
/// </summary>
/// <param name="cache">A cache that does not ignore old entries.</param>
internal sealed class RememberedTimes(ContentCache cache)
{
    private const string Times = "times";

    /// <summary>The duration of a notebook's last run; null when it is unknown.</summary>
    public TimeSpan? Of(string name) =>
        cache.Read(Times, TextHash.Of(name)) is { } text
        && double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
        && seconds < 1e6
            ? TimeSpan.FromSeconds(seconds)
            : null;

    /// <summary>Notes how long a notebook took.</summary>
    public void Keep(string name, TimeSpan time) =>
        cache.Write(Times, TextHash.Of(name), time.TotalSeconds.ToString("0.000", CultureInfo.InvariantCulture));
}
