using System.Globalization;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;
using Spectre.Console;
using Spectre.Console.Rendering;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Mutants;
using Workbook.Site.Pages;
using Words = Workbook.Draw.Words;

namespace Workbook.Cli.Commands;

/// <summary>
/// A notebook's run as text on a terminal: its headings, and one line per cell with the cell's
/// output below it.
/// </summary>
internal sealed class RunTranscript(IAnsiConsole console, Notebook notebook, PrivatePaths paths)
{
    private const int MaxPreviewLength = 64;
    private const int MaxPictureWidth = 76;
    private const string Indent = "    ";

    private readonly Dictionary<int, IReadOnlyList<CellOutput>> _printedOutputsByCell = [];
    private readonly Queue<Cell> _unprintedCells = new(notebook.Cells);
    private readonly List<(int Level, string Text)> _unprintedHeadings = [];

    /// <summary>A terminal can't fold, so hints are left out unless the reader asks.</summary>
    internal bool ShowsHints { get; init; }

    internal bool ShowsSolutions { get; init; }

    /// <summary>The last column stays free, because some terminals wrap a full line.</summary>
    private int TextWidth => Math.Max(20, console.Profile.Width - Indent.Length - 1);

    internal void PrintCell(CellProgress progress, CellRun run)
    {
        _printedOutputsByCell[progress.Index] = run.Outputs;
        CollectHeadingsUpToCode();
        var source = progress.Cell.Source;
        if (run is { Outcome: CellOutcome.Succeeded, Outputs: [] } && SetupLines.IsOnlySetup(source)) return;

        PrintHeadings();
        run = paths.HideInErrors(run);
        var (mark, color) = run.Outcome switch
        {
            CellOutcome.Succeeded => ("✓", "green"),
            CellOutcome.Failed => ("✗", "red"),
            _ => ("–", "gray"),
        };
        var sourceLines = source.Split('\n', StringSplitOptions.TrimEntries);
        var firstLine = sourceLines.Skip(SetupLines.Count(source)).FirstOrDefault(line => line != "", sourceLines[0]);
        if (IsHiddenSolution(progress.Cell)) firstLine = $"{CellTag.SolutionLine} (--solutions shows its result)";
        var elapsed = FormatSeconds(run.Elapsed);
        var room = TextWidth - $"{progress.Index + 1} {elapsed}".Length;
        var preview = RenderScreen.EscapeMarkup(Truncate(firstLine, Math.Clamp(room, 1, MaxPreviewLength)));
        console.MarkupLine($"[{color}]{mark}[/] [bold]{progress.Index + 1}[/] [gray]{elapsed}  {preview}[/]");

        PrintOutputs(progress.Cell, run.Outputs);
        if (run.Reason is { } reason && run.Outcome is CellOutcome.Skipped or CellOutcome.NotRun)
            PrintIndented(reason, "gray");
    }

