using System.Globalization;
using Spectre.Console;
using Workbook.Cells;
using Workbook.Site.Notebooks;
using Workbook.Site.Running;

namespace Workbook.Cli.Commands;

/// <summary>
/// A notebook's run as text on a terminal: one line per cell, with the cell's output below it.
/// </summary>
internal sealed class RunTranscript(IAnsiConsole console, PrivatePaths paths)
{
    private const int MaxPreviewLength = 80;

    private readonly Dictionary<int, IReadOnlyList<CellOutput>> _printedOutputsByCell = [];

    internal void PrintCell(CellProgress progress, CellRun run)
    {
        _printedOutputsByCell[progress.Index] = run.Outputs;
        run = paths.HideInErrors(run);
        var (mark, color) = run.Outcome switch
        {
            CellOutcome.Succeeded => ("✓", "green"),
            CellOutcome.Failed => ("✗", "red"),
            _ => ("–", "gray"),
        };
        var sourceLines = progress.Cell.Source.Split('\n', StringSplitOptions.TrimEntries);
        var firstLine = sourceLines.FirstOrDefault(line => line.Length > 0) ?? "";
        var preview = Markup.Escape(Truncate(firstLine, MaxPreviewLength));
        var elapsed = FormatSeconds(run.Elapsed);
        console.MarkupLine($"[{color}]{mark}[/] [bold]{progress.Index + 1}[/] [gray]{elapsed}  {preview}[/]");

        foreach (var output in run.Outputs) PrintOutput(output);
        if (run.Reason is { } reason && run.Outcome is CellOutcome.Skipped or CellOutcome.NotRun)
            console.MarkupLine($"    [gray]{Markup.Escape(reason)}[/]");
    }

    internal void PrintSummary(Notebook notebook, NotebookRun run)
    {
        // A terminal can't change its old lines, so updates and background output come at the end.
        foreach (var (index, cell) in run.Cells.Index())
        {
            var printedOutputs = _printedOutputsByCell.GetValueOrDefault(index, []);
            foreach (var update in FindUpdates(printedOutputs, cell.Outputs))
            {
                console.MarkupLine($"↻ [bold]{index + 1}[/] [gray]updated later[/]");
                var redactedCell = paths.HideInErrors(cell with { Outputs = [update] });
                PrintOutput(redactedCell.Outputs[0]);
            }
        }

        var skippedCount = run.Cells.Count(cell => cell.Outcome == CellOutcome.Skipped);
        var notRunCount = run.Cells.Count(cell => cell.Outcome == CellOutcome.NotRun);
        var summary = $"{notebook.Name}: {Plural.Of(run.Cells.Count, "cell")}, {run.Failed} failed";
        if (skippedCount > 0) summary += $", {skippedCount} skipped";
        if (notRunCount > 0) summary += $", {notRunCount} not run";
        console.WriteLine($"{summary}, {FormatSeconds(run.Elapsed)}");
    }

    /// <summary>The new and changed outputs. A stream that grew yields only its new text.</summary>
    private static IEnumerable<CellOutput> FindUpdates(IReadOnlyList<CellOutput> before, IReadOnlyList<CellOutput> now)
    {
        foreach (var (index, output) in now.Index())
        {
            var oldOutput = before.ElementAtOrDefault(index);
            if (output == oldOutput) continue;

            if (output is StreamOutput stream
                && oldOutput is StreamOutput oldStream
                && stream.Text.StartsWith(oldStream.Text, StringComparison.Ordinal))
            {
                yield return stream with { Text = stream.Text[oldStream.Text.Length..] };
            }
            else
            {
                yield return output;
            }
        }
    }

    private void PrintOutput(CellOutput output)
    {
        switch (output)
        {
            case StreamOutput text:
                PrintIndented(text.Text, text.IsError ? "yellow" : null);
                break;
            case DisplayOutput display when display.Data.TryGetValue("text/plain", out var plain):
                PrintIndented(plain, color: null);
                break;
            case DisplayOutput display:
                PrintIndented($"({string.Join(", ", display.Data.Keys)})", "gray");
                break;
            case ErrorOutput error:
                PrintIndented($"{error.Name}: {error.Message}", "red");
                PrintIndented(error.Trace, "gray");
                break;
        }
    }

    private void PrintIndented(string text, string? color)
    {
        if (text.Length == 0) return;

        var style = color is null ? Style.Plain : Style.Parse(color);
        foreach (var line in text.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n'))
            console.Write(new Text($"    {line}\n", style) { Overflow = Overflow.Fold });
    }

    private static string Truncate(string text, int length) =>
        text.Length <= length ? text : text[..(length - 1)] + "…";

    private static string FormatSeconds(TimeSpan time) =>
        $"{time.TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture)} s";
}
