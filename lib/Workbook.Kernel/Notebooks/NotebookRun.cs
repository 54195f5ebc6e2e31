using System.Text.Json.Serialization;
using Workbook.Cells;

namespace Workbook.Kernel.Notebooks;

/// <summary>The result of running a notebook: one entry per code cell, in order.</summary>
/// <param name="Cells">The result of each code cell.</param>
/// <param name="Elapsed">Real time from the first cell's start to the last one's end.</param>
public sealed record NotebookRun(IReadOnlyList<CellRun> Cells, TimeSpan Elapsed)
{
    /// <summary>The number of cells that failed.</summary>
    public int Failed => Cells.Count(cell => cell.Outcome == CellOutcome.Failed);
}

/// <summary>The way a code cell ended.</summary>
public enum CellOutcome
{
    /// <summary>It ran to its end.</summary>
    Succeeded,

    /// <summary>
    /// It did not compile, threw, ran out of time or memory, or ended the process.
    /// </summary>
    Failed,

    /// <summary>
    /// It could not run, through no fault of the author: a package is unavailable here.
    /// </summary>
    Skipped,

    /// <summary>
    /// An earlier cell ended the process, or this cell is only shown: it is in another language, or
    /// has the tag <c>skip-execution</c> or <c>own-machine</c>.
    /// </summary>
    NotRun,
}

/// <summary>The result of one code cell.</summary>
/// <param name="CellId">The cell's id.</param>
/// <param name="Outcome">The way it ended.</param>
/// <param name="Reason">One sentence for the reader when it did not succeed, or had an expected
/// error; otherwise null.</param>
/// <param name="Outputs">Its outputs, in order.</param>
/// <param name="Elapsed">Real time it took.</param>
public sealed record CellRun(
    string CellId, CellOutcome Outcome, string? Reason, IReadOnlyList<CellOutput> Outputs, TimeSpan Elapsed)
{
    /// <summary>The day its outputs were recorded; null when they come from this run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateOnly? RecordedOn { get; init; }

    /// <summary>
    /// For the check of a <see cref="ProtocolSection"/>: its outputs when the protocol runs without
    /// the line marked <c>// the key line</c>. Otherwise null.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CellOutput>? WithoutKeyLine { get; init; }
}
