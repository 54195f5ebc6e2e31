using System.CommandLine;
using Workbook.Site.Publishing;

namespace Workbook.Cli.Commands;

/// <summary>The option <c>--engine</c> of what runs notebooks.</summary>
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
    /// The engine that was asked for; that it must be built first is told on standard error.
    /// </summary>
    internal static Task<NotebookEngine> FindAsync(string name, CancellationToken cancellationToken) =>
        NotebookEngine.NamedAsync(name, Console.Error.WriteLine, cancellationToken);
}
