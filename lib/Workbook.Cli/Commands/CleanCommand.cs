using System.CommandLine;
using Workbook.Site.Notebooks;

namespace Workbook.Cli.Commands;

/// <summary><c>workbook clean</c>: removes the saved outputs from notebooks.</summary>
internal static class CleanCommand
{
    internal static Command Create()
    {
        var paths = new Argument<string[]>("paths")
        {
            Description = "Notebooks, or folders without their subfolders. "
                + "The default is the course's notebooks in a clone, and this folder elsewhere.",
        };
        var command = new Command(
            "clean", "Remove the saved outputs from notebooks. Exit code: 0 all are clean, 2 some are not.") { paths };
        command.SetAction(parsed => Clean(parsed.GetValue(paths) is [_, ..] named ? named : [DefaultFolder()]));
        return command;
    }

    private static string DefaultFolder() => RepositoryRoot.Around(Environment.CurrentDirectory) is { } root
        ? Path.GetRelativePath(".", Path.Combine(root, "notebooks"))
        : ".";

    /// <summary>An empty folder stays in the list, so that it gets its error.</summary>
    private static string[] NotebooksAt(string path) =>
        Directory.Exists(path) && Directory.GetFiles(path, "*.ipynb", new EnumerationOptions()) is [_, ..] files
            ? files
            : [path];

    private static int Clean(string[] paths)
    {
        var (changed, exitCode) = (0, 0);
        foreach (var file in paths.SelectMany(NotebooksAt).Order(StringComparer.Ordinal))
        {
            try
            {
                if (!SavedOutputs.Remove(file)) continue;
                changed++;
                Console.WriteLine(file);
            }
            catch (NotebookException error)
            {
                Console.Error.WriteLine(error.Message);
                exitCode = BadArguments.NotTried;
            }
        }

        Console.WriteLine($"{Plural.Of(changed, "notebook")} cleaned.");
        return exitCode;
    }
}
