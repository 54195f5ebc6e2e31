using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Workbook.Draw;

/// <summary>
/// A figure as self-contained HTML: its text alternative, which remains if nothing can be drawn,
/// and a script that draws it. The script uses the page's <c>window.Plotly</c>, or loads Plotly
/// from a public server and checks its hash.
/// </summary>
internal static class FigureHtml
{
    /// <summary>
    /// The file <c>plotly.min.js</c> of the npm package <c>plotly.js-dist-min</c>, as jsDelivr
    /// serves it.
    /// </summary>
    public const string Source = "https://cdn.jsdelivr.net/npm/plotly.js-dist-min@4.1.2/plotly.min.js";

    /// <summary>SHA-384 of that file, in the form of the attribute <c>integrity</c>.</summary>
    public const string Integrity = "sha384-hHv6D3tTUUBpp4tVv6t2Dc3oGuRhphmWOTKUR8jWyN0Pnon1g3iebKCNDNmKmxo8";

    private static readonly Lazy<string> Script = new(() => Resource.Text("figure.js"));

    /// <param name="json">The figure's JSON, with every <c>&lt;</c> escaped.</param>
    /// <param name="words">The text alternative.</param>
    public static string Of(string json, string words)
    {
        var hash = Hash(json);
        var alt = WebUtility.HtmlEncode(words);
        return string.Create(CultureInfo.InvariantCulture, $"""
            <div class="wb-figure" data-figure="{hash}" role="img" aria-label="{alt}">{alt}</div>
            <script>
            {Script.Value.TrimEnd()}({json}, "{hash}", "{Source}", "{Integrity}");
            </script>
            """);
    }

    /// <summary>A hash of twelve hexadecimal digits, which is the same on every machine.</summary>
    internal static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 6));
}

/// <summary>
/// Scripts and styles that are real files in the source and part of the compiled library.
/// </summary>
internal static class Resource
{
    private static readonly ConcurrentDictionary<(string Name, string Class), string> Styles = new();
    private static readonly ConcurrentDictionary<string, string> Scripts = new();

    /// <summary>A picture's style sheet, behind the colours that all pictures share.</summary>
    /// <param name="name">The sheet's file.</param>
    /// <param name="cssClass">The class of the picture's outermost element.</param>
    public static string Style(string name, string cssClass) => Styles.GetOrAdd((name, cssClass), _ =>
        ColourFallbacks.AddTo(
            (Text("theme.css").Split("*/\n")[1] + Text(name).TrimEnd()).Replace("PICTURE", cssClass)));

    /// <summary>
    /// The arguments for which <see cref="Style"/> has given this text, if it has.
    /// </summary>
    public static (string Name, string Class)? SourceOf(string style) =>
        Styles.Where(known => known.Value == style).Select(known => ((string, string)?)known.Key).FirstOrDefault();

    /// <summary>A module and all that it imports, as one script.</summary>
    /// <param name="entry">The module's path from the folder Draw.</param>
    public static string Script(string entry) =>
        Scripts.GetOrAdd(entry, _ => new ScriptJoiner(path => Text(Path.GetFileName(path))).Join(entry));

    /// <summary>The names of the files with this ending, in order.</summary>
    public static IEnumerable<string> EndingIn(string ending) => typeof(Resource).Assembly.GetManifestResourceNames()
        .Where(name => name.EndsWith(ending, StringComparison.Ordinal))
        .Select(name => name["Workbook.Draw.".Length..]).Order(StringComparer.Ordinal);

    public static string Text(string name)
    {
        using var stream = typeof(Resource).Assembly.GetManifestResourceStream($"Workbook.Draw.{name}")
            ?? throw new InvalidOperationException($"The library was built without its file Draw/{name}.");
        using var reader = new StreamReader(stream, Encoding.UTF8);
        return reader.ReadToEnd();
    }
}
