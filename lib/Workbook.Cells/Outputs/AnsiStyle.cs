using System.Globalization;

namespace Workbook.Cells;

/// <summary>
/// The colors and the weight that a terminal would write in after some <c>ESC [ … m</c> (ECMA-48
/// §8.3.117).
/// </summary>
internal sealed record AnsiStyle(
    AnsiColor? Foreground, AnsiColor? Background, bool Bold, bool Dim, bool Italic, bool Underlined, bool Inverse)
{
    public static readonly AnsiStyle Plain = new(
        Foreground: null, Background: null, Bold: false, Dim: false, Italic: false, Underlined: false, Inverse: false);

    /// <summary>
    /// The attributes of a span in this style, a space in front; empty when the style is plain.
    /// </summary>
    public string Attributes
    {
        get
        {
            var foreground = Inverse ? Background : Foreground;
            var background = Inverse ? Foreground : Background;
            string?[] classes =
            [
                foreground?.Name is { } name ? $"ansi-{name}" : null,
                background?.Name is { } backgroundName ? $"ansi-on-{backgroundName}" : null,
                Inverse ? "ansi-inverse" : null,
                Bold ? "ansi-bold" : null,
                Dim ? "ansi-dim" : null,
                Italic ? "ansi-italic" : null,
                Underlined ? "ansi-underlined" : null,
            ];
            string?[] styles =
            [
                foreground?.Rgb is { } rgb ? $"color:{rgb}" : null,
                background?.Rgb is { } backgroundRgb ? $"background:{backgroundRgb}" : null,
            ];
            return FormatAttribute("class", ' ', classes) + FormatAttribute("style", ';', styles);
        }
    }

    /// <summary>
    /// The style after the parameters of one sequence, such as <c>1;31</c>. Unknown codes are
    /// ignored, as in a terminal.
    /// </summary>
    public AnsiStyle Apply(string parameters)
    {
        var codes = new Queue<int>(parameters.Split(';', ':').Select(ParseCode));
        var style = this;
        while (codes.TryDequeue(out var code)) style = style.Apply(code, codes);
        return style;
    }

    /// <summary>An empty code means 0. An invalid one becomes -1, which has no effect.</summary>
    private static int ParseCode(string text)
    {
        if (text.Length == 0) return 0;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var code) ? code : -1;
    }

    private AnsiStyle Apply(int code, Queue<int> rest) => code switch
    {
        0 => Plain,
        1 => this with { Bold = true },
        2 => this with { Dim = true },
        3 => this with { Italic = true },
        4 => this with { Underlined = true },
        7 => this with { Inverse = true },
        22 => this with { Bold = false, Dim = false },
        23 => this with { Italic = false },
        24 => this with { Underlined = false },
        27 => this with { Inverse = false },
        >= 30 and <= 37 => this with { Foreground = AnsiColor.FromBasicIndex(code - 30) },
        38 => this with { Foreground = AnsiColor.ReadExtendedColor(rest) },
        39 => this with { Foreground = null },
        >= 40 and <= 47 => this with { Background = AnsiColor.FromBasicIndex(code - 40) },
        48 => this with { Background = AnsiColor.ReadExtendedColor(rest) },
        49 => this with { Background = null },
        >= 90 and <= 97 => this with { Foreground = AnsiColor.FromBrightIndex(code - 90) },
        >= 100 and <= 107 => this with { Background = AnsiColor.FromBrightIndex(code - 100) },
        _ => this,
    };

    private static string FormatAttribute(string name, char separator, string?[] values)
    {
        var present = values.Where(value => value is not null).ToArray();
        return present.Length == 0 ? "" : $" {name}=\"{string.Join(separator, present)}\"";
    }
}

/// <summary>One of the sixteen colors that the page's style names, or an exact one.</summary>
internal sealed record AnsiColor(string? Name, string? Rgb)
{
    private const int FirstBrightIndex = 8;
    private const int FirstCubeIndex = 16;
    private const int FirstGrayIndex = 232;

    private static readonly string[] Names =
    [
        "black", "red", "green", "yellow", "blue", "magenta", "cyan", "white", "bright-black", "bright-red",
        "bright-green", "bright-yellow", "bright-blue", "bright-magenta", "bright-cyan", "bright-white",
    ];

    public static AnsiColor FromBasicIndex(int index) => new(Names[index], Rgb: null);

    public static AnsiColor FromBrightIndex(int index) => FromBasicIndex(FirstBrightIndex + index);

    /// <summary>
    /// Reads the color after 38 or 48: <c>5;n</c> from the 256-color table, or <c>2;r;g;b</c>.
    /// Null when it is neither.
    /// </summary>
    public static AnsiColor? ReadExtendedColor(Queue<int> codes)
    {
        if (!codes.TryDequeue(out var kind)) return null;
        if (kind == 5 && codes.TryDequeue(out var index) && index is >= 0 and <= 255) return FromPalette(index);
        if (kind == 2
            && codes.TryDequeue(out var red)
            && codes.TryDequeue(out var green)
            && codes.TryDequeue(out var blue))
        {
            return FromRgb(red, green, blue);
        }

        return null;
    }

    /// <summary>xterm's palette has 16 named colors, a 6 × 6 × 6 cube, and 24 grays.</summary>
    private static AnsiColor FromPalette(int index)
    {
        if (index < FirstCubeIndex) return FromBasicIndex(index);
        if (index >= FirstGrayIndex)
        {
            // xterm's grays are 8, 18, …, 238.
            var gray = 8 + 10 * (index - FirstGrayIndex);
            return FromRgb(gray, gray, gray);
        }

        // Red, green and blue are the three digits of this number in base 6.
        var cube = index - FirstCubeIndex;
        return FromRgb(IntensityOf(cube / 36), IntensityOf(cube / 6 % 6), IntensityOf(cube % 6));
    }

    /// <summary>xterm's six levels of a color are 0, 95, 135, 175, 215 and 255.</summary>
    private static int IntensityOf(int step) => step == 0 ? 0 : 55 + 40 * step;

    private static AnsiColor FromRgb(int red, int green, int blue) =>
        new(null, $"rgb({Math.Clamp(red, 0, 255)},{Math.Clamp(green, 0, 255)},{Math.Clamp(blue, 0, 255)})");
}
