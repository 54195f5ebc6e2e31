using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// One notebook during a render: its card, and a way to get its run when its page must be laid out.
/// </summary>
/// <param name="File">The notebook's path.</param>
/// <param name="Card">Its card.</param>
/// <param name="CacheKey">Stands for its run in the keys of pages; null when the run may not be
/// kept, because it failed, lacks a dataset, or is an author's fresh run.</param>
/// <param name="ReadContent">Reads the notebook and its run; null if it is unreadable, has
/// not run yet, or keeps its published page.</param>
/// <param name="Failures">One sentence per failure.</param>
/// <param name="FromCache">Whether it was not run now.</param>
/// <param name="Elapsed">Real time its cells took.</param>
internal sealed record RenderedLecture(
    string File,
    LectureCard Card,
    string? CacheKey,
    Func<(Notebook, NotebookRun)>? ReadContent,
    IReadOnlyList<string> Failures,
    bool FromCache,
    TimeSpan Elapsed)
{
    /// <summary>
    /// Whether the published page is taken over as it is, because this render was not asked for it.
    /// </summary>
    public bool KeepsPage { get; init; }

    /// <inheritdoc cref="NotebookText.Hash"/>
    public string SourceHash { get; init; } = "";

    /// <inheritdoc cref="NotebookText.WithheldSolutions"/>
    public int WithheldSolutions { get; init; }

    /// <inheritdoc cref="NotebookText.DescribeLostRuns"/>
    public string? LostRunsNote { get; init; }

    /// <summary>Whether its only failure is that its file can't be read.</summary>
    public bool IsUnreadable { get; init; }

    /// <summary>The values that its cells showed for the pages of the whole course.</summary>
    public IReadOnlyList<CourseFact> Facts { get; init; } = [];

    /// <summary>The uses of the glossary's terms in a page that is taken over.</summary>
    public IReadOnlyList<Mention> Mentions { get; init; } = [];

    /// <summary>One sentence per missing dataset, and one each for a missing package or language.</summary>
    public IReadOnlyList<string> RunWarnings { get; init; } = [];

    /// <summary>One sentence per dead link.</summary>
    public IReadOnlyList<FileWarning> DeadLinks { get; init; } = [];

    /// <summary>The warnings about its text and its links.</summary>
    public IEnumerable<FileWarning> TextWarnings => DeadLinks.Prepend(Card.MarkupWarning).OfType<FileWarning>();

    /// <summary>A lecture that has only its card.</summary>
    public static RenderedLecture WithoutRun(NotebookText text, LectureCard card) =>
        new(text.File, card, CacheKey: null, ReadContent: null, Failures: [], FromCache: false, Elapsed: TimeSpan.Zero)
        {
            SourceHash = text.Hash,
            WithheldSolutions = text.WithheldSolutions,
            LostRunsNote = text.DescribeLostRuns(),
        };

    /// <summary>The same lecture with more failures.</summary>
    public RenderedLecture WithFailures(IEnumerable<string> failures) =>
        this with { Failures = [.. Failures, .. failures] };

    /// <summary>The notebook's result.</summary>
    public NotebookResult Result => new(Card.Name, Card.CodeCells, FromCache, Elapsed, Failures);
}
