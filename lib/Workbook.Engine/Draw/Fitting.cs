using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>Fits a drawing and its texts into the width of a page or a phone.</summary>
internal static class Fitting
{
    private const double Margin = 12;

    /// <summary>Draws for a page, and also for a phone if that gives another drawing.</summary>
    public static MimeBundle Bundle(string title, Func<double, string> draw, string plain, string note)
    {
        var (wide, narrow) = (draw(Svg.PageWidth), draw(Svg.PhoneWidth));
        return MimeBundle.Drawing(title, wide, plain, note, narrow == wide ? null : narrow);
    }

    /// <summary>The first layout that fits the room, or else the narrowest.</summary>
    public static T First<T>(IEnumerable<T> layouts, Func<T, double> width, double room)
    {
        var tried = new List<T>();
        foreach (var layout in layouts)
        {
            if (width(layout) <= room) return layout;
            tried.Add(layout);
        }

        return tried.MinBy(width)!;
    }

    /// <summary>The width of a drawing. A long title widens it, but not beyond the room.</summary>
    public static double Width(double content, string title, double room) =>
        Math.Max(content, Math.Clamp(title.Length * Svg.TitleCharacter + 2 * Margin + 1, Svg.PhoneWidth, room));

    /// <summary>The lines of a title. <paramref name="y"/> is the baseline below them.</summary>
    public static List<XElement> Title(string cssClass, string title, double width, out double y)
    {
        y = 24;
        return Lines(cssClass, title, (Margin, width - Margin), ref y, Svg.TitleCharacter);
    }

    /// <summary>Wraps a text between two edges, and moves the baseline below it.</summary>
    public static List<XElement> Lines(
        string cssClass, string text, (double Left, double Right) edges, ref double y, double character = Svg.Character)
    {
        var lines = new List<XElement>();
        foreach (var line in Words.Wrap(text, (int)((edges.Right - edges.Left) / character)))
        {
            lines.Add(Svg.Text(cssClass, edges.Left, y, line));
            y += 19;
        }

        return lines;
    }

    /// <summary>Wraps a label. A word of up to 30 characters is never cut.</summary>
    public static List<string> Wrap(string label, int letters) =>
        Words.Wrap(label, Math.Max(letters, Math.Min(30, label.Split(' ').Max(word => word.Length))));
}
