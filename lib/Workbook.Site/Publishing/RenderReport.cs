using System.Text.Json;
using System.Text.Json.Serialization;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>The way a render ended, for programs that read its report.</summary>
public enum RenderOutcome
{
    /// <summary>It has not ended: it goes on, or it was killed.</summary>
    Unfinished,

    /// <summary>No cell failed; the site is published.</summary>
    Succeeded,

    /// <summary>A cell, a notebook or the live parts failed; the published site shows it.</summary>
    Failed,

    /// <summary>
    /// There was nothing to render, or the site could not be written; the old one is kept.
    /// </summary>
    NotTried,

    /// <summary>It was interrupted; the old site is kept.</summary>
    Interrupted,
}

/// <summary>
/// The result of a render, for programs: the JSON that <c>render --report</c> writes. This folder's
/// README describes its members.
/// </summary>
/// <param name="Outcome">The way the render ended.</param>
/// <param name="Message">
/// One sentence when it did not come to its end, or the site lacks its live parts; otherwise null.
/// </param>
/// <param name="Site">The site's path in the repository; null when none was published.</param>
/// <param name="Started">When it began, in UTC.</param>
/// <param name="Seconds">Real time it took.</param>
/// <param name="Notebooks">The notebooks that ended, in reading order.</param>
public sealed record RenderReport(
    RenderOutcome Outcome,
    string? Message,
    string? Site,
    DateTime Started,
    double Seconds,
    IReadOnlyList<ReportedNotebook> Notebooks)
{
    /// <summary>The text that each report starts with.</summary>
    internal const string Opening = "{\n  \"outcome\": \"";

    /// <summary>
    /// The version of this format. It grows when a member changes its meaning or is removed.
    /// </summary>
    public int Version { get; } = 2;

    /// <summary>Sums over all notebooks.</summary>
    public ReportedTotals Totals => new(
        Notebooks.Count, Notebooks.Count(notebook => notebook.FromCache), Cells(null), Cells(CellOutcome.Succeeded),
        Cells(CellOutcome.Failed), Cells(CellOutcome.Skipped), Cells(CellOutcome.NotRun),
        Notebooks.Sum(notebook => notebook.Failures.Count));

    /// <summary>The report's text.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, RenderReportJson.Default.RenderReport) + "\n";

    private int Cells(CellOutcome? outcome) =>
        Notebooks.Sum(notebook => notebook.Cells.Count(cell => outcome is null || cell.Outcome == outcome));
}

/// <summary>Sums over all notebooks of a render.</summary>
/// <param name="Notebooks">The notebooks that ended.</param>
/// <param name="Unchanged">The notebooks that had not changed, and were not run.</param>
/// <param name="Cells">The code cells of all notebooks.</param>
/// <param name="Succeeded">The cells that ran to their end.</param>
/// <param name="Failed">The cells that failed.</param>
/// <param name="Skipped">The cells that were skipped, because a package is unavailable.</param>
/// <param name="NotRun">The cells that were only shown, or came after the process ended.</param>
/// <param name="Failures">Failed cells, broken links, and notebooks that could not be run.</param>
public sealed record ReportedTotals(
    int Notebooks, int Unchanged, int Cells, int Succeeded, int Failed, int Skipped, int NotRun, int Failures);

/// <summary>One notebook in a report.</summary>
/// <param name="Name">Its file name without extension.</param>
/// <param name="File">Its file name.</param>
/// <param name="FromCache">Whether it had not changed, and was not run.</param>
/// <param name="Seconds">Real time its cells took when they were run.</param>
/// <param name="Failures">One sentence per failure, with file and cell.</param>
/// <param name="Cells">Its code cells, in order; none when it could not be run at all.</param>
public sealed record ReportedNotebook(
    string Name,
    string File,
    bool FromCache,
    double Seconds,
    IReadOnlyList<string> Failures,
    IReadOnlyList<ReportedCell> Cells)
{
    internal static ReportedNotebook Of(NotebookResult result) => new(
        result.Name,
        result.Name + ".ipynb",
        result.FromCache,
        Math.Round(result.Elapsed.TotalSeconds, 3),
        result.Failures,
        [.. result.CellResults.Select(cell => new ReportedCell(
            cell.Number,
            cell.Run.CellId,
            cell.Run.Outcome,
            Math.Round(cell.Run.Elapsed.TotalSeconds, 3),
            cell.Run.Reason))]);
}

/// <summary>One code cell in a report.</summary>
/// <param name="Number">Its number among the notebook's code cells, from 1.</param>
/// <param name="Id">Its id in the notebook's file; its page has it at <c>#cell-ID</c>.</param>
/// <param name="Outcome">The way it ended.</param>
/// <param name="Seconds">Real time it took.</param>
/// <param name="Reason">One sentence when it did not succeed; otherwise null.</param>
public sealed record ReportedCell(int Number, string Id, CellOutcome Outcome, double Seconds, string? Reason);

[JsonSourceGenerationOptions(
    WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, NewLine = "\n",
    Converters = [typeof(CamelCase<RenderOutcome>), typeof(CamelCase<CellOutcome>)])]
[JsonSerializable(typeof(RenderReport))]
internal sealed partial class RenderReportJson : JsonSerializerContext;

internal sealed class CamelCase<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase) where T : struct, Enum;
