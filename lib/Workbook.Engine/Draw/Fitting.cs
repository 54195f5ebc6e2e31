using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>Fits a drawing and its texts into the width of a page or a phone.</summary>
internal static class Fitting
{
    private const double Margin = 12;
    private const double LineHeight = 19;
    private const double TitleBaseline = 24;
    private const int MaxWordLength = 30;

    /// <summary>Draws for a page, and also for a phone if that gives another drawing.</summary>
    public static MimeBundle DrawForPageAndPhone(string title, Func<double, string> draw, string plain, string note)
    {
        var wide = draw(Svg.PageWidth);
        var narrow = draw(Svg.PhoneWidth);
        return MimeBundle.FromDrawing(title, wide, plain, note, narrow == wide ? null : narrow);
    }

    /// <summary>The first layout that fits the width, or else the narrowest.</summary>
    public static T ChooseLayout<T>(IEnumerable<T> layouts, Func<T, double> widthOf, double maxWidth)
    {
        var tooWideLayouts = new List<T>();
        foreach (var layout in layouts)
        {
            if (widthOf(layout) <= maxWidth) return layout;
            tooWideLayouts.Add(layout);
        }

        return tooWideLayouts.MinBy(widthOf)!;
    }

    /// <summary>The width of a drawing. A long title widens it, up to the maximum.</summary>
    public static double ChooseWidth(double contentWidth, string title, double maxWidth)
    {
        var titleWidth = title.Length * Svg.TitleCharacterWidth + 2 * Margin + 1;
        return Math.Max(contentWidth, Math.Clamp(titleWidth, Svg.PhoneWidth, maxWidth));
    }

    /// <summary>The lines of a title. <paramref name="y"/> is the baseline below them.</summary>
    public static List<XElement> DrawTitle(string cssClass, string title, double width, out double y)
    {
        y = TitleBaseline;
        return DrawParagraph(cssClass, title, (Margin, width - Margin), ref y, Svg.TitleCharacterWidth);
    }

    /// <summary>Wraps a text between two edges, and moves the baseline below it.</summary>
    public static List<XElement> DrawParagraph(
        string cssClass,
        string text,
        (double Left, double Right) edges,
        ref double y,
        double characterWidth = Svg.CharacterWidth)
    {
        var lineLength = (int)((edges.Right - edges.Left) / characterWidth);
        var lines = new List<XElement>();
        foreach (var line in Words.Wrap(text, lineLength))
        {
            lines.Add(Svg.Text(cssClass, edges.Left, y, line));
            y += LineHeight;
        }

        return lines;
    }

    /// <summary>Wraps a label. A word of up to 30 characters is never cut.</summary>
    public static List<string> WrapLabel(string label, int lineLength)
    {
        var longestWordLength = label.Split(' ').Max(word => word.Length);
        var minLineLength = Math.Min(MaxWordLength, longestWordLength);
        return Words.Wrap(label, Math.Max(lineLength, minLineLength));
    }
}
