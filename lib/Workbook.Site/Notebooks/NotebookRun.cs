using System.Text.Json.Serialization;

namespace Workbook.Site.Notebooks;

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
}

/// <summary>One thing that a cell showed.</summary>
[JsonDerivedType(typeof(StreamOutput), "stream")]
[JsonDerivedType(typeof(DisplayOutput), "display")]
[JsonDerivedType(typeof(ErrorOutput), "error")]
public abstract record CellOutput;

/// <summary>
/// Text written to the console. Consecutive writes to the same stream are joined.
/// </summary>
/// <param name="IsError">Whether it went to standard error.</param>
/// <param name="Text">The text, possibly with ANSI colours.</param>
public sealed record StreamOutput(bool IsError, string Text) : CellOutput;

/// <summary>A value shown: the same value in one or more MIME types.</summary>
/// <param name="Data">MIME type to text; <c>text/html</c>, <c>text/plain</c>, <c>image/svg+xml</c>,
/// <c>application/vnd.plotly.v1+json</c>…</param>
public sealed record DisplayOutput(IReadOnlyDictionary<string, string> Data) : CellOutput;

/// <summary>An exception or a compiler's complaint.</summary>
/// <param name="Name">The exception's type name, or the diagnostic's id.</param>
/// <param name="Message">The error message.</param>
/// <param name="Trace">The reader's part of the stack trace, or the line and column.</param>
public sealed record ErrorOutput(string Name, string Message, string Trace) : CellOutput;
