namespace Workbook.Cells;

/// <summary>One thing that a cell showed.</summary>
public closed record OutputBlock;

/// <summary>Text as a console shows it.</summary>
/// <param name="Kind"><c>value</c>, <c>console</c> or <c>console-error</c>.</param>
/// <param name="Lines">The lines as HTML.</param>
/// <param name="TruncationNotice">One sentence when the page does not hold all of it.</param>
public sealed record LinesOutput(string Kind, IReadOnlyList<string> Lines, string? TruncationNotice) : OutputBlock;

/// <summary>HTML, SVG, Markdown or TeX that a value's formatter wrote.</summary>
/// <param name="Kind"><c>html</c>, <c>svg</c>, <c>markdown</c> or <c>latex</c>.</param>
/// <param name="Html">The markup for the page.</param>
public sealed record MarkupOutput(string Kind, string Html) : OutputBlock
{
    /// <summary>
    /// Rows of its outer tables. With very many, it stays in a box until the reader expands it.
    /// </summary>
    public int Rows { get; init; }
}

/// <summary>A bitmap.</summary>
/// <param name="Source">A <c>data:</c> address.</param>
/// <param name="AltText">Its description in words.</param>
public sealed record ImageOutput(string Source, string AltText) : OutputBlock;

/// <summary>A figure that the page's script draws with plotly.js.</summary>
/// <param name="Id">The id of its element.</param>
/// <param name="Json">Plotly's JSON, safe inside a script element.</param>
/// <param name="Height">Pixels kept free for it before it is drawn.</param>
/// <param name="IsAnimated">Whether it has controls, which must not be hidden behind one picture's
/// description.</param>
/// <param name="AltText">Its description in words.</param>
public sealed record FigureOutput(string Id, string Json, int Height, bool IsAnimated, string AltText) : OutputBlock;

/// <summary>An exception or a compiler's complaint.</summary>
/// <param name="Name">The exception's type name, or the diagnostic's id.</param>
/// <param name="Message">Its message as HTML.</param>
/// <param name="Trace">The stack trace or the position, as lines of HTML.</param>
public sealed record FailureOutput(string Name, string Message, IReadOnlyList<string> Trace) : OutputBlock;
