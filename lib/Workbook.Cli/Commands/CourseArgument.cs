using System.CommandLine;
using Workbook.Cli.Tool;
using Workbook.Kernel.Notebooks;
using Workbook.Site;
using Workbook.Site.Publishing;

namespace Workbook.Cli.Commands;

/// <summary>The course that <c>render</c> and <c>serve</c> work on.</summary>
/// <param name="acceptsFile">Whether the command can also make a single page.</param>
internal sealed class CourseArgument(bool acceptsFile)
{
    public Argument<string?> Argument { get; } = new(acceptsFile ? "PATH" : "FOLDER")
    {
        Description = (acceptsFile ? "One .ipynb, .dib or .md file, or a folder" : "A folder")
            + " with a course.yml or with notebooks. Default: the course around the current folder.",
        Arity = ArgumentArity.ZeroOrOne,
        Validators =
        {
            result =>
            {
                if (result.Tokens is [var token] && token.Value.StartsWith('-'))
                    result.AddError($"Unrecognized command or argument '{token.Value}'.");
            },
        },
    };

    /// <summary>Finds the course, and the workbook's own files for it.</summary>
    /// <exception cref="CommandException">One of the two is missing.</exception>
    public RenderOptions Read(ParseResult arguments)
    {
        var givenPath = arguments.GetValue(Argument);
        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(givenPath ?? "."));
        var singlePage = Directory.Exists(path) ? null : path;
        if (singlePage is not null)
        {
            CheckFile(givenPath!);
            // Follow a link, because the course around the real file may withhold its solutions.
            singlePage = File.ResolveLinkTarget(singlePage, returnFinalTarget: true)?.FullName ?? singlePage;
        }

        var folder = Path.GetDirectoryName(singlePage) ?? path;
        var cloneRoot = RepositoryRoot.FindOrNull(folder);
        var shouldSearchUpward =
            givenPath is null || singlePage is not null || folder == Path.Join(cloneRoot, "notebooks");
        var root = shouldSearchUpward ? CourseFolder.FindEnclosing(folder) : folder;
        if (root == cloneRoot && InstalledTool.IsThisProcess)
        {
            var command = arguments.CommandResult.Command.Name;
            if (singlePage is not null)
                command += $" {SiteRenderer.QuotePath(Course.GetRelativePath(root, singlePage))}";
            throw new CommandException(
                "A clone's notebooks need the clone's own program: in its folder, run "
                + $"`dotnet run --project lib/Workbook.Cli -c Release -- {command}`.");
        }

        var options = new RenderOptions
        {
            Root = root,
            ReportSetAside = RenderScreen.PrintLine,
        };
        if (root == cloneRoot) return options;

        // The course is read here only as a check. If the folder has no pages, this throws before
        // the tool unpacks its bundle into that folder.
        if (!File.Exists(Path.Combine(root, CourseFile.Name)))
            CourseFolder.Read(options with { Home = AppContext.BaseDirectory });
        return options with
        {
            Home = InstalledTool.IsThisProcess
                ? ToolBundle.Unpack(InstalledTool.BundlePath, root)
                : RepositoryRoot.Find(AppContext.BaseDirectory),
        };
    }

    private void CheckFile(string path)
    {
        if (!File.Exists(path))
            throw new CommandException(
                $"{path} does not exist; name a course's folder, or run `workbook render FILE.ipynb` for one page.");
        if (!CourseFolder.IsPage(path))
            throw new CommandException(acceptsFile
                ? $"{path} can't become a page; name an .ipynb, .dib or .md file, or a course's folder."
                : $"{path} is not a folder; name a course's folder.");
        if (!acceptsFile)
            throw new CommandException(
                $"{path} is not a folder; name a course's folder, or run "
                + $"`workbook render {SiteRenderer.QuotePath(path)}` for a page that needs no server.");
    }
}
