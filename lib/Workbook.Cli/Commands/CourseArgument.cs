using System.CommandLine;
using Workbook.Cli.Tool;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;

namespace Workbook.Cli.Commands;

/// <summary>The course that <c>render</c> and <c>serve</c> work on.</summary>
internal static class CourseArgument
{
    public static Argument<string?> Folder { get; } = new("FOLDER")
    {
        Description = "A folder with a course.yml or with notebooks. Default: the course around the current folder.",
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
    public static RenderOptions Read(ParseResult arguments)
    {
        var givenPath = arguments.GetValue(Folder);
        var folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(givenPath ?? "."));
        if (!Directory.Exists(folder))
            throw new CommandException(
                $"{givenPath} is not a folder; name a course's folder, or use --only for one page.");

        var cloneRoot = RepositoryRoot.FindOrNull(folder);
        var shouldSearchUpward = givenPath is null || folder == Path.Join(cloneRoot, "notebooks");
        var root = shouldSearchUpward ? CourseFolder.FindEnclosing(folder) : folder;
        if (root == cloneRoot && InstalledTool.IsThisProcess)
            throw new CommandException(
                "A clone's lectures need the clone's own program: run "
                + $"`dotnet run --project lib/Workbook.Cli -c Release -- {arguments.CommandResult.Command.Name}`.");

        var options = new RenderOptions { Root = root, ReportSetAside = RenderScreen.PrintLine };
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
}
