using System.Security.Cryptography;
using System.Text;

namespace Workbook.Site.Pages;

/// <summary>
/// Our own style and scripts, which live as files in the folder Assets and travel inside the
/// assembly.
/// </summary>
public static class SiteAssets
{
    /// <summary>The parts of the style, in the order in which they overrule each other.</summary>
    private static readonly string[] Styles =
    [
        "colours",
        "page",
        "bar",
        "lists",
        "text",
        "cells",
        "outputs",
        "running",
        "search",
        "symbols",
        "foot",
        "predictions",
        "progress",
        "narrow",
        "paper",
    ];

    /// <summary>
    /// The parts of the style that only the first page and the pages of the whole course have.
    /// </summary>
    private static readonly string[] CourseStyles = ["first-page", "course", "atlas"];

    /// <summary>
    /// The parts of the script. Each is an independent function, except that several use the parts
    /// at the start of this list.
    /// </summary>
    private static readonly string[] Scripts =
    [
        "element",
        "shared-storage",
        "code-store",
        "progress-store",
        "runner",
        "stages",
        "cell-text",
        "cell-problems",
        "theme-switch",
        "sidebar",
        "contents",
        "copying",
        "scrolling",
        "predictions",
        "folds",
        "figures",
        "formulas",
        "later",
        "search",
        "keys",
        "symbols",
        "details",
        "listing",
        "exercises",
        "running",
        "knobs",
        "download",
        "sections",
        "progress",
        "progress-file",
        "printing",
        "started",
    ];

    /// <summary>The parts of the script that comes only when somebody edits a cell.</summary>
    private static readonly string[] EditorScripts = ["editor-text", "editor-help", "editor"];

    /// <summary>
    /// The files that every site holds under <c>assets/</c>: their names and texts.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Files { get; } = new Dictionary<string, string>
    {
        ["workbook.css"] = Style(Styles),
        ["course.css"] = Style(CourseStyles),
        ["workbook.js"] = Script(Scripts),
        ["editor.css"] = Style(["editor"]),
        ["editor.js"] = Script(EditorScripts),
        ["run-worker.js"] = Script(["run-packs", "run-worker"]),
    };

    /// <summary>
    /// The script that sets the colours before the first paint. Each page contains it.
    /// </summary>
    public static string ThemeScript { get; } = Read("theme.js");

    /// <summary>The script that says when a browser is too old. Each page contains it.</summary>
    public static string SupportScript { get; } = Read("support.js");

    /// <summary>
    /// The page that keeps the reader's progress where each file has its own storage. That storage
    /// belongs to the file's path, so the name must never change.
    /// </summary>
    public static (string Name, string Text) StoragePage { get; } = ("storage.html",
        $"<!DOCTYPE html>\n<meta charset=\"utf-8\">\n<title>Storage</title>\n<script>{Read("storage.js")}</script>\n");

    /// <summary>
    /// The script that reloads a page after a new render. Only the server adds it to pages.
    /// </summary>
    public static string LiveScript { get; } = Read("live.js");

    /// <summary>The script that pages contain until the site's first render has ended.</summary>
    internal static string UnfinishedScript { get; } = Read("unfinished.js");

    /// <summary>
    /// The script that covers the answers to open predictions. Each page contains it, too.
    /// </summary>
    public static string CoverScript { get; } = Read("covers.js");

    /// <summary>Changes whenever one of the files does.</summary>
    public static string Version { get; } =
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(Files.Values))))[..10];

    /// <summary>A browser needs no spaces inside a rule's braces either.</summary>
    private static string Style(string[] parts) =>
        string.Join('\n', parts.SelectMany(name => CodeLines($"style/{name}.css")))
            .Replace(" { ", "{", StringComparison.Ordinal)
            .Replace("; }", "}", StringComparison.Ordinal);

    private static string Script(string[] parts) =>
        "\"use strict\";\n\n" + string.Join('\n', parts.SelectMany(name => CodeLines($"script/{name}.js")));

    /// <summary>A file without indentation and comment lines, which no browser needs.</summary>
    private static IEnumerable<string> CodeLines(string name) => Read(name)
        .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Where(line => line is not (['/', '/', ' ', ..] or ['/', '*', .., '*', '/']));

    private static string Read(string name)
    {
        using var stream = typeof(SiteAssets).Assembly.GetManifestResourceStream("Assets/" + name)
            ?? throw new ArgumentException($"There is no asset {name}.");
        using var reader = new StreamReader(stream);
        var text = reader.ReadToEnd();
        return name.EndsWith(".css", StringComparison.Ordinal) ? Draw.ColourFallbacks.AddTo(text) : text;
    }
}
