using System.CommandLine;
using System.Text.Json;
using Spectre.Console;
using Workbook.Site.Notebooks;
using Workbook.Site.Publishing;
using Workbook.Site.Running;

namespace Workbook.Cli.Commands;

/// <summary><c>workbook run FILE</c>: runs one notebook and prints what its cells show.</summary>
internal static class RunCommand
{
    private const int BadInput = 2;
    private const int Interrupted = 130;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Converters = { new System.Text.Json.Serialization.JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    internal static Command Create()
    {
        var file = new Argument<string>("file") { Description = "The notebook, an .ipynb or .dib file." };
        var limits = new LimitOptions();
        var json = new Option<bool>("--json") { Description = "Print a report as JSON instead of text." };
        var ownMachine = new Option<bool>("--own-machine")
        {
            Description = "Also run the cells that are tagged own-machine, which start real servers.",
        };
        var command = new Command("run",
            "Run a notebook here and print what its cells show. Exit code: 0 no cell failed, 1 some did, 2 there was nothing to run, 130 interrupted.")
        {
            file, json, ownMachine,
        };
        limits.AddTo(command);
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetRequiredValue(file),
            limits.Read(parsed) with { WithPlainText = true },
            parsed.GetValue(json),
            parsed.GetValue(ownMachine),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        string file,
        RunOptions options,
        bool asJson,
        bool ownMachine,
        CancellationToken cancellationToken)
    {
        // An interrupt is a cancellation only after the first await.
        await Task.Yield();
        try
        {
            var notebook = NotebookFile.Read(file);
            if (ownMachine) notebook = notebook.OnOwnMachine();
            var paths = RenderOptions.PathsAround(Path.GetDirectoryName(notebook.Path)!);
            var result = asJson
                ? await NotebookRunner.RunAsync(notebook, options, null, cancellationToken)
                : await WatchAsync(notebook, options, paths, cancellationToken);
            result = result with { Cells = [.. result.Cells.Select(paths.HideInErrors)] };
            if (asJson)
                Console.WriteLine(JsonSerializer.Serialize(
                    new { file, result.Failed, ElapsedSeconds = result.Elapsed.TotalSeconds, result.Cells }, Json));
            return result.Failed == 0 ? 0 : 1;
        }
        catch (Exception error) when (error is NotebookException or InvalidOperationException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return BadInput;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync(
                "Interrupted; the notebook's process and its child processes have ended.");
            return Interrupted;
        }
    }

    private static async Task<NotebookRun> WatchAsync(
        Notebook notebook,
        RunOptions options,
        PrivatePaths paths,
        CancellationToken cancellationToken)
    {
        if (Console.IsOutputRedirected)
            (AnsiConsole.Profile.Capabilities.Ansi, AnsiConsole.Profile.Width) = (false, int.MaxValue / 2);
        var transcript = new RunTranscript(AnsiConsole.Console, paths);
        var run = AnsiConsole.Profile.Capabilities.Interactive
            ? await AnsiConsole.Status().StartAsync(notebook.Name, status => NotebookRunner.RunAsync(
                notebook,
                options,
                new Reporter(transcript, text => status.Status(Markup.Escape(text))),
                cancellationToken))
            : await NotebookRunner.RunAsync(notebook, options, new Reporter(transcript, _ => { }), cancellationToken);
        transcript.Summary(notebook, run);
        return run;
    }

    /// <summary>
    /// Passes each report on at once. <see cref="Progress{T}"/> would post them to other threads,
    /// in any order.
    /// </summary>
    private sealed class Reporter(RunTranscript transcript, Action<string> status) : IProgress<CellProgress>
    {
        public void Report(CellProgress value)
        {
            if (value.Run is { } run) transcript.Cell(value, run);
            else status($"cell {value.Index + 1} of {value.Count}{(value.Note is { } note ? $": {note}" : "")}");
        }
    }
}
