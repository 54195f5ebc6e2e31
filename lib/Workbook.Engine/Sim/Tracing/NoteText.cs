using System.Globalization;
using System.Runtime.CompilerServices;

namespace Workbook.Sim;

/// <summary>
/// The text of a note, written as <c>$"…"</c>. It is formatted only if something reads the trace,
/// so notes cost nothing during a search. Expressions in the text must have no side effects,
/// because they may not run.
/// </summary>
[InterpolatedStringHandler]
public ref struct NoteText
{
    private DefaultInterpolatedStringHandler _text;

    /// <summary>Called by the compiler.</summary>
    public NoteText(int literalLength, int formattedCount, Process process, out bool isTraced)
        : this(literalLength, formattedCount, process, rule: false, out isTraced)
    {
    }

    /// <summary>Called by the compiler, for a note about a rule that is off.</summary>
    public NoteText(int literalLength, int formattedCount, Process process, bool rule, out bool isTraced)
    {
        isTraced = !rule && process.IsTraced;
        IsTraced = isTraced;
        if (isTraced)
            _text = new DefaultInterpolatedStringHandler(literalLength, formattedCount, CultureInfo.InvariantCulture);
    }

    internal bool IsTraced { get; }

    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    public void AppendFormatted<T>(T value, string? format) => _text.AppendFormatted(value, format);

    public void AppendFormatted<T>(T value, int alignment, string? format = null) =>
        _text.AppendFormatted(value, alignment, format);

    internal string TakeText() => _text.ToStringAndClear();
}
