using System.Text.Json.Serialization;

namespace Workbook.Cells;

/// <summary>One thing that a cell showed.</summary>
[JsonDerivedType(typeof(StreamOutput), "stream")]
[JsonDerivedType(typeof(DisplayOutput), "display")]
[JsonDerivedType(typeof(ErrorOutput), "error")]
public closed record CellOutput;

/// <summary>
/// Text written to the console. Consecutive writes to the same stream are joined.
/// </summary>
/// <param name="IsError">Whether it went to standard error.</param>
/// <param name="Text">The text, possibly with ANSI colors.</param>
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