    internal void PrintSummary(NotebookRun run)
    {
        var codeCells = notebook.Cells.Where(cell => cell.Kind == CellKind.Code).ToList();

        // A terminal can't change its old lines, so updates and background output come at the end.
        foreach (var (index, cell) in run.Cells.Index())
        {
            var printedOutputs = _printedOutputsByCell.GetValueOrDefault(index, []);
            foreach (var update in FindUpdates(printedOutputs, cell.Outputs))
            {
                console.MarkupLine($"↻ [bold]{index + 1}[/] [gray]updated later[/]");
                var redactedCell = paths.HideInErrors(cell with { Outputs = [update] });
                PrintOutputs(codeCells[index], redactedCell.Outputs);
            }
        }

        var skippedCount = run.Cells.Count(cell => cell.Outcome == CellOutcome.Skipped);
        var notRunCount = run.Cells.Count(cell => cell.Outcome == CellOutcome.NotRun);
        var summary = $"{notebook.Name}: {Words.Count(run.Cells.Count, "cell")}, {run.Failed} failed";
        if (skippedCount > 0) summary += $", {skippedCount} skipped";
        if (notRunCount > 0) summary += $", {notRunCount} not run";
        console.WriteLine($"{RenderScreen.Sanitize(summary)}, {FormatSeconds(run.Elapsed)}");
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

    private bool IsHiddenSolution(Cell cell) => !ShowsSolutions && cell.HasTag(CellTag.Solution);

    private static bool IsWrongAnswer(DisplayOutput display) => display.Data.GetValueOrDefault("text/html", "")
        .StartsWith("<div data-check=\"answer\" data-passed=\"false\">", StringComparison.Ordinal);

    private static bool HasProposals(DisplayOutput display) => display.Data.GetValueOrDefault("text/html", "")
        .Contains("<div class=\"wb-change\"", StringComparison.Ordinal);

    private void PrintOutputs(Cell cell, IEnumerable<CellOutput> outputs)
    {
        foreach (var output in outputs)
        {
            if (output is ErrorOutput or StreamOutput { IsError: true } || !IsHiddenSolution(cell)) PrintOutput(output);
        }
    }

    private void PrintOutput(CellOutput output)
    {
        switch (output)
        {
            case StreamOutput text:
                PrintIndented(text.Text, text.IsError ? "yellow" : null);
                break;
            case DisplayOutput display when !ShowsHints && IsWrongAnswer(display):
                PrintIndented("Not yet. Add --hints for a hint.", color: null);
                break;
            case DisplayOutput display when !ShowsSolutions && HasProposals(display):
                var questions = display.Data.GetValueOrDefault("text/plain", "").Split(Proposals.AnswersHeading)[0];
                PrintIndented(questions, color: null);
                PrintIndented("Is each change unsafe, stuck or safe? Add --solutions for the answers.", "gray");
                break;
            case DisplayOutput display when (DrawChart(display) ?? DrawWideTable(display)) is { } picture:
                PrintPicture(picture);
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

    private static IRenderable? DrawChart(DisplayOutput display) =>
        display.Data.TryGetValue(PlotlyJson.MimeType, out var json) ? TerminalChart.Draw(json) : null;

    /// <summary>The library's table, if its cells must wrap to fit; otherwise null.</summary>
    private Rows? DrawWideTable(DisplayOutput display)
    {
        var lines = display.Data.GetValueOrDefault("text/plain", "").Split('\n');
        if (lines.All(line => line.Length <= Math.Min(TextWidth, MaxPictureWidth))) return null;

        var body = new HtmlParser().ParseDocument(display.Data.GetValueOrDefault("text/html", "")).Body!;
        if (body.QuerySelector("table.wb-table") is not IHtmlTableElement source) return null;
        if (source.TextContent != body.TextContent || source.Rows.Length != lines.Length - 2) return null;

        var table = new Table().MinimalBorder();
        foreach (var header in source.Rows[0].Cells) table.AddColumn(new TableColumn(new Text(header.TextContent)));
        foreach (var row in source.Rows.Skip(1)) table.AddRow(row.Cells.Select(cell => new Text(cell.TextContent)));
        return new Rows(new Text(lines[0]), table);
    }

    /// <summary>A pipe has no width, so a picture gets its own, and no blanks at its right.</summary>
    private void PrintPicture(IRenderable picture)
    {
        var options = RenderOptions.Create(console);
        foreach (var line in Segment.SplitLines(picture.Render(options, Math.Min(TextWidth, MaxPictureWidth))))
        {
            var length = line.FindLastIndex(segment => !segment.IsWhiteSpace) + 1;
            if (length == 0) continue;

            var text = new Paragraph(Indent);
            foreach (var segment in line.Take(length))
                text.Append(TerminalText.ReplaceControls(segment.Text), segment.Style);
            console.Write(text);
            console.WriteLine();
        }
    }

    /// <summary>Prose is not printed, so a section without code loses its heading, too.</summary>
    private void CollectHeadingsUpToCode()
    {
        while (_unprintedCells.TryDequeue(out var cell) && cell.Kind != CellKind.Code)
        {
            if (cell.Kind != CellKind.Markdown) continue;
            foreach (var (level, text) in MarkdownText.ListHeadings(cell.Source))
            {
                _unprintedHeadings.RemoveAll(heading => heading.Level >= level);
                _unprintedHeadings.Add((level, text));
            }
        }
    }

    private void PrintHeadings()
    {
        foreach (var (level, text) in _unprintedHeadings)
            console.MarkupLine($"\n[bold blue]{new string('#', level)} {RenderScreen.EscapeMarkup(text)}[/]");
        _unprintedHeadings.Clear();
    }

    private void PrintIndented(string text, string? color)
    {
        if (text.Length == 0) return;

        var style = color is null ? Style.Plain : Style.Parse(color);
        var plainText = TerminalText.RemoveColors(text).ReplaceLineEndings("\n");
        foreach (var line in TerminalText.ReplaceControls(plainText).TrimEnd('\n').Split('\n'))
        {
            foreach (var row in WrapLine(line, TextWidth))
                console.Write(new Text($"{Indent}{row}\n", style) { Overflow = Overflow.Fold });
        }
    }

    /// <summary>Breaks a line after spaces where it can. No character is lost.</summary>
    private static IEnumerable<string> WrapLine(string line, int width)
    {
        var start = 0;
        while (line.Length - start > width)
        {
            var lastSpace = line.LastIndexOf(' ', start + width - 1, width);
            var end = lastSpace < 0 ? start + width : lastSpace + 1;
            yield return line[start..end];
            start = end;
        }

        yield return line[start..];
    }

    private static string Truncate(string text, int length) =>
        text.Length <= length ? text : text[..(length - 1)] + "…";

    private static string FormatSeconds(TimeSpan time) =>
        $"{time.TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture)} s";
}
