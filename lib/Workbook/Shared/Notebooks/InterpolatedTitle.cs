using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace Workbook.Notebooks;

/// <summary>
/// The compiler makes this from a title such as <c>$"The words in {file}"</c>. Markup works in the
/// title's own words, while each inserted value is shown as it is written.
/// </summary>
/// <param name="literalLength">The length of the title's own words.</param>
/// <param name="formattedCount">The number of inserted values.</param>
[InterpolatedStringHandler]
public readonly struct InterpolatedTitle(int literalLength, int formattedCount)
{
    private readonly StringBuilder _markup = new(literalLength + formattedCount);

    /// <summary>Adds the title's own words.</summary>
    public void AppendLiteral(string markup) => _markup.Append(markup);

    /// <summary>Adds a value as text.</summary>
    public void AppendFormatted<T>(T value, int alignment = 0, string? format = null)
    {
        var text = new DefaultInterpolatedStringHandler(0, 1, CultureInfo.CurrentCulture);
        text.AppendFormatted(value, alignment, format);
        _markup.Append(ChartText.Escape(text.ToStringAndClear()));
    }

    /// <summary>Adds a part of a text.</summary>
    public void AppendFormatted(ReadOnlySpan<char> text, int alignment = 0) =>
        AppendFormatted(text.ToString(), alignment);

    /// <summary>The title as plotly.js's markup.</summary>
    public override string ToString() => $"{_markup}";
}
