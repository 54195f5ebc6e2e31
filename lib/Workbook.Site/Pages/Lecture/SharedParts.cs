using System.Text.Json;
using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// Takes the parts out of outputs that a page needs only once. Each output brings its own styles,
/// and scripts marked <c>data-shared</c>, which only define things. Such a script becomes a file
/// that other pages load, too. So does a long style, and HTML that is needed only later.
/// </summary>
internal sealed partial class SharedParts
{
    /// <summary>The site's folder for scripts that several pages load.</summary>
    private const string Folder = "assets/shared";

    /// <summary>A shorter style stays in the page, because a file costs a round trip.</summary>
    private const int LongStyle = 5_000;

    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { Encoder = PlainJsonEncoder.Instance };

    private readonly List<string> _all = [];
    private readonly Dictionary<string, string> _scripts = new(StringComparer.Ordinal);

    /// <summary>
    /// The parts as the page's head has them, in the order in which they were met.
    /// </summary>
    public IReadOnlyList<string> All => _all;

    /// <summary>
    /// The texts of scripts and styles, by their files relative to the site's folder.
    /// </summary>
    public IReadOnlyDictionary<string, string> Scripts => _scripts;

    /// <summary>Keeps the parts of an output.</summary>
    /// <returns>The output without them.</returns>
    public string Take(string html) =>
        LaterRegion().Replace(WithoutParts(html), region => Later(region.Groups["html"].Value));

    /// <summary>
    /// Moves HTML into a script, because a page opened from a file can load nothing else.
    /// </summary>
    /// <returns>A placeholder for <c>later.js</c>. A drawing leaves an empty one of the same size,
    /// so that nothing moves when it arrives.</returns>
    public string Later(string html)
    {
        var file = KeepHtml(WithoutParts(html));
        var room = DrawingSize().Match(html) is { Success: true } size
            ? size.Result("""<svg ${box} ${style} aria-hidden="true"></svg>""")
            : "";
        return $"""<div data-later="{file}">{room}</div>""";
    }

    /// <summary>Makes a script that hands over some HTML, and returns its file.</summary>
    public string KeepHtml(string html) =>
        Keep($"document.currentScript.html = \"{JsonEncodedText.Encode(html, PlainJsonEncoder.Instance)}\";\n");

    /// <summary>Makes a script that hands over an object, and returns its file.</summary>
    public string KeepJson(object value) =>
        Keep($"document.currentScript.json = {JsonSerializer.Serialize(value, Json)};\n");

    private string WithoutParts(string html) => Part().Replace(html, part =>
    {
        var shared = part.Groups["script"] is { Success: true, Value: var script }
            ? $"""<script src="{Keep(script)}"></script>"""
            : part.Groups["style"] is { Length: > LongStyle, Value: var style }
                ? $"""<link rel="stylesheet" href="{Keep(Unescaped(style), "css")}">"""
                : Unescaped(part.Value);
        if (!_all.Contains(shared)) _all.Add(shared);
        return "";
    });

    /// <summary>A style inside an SVG is XML. Elsewhere, its escapes would break rules.</summary>
    private static string Unescaped(string style) => style.Replace("&gt;", ">").Replace("&amp;", "&");

    private string Keep(string text, string extension = "js")
    {
        var file = $"{Folder}/{TextHash.Of(text)[..12]}.{extension}";
        _scripts[file] = text;
        return file;
    }

    [GeneratedRegex("<!--later-->(?<html>.*?)<!--/later-->", RegexOptions.Singleline)]
    private static partial Regex LaterRegion();

    [GeneratedRegex("""^<svg [^>]*(?<box>viewBox="[^"]*")[^>]*(?<style>style="[^"]*")""")]
    private static partial Regex DrawingSize();

    [GeneratedRegex(
        "<style>(?<style>.*?)</style>|<script data-shared=\"\">(?<script>.*?)</script>", RegexOptions.Singleline)]
    private static partial Regex Part();
}
