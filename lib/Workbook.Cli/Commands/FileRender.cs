using Workbook.Cli.Tool;
using Workbook.Files;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Publishing;
using Workbook.Site.Standalone;

namespace Workbook.Cli.Commands;

/// <summary><c>workbook render FILE...</c>: makes one HTML file of each notebook.</summary>
internal static class FileRender
{
    /// <summary>Renders the files, and returns the exit code. A bad file stops no other.</summary>
    /// <param name="paths">The files as the user has named them.</param>
    /// <param name="applyArguments">Adds the user's options to the default ones.</param>
    /// <param name="cancellationToken">Ends the render.</param>
    /// <exception cref="CommandException">The options don't fit the files.</exception>
    public static async Task<int> RunAsync(
        string[] paths, Func<StandaloneOptions, StandaloneOptions> applyArguments, CancellationToken cancellationToken)
    {
        var toolFolder = InstalledTool.IsThisProcess ? UnpackTool() : null;
        try
        {
            var options = applyArguments(new(toolFolder ?? RepositoryRoot.Find(AppContext.BaseDirectory)));
            var files = paths.DistinctBy(Path.GetFullPath).ToList();
            if (options.NamesPage && files.Count > 1)
                throw new CommandException($"{options.Output} can hold only one page; give --output a folder.");

            var renderer = new StandaloneRenderer(options, NotebookRunner.RunAsync);
            var results = await RenderScreen.ShowAsync(
                progress => RenderAllAsync(renderer, files, progress, cancellationToken));
            PrintResults(results);
            if (results.Count < files.Count) return ExitCodes.CannotRun;
            return results.Exists(result => result.Failed > 0) ? ExitCodes.Failed : 0;
        }
        finally
        {
            if (toolFolder is not null) BusyFiles.Discard(toolFolder);
        }
    }

    private static string UnpackTool()
    {
        try
        {
            var folder = Directory.CreateTempSubdirectory("workbook-").FullName;
            ToolBundle.UnpackForFiles(InstalledTool.BundlePath, folder);
            return folder;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandException(
                $"The temporary folder can't be written ({SiteFolder.ReasonOf(error)}); correct that, then try again.",
                error);
        }
    }

    private static async Task<List<StandaloneResult>> RenderAllAsync(
        StandaloneRenderer renderer,
        List<string> files,
        IProgress<RenderProgress> progress,
        CancellationToken cancellationToken)
    {
        var reporter = new RenderReporter(files.Count, progress);
        List<StandaloneResult> results = [];
        foreach (var file in files)
        {
            try
            {
                var cellReporter = reporter.CreateCellReporter(Path.GetFileNameWithoutExtension(file));
                results.Add(await renderer.RenderAsync(file, cellReporter, cancellationToken));
                reporter.ReportEnd(results[^1].Notebook);
            }
            catch (Exception error) when (error is CommandException or EngineException)
            {
                await Console.Error.WriteLineAsync(RenderScreen.Sanitize(error.Message));
            }
        }

        return results;
    }

    private static void PrintResults(List<StandaloneResult> results)
    {
        if (results.Count == 0) return;
        foreach (var result in results)
        {
            var embedded = result.EmbeddedFiles.Select(file => $"Embedded in {Path.GetFileName(result.Page)}: {file}");
            RenderScreen.PrintRemarks(embedded.Concat(result.Notes), result.Warnings, result.Notebook.Failures);
            var outcome = result.KeptOldPage ? $"--strict has kept the old {result.Page}." : result.Page;
            Console.WriteLine(RenderScreen.Sanitize(outcome));
        }

        var cells = results.Sum(result => result.Notebook.Cells);
        var failures = results.Sum(result => result.Notebook.Failures.Count);
        var strictWarnings = results.Sum(result => result.Failed) - failures;
        Console.WriteLine(RenderResult.Summarize(results.Count, cells, failures, strictWarnings));
    }
}
