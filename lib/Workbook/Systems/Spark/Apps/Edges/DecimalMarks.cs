using System.Globalization;
using Workbook.Data;

namespace Workbook.Spark.Apps.Edges;

/// <summary>
/// Reads numbers with a decimal point or a decimal comma. The mark in <c>1,250</c> may also
/// separate thousands, so such a number counts only if another one, like <c>0,5</c>, settles that.
/// The same holds for a point in the files of countries that write a decimal comma.
/// </summary>
internal sealed class DecimalMarks
{
    private static readonly NumberFormatInfo WithComma = new() { NumberDecimalSeparator = "," };

    private readonly Mark _point = new();
    private readonly Mark _comma = new();

    /// <returns>Null if the field is no number.</returns>
    public double? Parse(ByteString field, EdgeLayout layout, int line)
    {
        var text = field.Span;
        var place = text.IndexOfAny((byte)'.', (byte)',');
        var hasComma = place >= 0 && text[place] == ',';
        var format = hasComma ? WithComma : NumberFormatInfo.InvariantInfo;
        if (!double.TryParse(text, NumberStyles.Float, format, out var number)) return null;
        if (place < 0) return number;

        var mark = hasComma ? _comma : _point;
        var mayBeThousands = place is >= 1 and <= 3 && text.Length == place + 4 && text[0] != '0';
        if (mayBeThousands) mark.FirstUnclear ??= (layout, line, field);
        else mark.IsDecimal = true;
        return number;
    }

    public void AddDoubts(EdgeDoubts doubts)
    {
        AddDoubt(_comma);
        if (_comma.IsDecimal || _point.FirstUnclear?.Layout.Separator == ';') AddDoubt(_point);

        void AddDoubt(Mark mark)
        {
            if (mark.IsDecimal || mark.FirstUnclear is not var (layout, line, text)) return;
            doubts.Add("weights", layout.File, $"has the weight '{text}' in line {line}, which can be read in two "
                + $"ways: save the weights without separators for thousands, or write a fraction as '{text}0'");
        }
    }

    private sealed class Mark
    {
        public bool IsDecimal { get; set; }

        public (EdgeLayout Layout, int Line, string Text)? FirstUnclear { get; set; }
    }
}
