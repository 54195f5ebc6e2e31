using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Publishing;

namespace Workbook.Site.Standalone;

/// <summary>Runs a notebook, and writes its page as one file that needs nothing else.</summary>
/// <param name="options">The options of the render.</param>
/// <param name="runNotebook">Runs one notebook.</param>
internal sealed class StandaloneRenderer(StandaloneOptions options, RunNotebook runNotebook)
{
    private const int MaxNamedPages = 5;

    private Task? _warmUp;

    /// <summary>Renders a notebook or a Markdown file. A failed cell is in the result.</summary>
    /// <exception cref="CommandException">The page can't be made or written.</exception>
    /// <exception cref="OperationCanceledException">The render was canceled.</exception>
    public async Task<StandaloneResult> RenderAsync(
        string path, IProgress<CellProgress>? progress, CancellationToken cancellationToken)
    {
        if (!File.Exists(path))
            throw new CommandException($"{path} does not exist; run `workbook render FILE.ipynb`, or name a folder.");
        if (!CourseFolder.IsPage(path))
            throw new CommandException($"{path} can't become a page; name an .ipynb, .dib or .md file, or a folder.");

        try
        {
            return await RenderFileAsync(Path.GetFullPath(path), progress, cancellationToken);
        }
        catch (NotebookException error)
        {
            throw new CommandException(error.Message, error);
        }
        catch (Exception error) when (error is InvalidOperationException
            or ArgumentException
            or IOException
            or UnauthorizedAccessException)
        {
            // These errors of the runner and the parsers don't say which file they are about.
            throw new CommandException($"{path} can't become a page: {error.Message}", error);
        }
    }

    private static IEnumerable<string> DescribePlainLinks(string label, IReadOnlyCollection<string> pages)
    {
        if (pages.Count == 0) yield break;

        var rest = pages.Count > MaxNamedPages ? $" and {pages.Count - MaxNamedPages} more" : "";
        yield return $"{label}: links to other pages are plain text in a single file "
            + $"({string.Join(", ", pages.Take(MaxNamedPages))}{rest}).";
    }

    private async Task<StandaloneResult> RenderFileAsync(
        string file, IProgress<CellProgress>? progress, CancellationToken cancellationToken)
    {
        var course = CreateCourse(Path.GetDirectoryName(file)!);
        var layout = new StandaloneLayout(course, options.Scripts);
        var text = new NotebookText(file, course);
        var notebook = text.Read();
        var pageFile = new PageFile(file, options);
        pageFile.Prepare();

        _warmUp ??= Task.Run(() => layout.WarmUpAsync(notebook), CancellationToken.None);
        var run = await new CellRunner(course, options.Limits, runNotebook)
            .RunAsync(notebook, progress, cancellationToken);
        await _warmUp.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var card = CellRunner.CreateCard(text);
        var page = await layout.LayOutAsync(card, notebook, run, cancellationToken);

        var failures = CellRunner.DescribeFailures(text, run);
        List<string> warnings = [.. CellRunner.DescribeWarnings(text, run), .. page.Warnings];
        if (card.MarkupWarning is { } warning) warnings.Add(warning.Sentence);
        var failed = failures.Count + (options.IsStrict ? warnings.Count : 0);
        var keepsOldPage = failed > 0 && options.IsStrict && File.Exists(pageFile.FullPath);
        cancellationToken.ThrowIfCancellationRequested();
        if (!keepsOldPage) pageFile.Write(page, options.ReportSetAside);

        return new(pageFile.FullPath, new(card.Name, card.CodeCells, FromCache: false, run.Elapsed, failures))
        {
            EmbeddedFiles = keepsOldPage ? [] : [.. page.Files.Names],
            Warnings = warnings,
            Notes =
            [
                .. DescribePlainLinks(text.Label, page.Files.LinkedPages),
                .. course.Policy.DescribeWithheld(text.WithheldSolutions).Select(note => $"{text.Label}: {note}"),
            ],
            Failed = failed,
            KeptOldPage = keepsOldPage,
        };
    }

    private Course CreateCourse(string folder)
    {
        var policy = PublishingPolicy.ForFile(folder, options.Home, options.PublishesSolutions);
        var cover = policy.Cover with { Language = FindLanguage(folder) ?? policy.Cover.Language };
        return new(folder, options.Home) { Policy = policy, Cover = cover };
    }

    /// <summary>The language of the course around a folder; null if it is unreadable.</summary>
    private string? FindLanguage(string folder)
    {
        var root = CourseFolder.FindEnclosing(folder);
        var course = new Course(root, RepositoryRoot.FindOrNull(folder) ?? options.Home);
        try
        {
            return new CourseFile(course, files: []).ReadWithoutPages().Cover.Language;
        }
        catch (CommandException)
        {
            // The file may be another tool's, and a render of that course would report its mistake.
            return null;
        }
    }
}
