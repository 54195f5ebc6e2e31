using Workbook.Site.Exporting;
using Workbook.Site.Layout;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// Writes a notebook as a file-based program of .NET 10, which <c>dotnet run NAME.cs</c> runs.
/// </summary>
public static class NotebookExporter
{
    /// <summary>The processor time that an export may take; a few seconds are usual.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Makes the program. A cell that can't be part of it becomes a comment, with the reason. A
    /// notice says so, and another one if the rest still does not compile.
    /// </summary>
    /// <param name="notebook">The notebook.</param>
    /// <param name="options">The program's path, and the cells to include.</param>
    /// <param name="cancellationToken">Cancels the export.</param>
    /// <exception cref="NotebookException">It can't become a program within the limits, or the
    /// library has not been built.</exception>
    public static async Task<ExportedProgram> ExportAsync(
        Notebook notebook, ExportOptions options, CancellationToken cancellationToken = default)
    {
        var request = new ExportNotebook(
            notebook,
            options with { Output = Path.GetFullPath(options.Output), Root = Path.GetFullPath(options.Root) });
        var answer = await new PageProcess(Timeout).AskAsync(request, cancellationToken);
        return answer is ProgramIsWritten { Program: var program }
            ? program
            : throw new NotebookException(
                $"{Path.GetFileName(notebook.Path)} can't be exported: {((PageFails)answer).Reason}.");
    }
}
