using System.Net;
using Workbook.Kernel.Sources;

namespace Workbook.Site.Pages;

/// <summary>A source file, ready to be laid out.</summary>
/// <param name="Path">The file, from the repository's folder on, with slashes.</param>
/// <param name="Lines">Its lines as HTML.</param>
/// <param name="Search">Its search records: one per type.</param>
public sealed record SourcePage(string Path, IReadOnlyList<string> Lines, IReadOnlyList<SearchRecord> Search)
{
    /// <summary>The text of a Markdown file, which takes the place of the lines.</summary>
    public GuideText? Guide { get; init; }

    /// <summary>The file's name, and a guide's title or the summary of the first type.</summary>
    public string Description
    {
        get
        {
            var introduction = Guide?.Title is { } title
                ? $"The guide “{title}” in {Path} of the workbook."
                : $"The file {Path} of the workbook.";
            var summary = Search.Select(type => CollapseSpaces(type.Text)).FirstOrDefault(text => text.Length > 0);
            return summary is null ? introduction : $"{introduction} {summary}";
        }
    }

    /// <summary>The page of a file that is only text.</summary>
    internal static SourcePage FromPlainText(string path, string code)
    {
        var html = WebUtility.HtmlEncode(code.ReplaceLineEndings("\n").TrimEnd('\n'));
        return new SourcePage(path, html.Split('\n'), Search: []);
    }

    /// <summary>The language of a file, or of its page.</summary>
    internal static string LanguageOf(string path) =>
        path.Contains(".zh-CN.md", StringComparison.Ordinal) ? "zh-CN" : "en";

    /// <summary>The file's name without its folder.</summary>
    public string Name => System.IO.Path.GetFileName(Path);

    /// <summary>The language of its text. A guide in Chinese ends in <c>.zh-CN.md</c>.</summary>
    public string Language => LanguageOf(Path);

    /// <summary>The folder it lies in, with a slash at the end.</summary>
    public string Folder => Path[..^Name.Length];

    /// <summary>The path from the page's folder up to the site's.</summary>
    internal string PathToRoot => string.Concat(Enumerable.Repeat("../", FolderDepth));

    private int FolderDepth => SourcePlace.PageOf(Path).Count(character => character == '/');

    private static string CollapseSpaces(string text) =>
        string.Join(' ', text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
}

/// <summary>A Markdown file, ready to be laid out.</summary>
/// <param name="Title">Plain text of its heading of level 1; null when it has none.</param>
/// <param name="Html">Its HTML.</param>
public sealed record GuideText(string? Title, string Html);
