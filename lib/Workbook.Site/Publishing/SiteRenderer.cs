using System.Globalization;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Running;
using Workbook.Site.Sources;

namespace Workbook.Site.Publishing;

/// <summary>Runs the notebooks of a course and publishes its site.</summary>
public sealed class SiteRenderer
{
    private readonly RenderOptions _options;
    private readonly Course _course;
    private readonly LectureSource _source;
    private readonly ContentCache _cache;
    private readonly RememberedTimes _times;
    private readonly ScriptStore _scripts;
    private readonly BrowserProgram _program;
    private readonly PublishedFacts _facts;

    /// <param name="options">The options of the render.</param>
    /// <param name="run">Runs one notebook; null for <see cref="NotebookRunner"/>.</param>
    /// <exception cref="SiteException">The course has a mistake, or no page.</exception>
    public SiteRenderer(RenderOptions options, RunNotebook? run = null)
    {
        _course = CourseFolder.Read(options);
        var address = options.Address.Url is null && _course.Address is { } own ? SiteAddress.Parse(own) : null;
        _options = options with { Root = _course.Root, Home = _course.Home, Address = address ?? options.Address };
        var kept = Path.Combine(_course.Root, ".workbook");
        var shared = Path.Combine(_course.Home, ".workbook");
        _cache = new ContentCache(Path.Combine(kept, "cache"), options.IgnoresCache);
        _source = new LectureSource(_options, _course, _cache, run ?? NotebookRunner.RunAsync);
        _times = new RememberedTimes(new ContentCache(Path.Combine(kept, "cache"), ignoresOldEntries: false));
        _facts = new PublishedFacts(_course);
        _scripts = options.Scripts ?? new ScriptStore(Path.Combine(shared, "scripts"))
        {
            RetryAfter = options.RetriesFailures ? TimeSpan.Zero : TimeSpan.FromHours(1),
        };
        _program = new BrowserProgram(_course.Home, Path.Combine(shared, "browser"), options.RetriesFailures);
    }

    /// <summary>A course of Markdown alone needs no browser program.</summary>
    private bool HasNotebook => _course.Pages.Any(page => !SourcePlace.IsGuide(page.File));

    private bool RunsCells => HasNotebook && _program.Exists;

