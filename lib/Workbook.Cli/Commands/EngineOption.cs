using System.CommandLine;
using Workbook.Site.Publishing;

namespace Workbook.Cli.Commands;

/// <summary>The <c>--engine</c> option of the commands that run notebooks.</summary>
internal static class EngineOption
{
    internal static Option<string> Create()
    {
        var option = new Option<string>("--engine")
        {
            Description =
                "The engine that runs the cells: own, or polyglot (.NET Interactive's kernel, built on first use).",
            HelpName = "NAME",
            DefaultValueFactory = _ => NotebookEngine.Names[0],
        };
        return option.AcceptOnlyFromAmong([.. NotebookEngine.Names]);
    }

    /// <summary>
    /// Finds the requested engine. If it must be built first, a note on standard error says so.
    /// </summary>
    internal static Task<NotebookEngine> FindAsync(string name, CancellationToken cancellationToken) =>
        NotebookEngine.NamedAsync(name, Console.Error.WriteLine, cancellationToken);
}
