using Workbook.Draw;
using Workbook.Kernel.Running;

namespace Workbook.Site.Publishing;

/// <summary>The options of a render.</summary>
public sealed record RenderOptions
{
    /// <summary>The course's folder: the workbook's repository, or an instructor's own.</summary>
    public required string Root { get; init; }

    /// <summary>The workbook's repository, or a copy of it; null if that is the root.</summary>
    public string? Home { get; init; }

    /// <summary>
    /// Whether a render with failures leaves an existing site as it is. An instructor's unreadable
    /// page holds the new site back only if <see cref="IsStrict"/>.
    /// </summary>
    public bool KeepsOldSiteOnFailure { get; init; }

    /// <summary>Whether warnings count as failures.</summary>
    public bool IsStrict { get; init; }

    /// <summary>The course before its folder has been read.</summary>
    internal Course EmptyCourse => new(
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(Root)),
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(Home ?? Root)));

    /// <summary>
    /// The site's folder; relative to the working directory. By default <c>site</c> in the
    /// course's folder.
    /// </summary>
    public string? Output { get; init; }

    /// <summary>
    /// Finds third-party scripts. By default they are downloaded into <c>.workbook/scripts</c> in
    /// the repository.
    /// </summary>
    internal ScriptStore? Scripts { get; init; }

    /// <summary>
    /// Names of the notebooks to run; empty for all. The others run only if they have changed.
    /// </summary>
    public IReadOnlyList<string> Only { get; init; } = [];

    /// <summary>
    /// Whether even a requested notebook of the author's keeps its last run if its code is the same.
    /// A server asks for that when it knows that no data has changed.
    /// </summary>
    internal bool ReusesLastRuns { get; init; }

    /// <summary>Names of the pages that stay as they are, because an editor is still saving them.</summary>
    internal IReadOnlyList<string> HalfSaved { get; init; } = [];

    /// <summary>The site's public address. If it is unknown, the course's own counts.</summary>
    public SiteAddress Address { get; init; } = SiteAddress.Unknown;

    /// <summary>Whether everything is run again even when nothing has changed.</summary>
    public bool IgnoresCache { get; init; }

    /// <summary>
    /// Whether the last render's failed downloads and builds are tried again. Without a network
    /// that takes seconds, which a server should not add to each saved notebook.
    /// </summary>
    public bool RetriesFailures { get; init; } = true;

    /// <summary>The number of notebooks that run at once; at least 1.</summary>
    public int Jobs { get; init; } = Parallelism.ChooseJobCount();

    /// <summary>The limits for one notebook.</summary>
    public RunOptions Limits { get; init; } = new();

    /// <summary>
    /// The reader who waits for the site. If there is one and no site exists yet, each page is
    /// written as soon as it is ready. Null when nobody waits.
    /// </summary>
    public WaitingReader? Reader { get; init; }

    /// <summary>Receives a sentence that says where edited files of the site have gone.</summary>
    public Action<string>? ReportSetAside { get; init; }
}

/// <summary>A person who reads the course while its first render goes on.</summary>
/// <param name="OnFirstPageWritten">Receives its full path, before any notebook runs.</param>
/// <param name="GetRequestedName">
/// Returns the name of the notebook that should run next; null, or any other name, keeps the
/// reading order. It is called on any thread.
/// </param>
public sealed record WaitingReader(Action<string>? OnFirstPageWritten = null, Func<string?>? GetRequestedName = null)
{
    /// <summary>Receives the full path of the five examples' page, once it can be read.</summary>
    public Action<string>? PlotsReady { get; init; }

    /// <summary>Called once, when the first page, its examples and the live parts work.</summary>
    public Action? ExamplesReady { get; init; }
}

