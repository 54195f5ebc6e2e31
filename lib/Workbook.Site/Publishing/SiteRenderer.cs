using System.Globalization;
using Workbook.Files;
using Workbook.Kernel.Files;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>Runs the notebooks of a course and publishes its site.</summary>
public sealed class SiteRenderer
{
    private readonly RenderOptions _options;
    private readonly Course _course;
    private readonly RunNotebook _run;
    private readonly ContentCache _cache;
    private readonly RunDurations _durations;
    private readonly ScriptStore _scripts;
    private readonly BrowserProgram _program;
    private readonly PublishedFacts _facts;

    /// <param name="options">The options of the render.</param>
    /// <param name="run">Runs one notebook; null for <see cref="NotebookRunner"/>.</param>
    /// <exception cref="CommandException">The course has a mistake, or no page.</exception>
    public SiteRenderer(RenderOptions options, RunNotebook? run = null)
    {
        _course = CourseFolder.Read(options);
        var address = options.Address;
        if (address.Url is null && _course.Address is not null) address = SiteAddress.Parse(_course.Address);
        _options = options with { Root = _course.Root, Home = _course.WorkbookRoot, Address = address };

        var cacheFolder = Path.Combine(_course.StateFolder, "cache");
        var workbookState = Path.Combine(_course.WorkbookRoot, ".workbook");
        _cache = new ContentCache(cacheFolder, options.IgnoresCache);
        _run = run ?? NotebookRunner.RunAsync;
        _durations = new RunDurations(new ContentCache(cacheFolder, ignoresOldEntries: false));
        _facts = new PublishedFacts(_course);
        _scripts = options.Scripts ?? new ScriptStore(Path.Combine(workbookState, "scripts"))
        {
            RetryAfter = options.RetriesFailures ? TimeSpan.Zero : TimeSpan.FromHours(1),
        };
        _program =
            new BrowserProgram(_course.WorkbookRoot, Path.Combine(workbookState, "browser"), options.RetriesFailures);
    }

    /// <summary>A course of Markdown alone needs no browser program.</summary>
    private bool HasNotebook => _course.Pages.Any(page => !NotebookFile.IsMarkdown(page.File));

    private bool RunsCells => HasNotebook && _program.Exists;