    /// <summary>Renders. An old site stays on disk until the new one is whole.</summary>
    /// <param name="progress">Receives each notebook's progress, on any thread.</param>
    /// <param name="cancellationToken">Ends the render and keeps the old site.</param>
    /// <exception cref="SiteException">The site's folder can't be used.</exception>
    /// <exception cref="OperationCanceledException">The render was canceled.</exception>
    public async Task<RenderResult> RenderAsync(
        IProgress<RenderProgress>? progress = null, CancellationToken cancellationToken = default)
    {
        string[] notebooks = [.. _course.Pages.Select(page => page.File)];
        var asked = Asked(notebooks);
        using var folder = SiteFolder.Open(_options.Output ?? Path.Combine(_options.Root, "site"));
        asked = [.. notebooks.Where(file => asked.Contains(file) || _facts.AreLost(folder, file))];
        // Only the very first render has to fetch this, and to build the browser program.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var miniSearch = _scripts.FindAsync(PinnedScript.MiniSearch, stop.Token);
        var program = Task.FromResult(new PublishedProgram(null, null));
        try
        {
            var stamp = new SiteStamp(_course, folder.Path, _options.Address, _cache);
            var course = await CourseRun.BeginAsync(_source, folder, _course, asked, cancellationToken);
            var (pages, early) = Prepare(folder, course);
            program = early?.AddProgramAsync(FindProgramAsync, stop.Token)
                ?? Task.Run(() => FindProgramAsync(stop.Token), CancellationToken.None);
            var lectures = await course.RunAsync(_options, _times, early, progress, cancellationToken);
            if (stamp.LinkedFilesIfCurrent(lectures, pages.Texts) is { } linked)
                return AddPublished(Result(folder, lectures, asked, lacks: []) with { LinkedFiles = linked });

            if (!program.IsCompleted && RunsCells) progress?.Report(WaitingForProgram(asked.Length));
            var scripts = new SiteScripts(await miniSearch, await program);
            var writer = new SiteWriter(folder, pages, scripts);
            lectures = await writer.WriteAsync(lectures, cancellationToken);
            var lacks = new List<string>();
            if (scripts.MiniSearch is null) lacks.Add(DescribeLack("MiniSearch", "the search forgives no typos"));
            if (scripts.Program is { Folder: not null, CodeMirror: null })
                lacks.Add(DescribeLack("CodeMirror", "the editor in the pages is a plain text field"));
            if (writer.HasFormula && !await AddMathJaxAsync(folder, cancellationToken))
                lacks.Add(DescribeLack("MathJax", "formulas appear as TeX while a reader is offline"));
            var result = Result(folder, lectures, asked, lacks) with
            {
                WhyNoRunner = scripts.Program.Problem,
                LinkedFiles = writer.Links.Files,
            };
            cancellationToken.ThrowIfCancellationRequested();
            var hasFailed = result.Failed > CountToleratedFailures(lectures);
            if (hasFailed && _options.KeepsOldSiteOnFailure && folder.IsPublished)
                return result with { KeptOldSite = true };
            _facts.Keep(folder.Staging, lectures);
            folder.Publish();
            // The next render tries again whatever is missing.
            if (result.Failed == 0 && lacks.Count == 0 && writer.IsFlawless)
                stamp.Keep(lectures, pages.Texts, result.LinkedFiles);
            _cache.DeleteUnused();
            return AddPublished(result);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            var next = folder.IsPublished ? "the old one is kept" : "correct that, then render again";
            throw new SiteException($"The new site could not be written ({SiteFolder.Reason(error)}); {next}.", error);
        }
        finally
        {
            await stop.CancelAsync();
            await ((Task)program).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>An instructor's unreadable page does not hold back the other pages.</summary>
    private int CountToleratedFailures(IReadOnlyList<RenderedLecture> lectures) =>
        _course.IsWorkbook || _options.IsStrict ? 0 : lectures.Count(lecture => lecture.IsUnreadable);

    /// <summary>Reads the course's texts, and begins an early site if a reader waits.</summary>
    private (PageWriter Pages, EarlySite? Early) Prepare(SiteFolder folder, CourseRun course)
    {
        var first = _options.Reader is null || folder.IsPublished || course.IsDone ? null
            : EarlySite.Begin(folder, _course.Cover);
        if (first is not null) _options.Reader?.Invite?.Invoke(first);
        var texts = CourseTexts.Read(_course);
        var pages = new PageWriter(folder.Staging, _cache, new PageLayout(_course, texts.Glossary), texts)
        {
            Address = _options.Address,
        };
        if (first is null) return (pages, null);
        var lectures = course.Preview();
        return (pages, new EarlySite(pages with { Folder = folder.Path }, _scripts, lectures, RunsCells)
        {
            Reader = _options.Reader,
        });
    }

    private static string DescribeLack(string script, string effect) =>
        $"{script} could not be fetched with npm or from jsDelivr, so {effect}; the next render tries again.";

    private static RenderProgress WaitingForProgram(int notebooks) =>
        new("pages", 0, 0, "building the browser runtime, once", null) { Ended = notebooks, Total = notebooks };

    private async Task<PublishedProgram> FindProgramAsync(CancellationToken cancellationToken)
    {
        if (!HasNotebook) return new PublishedProgram(null, null);
        var program = await _program.FindAsync(cancellationToken);
        if (program.Problem is { } problem)
            return program with { Problem = new PrivatePaths(_options.Root).Hide(problem) };
        return program.Folder is null
            ? program
            : program with { CodeMirror = await CodeMirrorScript.JoinAsync(_scripts, cancellationToken) };
    }

    private async Task<bool> AddMathJaxAsync(SiteFolder folder, CancellationToken cancellationToken)
    {
        if (await _scripts.FindAsync(PinnedScript.MathJax, cancellationToken) is not { } file) return false;
        File.Copy(file, Path.Combine(folder.Staging, "assets", PinnedScript.MathJax.Name), overwrite: true);
        return true;
    }

    /// <summary>A reader may well give the file instead of the name.</summary>
    private string[] Asked(string[] notebooks) => _options.Only.Count == 0 ? notebooks :
    [
        .. _options.Only.Select(name =>
            Array.Find(notebooks, file => _course.NameOf(file) == name)
            ?? notebooks.OrderByDescending(file => _course.Label(file).Length).FirstOrDefault(file =>
                $"/{name.Replace('\\', '/')}".EndsWith($"/{_course.Label(file)}", StringComparison.Ordinal))
            ?? throw new SiteException(
                $"There is no notebook {name}; choose from {string.Join(", ", notebooks.Select(_course.NameOf))}.")),
    ];

    private RenderResult AddPublished(RenderResult result) =>
        result with { PublishedFiles = [.. SiteLinks.ListPublished(_course, result.Site)] };

    private RenderResult Result(
        SiteFolder folder, IReadOnlyList<RenderedLecture> lectures, string[] asked, IReadOnlyList<string> lacks) =>
        new(folder.Path, [.. from lecture in lectures where asked.Contains(lecture.File) select lecture.Result])
        {
            Warnings = [.. _course.Warnings, .. lectures.SelectMany(lecture => lecture.Warnings), .. lacks],
            Notes = _course.Notes,
            Guides = asked.Count(_course.IsGuide),
            IsStrict = _options.IsStrict,
        };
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