/// <summary>The progress of a render.</summary>
/// <param name="Name">The notebook.</param>
/// <param name="DoneCells">The number of its code cells that have ended.</param>
/// <param name="CellCount">The number of its code cells; 0 while that is unknown.</param>
/// <param name="Note">The thing that it waits for; otherwise null.</param>
/// <param name="Result">Its result; null until it has ended.</param>
public sealed record RenderProgress(string Name, int DoneCells, int CellCount, string? Note, NotebookResult? Result)
{
    /// <summary>The number of notebooks that have ended, including this one.</summary>
    public int EndedNotebooks { get; init; }

    /// <summary>The number of notebooks that were asked for.</summary>
    public int TotalNotebooks { get; init; }
}

/// <summary>The result of one notebook.</summary>
/// <param name="Name">Its file name without extension.</param>
/// <param name="Cells">The number of its code cells.</param>
/// <param name="FromCache">Whether its code and data were unchanged, so it was not run.</param>
/// <param name="Elapsed">Real time its cells took, when they were run.</param>
/// <param name="Failures">One sentence per failure, with file and cell.</param>
public sealed record NotebookResult(
    string Name, int Cells, bool FromCache, TimeSpan Elapsed, IReadOnlyList<string> Failures);

/// <summary>The result of a render.</summary>
/// <param name="Site">Full path of the site.</param>
/// <param name="Notebooks">
/// The result of each notebook that was asked for, in reading order.
/// </param>
public sealed record RenderResult(string Site, IReadOnlyList<NotebookResult> Notebooks)
{
    /// <summary>Full path of the page to open.</summary>
    public string StartPage => Path.Combine(Site, "index.html");

    /// <summary>
    /// Why the pages can't run their cells, in half a sentence; null when they can, or were never
    /// meant to.
    /// </summary>
    public string? WhyNoRunner { get; init; }

    /// <summary>
    /// One sentence for each skipped file, dead link, page with odd markup, and failed download.
    /// </summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Sentences that fail nothing, such as one for each file that stays private.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The author's files that the site holds besides its pages.</summary>
    public IReadOnlyList<string> PublishedFiles { get; init; } = [];

    /// <inheritdoc cref="RenderOptions.IsStrict"/>
    public bool IsStrict { get; init; }

    /// <summary>Whether the old site was kept because of a failure.</summary>
    public bool KeptOldSite { get; init; }

    /// <summary>Full paths of the files that pages link to, even missing ones.</summary>
    public IReadOnlyList<string> LinkedFiles { get; init; } = [];

    /// <summary>The number of <see cref="Notebooks"/> without the workbook's guides.</summary>
    internal int NotebookCount { get; init; } = Notebooks.Count;

    private IEnumerable<string> SiteFailures => WhyNoRunner is null ? [] :
    [
        $"The pages have no live stages or cells, because .NET for the browser could not be built ({WhyNoRunner}); "
            + "correct that, then render again.",
    ];

    /// <summary>One sentence per failure: those of the notebooks, and those of the site.</summary>
    public IReadOnlyList<string> Failures =>
        [.. Notebooks.SelectMany(notebook => notebook.Failures).Concat(SiteFailures)];

    /// <summary>The number of failures. A strict render counts its warnings, too.</summary>
    public int Failed => Failures.Count + (IsStrict ? Warnings.Count : 0);

    /// <summary>The last line of a render: <c>2 notebooks, 61 cells, 0 failed</c>.</summary>
    public string Summary => Summarize(NotebookCount, CellCount, Failures.Count, Failed - Failures.Count);

    private int CellCount => Notebooks.Sum(notebook => notebook.Cells);

    /// <summary>The last line of any render. It counts warnings only if they fail the render.</summary>
    internal static string Summarize(int notebooks, int cells, int failures, int strictWarnings)
    {
        var summary = $"{Words.Count(notebooks, "notebook")}, {Words.Count(cells, "cell")}, {failures} failed";
        return strictWarnings == 0 ? summary : $"{summary}; --strict fails on {Words.Count(strictWarnings, "warning")}";
    }
}