    /// <summary>Renders. An old site stays on disk until the new one is whole.</summary>
    /// <param name="progress">Receives each notebook's progress, on any thread.</param>
    /// <param name="cancellationToken">Ends the render and keeps the old site.</param>
    /// <exception cref="CommandException">The site's folder can't be used.</exception>
    /// <exception cref="OperationCanceledException">The render was canceled.</exception>
    public async Task<RenderResult> RenderAsync(
        IProgress<RenderProgress>? progress = null, CancellationToken cancellationToken = default)
    {
        string[] notebooks = [.. _course.Pages.Select(page => page.File)];
        var requestedFiles = FindRequestedFiles(notebooks);
        var source = new LectureSource(_options, _course, _cache, _run)
        {
            SparedFiles = _options.ReusesLastRuns ? notebooks : [.. notebooks.Except(requestedFiles)],
        };
        using var setAside = new SetAsideFolder(_options.Root, _options.ReportSetAside);
        using var folder = SiteFolder.Open(_options.Output ?? _course.DefaultSite, setAside);
        var texts = Array.ConvertAll(notebooks, file => new NotebookText(file, _course));
        requestedFiles =
        [
            .. from text in texts
               where !_options.HalfSaved.Contains(text.Name)
               where requestedFiles.Contains(text.File) || _facts.IsStale(folder, text)
               select text.File,
        ];

        // Only the very first render has to fetch MiniSearch, and to build the browser program.
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var miniSearch = _scripts.FindAsync(PinnedScript.MiniSearch, cancellation.Token);
        var program = Task.FromResult(new PublishedProgram(Folder: null, Problem: null));
        try
        {
            var stamp = new SiteStamp(_course, folder.Path, _options.Address, _cache);
            var courseRun =
                await CourseRun.BeginAsync(source, folder, _course, texts, requestedFiles, cancellationToken);
            var (pageWriter, earlySite) = PrepareWriters(folder, courseRun);
            program = earlySite?.AddProgramAsync(FindProgramAsync, cancellation.Token)
                ?? Task.Run(() => FindProgramAsync(cancellation.Token), CancellationToken.None);
            var lectures = await courseRun.RunAsync(_options, _durations, earlySite, progress, cancellationToken);
            var listing = new FileListing(_course);
            if (stamp.ReadLinkedFilesIfCurrent(lectures, pageWriter.Texts) is { } linkedFiles)
            {
                var unchangedResult =
                    CreateResult(folder, courseRun, listing, lectures, requestedFiles, scriptWarnings: []);
                return AddPublishedFiles(unchangedResult with { LinkedFiles = linkedFiles }, listing, sources: []);
            }

            if (!program.IsCompleted && RunsCells && _program.NeedsBuild)
                progress?.Report(CreateBuildProgress(courseRun.CountedFiles.Count));
            var scripts = new SiteScripts(await miniSearch, await program);
            var writer = new SiteWriter(folder, pageWriter, scripts, listing);
            lectures = await writer.WriteAsync(lectures, cancellationToken);
            var scriptWarnings = DescribeMissingScripts(scripts);
            if (writer.HasFormula)
            {
                var hasMathJax = await AddMathJaxAsync(folder, cancellationToken);
                if (!hasMathJax)
                    scriptWarnings.Add(
                        DescribeMissingScript("MathJax", "formulas appear as TeX while a reader is offline"));
            }

            var result = CreateResult(folder, courseRun, listing, lectures, requestedFiles, scriptWarnings) with
            {
                WhyNoRunner = scripts.Program.Problem,
                LinkedFiles = writer.Links.Files,
            };
            cancellationToken.ThrowIfCancellationRequested();
            var hasFailed = result.Failed > CountToleratedFailures(lectures);
            if (hasFailed && _options.KeepsOldSiteOnFailure && folder.IsPublished)
                return result with { KeptOldSite = true };

            _facts.Save(folder.Staging, lectures);
            folder.Publish();
            // A stamp lets the next render skip its work, so only a site gets one about whose pages
            // there is nothing to say.
            var sources = writer.Links.SourcesOfAuthor;
            if (result.Failed == 0 && scriptWarnings.Count == 0 && writer.IsFlawless && sources.Count == 0)
                stamp.Save(lectures, pageWriter.Texts, result.LinkedFiles);
            _cache.DeleteUnused();
            return AddPublishedFiles(result, listing, sources);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            var advice = folder.IsPublished ? "the old one is kept" : "correct that, then render again";
            throw new CommandException(
                $"The new site could not be written ({SiteFolder.ReasonOf(error)}); {advice}.", error);
        }
        finally
        {
            await cancellation.CancelAsync();
            await ((Task)program).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>An author's unreadable page does not hold back the other pages.</summary>
    private int CountToleratedFailures(IReadOnlyList<RenderedLecture> lectures) =>
        _options.IsStrict ? 0 : lectures.Count(lecture => lecture.IsUnreadable && !_course.IsOurs(lecture.File));

    /// <summary>Reads the course's texts, and begins an early site if a reader waits.</summary>
    private (PageWriter Pages, EarlySite? Early) PrepareWriters(SiteFolder folder, CourseRun courseRun)
    {
        var needsEarlySite = _options.Reader is not null && !folder.IsPublished && !courseRun.IsDone;
        if (needsEarlySite)
        {
            var firstPage = EarlySite.Begin(folder, _course.Cover);
            _options.Reader?.OnFirstPageWritten?.Invoke(firstPage);
        }

        var texts = CourseTexts.Read(_course);
        var pageWriter = new PageWriter(folder.Staging, _cache, new PageLayout(_course, texts.Glossary), texts)
        {
            Address = _options.Address,
        };
        if (!needsEarlySite) return (pageWriter, null);

        var earlySite = new EarlySite(folder, pageWriter, _scripts, courseRun.ListLectures(), RunsCells)
        {
            Reader = _options.Reader,
        };
        return (pageWriter, earlySite);
    }

    private static List<string> DescribeMissingScripts(SiteScripts scripts)
    {
        var warnings = new List<string>();
        if (scripts.MiniSearch is null)
            warnings.Add(DescribeMissingScript("MiniSearch", "the search forgives no typos"));
        if (scripts.Program is { Folder: not null, CodeMirror: null })
            warnings.Add(DescribeMissingScript("CodeMirror", "the editor in the pages is a plain text field"));
        return warnings;
    }

    private static string DescribeMissingScript(string script, string effect) =>
        $"{script} could not be fetched with npm or from jsDelivr, so {effect}; the next render tries again.";

    private static RenderProgress CreateBuildProgress(int notebooks) =>
        new("pages", DoneCells: 0, CellCount: 0, "building the browser runtime, once", Result: null)
        {
            EndedNotebooks = notebooks,
            TotalNotebooks = notebooks,
        };

    private async Task<PublishedProgram> FindProgramAsync(CancellationToken cancellationToken)
    {
        if (!HasNotebook) return new PublishedProgram(Folder: null, Problem: null);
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

    private string[] FindRequestedFiles(string[] notebooks) =>
        _options.Only.Count == 0 ? notebooks : [.. _options.Only.Select(name => FindNotebook(name, notebooks))];

    private string FindNotebook(string name, string[] notebooks)
    {
        if (Array.Find(notebooks, file => _course.NameOf(file) == name) is { } exactMatch) return exactMatch;

        // A user may give the file's path instead of the name. The longest match wins.
        var path = "/" + name.Replace('\\', '/');
        var pathMatch = notebooks.Where(file => path.EndsWith($"/{_course.LabelOf(file)}", StringComparison.Ordinal))
            .MaxBy(file => _course.LabelOf(file).Length);
        if (pathMatch is not null) return pathMatch;

        var names = string.Join(", ", notebooks.Select(_course.NameOf));
        var unlistedFile = _course.LeftOut.FirstOrDefault(file => _course.NameOf(file) == name);
        if (File.Exists(name) && CourseFolder.IsPage(name)) unlistedFile = name;
        throw new CommandException(unlistedFile is null
            ? $"The course has no page {name}; choose from {names}, or run `workbook render FILE` for any other file."
            : $"The course does not list {name}; to make a page of that file alone, run "
                + $"`workbook render {ShellWords.Quote(Path.GetRelativePath(".", unlistedFile))}`.");
    }

    private static RenderResult AddPublishedFiles(
        RenderResult result, FileListing listing, IEnumerable<string> sources) =>
        result with { PublishedFiles = [.. SiteLinks.ListPublishedFiles(listing, result.Site, sources)] };

    private RenderResult CreateResult(
        SiteFolder folder,
        CourseRun courseRun,
        FileListing listing,
        IReadOnlyList<RenderedLecture> lectures,
        string[] requestedFiles,
        IReadOnlyList<string> scriptWarnings)
    {
        var requestedLectures = lectures.Where(lecture => requestedFiles.Contains(lecture.File));
        var cellFiles = CellFiles.ReadAll(folder.Staging, listing);
        return new RenderResult(folder.Path, [.. requestedLectures.Select(lecture => lecture.Result)])
        {
            Warnings =
            [
                .. FileWarning.Summarize(_course.Warnings),
                .. FileWarning.Summarize(lectures.SelectMany(lecture => lecture.TextWarnings)),
                .. lectures.SelectMany(lecture => lecture.RunWarnings),
                .. ListedFiles.ListWarnings(_course),
                .. cellFiles.SelectMany(files => files.Warnings).Distinct(),
                .. scriptWarnings,
            ],
            Notes =
            [
                .. _course.Notes,
                .. FileWarning.Summarize(ListedFiles.DescribeSkips(_course, listing.Listed)),
                .. cellFiles.SelectMany(files => files.Notes),
                .. lectures.Select(lecture => lecture.LostRunsNote).OfType<string>(),
                .. _course.Policy.DescribeWithheld(lectures.Sum(lecture => lecture.WithheldSolutions)),
            ],
            NotebookCount = courseRun.CountedFiles.Count,
            IsStrict = _options.IsStrict,
        };
    }
}

/// <summary>
/// The duration of each notebook's last run, as a guess for the next. No page depends on it, so it
/// is cached under the notebook's name alone.
/// </summary>
/// <param name="cache">A cache that does not ignore old entries.</param>
internal sealed class RunDurations(ContentCache cache)
{
    private const string CacheKind = "times";
    private const double MaxPlausibleSeconds = 1e6;

    /// <summary>The duration of a notebook's last run; null when it is unknown.</summary>
    public TimeSpan? Of(string name)
    {
        var text = cache.Read(CacheKind, TextHash.Of(name));
        if (!double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds))
            return null;
        return seconds < MaxPlausibleSeconds ? TimeSpan.FromSeconds(seconds) : null;
    }

    /// <summary>Notes how long a notebook took.</summary>
    public void Save(string name, TimeSpan time) =>
        cache.Write(CacheKind, TextHash.Of(name), time.TotalSeconds.ToString("0.000", CultureInfo.InvariantCulture));
}
