using System.Text.Json;
using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;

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
    private const int MaxInlineStyleLength = 5_000;

    private static readonly JsonSerializerOptions JsonOptions =
        new(JsonSerializerDefaults.Web) { Encoder = PlainJsonEncoder.Instance };

    private readonly List<string> _headElements = [];
    private readonly Dictionary<string, string> _textsByFile = new(StringComparer.Ordinal);

    /// <summary>
    /// The parts as the page's head has them, in the order in which they were met.
    /// </summary>
    public IReadOnlyList<string> HeadElements => _headElements;

    /// <summary>
    /// The texts of scripts and styles, by their files relative to the site's folder.
    /// </summary>
    public IReadOnlyDictionary<string, string> Scripts => _textsByFile;

    /// <summary>Keeps the parts of an output.</summary>
    /// <returns>The output without them.</returns>
    public string ExtractFrom(string html) =>
        LaterRegionRegex().Replace(MovePartsToHead(html), region => DeferHtml(region.Groups["html"].Value));

    /// <summary>
    /// Moves HTML into a script, because a page opened from a file can load nothing else.
    /// </summary>
    /// <returns>A placeholder for <c>later.js</c>. A drawing leaves an empty one of the same size,
    /// so that nothing moves when it arrives.</returns>
    public string DeferHtml(string html)
    {
        var file = AddHtmlScript(MovePartsToHead(html));
        var spacer = DrawingSizeRegex().Match(html) is { Success: true } size
            ? size.Result("""<svg ${box} ${style} aria-hidden="true"></svg>""")
            : "";
        return $"""<div data-later="{file}">{spacer}</div>""";
    }

    /// <summary>Makes a script that hands over some HTML, and returns its file.</summary>
    public string AddHtmlScript(string html) =>
        AddFile($"document.currentScript.html = \"{JsonEncodedText.Encode(html, PlainJsonEncoder.Instance)}\";\n");

    /// <summary>Makes a script that hands over an object, and returns its file.</summary>
    public string AddJsonScript(object value) =>
        AddFile($"document.currentScript.json = {JsonSerializer.Serialize(value, JsonOptions)};\n");

    private string MovePartsToHead(string html) => PartRegex().Replace(html, part =>
    {
        var element = CreateHeadElement(part);
        if (!_headElements.Contains(element)) _headElements.Add(element);
        return "";
    });

    private string CreateHeadElement(Match part)
    {
        var script = part.Groups["script"];
        if (script.Success)
        {
            var scriptFile = AddFile(script.Value);
            return $"""<script src="{scriptFile}"></script>""";
        }

        var style = part.Groups["style"];
        if (style.Length <= MaxInlineStyleLength) return UnescapeXml(part.Value);

        var styleFile = AddFile(UnescapeXml(style.Value), "css");
        return $"""<link rel="stylesheet" href="{styleFile}">""";
    }

    /// <summary>
    /// Undoes the XML escapes of a style from an SVG. Outside the SVG nothing decodes them, and
    /// they would break its CSS rules.
    /// </summary>
    private static string UnescapeXml(string style) => style.Replace("&gt;", ">").Replace("&amp;", "&");

    private string AddFile(string text, string extension = "js")
    {
        var file = $"{Folder}/{TextHash.Of(text)[..12]}.{extension}";
        _textsByFile[file] = text;
        return file;
    }

    [GeneratedRegex("<!--later-->(?<html>.*?)<!--/later-->", RegexOptions.Singleline)]
    private static partial Regex LaterRegionRegex();

    [GeneratedRegex("""^<svg [^>]*(?<box>viewBox="[^"]*")[^>]*(?<style>style="[^"]*")""")]
    private static partial Regex DrawingSizeRegex();

    [GeneratedRegex(
        "<style>(?<style>.*?)</style>|<script data-shared=\"\">(?<script>.*?)</script>", RegexOptions.Singleline)]
    private static partial Regex PartRegex();
}
