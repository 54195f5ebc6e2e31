using System.CommandLine;
using Workbook.Site.Exporting;
using Workbook.Site.Notebooks;
using Workbook.Site.Publishing;

namespace Workbook.Cli.Commands;

/// <summary>
/// <c>workbook export FILE</c>: writes a notebook as a program that <c>dotnet run NAME.cs</c> runs.
/// </summary>
internal static class ExportCommand
{
    private const int DoesNotCompile = 1;
    private const int BadInput = 2;
    private const int Interrupted = 130;

    internal static Command Create()
    {
        var file = new Argument<string>("file") { Description = "The notebook, an .ipynb file." };
        var output = new Option<string?>("--output", "-o")
        {
            Description = "The program's file, or its folder. Default: NAME.cs in the working directory.",
            HelpName = "OUT",
        };
        var ecosystem =
            new Option<bool>("--ecosystem") { Description = "Keep the cells that need NuGet packages." };
        var ownMachine =
            new Option<bool>("--own-machine") { Description = "Keep the cells that start real servers." };
        var force = new Option<bool>("--force") { Description = "Overwrite an existing file." };
        var command = new Command("export",
            "Export a notebook as a program for `dotnet run NAME.cs`. "
            + "Exit code: 0 written, 1 written but it does not compile, 2 not written, 130 interrupted.")
        {
            file, output, ecosystem, ownMachine, force,
        };
        command.SetAction((parsed, cancellationToken) => ExportAsync(
            parsed.GetRequiredValue(file),
            parsed.GetValue(output),
            parsed.GetValue(ecosystem),
            parsed.GetValue(ownMachine),
            parsed.GetValue(force),
            cancellationToken));
        return command;
    }

    private static async Task<int> ExportAsync(
        string file,
        string? output,
        bool withEcosystem,
        bool ownMachine,
        bool force,
        CancellationToken cancellationToken)
    {
        try
        {
            var notebook = NotebookFile.Read(file);
            if (ownMachine) notebook = notebook.OnOwnMachine();
            var target = Target(notebook, output);
            var options = new ExportOptions { Output = target, Root = Root(notebook), WithEcosystem = withEcosystem };
            var program = await NotebookExporter.ExportAsync(notebook, options, cancellationToken);
            Write(target, program.Text, force);
            foreach (var notice in program.Notices)
                await Console.Error.WriteLineAsync($"{Path.GetFileName(file)}: {notice}");
            if (!program.Compiles) return DoesNotCompile;
            Console.WriteLine($"dotnet run {Path.GetRelativePath(Environment.CurrentDirectory, target)}");
            return 0;
        }
        catch (Exception error) when (error is NotebookException or SiteException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return BadInput;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync("Interrupted; nothing was written.");
            return Interrupted;
        }
    }

    private static string Target(Notebook notebook, string? output)
    {
        var path = Path.GetFullPath(output ?? ".");
        if (Directory.Exists(path)) path = Path.Combine(path, notebook.Name + ".cs");
        return path.EndsWith(".cs", StringComparison.OrdinalIgnoreCase)
            ? path
            : throw new SiteException(
                $"{output} does not end in .cs, which `dotnet run` needs; give --output a name like {notebook.Name}.cs.");
    }

    /// <summary>
    /// The repository that contains the notebook, or else the working directory, or else this
    /// program.
    /// </summary>
    private static string Root(Notebook notebook)
    {
        foreach (var folder in (string[])[Path.GetDirectoryName(notebook.Path)!, Environment.CurrentDirectory])
        {
            try
            {
                return RepositoryRoot.Find(folder);
            }
            catch (SiteException)
            {
                // Try the next folder.
            }
        }

        return RepositoryRoot.Find(AppContext.BaseDirectory);
    }

    private static void Write(string target, string text, bool force)
    {
        try
        {
            if (File.Exists(target) && !force && File.ReadAllText(target) != text)
                throw new SiteException(
                    $"{target} already exists with different contents; choose another name with --output, "
                        + "or overwrite it with --force.");
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.WriteAllText(target, text);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SiteException($"{target} cannot be written: {error.Message}", error);
        }
    }
}
