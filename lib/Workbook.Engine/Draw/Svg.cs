using System.Globalization;
using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// The few SVG elements that diagrams are made of. The XML library escapes all names and labels.
/// </summary>
internal static class Svg
{
    public static readonly XNamespace Namespace = "http://www.w3.org/2000/svg";

    public static XElement Element(string name, params object?[] content) => new(Namespace + name, content);

    public static XAttribute Attribute(string name, double value) => new(name, FormatNumber(value));

    public static XElement Group(string cssClass, params object?[] content) =>
        Element("g", new XAttribute("class", cssClass), content);

    public static XElement Line(string cssClass, double x1, double y1, double x2, double y2) =>
        Element("line", new XAttribute("class", cssClass),
        Attribute("x1", x1), Attribute("y1", y1), Attribute("x2", x2), Attribute("y2", y2));

    public static XElement Rect(string cssClass, double x, double y, double width, double height) =>
        Element(
            "rect", new XAttribute("class", cssClass), Attribute("x", x), Attribute("y", y),
            Attribute("width", Math.Max(0, width)), Attribute("height", Math.Max(0, height)));

    public static XElement Circle(string cssClass, double x, double y, double radius) =>
        Element("circle", new XAttribute("class", cssClass),
            Attribute("cx", x), Attribute("cy", y), Attribute("r", radius));

    public static XAttribute Translate(double x, double y) =>
        new("transform", FormattableString.Invariant($"translate({x:0.#} {y:0.#})"));

    public static XElement Path(string cssClass, FormattableString path) =>
        Element("path", new XAttribute("class", cssClass), new XAttribute("d", FormatPath(path)));

    public static XElement Text(string cssClass, double x, double y, string text, string anchor = "start") =>
        Element("text",
            new XAttribute("class", cssClass), Attribute("x", x), Attribute("y", y),
            anchor == "start" ? null : new XAttribute("text-anchor", anchor), ToPrintable(text));

    /// <summary>The head of an arrow that runs from start to end, this many pixels long.</summary>
    public static XElement ArrowHead(string cssClass, LineSpace.Point start, LineSpace.Point end, double size)
    {
        var scale = size / Math.Max(1e-9, double.Hypot(end.X - start.X, end.Y - start.Y));
        var dx = (end.X - start.X) * scale;
        var dy = (end.Y - start.Y) * scale;

        // The head is a triangle. Its wings stick out from the base at right angles to the arrow.
        const double halfWidthPerLength = 0.45;
        var baseX = end.X - dx;
        var baseY = end.Y - dy;
        var wingX = halfWidthPerLength * dy;
        var wingY = halfWidthPerLength * dx;
        return Path(cssClass, $"M{end.X} {end.Y}L{baseX - wingX} {baseY + wingY}L{baseX + wingX} {baseY - wingY}Z");
    }

    /// <summary>A hue of <c>kit.css</c>, which numbers them as the palette does.</summary>
    public static XAttribute? Hue(long? hue) =>
        hue is { } index ? new("data-hue", (ulong)index % (ulong)Palette.Count) : null;

    /// <summary>The class of an accent in one kind of picture: <c>wb-st-pale</c>.</summary>
    public static string AccentClass(string picture, Accent accent) => $"{picture}-{accent}".ToLowerInvariant();

    /// <summary>A drawing of this width fits a page that is 1100 pixels wide.</summary>
    public const double PageWidth = 740;

    /// <summary>A drawing of this width fits a phone, or one frame of a story.</summary>
    public const double PhoneWidth = 350;

    /// <summary>The width of a title's character, roughly.</summary>
    public const double TitleCharacterWidth = 9.7;

    /// <summary>A tooltip, which screen readers also read aloud.</summary>
    public static XElement Title(string text) => Element("title", ToPrintable(text));

    /// <summary>
    /// The rough width of a label's character. The style sheets set labels in 13 pixels.
    /// </summary>
    public const double CharacterWidth = 6.9;

    /// <summary>The rough width of a bold character.</summary>
    public const double BoldCharacterWidth = 7.4;

    /// <summary>
    /// On a narrow page, a drawing shrinks until its 13-pixel labels have 12 pixels. Then it
    /// scrolls.
    /// </summary>
    private const double MinScale = 12.0 / 13;

    /// <summary>A whole SVG drawing, with a name, a description and a background.</summary>
    /// <param name="cssClass">The class of its kind of drawing. The background's class adds
    /// <c>-paper</c>.</param>
    /// <param name="id">
    /// The prefix for the IDs of its name and description. It must be unique in a page.
    /// </param>
    /// <param name="sheet">The style sheet of its kind, a resource.</param>
    /// <param name="size">The size in pixels.</param>
    /// <param name="title">Its name.</param>
    /// <param name="alt">Its description.</param>
    /// <param name="content">The elements to draw.</param>
    /// <param name="assets">The files that include the sheet; the engine's if null.</param>
    public static string Drawing(
        string cssClass,
        string id,
        string sheet,
        (double Width, double Height) size,
        string title,
        string alt,
        List<object?> content,
        EmbeddedAssets? assets = null)
    {
        var width = (int)size.Width;
        var height = (int)size.Height;
        var style = string.Create(CultureInfo.InvariantCulture,
            $"display:block;width:100%;min-width:{(int)(MinScale * width)}px;max-width:{width}px;height:auto");
        var svg = Element("svg",
            new XAttribute("class", cssClass),
            new XAttribute("viewBox", $"0 0 {width} {height}"),
            new XAttribute("role", "img"),
            new XAttribute("aria-labelledby", $"{id}-t {id}-d"),
            new XAttribute("style", style));

        assets ??= EmbeddedAssets.Engine;
        svg.Add(Element("title", new XAttribute("id", $"{id}-t"), ToPrintable(title)));
        svg.Add(Element("desc", new XAttribute("id", $"{id}-d"), ToPrintable(alt)));
        svg.Add(Element("style", assets.GetStyle(sheet, cssClass)));
        svg.Add(Rect($"{cssClass}-paper", 0, 0, size.Width, size.Height));
        svg.Add(content);
        return ToMarkup(Cast.AddUsedSymbols(svg));
    }

    /// <summary>An element's text, with the same line ends on every platform.</summary>
    public static string ToMarkup(XElement element) =>
        element.ToString(SaveOptions.DisableFormatting).ReplaceLineEndings("\n");

    /// <summary>
    /// XML has no way to write most control characters; they become a visible sign.
    /// </summary>
    public static string ToPrintable(string text)
    {
        const char replacementCharacter = '\uFFFD';
        var characters = text.ToCharArray();
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] is '\n' or '\t' or '\r') characters[i] = ' ';
            else if (!IsPrintableAt(text, i)) characters[i] = replacementCharacter;
        }

        return new(characters);
    }

    private static bool IsPrintableAt(string text, int index)
    {
        var character = text[index];
        if (char.IsHighSurrogate(character)) return char.IsSurrogatePair(text, index);
        if (char.IsLowSurrogate(character)) return index > 0 && char.IsSurrogatePair(text, index - 1);

        var isNoncharacter = character is '\uFFFE' or '\uFFFF';
        return !isNoncharacter && !char.IsControl(character);
    }

    /// <summary>The commands of a path, with each coordinate rounded to one decimal.</summary>
    public static string FormatPath(FormattableString path)
    {
        var arguments = path.GetArguments().Select(value => value is double number ? FormatNumber(number) : value);
        return string.Format(CultureInfo.InvariantCulture, path.Format, arguments.ToArray());
    }

    private static string FormatNumber(double value) => Math.Round(value, 1).ToString(CultureInfo.InvariantCulture);
}
