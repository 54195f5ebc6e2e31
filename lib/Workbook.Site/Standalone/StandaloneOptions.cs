using Workbook.Kernel.Running;
using Workbook.Site.Publishing;

namespace Workbook.Site.Standalone;

/// <summary>The options for pages that are one file each.</summary>
/// <param name="Home">The workbook's repository, or a folder with the needed parts of it.</param>
internal sealed record StandaloneOptions(string Home)
{
    /// <summary>The pages' folder, or the only page's file; null for a notebook's folder.</summary>
    public string? Output { get; init; }

    public bool PublishesSolutions { get; init; }

    /// <summary>Whether warnings count as failures, and a failure keeps the old page.</summary>
    public bool IsStrict { get; init; }

    /// <inheritdoc cref="RenderOptions.Limits"/>
    public RunOptions Limits { get; init; } = new();

    /// <summary>Finds MathJax.</summary>
    public ScriptStore Scripts { get; init; } =
        new(Path.Combine(Home, ".workbook", "scripts")) { RetryAfter = TimeSpan.Zero };

    /// <summary>Receives a sentence that says where an edited page has gone.</summary>
    public Action<string>? ReportSetAside { get; init; }

    /// <summary>Whether <see cref="Output"/> names a page instead of a folder.</summary>
    public bool NamesPage =>
        Path.GetExtension(Output)?.ToLowerInvariant() is ".html" or ".htm" && !Directory.Exists(Output);
}

/// <summary>The result of one notebook.</summary>
/// <param name="Page">The full path of its page.</param>
/// <param name="Notebook">The result of its run.</param>
internal sealed record StandaloneResult(string Page, NotebookResult Notebook)
{
    /// <summary>The author's files that the page holds, from the notebook's folder on.</summary>
    public IReadOnlyList<string> EmbeddedFiles { get; init; } = [];

    /// <inheritdoc cref="RenderResult.Warnings"/>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <inheritdoc cref="RenderResult.Notes"/>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <inheritdoc cref="RenderResult.Failed"/>
    public int Failed { get; init; }

    /// <summary>Whether the old page was kept because of a failure.</summary>
    public bool KeptOldPage { get; init; }
}
